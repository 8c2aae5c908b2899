import { originalMessage } from '../../cluster/api/api-result.ts';
import { type RefusalReason, refusalOf } from '../../cluster/failures/refusal.ts';
import type { ApiFailure } from '../../cluster/types.ts';

export interface Classified {
  /** `unknown` means that the server did not validate the object. */
  readonly outcome: 'refused' | 'unknown';
  readonly reason: RefusalReason | 'timeout' | 'failed';
}

/** Reasons that count as `admission`. */
const admission: readonly RefusalReason[] = ['webhook-down', 'class-missing', 'account-missing'];

/** Classifies a failed dry run. */
export function classify(failure: ApiFailure): Classified {
  const refusal = refusalOf(failure);
  if (refusal) return toClassified(refusal.reason);
  const { kind, status } = failure;
  switch (kind) {
    case 'invalid':
      return { outcome: 'refused', reason: 'invalid' };
    case 'conflict':
      return { outcome: 'refused', reason: 'conflict' };
    case 'not-found':
      return { outcome: 'refused', reason: 'not-served' };
    case 'forbidden':
      // Admission plugins write their own messages.
      return { outcome: 'refused', reason: 'admission' };
    case 'timeout':
      return { outcome: 'unknown', reason: 'timeout' };
    default:
      // Server-side apply reports duplicate keys in a list as status 500.
      return status === 500 && /failed to create typed patch object/.test(originalMessage(failure))
        ? { outcome: 'refused', reason: 'invalid' }
        : { outcome: 'unknown', reason: 'failed' };
  }
}

function toClassified(reason: RefusalReason): Classified {
  if (reason === 'busy' || reason === 'no-dry-run') return { outcome: 'unknown', reason };
  return { outcome: 'refused', reason: admission.includes(reason) ? 'admission' : reason };
}
