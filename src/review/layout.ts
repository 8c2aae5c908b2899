import { uninstallWarnings } from '../apply/uninstall/messages.ts';
import {
  doomedClaims,
  listsAllClaims,
  nameRemoved,
  ownClaims,
  sortHolders,
  type UninstallPlan,
} from '../apply/uninstall/uninstall-plan.ts';
import { counted } from '../base/text.ts';
import { isRetained } from '../checks/shared/terminating-claims.ts';
import { adviceForKeys } from '../cli/own-command.ts';
import { inNamespace } from '../cluster/objects/identity.ts';
import { workloadsOf } from '../cluster/objects/manifest.ts';
import { apiKeySourceOf } from '../cluster/objects/xerv-workloads.ts';
import { type Line, labelled } from '../plain/line.ts';
import type { Plan } from '../plan/plan.ts';
import type { ReleaseClaim } from '../release/volumes/claims.ts';
import { describeHolder } from '../release/volumes/holders.ts';
import { apiKeySecretName } from '../values/api-key.ts';
import { changeLines, changeScreen } from './change-review.ts';
import { failuresOnScreen } from './finding-on-screen.ts';
import { installLines, installScreen, type ScreenOptions } from './install-review.ts';
import { blank, hookLines } from './rows.ts';
import { placeWarnings } from './warning-lines.ts';
import { warningsOf } from './warnings.ts';

/** Returns the review as the wizard's screen. An outage and the failed checks come first. */
export function reviewScreen(plan: Plan, options: ScreenOptions = {}): Line[] {
  const { keys = [] } = options;
  const failures = failuresOnScreen(plan.findings, keys);
  // Warnings name commands, but the wizard's user presses keys instead.
  const { above, below } = placeWarnings(
    warningsOf(plan).map((warning) => ({ ...warning, text: adviceForKeys(warning.text) })),
    keys,
  );
  return [
    ...above,
    ...failures,
    ...(failures.length > 0 ? [blank] : []),
    ...(plan.change.live ? changeScreen(plan, below, keys) : installScreen(plan, below, options)),
  ];
}

/** Returns the whole review, for commands. */
export function reviewLines(plan: Plan): readonly Line[] {
  const { above, below } = placeWarnings(warningsOf(plan));
  return [...above, ...(plan.change.live ? changeLines(plan, below) : installLines(plan, below))];
}

/** The review of an uninstall: what it removes and what it keeps. */
export function uninstallLines(plan: UninstallPlan, deletesData: boolean): readonly Line[] {
  const { target, secrets, claims, ownPipelines, trialPods = [] } = plan;
  const removed = [
    ...nameRemoved(plan, deletesData),
    ...secrets.map((name) => `Secret ${name}`),
    ...trialPods.map((name) => `Pod ${name}`),
  ];

  const deleted = deletesData ? ownClaims(plan) : [];
  const isErased = ({ volume }: ReleaseClaim) =>
    volume.kind === 'known' && volume.reclaimPolicy === 'Delete';
  const fateOf = (claim: ReleaseClaim) => (deleted.includes(claim) ? claim.onDelete : claim.onKeep);
  const lost = doomedClaims(plan).flatMap((claim) => (isRetained(claim) ? [] : claim.name));
  const erased = claims.filter(
    (claim) =>
      (!claim.namespace && lost.includes(claim.name)) ||
      (deleted.includes(claim) && isErased(claim)),
  );
  const notErased = claims.filter((claim) => !erased.includes(claim));
  const fates = new Set(notErased.map(fateOf));
  const erasesAll =
    deletesData && listsAllClaims(plan) && notErased.every(({ volume }) => volume.kind === 'none');

  return [
    ...(erased.length > 0
      ? [
          {
            label: 'Deletes',
            text: `${erasesAll ? 'all data:' : 'the data of'} ${describeVolumes(erased)}`,
          },
        ]
      : []),
    ...(removed.length > 0 ? [{ label: 'Removes', text: removed.join(', ') }] : []),
    ...labelled(
      'Keeps',
      sortHolders(plan, deletesData).staying.map((holder) =>
        describeHolder(holder, target.namespace),
      ),
    ),
    ...labelled(
      'Volumes',
      [...fates].map(
        (fate) =>
          `${describeVolumes(notErased.filter((claim) => fateOf(claim) === fate))}: ${fate}`,
      ),
    ),
    ...labelled(
      'Pipeline',
      ownPipelines.map(({ name }) => `${name} is ${deletesData ? 'deleted' : 'saved to a file'}`),
    ),
    ...hookLines(target, [plan]),
    ...labelled('API key', describeApiKey(plan)),
    ...uninstallWarnings(plan, deletesData).map((text): Line => ({ text, sign: 'warning' })),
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

/** Returns a text such as `2 volumes (data-xerv-0 50Gi, data-xerv-1 50Gi)`. */
function describeVolumes(claims: readonly ReleaseClaim[]): string {
  const names = claims
    .map(({ name, size, namespace }) => inNamespace(`${name} ${size}`, namespace))
    .join(', ');
  return `${counted(claims.length, 'volume')} (${names})`;
}
