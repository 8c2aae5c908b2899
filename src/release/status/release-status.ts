import type { Problem } from '../../base/errors.ts';
import type { Finding } from '../../checks/types.ts';
import type { ObjectName } from '../../cluster/objects/identity.ts';
import type { Release } from '../../cluster/types.ts';
import type { ClaimState, Diagnosis } from '../events.ts';
import type { XervAnswer } from '../pods/ask-xerv.ts';
import type { PodState } from '../rollout/pod-state.ts';
import type { Target } from '../target.ts';
import type { ReleaseClaim } from '../volumes/claims.ts';
import type { Fault } from './fault.ts';
import type { Health } from './health.ts';
import type { OtherWorkload } from './other-workload.ts';
import type { OutsideAccess } from './outside-access.ts';
import type { WorkloadStatus } from './status-pods.ts';
import type { RevisionStatus } from './status-revision.ts';

/** Everything that `status` shows. */
export interface ReleaseStatus {
  readonly target: Target;
  /** `unknown`: a part could not be read, see `problems`. */
  readonly health: Health;
  /** The headline. That of a failing release names the fault, and may be the message of its first problem. */
  readonly summary: string;
  /** The summary's part about the pods, if the rest says only that the revision is deployed. */
  readonly podSummary?: string | undefined;
  readonly release: ReleaseSummary | undefined;
  /** The tool that manages the release, such as Flux or `kubectl apply`. */
  readonly managedBy?: string | undefined;
  /** The state of the newest revision; absent if its pods cannot be read. */
  readonly rollout?: RevisionStatus;
  /** The version of XERV that runs. `release.appVersion` is only the chart's default. */
  readonly version?: string | undefined;
  readonly backend: string | undefined;
  /** The workload's image, then those of pods that differ. */
  readonly images?: readonly string[];
  readonly mesh?: string;
  readonly autoscaler?: string;
  /** What protects the API, such as `need the API key`. */
  readonly callers?: string | undefined;
  /** Absent if nothing exposes the API. */
  readonly outside?: OutsideAccess | undefined;
  readonly workloads: readonly WorkloadStatus[];
  readonly pods: readonly PodState[];
  /** What XERV in each pod says about itself. */
  readonly xerv: readonly XervAnswer[];
  readonly claims: readonly ClaimState[];
  /** PVCs of the release, including unused ones. */
  readonly ledger: readonly ReleaseClaim[];
  readonly diagnoses: readonly Diagnosis[];
  /** What the user should know besides the health. */
  readonly notices: readonly string[];
  /** Those notices that say what changed after the pods read it. */
  readonly outdated?: readonly string[];
  /** What is wrong or could not be read. */
  readonly problems: readonly Problem[];
  /** Where XERV is, and what to try first; empty unless it runs. */
  readonly next: readonly string[];
  /** The release's objects that are missing in the cluster, as `Kind/name`. */
  readonly missing?: readonly string[];
  /** The same objects in full, if `Kind/name` does not identify them all. */
  readonly missingObjects?: readonly ObjectName[];
  /** The warnings of the checks. `addWarningsToStatus` in `plan/` adds them. */
  readonly findings?: readonly Finding[];
  /** Says in one line which checks could not tell. */
  readonly unchecked?: string | undefined;
  /**
   * What the problems and notices already cover, so that no finding repeats it: the subjects of findings,
   * and fields that someone has changed, such as `Deployment/xerv spec.replicas`.
   */
  readonly reported?: readonly string[];
  /** Those of the problems that no second try of a change would repair. */
  readonly faults?: readonly Fault[];
  /** Set if a release without a record has a fault that may be intended. It keeps its exit code, but gets no tick. */
  readonly isInDoubt?: boolean;
  /** Set if another command may still be at work on an unfinished change. That change is then a notice, and no problem. */
  readonly isUnderWay?: boolean | undefined;
  /** Set if the newest revision only waits for a pull or a trouble of the cluster. It keeps its exit code, but is not shown as failed. */
  readonly onlyWaits?: boolean | undefined;
  /** Set if another workload serves in XERV's place. */
  readonly otherWorkload?: OtherWorkload | undefined;
}

export type ReleaseSummary = Pick<
  Release,
  'revision' | 'status' | 'chartName' | 'chartVersion' | 'appVersion' | 'updated'
>;
