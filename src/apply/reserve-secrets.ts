// helm's record names a Secret only once helm has started. A command therefore annotates the Secrets
// that it needs until it ends, so that other commands do not delete them.

import { randomBytes } from 'node:crypto';
import type { Problem } from '../base/errors.ts';
import { ownAnnotations } from '../base/labels.ts';
import { paths } from '../cluster/api/paths.ts';
import { reservationManager } from '../cluster/objects/field-managers.ts';
import { anyObject } from '../cluster/objects/objects.ts';
import type { ObjectMetadata } from '../cluster/types.ts';
import type { Attempt } from './steps/step.ts';

const prefix = ownAnnotations.reservationPrefix;

/**
 * A killed command leaves its reservations behind. They expire by revisions, because clocks differ
 * between machines. One command makes at most this many: two for its change and one to roll back.
 */
const revisionsUntilExpiry = 3;

/** Returns a new annotation key for a command. The annotation holds the revision that it started from. */
export const newReservation = (): string => `${prefix}${randomBytes(4).toString('hex')}`;

export const reservationAnnotation = ({ reservation, change }: Attempt) => ({
  [reservation]: String(change.live?.revision ?? 0),
});

/** @param revision the release's newest revision. Without it, expired reservations count, too. */
export function reservationsOf({ annotations }: ObjectMetadata, revision?: number): string[] {
  // The numbers start again after a reinstall, so the newest revision can be the smaller one.
  const hasExpired = (start: string) =>
    revision !== undefined && Math.abs(revision - Number(start)) > revisionsUntilExpiry;
  return Object.entries(annotations ?? {})
    .filter(([key, start]) => key.startsWith(prefix) && !hasExpired(start))
    .map(([key]) => key);
}

/**
 * Reserves existing Secrets. A user who may not patch Secrets continues without a reservation.
 * @returns a problem if a Secret is gone
 */
export async function reserveSecrets(
  attempt: Attempt,
  names: readonly string[],
): Promise<Problem | undefined> {
  for (const name of names) {
    const answer = await annotate(attempt, name, reservationAnnotation(attempt));
    if (!answer.ok && answer.failure.kind === 'not-found')
      return {
        message: `Secret ${name} was deleted after you reviewed this.`,
        why: 'New pods cannot start without it.',
        next: 'Run the command again.',
      };
    if (answer.ok) attempt.progress.reservedSecrets.add(name);
  }
  return undefined;
}

export async function endReservations(attempt: Attempt): Promise<void> {
  const names = [...attempt.progress.reservedSecrets];
  attempt.progress.reservedSecrets.clear();
  await Promise.all(names.map((name) => annotate(attempt, name, { [attempt.reservation]: null })));
}

function annotate({ deps, change }: Attempt, name: string, annotations: object) {
  const path = `${paths.secrets(change.target.namespace)}/${name}?fieldManager=${reservationManager}`;
  return deps.api.patch(path, { metadata: { annotations } }, anyObject);
}
