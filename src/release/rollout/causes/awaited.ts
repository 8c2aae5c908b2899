import type { Pod } from '../../../cluster/objects/objects.ts';
import { findMaker, mountedSecretClasses } from '../../../facts/own-objects.ts';
import { type CauseContext, eventsOf, type PossibleCause } from './possible-cause.ts';

/** A missing Secret or ConfigMap gets more time if an object of the release or a volume may create it. */
export function waitingForController(
  found: PossibleCause,
  pod: Pod,
  { snapshot, target }: CauseContext,
): PossibleCause {
  const { objects = [] } = snapshot;
  const willBeCreated = (kind: string, name: string) =>
    findMaker({ objects, target }, { kind, name }) !== undefined ||
    (kind === 'Secret' && mountedSecretClasses(pod.spec).length > 0);
  const { diagnosis, missing } = found;
  const waits =
    diagnosis.cause === 'image-pull'
      ? eventsOf(snapshot, pod.metadata, /^FailedToRetrieveImagePullSecret$/).length > 0 &&
        pod.spec.imagePullSecrets.some((one) => willBeCreated('Secret', one.name))
      : missing && willBeCreated(missing.kind, missing.name);
  return waits ? { ...found, settles: 'controller' } : found;
}
