import { isDeepStrictEqual } from 'node:util';
import { readRefusal } from '../../cluster/failures/refusal.ts';
import type { CheckInput } from '../check-input.ts';
import { findMaker, isInRelease } from '../own-objects.ts';

/**
 * Whether the API server refuses an object only because a dry run stores none of the release's other
 * objects. helm applies these kinds before the objects that depend on them.
 */
export function isRefusedTooEarly(message: string, input: CheckInput): boolean {
  const { reason, names: [first = '', second = ''] = [] } = readRefusal(message) ?? {};
  const has = (kind: string, name: string) => isInRelease(input, { kind, name });
  const former = input.record?.manifest.objects ?? [];
  const changes = (kind: string, name?: string) =>
    input.objects.some(
      (one) =>
        one.kind === kind &&
        (name === undefined || one.metadata.name === name) &&
        !former.some((old) => isDeepStrictEqual(old, one)),
    );

  switch (reason) {
    case 'class-missing':
      return has(first, second);
    case 'account-missing':
      return (
        has('ServiceAccount', first) ||
        findMaker(input, { kind: 'ServiceAccount', name: first }) !== undefined
      );
    case 'namespace-missing':
      return has('Namespace', first);
    case 'limit-range':
      return changes('LimitRange');
    case 'quota':
      // The second name is set if the quota requires resources, which a LimitRange can supply.
      return changes('ResourceQuota', first) || (second !== '' && changes('LimitRange'));
    default: {
      // Without the right to bind every role, a user can bind only an existing one.
      const [, role] = /\.rbac\.authorization\.k8s\.io "([^"]+)" not found/.exec(message) ?? [];
      return role !== undefined && (has('Role', role) || has('ClusterRole', role));
    }
  }
}
