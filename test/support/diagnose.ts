import { findPossibleCauses, toDiagnoses } from '../../src/release/rollout/diagnose.ts';

/** What `status` says is wrong in a snapshot, most important first. */
export const diagnose = (...args: Parameters<typeof findPossibleCauses>) =>
  toDiagnoses(findPossibleCauses(...args));
