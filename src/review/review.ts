import { ownClaims, type UninstallPlan } from '../apply/uninstall/uninstall-plan.ts';
import { counted } from '../base/text.ts';
import { adviceForKeys } from '../cli/own-command.ts';
import { workloadsOf } from '../cluster/objects/manifest.ts';
import { apiKeySourceOf } from '../cluster/objects/xerv-workloads.ts';
import { type Line, labelled } from '../plain/line.ts';
import type { Plan } from '../plan/plan.ts';
import type { ReleaseClaim } from '../release/volumes/claims.ts';
import { apiKeySecretName } from '../values/api-key.ts';
import { changeLines, changeScreen } from './change-review.ts';
import { installLines, installScreen } from './install-review.ts';
import { blank } from './rows.ts';
import { firstFailureLines } from './warning-lines.ts';

/**
 * The review as the wizard's screen. What stops the user comes first.
 * @param hasKey whether a key fixes the first failed check, so that its fix need not be described
 */
export function reviewScreen(plan: Plan, { hasKey = false } = {}): readonly Line[] {
  const failures = firstFailureLines(plan.findings, hasKey);
  // The wizard has keys and options for what the commands do.
  const shown = { ...plan, notices: plan.notices.map(adviceForKeys) };
  const majority = majorityLines(plan, adviceForKeys);
  if (!plan.live) return [...majority, ...failures, ...installScreen(shown)];
  return [
    ...majority,
    ...failures,
    ...(failures.length > 0 ? [blank] : []),
    ...changeScreen(shown),
  ];
}

/** The whole review for commands. */
export function reviewLines(plan: Plan): readonly Line[] {
  return [...majorityLines(plan), ...(plan.live ? changeLines(plan) : installLines(plan))];
}

/** An outage comes first. */
function majorityLines({ preview }: Plan, adapt = (text: string) => text): readonly Line[] {
  const { lostMajority } = preview;
  return lostMajority ? [{ text: adapt(lostMajority.message), sign: 'warning' }, blank] : [];
}

/** The review of an uninstall: what it removes and what it keeps. */
export function uninstallLines(plan: UninstallPlan, deletes: boolean): readonly Line[] {
  const { removes, secrets, claims, warnings, ownPipelines, trialPods = [] } = plan;
  const removed = [
    ...removes,
    ...secrets.map((name) => `Secret ${name}`),
    ...trialPods.map((name) => `Pod ${name}`),
  ];
  const deleted = deletes ? ownClaims(plan) : [];
  const isErased = ({ volume }: ReleaseClaim) =>
    volume.kind === 'known' && volume.reclaimPolicy === 'Delete';
  const fateOf = (entry: ReleaseClaim) => (deleted.includes(entry) ? entry.onDelete : entry.onKeep);
  const erased = deleted.filter(isErased);
  const others = claims.filter((entry) => !erased.includes(entry));
  const rest = new Set(others.map(fateOf));
  return [
    ...(erased.length > 0
      ? [{ label: 'Deletes', text: `all data: ${describeVolumes(erased)}` }]
      : []),
    ...(removed.length > 0 ? [{ label: 'Removes', text: removed.join(', ') }] : []),
    ...labelled(
      'Volumes',
      [...rest].map(
        (fate) => `${describeVolumes(others.filter((entry) => fateOf(entry) === fate))}: ${fate}`,
      ),
    ),
    ...labelled(
      'Pipeline',
      ownPipelines.map(({ name }) => `${name} is ${deletes ? 'deleted' : 'saved to a file'}`),
    ),
    ...labelled('API key', describeApiKey(plan)),
    ...warnings.map((text): Line => ({ text, sign: 'warning' })),
  ];
}

function describeApiKey({ target, secrets, manifest }: UninstallPlan): string[] {
  const name = apiKeySecretName(target.release);
  if (!secrets.includes(name)) return [];
  // The Secret outlasts a change that turns the key off, or takes it from another Secret.
  const source = apiKeySourceOf(workloadsOf(manifest)[0]?.object.spec.template?.spec);
  return source?.name === name
    ? ['is deleted; a later install generates a new one']
    : ['the key that was generated earlier is deleted'];
}

/** `2 volumes (data-xerv-0 50Gi, data-xerv-1 50Gi)` */
function describeVolumes(entries: readonly ReleaseClaim[]): string {
  const names = entries.map(({ name, size }) => `${name} ${size}`).join(', ');
  return `${counted(entries.length, 'volume')} (${names})`;
}
