import { listOurSecrets } from '../../apply/secrets.ts';
import type { UninstallPlan } from '../../apply/uninstall/uninstall-plan.ts';
import type { Problem } from '../../base/errors.ts';
import { uninstallPermissionProblems } from '../../checks/cluster/permissions.ts';
import { describeApiFailure } from '../../cluster/failures/failure-problem.ts';
import { type Hook, hooksToRun } from '../../cluster/helm/hooks.ts';
import { findLastDeploy } from '../../cluster/helm/storage/last-deploy.ts';
import type { CurrentObjects } from '../../cluster/objects/current-objects.ts';
import { allWorkloadsOf, type ManifestObject } from '../../cluster/objects/manifest.ts';
import type { Pod } from '../../cluster/objects/objects.ts';
import type { ObjectMetadata, ReadApi, Release, StoredRelease } from '../../cluster/types.ts';
import { findAtRisk, readPosted } from '../../release/pipelines/forgotten.ts';
import {
  type OwnPipeline,
  pipelineSourceOf,
  readOwnPipeline,
  sourceOfPod,
} from '../../release/pipelines/own.ts';
import { readStash, type Stash } from '../../release/pipelines/stash.ts';
import { readRunningPods } from '../../release/pods/running-pods.ts';
import { listTrialPods } from '../../release/pods/trial-pods.ts';
import { readRunning } from '../../release/record/read-running.ts';
import { isInstalled } from '../../release/record/release-state.ts';
import type { TargetState } from '../../release/record/target-state.ts';
import { helmNameOf, type Target } from '../../release/target.ts';
import type { ReleaseReader } from '../../release/types.ts';
import { readReleaseClaims } from '../../release/volumes/claims.ts';
import { isPipelineSecret, pipelineKey } from '../../values/pipeline.ts';

/** Everything that the removal of a release affects. */
export interface Affected
  extends Pick<
    UninstallPlan,
    'manifest' | 'pods' | 'claims' | 'ownPipelines' | 'atRisk' | 'lastDeploy'
  > {
  /** The newest revision; undefined if nothing is installed. */
  readonly release: StoredRelease | undefined;
  readonly currentObjects: CurrentObjects;
  readonly trialPods: readonly Pod[];
  /** The Secrets that this program has created for the release. */
  readonly secrets: readonly ObjectMetadata[];
  /** The pipelines that an unfinished change has saved. */
  readonly stash: Stash;
  /** The hooks that helm will run. */
  readonly hooks: readonly Hook[];
  /** What the user cannot read or delete. */
  readonly problems: readonly Problem[];
}

export async function readAffected(
  deps: ReleaseReader,
  target: Target,
  state: TargetState,
  signal: AbortSignal,
): Promise<Affected> {
  const { api, access } = deps;
  const { kind } = deps.releases;
  const release = isInstalled(state.history) ? state.history.newest : undefined;
  const manifest = release?.manifest.objects ?? [];

  const pods = await readPods(api, target, manifest, signal);
  const [claims, secrets, stash, posted, forbidden, trialPods, currentObjects, lastDeploy] =
    await Promise.all([
      state.keptData ?? readReleaseClaims(api, target, release ? manifest : undefined, signal),
      listOurSecrets(api, target, signal),
      readStash(api, target, signal),
      readPosted(deps, { target, pods }, signal),
      release ? uninstallPermissionProblems(api, target.namespace, manifest, signal) : [],
      listTrialPods(api, target, signal),
      readRunning(api, target, state, signal),
      kind && !release ? findLastDeploy({ api, kind }, helmNameOf(target), signal) : undefined,
    ]);

  const ourSecrets = secrets.ok ? secrets.value : [];
  const secretNames = ourSecrets.map(({ name }) => name);
  const ownPipelines = await readOwnPipelines(api, target, { release, pods, secretNames }, signal);

  const doing = `read the PVCs of namespace ${target.namespace}`;
  const unread = claims.ok ? [] : [describeApiFailure(claims.failure, { doing, access })];
  return {
    release,
    manifest,
    currentObjects,
    pods: pods ?? [],
    trialPods,
    claims: claims.ok ? claims.value : [],
    secrets: ourSecrets,
    lastDeploy,
    stash,
    ownPipelines,
    atRisk: findAtRisk(posted, { target, wanted: [], pods }),
    hooks: hooksToRun(release?.hooks, 'delete', deps.hookOptions),
    problems: [...unread, ...forbidden],
  };
}

/** Returns the running pods of all workloads, or undefined if those of any workload cannot be read. */
export async function readPods(
  api: ReadApi,
  { namespace }: Target,
  manifest: readonly ManifestObject[],
  signal?: AbortSignal,
): Promise<Pod[] | undefined> {
  const running = await Promise.all(
    allWorkloadsOf(manifest).map((workload) => readRunningPods(api, namespace, workload, signal)),
  );
  return running.every((pods) => pods !== undefined) ? running.flat() : undefined;
}

/** Reads the pipelines that the release runs from Secrets that the uninstall deletes. */
async function readOwnPipelines(
  api: ReadApi,
  { namespace }: Target,
  {
    release,
    pods = [],
    secretNames,
  }: {
    readonly release: Release | undefined;
    readonly pods: readonly Pod[] | undefined;
    readonly secretNames: readonly string[];
  },
  signal?: AbortSignal,
): Promise<OwnPipeline[]> {
  // Without helm's record, any of the pipelines may have run.
  const used = release ? pipelineSecretsInUse(release, pods) : secretNames.filter(isPipelineSecret);
  const pipelines = await Promise.all(
    [...new Set(used)]
      .filter((secret) => secretNames.includes(secret))
      .map((secret) => readOwnPipeline(api, namespace, { secret, key: pipelineKey }, signal)),
  );
  return pipelines.filter((pipeline) => pipeline !== undefined);
}

/** After a failed rollout, pods run another pipeline than helm's record names, so both count. */
function pipelineSecretsInUse({ manifest }: Release, pods: readonly Pod[]): string[] {
  const sources = [
    pipelineSourceOf(manifest.objects),
    ...pods.map(({ spec }) => sourceOfPod(spec)),
  ];
  return sources.flatMap((source) => source?.secret ?? []);
}
