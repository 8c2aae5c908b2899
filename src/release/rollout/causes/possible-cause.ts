import type { Event, Metadata } from '../../../cluster/objects/objects.ts';
import type { CommandTarget } from '../../../shell/cluster-commands.ts';
import type { Diagnosis } from '../../events.ts';
import type { Snapshot } from '../snapshot.ts';

/** How long a cause must last before it counts as final, in seconds. */
export interface GracePeriods {
  /** Temporary image problems, such as a rate limit. */
  readonly image: number;
  /** One or two crashes: other members or the backend may still be starting. */
  readonly crash: number;
  /** A missing Secret or ConfigMap that another controller may still create. */
  readonly config: number;
  /** One that an object of the release asks a controller for. A certificate can take minutes. */
  readonly controller: number;
  /** A node that cannot mount a volume, create a sandbox or keep a pod, as while it starts or stops. */
  readonly preparation: number;
  /** No node has room: other pods may be stopping. */
  readonly unschedulable: number;
  /** No node has room, but an autoscaler may be adding one. */
  readonly newNode: number;
  /** A failed provisioner may succeed on a retry. */
  readonly claim: number;
  /** A full quota while old pods stop, or a webhook that is restarting. */
  readonly refused: number;
  /** A broken old pod that blocks the update of a StatefulSet. */
  readonly blocked: number;
  /** A deleted workload that someone may be creating again. */
  readonly gone: number;
}

export const defaultGracePeriods: GracePeriods = {
  image: 15,
  crash: 20,
  config: 8,
  controller: 180,
  preparation: 30,
  unschedulable: 20,
  newNode: 300,
  claim: 30,
  refused: 10,
  blocked: 30,
  gone: 8,
};

/** A suspected cause, found in one snapshot. */
export interface PossibleCause {
  /** Identifies the same cause of the same object across snapshots. */
  readonly key: string;
  /**
   * Which grace period it needs to become final. `now`: none. `never`: it is reported, but may
   * still resolve itself.
   */
  readonly settles: 'now' | keyof GracePeriods | 'never';
  /** Whether a pod only lacks room, and no autoscaler has said if it adds a node for it. */
  readonly mayGetNode?: boolean;
  /** Those with the same group become one diagnosis. */
  readonly group: string;
  readonly diagnosis: Diagnosis;
}

/** What decides which command repairs a failed change. */
export interface AdviceContext {
  readonly target: CommandTarget;
  /** Set for a trial pod. It is deleted at once, and the release does not have its values. */
  readonly isTrial?: true;
  /** `--rollback-on-failure` removes a first install, and leaves nothing to upgrade. */
  readonly isFirstInstall?: boolean;
}

/** What all cause finders need besides the object. */
export interface CauseContext extends AdviceContext {
  readonly snapshot: Snapshot;
  /** Milliseconds since the epoch. */
  readonly now: number;
  /** Masks secrets in quoted text. */
  readonly redact: (line: string) => string;
}

/** Events of an object, newest last. */
export function eventsOf(
  snapshot: Pick<Snapshot, 'events'>,
  object: Pick<Metadata, 'uid'>,
  reasons?: RegExp,
): Event[] {
  return snapshot.events
    .filter(({ involvedObject }) => involvedObject.uid === object.uid)
    .filter(({ reason }) => !reasons || reasons.test(reason ?? ''))
    .sort((one, other) => eventTime(one) - eventTime(other));
}

/** Milliseconds since the epoch, by the server's clock; 0 if the event has no time. */
export function eventTime(event: Event): number {
  const time =
    event.series?.lastObservedTime ??
    event.lastTimestamp ??
    event.eventTime ??
    event.metadata.creationTimestamp;
  return time ? Date.parse(time) || 0 : 0;
}

/** Formats an event: `Failed: Back-off pulling image "x" (4 times)`. */
export function quoteEvent(event: Event): string {
  const times = event.series?.count ?? event.count ?? 1;
  return `${event.reason ?? 'Event'}: ${oneLine(event.message)}${times > 1 ? ` (${times} times)` : ''}`;
}

/** Puts a message on one line of at most 600 characters. */
export function oneLine(text: string | null | undefined): string {
  const line = (text ?? '').replace(/\s+/g, ' ').trim();
  return line.length > 600 ? `${line.slice(0, 599)}…` : line;
}

/** Marks the evidence that a container has logged. */
export const logMark = 'log: ';
