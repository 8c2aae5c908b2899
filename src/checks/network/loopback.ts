import { listAt, textAt } from '../../cluster/objects/rendered.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { hostOf } from '../../values/addresses.ts';
import { warn } from '../results.ts';
import type { CheckResult, Remedy } from '../types.ts';

const loopback = /^(localhost\.?|127(\.\d+){1,3}|0\.0\.0\.0|\[::1?\])(:\d+)?$/i;

/** Whether an address stays inside the pod, and the user has added no container that could answer. */
export function isUnservedLoopback(
  address: string,
  { effective }: Pick<CheckInput, 'effective'>,
): boolean {
  const hasSidecar =
    listAt(effective, 'extraContainers').length > 0 ||
    listAt(effective, 'initContainers').some((one) => textAt(one, 'restartPolicy') === 'Always');
  return !hasSidecar && loopback.test(hostOf(address));
}

export const warnOfLoopback = (setting: string, remedies: readonly Remedy[]): CheckResult =>
  warn(`${setting} leads to the pod itself, so it works only with an injected sidecar.`, {
    evidence: ['In a pod, localhost and 127.0.0.1 mean that pod, not your computer or the node.'],
    remedies,
  });
