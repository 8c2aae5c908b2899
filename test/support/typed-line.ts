import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'vitest';
import { root } from '../../scripts/setup.mjs';
import { withoutWizard } from '../../src/cli/opens-wizard.ts';
import { parseInvocation } from '../../src/cli/parse.ts';
import type { CommandContext } from '../../src/command-context.ts';
import { readRequest } from '../../src/plan/input/request.ts';
import { foldersWith } from './folders.ts';

/**
 * Reads a valid command line without running the command. The context has no terminal and no streams.
 * A word such as `XERV_DEPLOY_YES=true` sets a variable.
 * @param files the text of each file that the line may name
 */
export async function readLine(line: string, files: Record<string, string> = {}) {
  const folders = await foldersWith();
  const pathOf = (name: string) => join(folders.workingDirectory, name);
  for (const [name, text] of Object.entries(files)) await writeFile(pathOf(name), text);

  const words = line.split(' ').filter(Boolean);
  const assignments = words.filter((word) => word.startsWith('XERV_'));
  const env = Object.fromEntries(assignments.map((word) => word.split('=')));
  const args = words
    .filter((word) => !assignments.includes(word))
    .map((word) => (word in files ? pathOf(word) : word));
  const invocation = withoutWizard(parseInvocation(args, env));
  const { flags } = invocation;
  const context = { ...folders, invocation, flags, env, packageRoot: root } as CommandContext;

  const problems = [...invocation.problems];
  const request = await readRequest(context, problems);
  expect(problems).toEqual([]);
  return { context, request };
}
