import { counted, joinWithAnd } from '../base/text.ts';
import { isNewer } from '../base/versions.ts';
import type { ChangedRow } from '../questions/describe.ts';
import { pipelineSourceOf } from '../release/pipelines/own.ts';
import type { ChangePlan, InstallPlan } from '../release/types.ts';
import { imageIn, versionIn } from '../release/xerv-version.ts';
import { diffTrees } from '../values/diff.ts';
import { isRetagged } from '../values/image-name.ts';
import { printPath } from '../values/path.ts';
import { isSmaller } from '../values/quantity.ts';
import type { Tree } from '../values/tree.ts';
import type { StepContext } from './steps/step.ts';

/** Says what a change has done, in short sentences: `Upgraded to 0.2.0.`, `Volumes grew to 80Gi.` */
export function describeResult(plan: StepContext['plan']): readonly string[] {
  return [...describeAction(plan), ...(plan.keptVolumes ?? [])];
}

function describeAction(plan: StepContext['plan']): readonly string[] {
  switch (plan.action) {
    case 'rollback': {
      const [before, after] = versionsOf(plan);
      const back = after && after !== before ? [`Back on ${after}.`] : [];
      return [`Revision ${plan.revision} is restored.`, ...back];
    }
    case 'restart':
      return ['Restarted the pods.'];
    case 'install':
      return [`Installed ${versionIn(plan.manifest.objects) ?? 'the release'}.`];
    case 'upgrade':
      return describeUpgrade(plan);
  }
}

function describeUpgrade(plan: InstallPlan): readonly string[] {
  if (plan.onlyStoresValues) return ['The values are stored, and XERV runs as before.'];
  const version = describeVersion(plan);
  const rows = (plan.summary ?? []).filter(
    ({ id }) => !version || (id !== 'version' && id !== 'image'),
  );
  const topics = new Set(
    rows
      .filter((row) => !describeRow(row))
      .map(({ id, label }) =>
        id === 'volumes' && plan.keptVolumes?.length ? 'new volumes' : label.toLowerCase(),
      ),
  );
  const sentences = [
    version,
    ...rows.map(describeRow),
    describePipeline(plan),
    topics.size > 0 && `Changed the settings for ${joinWithAnd(topics)}.`,
  ].filter((sentence) => typeof sentence === 'string');
  const changes = sentences.length > 0 ? sentences : describeValues(plan);
  if (plan.secrets.some(({ isReplaced }) => isReplaced))
    return [...changes, 'Replaced the API key.'];
  if (changes.length > 0) return changes;
  const { live, ranBefore } = plan;
  return live && (live.status === 'failed' || (ranBefore ?? live.revision) !== live.revision)
    ? [`Finished the change of revision ${live.revision}.`]
    : ['Applied the current settings again.'];
}

const versionsOf = ({ running, manifest }: ChangePlan) =>
  [running, manifest.objects].map(versionIn);

function describeVersion(plan: InstallPlan): string | undefined {
  const { live, ranBefore, running, manifest } = plan;
  if (isRetagged(imageIn(running), imageIn(manifest.objects)))
    return 'Changed the tag, but the same image runs.';
  const [before, after] = versionsOf(plan);
  if (!before || !after || before === after) return undefined;
  if (isNewer(after, before)) return `Upgraded to ${after}.`;
  // Leaving a version that never ran is no downgrade.
  const isDowngrade = isNewer(before, after) && ranBefore === live?.revision;
  return `${isDowngrade ? 'Downgraded' : 'Switched'} to ${after}.`;
}

/** Returns undefined for a row that has no sentence of its own. */
function describeRow({ id, before, after }: ChangedRow): string | undefined {
  if (id === 'chart') return `The chart is now ${after}.`;
  if (id === 'api-key') return 'The API key now comes from another Secret.';
  if (id === 'image') return `Switched to ${after}.`;
  if (id === 'volumes' && isSmaller(before, after)) return `Volumes grew to ${after}.`;
  if (id === 'replicas' && /^\d+$/.test(after))
    return `Scaled to ${counted(Number(after), 'replica')}.`;
  return undefined;
}

function describePipeline({ running, manifest, secrets }: InstallPlan): string | undefined {
  const before = pipelineSourceOf(running);
  const after = pipelineSourceOf(manifest.objects);
  if (before?.secret === after?.secret) return undefined;
  if (!after) return 'Removed the pipeline.';
  const { pending } = secrets.find(({ name }) => name === after.secret) ?? {};
  return pending?.backend === 'pipeline'
    ? `Deployed pipeline ${pending.pipeline.name}.`
    : 'Deployed another pipeline.';
}

/** Names the changed values, for an upgrade that the review's summary does not describe. */
function describeValues({ live, values }: InstallPlan): string[] {
  const [firstChange, ...moreChanges] = diffTrees((live?.values ?? {}) as Tree, values);
  if (!firstChange) return [];
  const more = moreChanges.length > 0 ? ` and ${counted(moreChanges.length, 'other value')}` : '';
  return [`Changed ${printPath(firstChange.path)}${more}.`];
}
