import { cordons } from '../../checks/shared/cordons.ts';
import { strictMtls } from '../../checks/shared/strict-mtls.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import type { Callers } from '../addresses/callers.ts';
import { describeMeshRefusals } from '../addresses/mesh-refusals.ts';
import { commandsToTry, describeAddresses, row } from '../addresses/next-steps.ts';
import type { Addresses } from '../addresses/read-addresses.ts';
import { describeMissingProxies } from '../pods/missing-proxies.ts';
import { describeTimedOutGates } from '../pods/timed-out-gates.ts';
import type { PossibleCause } from '../rollout/causes/possible-cause.ts';
import { toDiagnoses } from '../rollout/diagnose.ts';
import { describeHeldPods } from '../rollout/held-pods.ts';
import type { RolloutState } from '../rollout/rollout-state.ts';
import { isPodReady, type Snapshot } from '../rollout/snapshot.ts';
import type { Target } from '../target.ts';
import { runningVersion, versionIn } from '../xerv-version.ts';
import { outsideAccessOf } from './outside-access.ts';
import type { ReleaseStatus } from './release-status.ts';
import { leftoverNotices, podsOf, toWorkloadStatus } from './status-pods.ts';
import { imagesOf, meshOfPods } from './status-setup.ts';

interface Seen {
  readonly objects: readonly ManifestObject[];
  readonly snapshot: Snapshot;
  readonly rollout: RolloutState;
  readonly addresses: Addresses;
  readonly callers: Callers;
  /** If false, the first commands include the one that adds a pipeline. */
  readonly hasPipelines: boolean;
  readonly possibleCauses: readonly PossibleCause[];
  /** The mesh that the values select, or `none`. Only helm's record tells. */
  readonly meshProvider?: string | undefined;
}

/** The part of a status about what runs, and how to reach it. */
export type Running = Pick<ReleaseStatus, 'workloads' | 'pods' | 'claims' | 'diagnoses'> &
  Pick<ReleaseStatus, 'version' | 'images' | 'mesh' | 'callers' | 'outside'> &
  Required<Pick<ReleaseStatus, 'notices' | 'next' | 'reported'>>;

export function describeRunning(
  target: Target,
  {
    objects,
    snapshot,
    rollout,
    addresses,
    callers,
    hasPipelines,
    possibleCauses,
    meshProvider,
  }: Seen,
): Running {
  const callersRow = [callers.protection, callers.advice].filter(Boolean).join('. ');
  const wanted = rollout.done ? objects : [];
  const missingProxies = describeMissingProxies(podsOf(snapshot), wanted, meshProvider, target);
  const mesh = meshOfPods(podsOf(snapshot)) ?? (missingProxies.length > 0 ? 'none' : undefined);
  return {
    ...(mesh && { mesh }),
    reported: [
      ...([...addresses.values()].some(({ meshRefusal }) => meshRefusal) ? [strictMtls] : []),
      ...(possibleCauses.some(({ diagnosis }) => diagnosis.uncordon) ? [cordons] : []),
    ],
    callers: callers.protection,
    outside: outsideAccessOf(objects, target.namespace, addresses, snapshot),
    workloads: snapshot.workloads.map(toWorkloadStatus),
    version: runningVersion(snapshot) ?? versionIn(objects),
    images: imagesOf(snapshot),
    pods: rollout.pods,
    claims: rollout.claims,
    diagnoses: toDiagnoses(possibleCauses),
    notices: [
      ...(callers.warning ? [callers.warning] : []),
      ...describeHeldPods(rollout.held, target),
      ...missingProxies,
      ...describeTimedOutGates(podsOf(snapshot), target),
      ...describeMeshRefusals(addresses.values(), target),
      ...leftoverNotices(snapshot, target),
    ],
    next: podsOf(snapshot).some(isPodReady)
      ? [
          ...describeAddresses(objects, target, { addresses }),
          ...(callersRow ? [row('Callers', callersRow)] : []),
          ...commandsToTry(objects, target, { addresses, hasPipelines }),
        ]
      : [],
  };
}
