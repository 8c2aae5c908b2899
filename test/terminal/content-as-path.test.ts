import { expect, test } from 'vitest';
import { runProgram } from '../support/run.ts';

const content = 'apiVersion: v1\nusers:\n- user:\n    token: made-up-token\n';

test.each<[string, string[], Record<string, string>, number]>([
  ['KUBECONFIG', ['status', '-o', 'json'], { KUBECONFIG: content }, 3],
  ['--kubeconfig', ['status', '--kubeconfig', content], {}, 2],
  ['XERV_DEPLOY_HELM', ['render'], { XERV_DEPLOY_HELM: content }, 3],
  ['XERV_DEPLOY_VALUES', ['render'], { XERV_DEPLOY_VALUES: content, KUBECONFIG: content }, 2],
  ['--chart', ['render', '--chart', content], {}, 2],
  ['--set-file', ['render', '--set-file', `nameOverride=${content}`], {}, 2],
])('content in %s is named, and not printed', async (source, args, env, exitCode) => {
  const { code, stdout, stderr } = await runProgram([...args, '--debug'], { env });
  expect(stdout + stderr).not.toContain('made-up-token');
  expect(stderr).toContain(`A path is expected, but ${source} holds`);
  expect(code).toBe(exitCode);
});
