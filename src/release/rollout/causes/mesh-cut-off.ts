import { withoutFullStop } from '../../../base/text.ts';
import { asksForProxy } from '../../../checks/shared/proxies.ts';
import { advise } from '../../../cli/own-command.ts';
import { leaves, type TreeNode } from '../../../values/tree.ts';
import type { Assignment } from '../../events.ts';
import { describeValues } from '../name-values.ts';
import { containersOf } from '../pod-state.ts';
import { upgradeWithValues } from './container-values.ts';
import type { CauseContext, PossibleCause } from './possible-cause.ts';

/**
 * Repeats the checks' warning about the NetworkPolicy if a pod's proxy does not get ready. Without its
 * control plane, a proxy fails its probes or its start hook, and its log names no policy.
 */
export function withMeshCutOff(found: PossibleCause, context: CauseContext): PossibleCause {
  const { suspect, diagnosis } = found;
  const { meshCutOff } = context;
  if (!meshCutOff || !suspect || suspect.isBlameless) return found;
  if (!['not-ready', 'crash-loop'].includes(diagnosis.cause)) return found;
  const awaitsProxy = containersOf(suspect.pod).some(
    ({ name, ready }) => Object.hasOwn(asksForProxy, name) && !ready,
  );
  if (!awaitsProxy) return found;

  const { text = '', changes = [] } = meshCutOff.remedies?.[0] ?? {};
  const assignments = changes
    .flatMap(({ path, value }) => [...leaves(value as TreeNode, path)])
    .map(({ path, node }) => [path, node] as Assignment);
  const advice = [`${meshCutOff.check}: ${meshCutOff.message}`];
  if (assignments.length > 0)
    advice.push(advise(withoutFullStop(text), upgradeWithValues(context, assignments)));

  // The sentences about the values must stay first, because the wizard rewrites them.
  const lines = diagnosis.next
    .split('\n')
    .toSpliced(describeValues(diagnosis).length, 0, ...advice);
  return { ...found, diagnosis: { ...diagnosis, next: lines.filter(Boolean).join('\n') } };
}
