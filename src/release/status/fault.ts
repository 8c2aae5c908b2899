import type { Problem } from '../../base/errors.ts';

/** Something that fails a release although no pod looks wrong. Trying the same change again does not help. */
export interface Fault {
  readonly problem: Problem;
  /** The field that someone has changed, such as `Deployment/xerv spec.replicas`. */
  readonly field?: string;
  /** Whether an upgrade that overwrites manual changes is sure to repair it. */
  readonly isUndoable?: boolean;
  /** Set if it may be intended, so that it fails nothing. */
  readonly onlyWarns?: boolean;
}

/** Divides faults into the parts of a status. */
export function sortFaults(all: readonly Fault[]) {
  return {
    faults: all.filter(({ onlyWarns }) => !onlyWarns),
    notices: all
      .filter(({ onlyWarns }) => onlyWarns)
      .map(({ problem: { message, why, next } }) =>
        [message, why, next].filter(Boolean).join('\n'),
      ),
    fields: all.flatMap(({ field }) => field ?? []),
  };
}
