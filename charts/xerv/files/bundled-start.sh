# Starts Redis or NATS. The password goes into a file: every user of a node can see arguments.
set -eu
case $BUNDLED_PASSWORD in
  '' | *[!A-Za-z0-9._~-]*)
    echo 'The password is part of a URL: use only letters, digits and ._~- and no line break.' >&2
    exit 1
    ;;
esac
umask 077
if [ "$1" = redis ]; then
  cat > /data/server.conf << END
requirepass "$BUNDLED_PASSWORD"
dir /data
save ""
END
  exec redis-server /data/server.conf
fi
cat > /data/server.conf << END
authorization { user: xerv, password: "$BUNDLED_PASSWORD" }
jetstream { store_dir: "/data" }
http_port: 8222
END
exec nats-server --config /data/server.conf
