import type { GracePeriods, PossibleCause } from './causes/possible-cause.ts';

/** When a watch saw the possible causes of one key, in milliseconds. */
export interface Sighting {
  /** When each stage first began. A stage that returns gets no new grace period. */
  readonly starts: Readonly<Record<string, number>>;
  readonly last: number;
}

/** A cause can disappear for this long during a retry that fails again. */
export const sightingExpiryMilliseconds = 10_000;

/**
 * One wait can pass through stages, as when a volume is slow to attach and then fails to mount. An
 * earlier stage must not use up the grace period of a later one.
 */
const stageOf = ({ settles, diagnosis, missing }: PossibleCause): string =>
  JSON.stringify([settles, diagnosis.cause, missing]);

export const graceSeconds = ({ settles }: PossibleCause, gracePeriods: GracePeriods): number =>
  ({ ...gracePeriods, now: 0, never: Infinity })[settles];

/** When the grace period of a cause began, if `confirmedCauses` has seen that cause. */
export const graceStart = (
  cause: PossibleCause,
  sightings: ReadonlyMap<string, Sighting>,
): number | undefined => sightings.get(cause.key)?.starts[stageOf(cause)];

/**
 * The possible causes that have lasted long enough, and the others of their groups. `sightings`
 * remembers when each one began. A key that was gone for a while starts again.
 */
export function confirmedCauses(
  possibleCauses: readonly PossibleCause[],
  sightings: Map<string, Sighting>,
  now: number,
  gracePeriods: GracePeriods,
): PossibleCause[] {
  for (const [key, { last }] of sightings)
    if (now - last > sightingExpiryMilliseconds) sightings.delete(key);

  const groups = new Set<string>();
  for (const cause of possibleCauses) {
    const stage = stageOf(cause);
    const starts = sightings.get(cause.key)?.starts;
    const start = starts?.[stage] ?? now;
    sightings.set(cause.key, { starts: { ...starts, [stage]: start }, last: now });
    if (now - start >= graceSeconds(cause, gracePeriods) * 1000) groups.add(cause.group);
  }
  return possibleCauses.filter(({ group }) => groups.has(group));
}
