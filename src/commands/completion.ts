import { type ExitCode, exitCodes } from '../base/exit-codes.ts';
import { throwIfProblems } from '../base/refuse.ts';
import { suggest } from '../base/suggest.ts';
import { chartParts, findCommand, releaseParts } from '../cli/command-table.ts';
import { candidatesFor } from '../cli/completion.ts';
import { completionScripts } from '../cli/completion-scripts.ts';
import type { CommandContext } from '../command-context.ts';
import { readTextFile } from '../files/read-text.ts';
import { readPresets } from '../plan/input/preset-files.ts';

const shells = Object.keys(completionScripts) as (keyof typeof completionScripts)[];

/** `completion SHELL`: prints the completion script of a shell. Needs no cluster. */
export async function completion(context: CommandContext): Promise<ExitCode> {
  const { problems, operands } = context.invocation;
  const [word] = operands;
  if (word === 'candidates') return printCandidates(context);
  const shell = shells.find((name) => name === word);
  const near = word === undefined ? undefined : suggest(word, shells);
  const unknown = {
    message:
      word === undefined
        ? 'completion requires the name of a shell.'
        : `There is no completion for "${word}"${near ? `. Did you mean ${near}?` : ''}`,
    next: `One of: ${shells.join(', ')}`,
  };
  throwIfProblems(exitCodes.usage, shell ? problems : [...problems, unknown]);
  if (!shell) return exitCodes.usage;
  context.print(completionScripts[shell]);
  return exitCodes.done;
}

/** Answers a completion script, which sends the line typed so far. A failure means: complete a file. */
async function printCandidates({ stdin, packageRoot, show }: CommandContext): Promise<ExitCode> {
  const presets = await readPresets(packageRoot);
  const line = (await readTextFile('-', { stdin })).replace(/\r?\n$/, '');
  // The checks take long to load, and only `explain` takes their ids.
  const needsChecks = findCommand(line.split(/\s/)) === 'explain';
  const checks = needsChecks ? (await import('../checks/catalogue.ts')).catalogue : [];
  const candidates = candidatesFor(line, {
    explain: checks.map(({ id, title }) => ({ name: id, help: title })),
    presets: presets.map(({ name, title }) => ({ name, help: title })),
    get: Object.entries(releaseParts).map(([name, help]) => ({ name, help })),
    show: Object.entries(chartParts).map(([name, help]) => ({ name, help })),
    completion: shells.map((name) => ({ name })),
  });
  if (!candidates) return exitCodes.failure;
  show(candidates.map(({ name, help }) => `${name}${help ? `\t${help}` : ''}\n`).join(''));
  return exitCodes.done;
}
