import type { GracePeriods, PossibleCause } from './causes/possible-cause.ts';

/** When a possible cause was first and last seen, in milliseconds since the epoch. */
export interface Sighting {
  readonly first: number;
  readonly last: number;
}

/** A crashing container looks healthy between two crashes for up to this time. */
const sightingExpiryMilliseconds = 10_000;

/**
 * The possible causes that have lasted long enough, and the others of their groups. `sightings`
 * remembers when each one was first seen; one that was gone for a while starts again.
 */
export function confirmedCauses(
  possibleCauses: readonly PossibleCause[],
  sightings: Map<string, Sighting>,
  now: number,
  gracePeriods: GracePeriods,
): PossibleCause[] {
  for (const [key, { last }] of sightings)
    if (now - last > sightingExpiryMilliseconds) sightings.delete(key);
  for (const { key } of possibleCauses)
    sightings.set(key, { first: sightings.get(key)?.first ?? now, last: now });
  const isSettled = ({ key, settles }: PossibleCause) =>
    settles === 'now' ||
    (settles !== 'never' &&
      now - (sightings.get(key)?.first ?? now) >= gracePeriods[settles] * 1000);
  const groups = new Set(possibleCauses.filter(isSettled).map(({ group }) => group));
  return possibleCauses.filter(({ group }) => groups.has(group));
}
