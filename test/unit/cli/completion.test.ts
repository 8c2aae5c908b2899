import { expect, test } from 'vitest';
import { candidatesFor } from '../../../src/cli/completion.ts';
import { commandNames } from '../../../src/shell/typed-command.ts';

const presets = [{ name: 'evaluation' }, { name: 'istio' }];

/** The names that a shell would offer. */
function offered(typed: string) {
  const word = typed.split(' ').at(-1) ?? '';
  const candidates = candidatesFor(`create-xerv-deploy ${typed}`, { presets });
  return candidates?.map(({ name }) => name).filter((name) => name.startsWith(word));
}

test.each([
  ['commands', '', [...commandNames]],
  ['the flags of a command', 'uninstall --d', ['--dry-run', '--delete-data', '--debug']],
  ['the flags of install without a command', '--pla', ['--plan', '--plain']],
  ['the opposite of a flag', 'install --no-inter', ['--no-interactive']],
  ['values', 'install --backend r', ['raft', 'redis']],
  ['values after "="', '--backend=r', ['--backend=raft', '--backend=redis']],
  ['the values that this command takes', 'check -o ju', ['junit']],
  ['presets for the flag', 'check --preset ', ['evaluation', 'istio']],
  ['presets for the operand', 'presets i', ['istio']],
  ['dangers', 'upgrade --confirm=xerv:d', ['--confirm=xerv:data', '--confirm=xerv:downgrade']],
  ['a further danger', 'upgrade --confirm xerv:data,b', ['xerv:data,backend']],
  ['no name of a release', 'upgrade --confirm ', []],
  ['nothing for free text', 'install --namespace ', []],
  ['nothing for an operand that does not exist', 'status ', []],
  ['files', 'install -f ', undefined],
])('completion offers %s', (_, typed, names) => {
  expect(offered(typed)).toEqual(names);
});
