import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { secretCommand } from '../../../src/cluster/secret-command.ts';
import { printed } from '../../support/printed.ts';

const target = { context: 'eu', namespace: 'team-a', release: 'xerv', flags: undefined };
const secret = { name: 'xerv-redis', key: 'url' };

test.runIf(process.platform !== 'win32')(
  'the Secret holds what was typed, without its Enter',
  () => {
    const { text } = secretCommand(target, secret, 'linux');
    const kubectl = 'kubectl() { echo "$@"; cat; }';
    const { stdout } = spawnSync(
      'bash',
      ['-c', `${kubectl}; export -f kubectl; ${printed(text)}`],
      {
        input: 'redis://:p\\w d@cache\n',
        encoding: 'utf8',
      },
    );
    expect(stdout).toBe(
      '--context eu -n team-a create secret generic xerv-redis --from-file=url=/dev/stdin\nredis://:p\\w d@cache',
    );
  },
);

test('on Windows, which has no such file, the URL comes from the user’s own file', () => {
  const { text, how } = secretCommand(target, secret, 'win32');
  expect(printed(text)).toMatch(/--from-file=url=FILE$/);
  expect(how).toContain('FILE');
});
