import type { ExceededLimit } from '../../cluster/failures/refused-fields.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { locateValue, nameValue } from '../../values/name-value.ts';
import { printPath } from '../../values/path.ts';
import { hasNode, type Path } from '../../values/tree.ts';
import { orElse } from '../results.ts';
import { findUnitSlip, podResources } from '../shared/unit-slips.ts';
import type { Remedy } from '../types.ts';

/** Names the limit that a request exceeds, which the user's files may not show, and offers to raise it. */
export function explainExceededLimit(
  requestPath: Path,
  { request, limit }: ExceededLimit,
  { given, layers = [] }: CheckInput,
): { readonly why: string; readonly remedies: readonly Remedy[] } {
  const limitPath = requestPath.with(-2, 'limits');
  const limitName = hasNode(given, limitPath)
    ? nameValue(locateValue(limitPath, layers))
    : `${printPath(limitPath)} (the chart’s default)`;
  const why = `${request} is above the limit of ${limit} in ${limitName}`;

  // A wrong unit makes a CPU request huge, or any other limit tiny. No fix may copy that amount.
  const resource = String(requestPath.at(-1));
  const [path, amount] = resource === 'cpu' ? [requestPath, request] : [limitPath, limit];
  const slip = podResources.includes(resource) && findUnitSlip(path, amount);
  if (slip) return { why: `${why}. ${amount} is ${slip.says}`, remedies: [slip.fix] };

  const changes = [{ path: limitPath, value: request }];
  if (hasNode(given, requestPath))
    return { why, remedies: [{ text: `Raise the ${resource} limit to ${request}.`, changes }] };

  // The user has set only the limit. `check --fix` takes the first fix, which must not undo that.
  const lower: Remedy = {
    text: `Lower the ${resource} request to ${limit}.`,
    changes: [{ path: requestPath, value: limit }],
  };
  return { why, remedies: [lower, { ...orElse(`raise the limit to ${request}.`), changes }] };
}
