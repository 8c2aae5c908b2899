import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import { stringify } from 'yaml';
import { ensureDebianProgram } from './debian-programs.ts';
import { runCommand } from './run-command.ts';

/** promtool comes from a Debian package. */
export const hasPromtool = process.platform === 'linux';

/** Expects that promtool's `tests` pass. Each of `rules` is the spec of a PrometheusRule. */
export async function expectRuleTests(
  rules: readonly unknown[],
  tests: readonly object[],
): Promise<void> {
  const { path } = await ensureDebianProgram('promtool');
  await using folder = await mkdtempDisposable(join(tmpdir(), 'xerv-rules-'));
  const write = async (name: string, content: unknown) => {
    await writeFile(join(folder.path, name), stringify(content));
    return join(folder.path, name);
  };

  const files = await Promise.all(rules.map((spec, index) => write(`${index}.yaml`, spec)));
  const file = await write('test.yaml', { rule_files: files, evaluation_interval: '1m', tests });
  const { stdout, stderr } = await runCommand(path, ['test', 'rules', file]);
  expect(stdout, stderr).toContain('SUCCESS');
}
