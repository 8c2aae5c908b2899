import { join } from 'node:path';
import { expect, test } from 'vitest';
import { version } from '../../../package.json';
import { root } from '../../../scripts/setup.mjs';
import { runCommand } from '../../support/run-command.ts';

const tagged = { GITHUB_REF: `refs/tags/v${version}`, GITHUB_REPOSITORY: 'someone/fork' };

test.each([
  ['outside the workflow', 'npm', {}, `push the tag v${version}`],
  ['from another tag', 'chart', { GITHUB_REF: 'refs/tags/v0.0.1' }, `push the tag v${version}`],
  ['from another repository', 'github', tagged, 'this is someone/fork'],
  ['to an unknown place', 'elsewhere', tagged, 'npm, chart, github'],
])('nothing is published %s', async (_, target, env, problem) => {
  // Without a PATH, even a broken guard starts no program that publishes.
  const result = await runCommand(process.execPath, [join(root, 'scripts/release.mjs'), target], {
    env: { ...env, PATH: join(root, 'missing') },
  });
  expect(result).toEqual({ code: 1, stdout: '', stderr: expect.stringContaining(problem) });
});
