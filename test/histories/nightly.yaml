name: nightly
description: its password is hunter2secret
