// A rollback and a restart take no values, so the fixes of their checks cannot be flags.

import { setFlagsOf } from '../../checks/describe-remedy.ts';
import { mapRemedies } from '../../checks/fixes.ts';
import type { Finding, Remedy } from '../../checks/types.ts';
import { ownCommand } from '../../cli/own-command.ts';
import type { CommandTarget } from '../../shell/cluster-commands.ts';
import { type Command, inTurn, unpack } from '../../shell/command.ts';
import { skipsCheck } from './finding-problems.ts';

/** Leaves out the fixes that change values. A revision's values stay as they are. */
export const withoutValueFixes = (finding: Finding): Finding =>
  mapRemedies(finding, (remedy) => (needsValues(remedy) ? [] : [remedy]));

/**
 * Turns the fixes that set values into upgrades.
 * @param restart the user's restart, which must follow an upgrade that replaces no pod
 */
export const withUpgradeFixes = (
  finding: Finding,
  target: CommandTarget,
  restart?: Command,
): Finding =>
  mapRemedies(finding, (remedy) =>
    needsValues(remedy) ? asUpgrade(remedy, target, restart) : [remedy],
  );

function asUpgrade(
  { flags, changes = [], ...remedy }: Remedy,
  target: CommandTarget,
  restart: Command | undefined,
): Remedy[] {
  const removesValue = changes.some(({ value }) => value === undefined);
  if (removesValue) return [];

  const args = flags ? unpack(flags).calls[0]?.args : changes.flatMap(setFlagsOf);
  const upgrade = ownCommand(target, 'upgrade', ...(args ?? []));
  const keepsPods = !flags && changes.every(({ path }) => path[0] === 'updateStrategy');
  const command = restart && keepsPods ? inTurn(upgrade, restart) : upgrade;
  // Flags that are only text, such as a choice between two, stay below the command.
  return [flags && !args ? { ...remedy, command, flags } : { ...remedy, command }];
}

const needsValues = (remedy: Remedy): boolean =>
  Boolean(remedy.changes || remedy.flags) && !skipsCheck(remedy);
