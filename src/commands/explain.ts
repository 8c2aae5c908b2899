import { DeployError } from '../base/errors.ts';
import { type ExitCode, exitCodes } from '../base/exit-codes.ts';
import { throwIfProblems } from '../base/refuse.ts';
import { catalogue } from '../checks/catalogue.ts';
import { referenceOf } from '../checks/reference.ts';
import { type CommandContext, wantsJson } from '../command-context.ts';
import { toJson } from '../plain/json.ts';
import { formatCheck, formatChecks } from '../plain/reference-lines.ts';
import { toCheckId, unknownCheck } from '../plan/input/skips.ts';

/** `explain [ID]`: what a check reads, and why it matters. Needs no cluster. */
export async function explain(context: CommandContext): Promise<ExitCode> {
  throwIfProblems(exitCodes.usage, context.invocation.problems);
  const [id] = context.invocation.operands;
  const wanted =
    id === undefined ? catalogue : catalogue.filter((check) => check.id === toCheckId(id));
  if (wanted.length === 0)
    throw new DeployError(exitCodes.usage, unknownCheck(id ?? '', context.invocation));
  const references = wanted.map(referenceOf);
  const [first] = references;
  if (wantsJson(context)) context.print(toJson(id !== undefined && first ? first : references));
  else if (id === undefined || !first) context.show(formatChecks(references, context.palette));
  else context.show(formatCheck(first, context.palette));
  return exitCodes.done;
}
