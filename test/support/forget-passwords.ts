import { forgetPasswords } from '../../src/values/redact.ts';

// Test files share their modules, and one file's password may be an ordinary word in the next.
forgetPasswords();
