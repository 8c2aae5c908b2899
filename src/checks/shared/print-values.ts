import { isDeepStrictEqual } from 'node:util';
import { ownCommand } from '../../cli/own-command.ts';
import type { Release } from '../../cluster/types.ts';
import { type CommandTarget, onCluster } from '../../shell/cluster-commands.ts';
import { type Command, cmd } from '../../shell/command.ts';
import { maskValues } from '../../values/masked-manifest.ts';
import type { Tree } from '../../values/tree.ts';

/** Whether our own `get values` would mask a password in these values. */
export const hasMasks = (values: Tree): boolean => !isDeepStrictEqual(maskValues(values), values);

/** The command that prints a revision's values whole, for a later deploy. */
export function printValues(
  target: CommandTarget,
  { revision, values }: Pick<Release, 'revision' | 'values'>,
): Command {
  if (!hasMasks(values)) return ownCommand(target, 'get', 'values', '--revision', String(revision));
  return onCluster(
    target,
    cmd`helm get values ${target.release} -n ${target.namespace} --revision ${revision} -o yaml`,
  );
}
