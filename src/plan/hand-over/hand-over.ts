import { type HandOverPlan, helmMarksOf, type ReleaseObject } from '../../apply/hand-over.ts';
import { DeployError } from '../../base/errors.ts';
import { exitCodes } from '../../base/exit-codes.ts';
import { throwIfProblems } from '../../base/refuse.ts';
import { ownCommand } from '../../cli/own-command.ts';
import { describeApiFailure } from '../../cluster/failures/failure-problem.ts';
import { readReleaseDriver } from '../../cluster/helm/storage/releases.ts';
import { gitOpsToolOf, isAppliedBy } from '../../cluster/objects/helm-fields.ts';
import { nameInSentence } from '../../cluster/objects/identity.ts';
import { workloadsOf } from '../../cluster/objects/manifest.ts';
import { type Owner, ownerOf } from '../../cluster/objects/object-owner.ts';
import { describeDoubt } from '../../cluster/objects/owner.ts';
import type { ReleaseDriver, ReleaseHistory } from '../../cluster/types.ts';
import type { CommandContext } from '../../command-context.ts';
import { findOtherReleases } from '../../release/record/find-other-releases.ts';
import {
  isInstalled,
  isPending,
  nothingInstalled,
  releaseStateProblems,
} from '../../release/record/release-state.ts';
import type { Session } from '../session.ts';
import { readLiveState } from '../target/live-state.ts';
import { type Found, findObjects } from './find-objects.ts';
import { findRefusedWrites, noToolProblem, unappliedProblem } from './refusals.ts';

/**
 * Plans how helm lets go of a release that Flux or Argo CD has applied. Writes nothing.
 * @throws DeployError (3) if neither has applied every workload, or if a write would be refused
 */
export async function planHandOver(
  { env, signal }: CommandContext,
  session: Session,
): Promise<HandOverPlan> {
  const { target, access } = session;
  const { api, history, workloads, owner } = await readRelease(session, signal);
  const tool = gitOpsToolOf(owner);
  if (!owner || !tool) throw new DeployError(exitCodes.notReady, noToolProblem(target, owner));

  const live = isInstalled(history) ? history.newest : undefined;
  const known = [...workloads, ...(live?.manifest.objects ?? [])];
  const found = await findObjects({ api, access, target }, known, live !== undefined, signal);
  signal.throwIfAborted();
  const unapplied = found.objects.filter(({ metadata }) => !isAppliedBy(tool, metadata));
  const waiting = unapplied.filter(isWorkload);
  throwIfProblems(exitCodes.notReady, [
    ...(waiting.length > 0 ? [unappliedProblem(target, owner, waiting)] : []),
    ...found.problems,
  ]);

  const keepsAnnotations = isHelmRelease(owner, found.objects);
  const held = found.objects.filter(({ metadata }) => {
    const { managers, annotations } = helmMarksOf(metadata, keepsAnnotations);
    return managers.length + annotations.length > 0;
  });
  const driver = readReleaseDriver(env);
  const record = await fateOfRecord(session, history, keepsAnnotations, driver, signal);

  const orphans = held
    .filter((one) => unapplied.includes(one))
    .map((one) => nameInSentence(one, target.namespace));
  const warnings: string[] = [];
  if (owner.mayHaveGone)
    warnings.push(
      `${describeDoubt(owner)} Hand XERV over only if ${tool} still syncs it, or nobody manages it afterwards.`,
    );
  if (orphans.length > 0)
    warnings.push(
      `${tool} has not applied ${orphans.join(', ')}. Nobody manages these objects afterwards. If Git has them, sync them first.`,
    );
  if (live && record === 'removed' && isPending(live.status))
    warnings.push(
      `helm’s record is ${live.status}. If that helm still runs, wait for it: it would own the fields again.`,
    );

  const plan: HandOverPlan = {
    target,
    owner,
    objects: [...held.filter((one) => !isWorkload(one)), ...held.filter(isWorkload)],
    keepsAnnotations,
    record,
    live,
    gaps: describeGaps(found, record, live !== undefined),
    warnings,
  };
  throwIfProblems(exitCodes.notReady, await findRefusedWrites(session, plan, driver, signal));
  signal.throwIfAborted();
  return plan;
}

const isWorkload = ({ kind }: ReleaseObject): boolean =>
  kind === 'Deployment' || kind === 'StatefulSet';

/** Without Flux's labels, only the field manager tells a HelmRelease from a Kustomization. */
function isHelmRelease({ kind }: Owner, objects: readonly ReleaseObject[]): boolean {
  if (kind) return kind === 'HelmRelease';
  return objects.some(({ metadata }) =>
    metadata.managedFields.some(({ manager }) => manager === 'helm-controller'),
  );
}

async function readRelease(session: Session, signal: AbortSignal) {
  const { target, access } = session;
  const { api, state } = await readLiveState(session, signal);
  const { history, workloads, owner, problems } = state;
  throwIfProblems(exitCodes.notReady, problems);
  const action = 'hand-over';
  throwIfProblems(
    exitCodes.notReady,
    releaseStateProblems({ target, action, chartName: 'xerv', history, now: session.now() }),
  );
  if (!workloads.ok)
    throw new DeployError(
      exitCodes.notReady,
      describeApiFailure(workloads.failure, { doing: 'read the workloads', access, target }),
    );
  if (state.kind === 'nothing') {
    const elsewhere = await findOtherReleases(session, target, signal);
    throw new DeployError(exitCodes.notReady, nothingInstalled(target, action, elsewhere));
  }
  if (workloads.value.length === 0)
    throw new DeployError(exitCodes.notReady, {
      message: `Release ${target.release} has no workload, so there is nothing to hand over.`,
      next: `See the state: ${ownCommand(target, 'status')}`,
    });
  return { api, history, workloads: workloads.value, owner };
}

/** A HelmRelease that keeps its record in another namespace leaves the old one beside XERV unused. */
async function fateOfRecord(
  { releases }: Session,
  history: ReleaseHistory | undefined,
  isUnderHelmRelease: boolean,
  driver: ReleaseDriver,
  signal: AbortSignal,
): Promise<HandOverPlan['record']> {
  if (!history) return 'none';
  const { namespace, name } = history.newest;
  // Flux labels the objects in each revision that it makes. An old CI job may have made later ones.
  for (const { revision } of isUnderHelmRelease ? history.revisions : []) {
    const read = await releases.revision({ namespace, name, revision }, signal);
    // A revision that cannot be read may be Flux's.
    if (!read.ok) return 'used by Flux';
    const marks = workloadsOf(read.value?.manifest.objects ?? []).map(
      ({ object }) => object.metadata,
    );
    if (ownerOf(...marks)?.kind === 'HelmRelease') return 'used by Flux';
  }
  return driver === 'secret' || driver === 'configmap' ? 'removed' : 'outside';
}

function describeGaps(
  { unlisted, unlistedElsewhere, recordKinds }: Found,
  record: HandOverPlan['record'],
  hasRecord: boolean,
): string[] {
  const gaps: string[] = [];
  const unseen = [...unlisted, ...unlistedElsewhere.map((kind) => `${kind} in other namespaces`)];
  if (!hasRecord && unseen.length > 0)
    gaps.push(
      `Could not list these kinds: ${unseen.join(', ')}. If XERV has such objects, helm may still own their fields: run hand-over as a user who may list them.`,
    );
  if (record === 'outside')
    gaps.push(
      'helm’s record is outside the cluster (HELM_DRIVER). Delete it in that database: until then, helm can still change or remove XERV.',
    );
  for (const kind of record === 'none' ? recordKinds : [])
    gaps.push(
      `helm has a record of this release in a ${kind}, and can still change or remove XERV by it. Run hand-over with HELM_DRIVER=${kind.toLowerCase()}.`,
    );
  return gaps;
}
