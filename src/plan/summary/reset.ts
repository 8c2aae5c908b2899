import { typedCommand } from '../../cli/own-command.ts';
import type { CommandContext } from '../../command-context.ts';
import { isEmptyFile } from '../../values/layers.ts';
import { keepsLiveValues, type Request } from '../input/request.ts';
import type { Plan } from '../plan.ts';
import { listPaths } from '../values-file/list-paths.ts';
import { readOwnFile } from '../values-file/written-file.ts';
import type { Warning } from './notice.ts';

/**
 * Warns if live values are dropped by `install` without values, or by flags without a command, which
 * mean `install`. The command `plan` previews such an install if all its files are empty.
 */
export async function warnOfReset(
  context: CommandContext,
  { change, review }: Plan,
  request: Request,
): Promise<Warning[]> {
  const { command, commandGiven } = context.invocation;
  if (command === 'upgrade' || context.flags.isOn('reset-values')) return [];
  if (keepsLiveValues(context, request)) return [];

  const layers = request.layers.filter((layer) => !isEmptyFile(layer));
  if (commandGiven && layers.length > 0) return [];
  if (layers.some(({ origin }) => origin.kind === 'file' || origin.kind === 'preset')) return [];
  const dropped = (review.valueChanges ?? []).filter(({ kind }) => kind === 'removed');
  if (dropped.length === 0) return [];

  const { target } = change;
  const ownFile = await readOwnFile(context, target);
  const text = [
    `${layers.length > 0 ? 'Without a command, this call is install' : 'install has no values'}, so it drops these values of the release: ${listPaths(dropped)}.`,
    `To keep them, use upgrade: ${typedCommand(target, { values: [] }, 'upgrade')}`,
    ownFile
      ? `Or apply the saved file: ${typedCommand(target, { values: [ownFile.shown] })}`
      : 'Or give the saved file with -f, usually xerv-values.yaml.',
  ].join('\n');
  return [{ text, kind: 'reset' }];
}
