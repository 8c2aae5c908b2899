// With a distant API server, a command takes as long as its longest chain of requests. These functions send
// requests before their readers do, and those find the answers in a cache. They decide nothing, and no read
// after a consent uses such a cache. test/unit/commands/round-trips.test.ts counts the rounds that remain.

import * as z from 'zod/mini';
import { listOurSecrets } from '../apply/secrets.ts';
import { labelQuery, paths } from '../cluster/api/paths.ts';
import { readSecret } from '../cluster/api/read-secret.ts';
import { shareReads } from '../cluster/api/share-reads.ts';
import { allWorkloadsOf, identityLabels } from '../cluster/objects/manifest.ts';
import { type Pod, persistentVolumeClaim, pod } from '../cluster/objects/objects.ts';
import { releaseLabel } from '../cluster/objects/xerv-workloads.ts';
import { shareCommands } from '../cluster/process/run-in-pod.ts';
import type { ReadApi } from '../cluster/types.ts';
import { readStash } from '../release/pipelines/stash.ts';
import { askXerv } from '../release/pods/ask-xerv.ts';
import { classifyNodes } from '../release/pods/dead-node.ts';
import { isPodOf } from '../release/pods/running-pods.ts';
import { listEndedTrialPods } from '../release/pods/trial-pods.ts';
import { findWorkloads } from '../release/record/live-workloads.ts';
import type { ReleaseName } from '../release/target.ts';
import { findReleaseClaims } from '../release/volumes/claims.ts';
import { measureVolumes } from '../release/volumes/fullness.ts';
import { apiKeySecretName } from '../values/api-key.ts';
import type { Session } from './session.ts';
import { readLiveWorkload } from './values/live-values.ts';

/** Returns a cache with the release's pods, which a plan would list only after helm's record. */
export function prefetchPods(uncached: ReadApi, target: ReleaseName, signal: AbortSignal): ReadApi {
  const api = shareReads(uncached);
  void api.list(paths.pods(target.namespace) + usualSelector(target.release), z.unknown(), signal);
  return api;
}

/** Returns a cache with the requests that a draft and its checks would send only after helm's record. */
export function prefetchDraft(session: Session, signal: AbortSignal): ReadApi {
  const { target } = session;
  const api = prefetchPods(session.api, target, signal);
  const { namespace, release } = target;
  void api.list(paths.pods(namespace), z.unknown(), signal);
  void readSecret(api, namespace, apiKeySecretName(release), signal);
  void findWorkloads(api, target, signal).then((workloads) =>
    readLiveWorkload(api, namespace, workloads.ok ? workloads.value : [], signal),
  );
  return api;
}

/** Starts the requests of a comparison that do not depend on the change. Compare with the returned session. */
export function prefetchComparison(
  { session, api }: { readonly session: Session; readonly api: ReadApi },
  signal: AbortSignal,
): Session {
  const shared = { ...session, api, runInPod: shareCommands(session.runInPod) };
  const { target } = session;
  void api.list(
    paths.claims(target.namespace) + usualSelector(target.release),
    z.unknown(),
    signal,
  );
  void listOurSecrets(api, target, signal);
  void listEndedTrialPods(api, target, signal);
  void readStash(api, target, signal);
  void prefetchVolumeUse(shared, signal);
  return shared;
}

/** Starts to ask the pods, which takes longest. A status shows one moment, so the returned session asks for nothing twice. */
export function prefetchStatus(session: Session, signal: AbortSignal): Session {
  const shared = {
    ...session,
    api: shareReads(session.api),
    runInPod: shareCommands(session.runInPod),
    replies: new Map(),
  };
  void prefetchVolumeUse(shared, signal).then((pods) =>
    askXerv(shared, session.target.namespace, pods, signal),
  );
  return shared;
}

/** A release whose values change the selector only misses the cache. */
const usualSelector = (release: string): string => labelQuery(identityLabels(release, undefined));

/**
 * Starts `df` in the pods of the live workloads, because a command in a pod takes as long as six requests.
 * @returns those pods, without waiting for `df`
 */
async function prefetchVolumeUse(shared: Session, signal: AbortSignal): Promise<Pod[]> {
  const { api, target } = shared;
  const { namespace, release } = target;
  const [workloads, allPods, allClaims] = await Promise.all([
    findWorkloads(api, target, signal),
    api.list(paths.pods(namespace), pod, signal),
    api.list(paths.claims(namespace), persistentVolumeClaim, signal),
  ]);
  if (!workloads.ok || !allPods.ok || !allClaims.ok) return [];

  const manifest = workloads.value;
  const owners = allWorkloadsOf(manifest);
  const own = allPods.value
    .filter(({ metadata }) => metadata.labels[releaseLabel] === release)
    .filter((one) => owners.some((workload) => isPodOf(one, workload)));
  const pods = await classifyNodes(api, own, signal);
  const input = { release, manifest, pods, claims: allClaims.value, volumes: new Map() };
  void measureVolumes(shared, namespace, pods, findReleaseClaims(input), signal);
  return pods;
}
