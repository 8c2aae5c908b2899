// The words for a volume that has not grown. A change's wait, its review and `status` share them.

import { joinWithAnd } from '../../base/text.ts';
import { scaleCommand } from '../../checks/shared/scaling-down.ts';
import { advise, ownCommand } from '../../cli/own-command.ts';
import { type ManifestObject, workloadsOf } from '../../cluster/objects/manifest.ts';
import type { Growth } from '../../cluster/objects/resizing.ts';
import { type CommandTarget, kubectlCommand } from '../../shell/cluster-commands.ts';
import { beyondSync, type Command } from '../../shell/command.ts';
import { isSmaller } from '../../values/quantity.ts';
import { upgradeWithFlag } from '../rollout/causes/container-values.ts';
import { oneLine } from '../rollout/causes/possible-cause.ts';
import { chartClaims, claimsInUse, dataSizes, templateClaims, wantedSizes } from './claim-sizes.ts';
import type { ReleaseClaim } from './claims.ts';

/** The release that advice is for. */
export interface VolumeContext {
  readonly target: CommandTarget;
  readonly objects: readonly ManifestObject[];
}

/** A subject with its verb, such as `PVCs a and b have`. */
export const nameClaims = (names: readonly string[], one: string, several: string): string =>
  names.length === 1 ? `PVC ${names[0]} ${one}` : `PVCs ${joinWithAnd(names)} ${several}`;

const patchSize = (target: CommandTarget, names: readonly string[], size: string): Command =>
  kubectlCommand(
    target,
    'patch',
    'pvc',
    ...names,
    '-p',
    `spec: {resources: {requests: {storage: ${size}}}}`,
  );

/** Says how to give a PVC another size. If the values set it, a patch would block later upgrades. */
export function adviseSize(
  { target, objects }: VolumeContext,
  name: string,
  step: string,
  size = 'SIZE',
): string {
  if (!wantedSizes(objects).has(name)) return advise(step, patchSize(target, [name], size));
  if (!dataSizes(objects).has(name))
    return `${step}. Set the size in the values that create PVC ${name}, and upgrade.`;
  const flag = new Map(chartClaims(objects)).has(name) ? 'persistence-size' : 'storage-size';
  return advise(step, beyondSync(upgradeWithFlag({ target }, flag, size)));
}

/** Comes before all other words on a damaged file system. */
export const keepPod = 'Do not stop a pod that runs.';

/** Says what to do about a growth that has not ended. */
export function adviseOnGrowth(
  context: VolumeContext,
  name: string,
  { state, size }: Growth,
  isMounted: boolean,
): string {
  const { target } = context;
  const describe = kubectlCommand(target, 'describe', 'pvc', name);
  switch (state) {
    case 'refused':
      return adviseSize(
        context,
        name,
        `The driver refuses that size for good. Choose a smaller one, above ${size}`,
      );
    case 'needs-offline':
      return isMounted
        ? adviseGoingOffline(context)
        : 'Keep XERV stopped. The driver tries again within five minutes.';
    case 'needs-restart':
      return isMounted
        ? advise(
            'The disk has grown, but some drivers grow its file system only when a pod starts. If the size stays, restart',
            ownCommand(target, 'restart'),
          )
        : 'The disk has grown. Its file system follows when a pod starts.';
    case 'looping':
      return adviseSize(
        context,
        name,
        'The driver has probably rounded the disk up beyond that size, and Kubernetes then never finishes. Ask for more than the capacity of its PersistentVolume',
      );
    case 'damaged':
      return `A new pod may be unable to mount the volume. Back up the data, and ask a cluster admin to check the file system: ${describe}`;
    case 'failing':
    case 'retrying':
      return `The driver keeps trying, and other changes still work. See its answers: ${describe}`;
    case 'growing':
      return `See the events of the PVC, and the log of its CSI driver: ${describe}`;
  }
}

function adviseGoingOffline({ target, objects }: VolumeContext): string {
  const replicas = workloadsOf(objects)[0]?.object.spec.replicas ?? 1;
  return [
    'The disk grows only while no pod uses it, so this takes an outage.',
    advise('1. Stop XERV', beyondSync(scaleCommand(target, objects, 0))),
    advise(
      '2. Stay down for up to five minutes, until no PVC reports that error',
      ownCommand(target, 'status'),
    ),
    advise('3. Start XERV again', beyondSync(scaleCommand(target, objects, replicas, 'Delete'))),
  ].join('\n');
}

const isStopped = ({ objects }: VolumeContext): boolean =>
  workloadsOf(objects)[0]?.object.spec.replicas === 0;

/** Notices about the PVCs whose growth is open, or that are smaller than the values say. */
export function growthNotices(context: VolumeContext, all: readonly ReleaseClaim[]): string[] {
  const ofMembers = new Map(templateClaims(context.objects));
  const used = claimsInUse(context.objects);
  // Scaled to zero, Raft names no PVC, but its members come back to them.
  const claims = all.filter(({ name }) => isStopped(context) || used.has(name));

  // `upgrade` finishes a member's growth, unless that has failed, or the values ask for less.
  const open = claims.filter(({ name, openGrowth: growth }) => {
    if (!growth) return false;
    const wanted = ofMembers.get(name);
    const isStuck = growth.error !== undefined || growth.state === 'looping';
    return isStuck || !wanted || isSmaller(wanted, growth.request);
  });
  const small = claims.filter(
    (claim) =>
      !open.includes(claim) &&
      !claim.fixedSize &&
      isSmaller(claim.size, ofMembers.get(claim.name) ?? claim.size),
  );
  return [...describeOpen(context, open), ...describeSmall(context.target, small, ofMembers)];
}

/** All PVCs usually get the same answer, so this quotes one for each state. */
function describeOpen(context: VolumeContext, claims: readonly ReleaseClaim[]): string[] {
  return claims.flatMap((claim) => {
    const { name, mountedBy, openGrowth: growth } = claim;
    const alike = claims.filter((other) => other.openGrowth?.state === growth?.state);
    if (!growth || alike[0] !== claim) return [];

    const { size, request, error } = growth;
    const subject = nameClaims(
      alike.map((one) => one.name),
      'has',
      'have',
    );
    // The home screen shows only the first line.
    const warning = growth.state === 'damaged' ? `${keepPod} ` : '';
    const isDropped = isSmaller(wantedSizes(context.objects).get(name) ?? request, request);
    return [
      `${warning}${subject} not grown from ${size} to ${request}${error ? `: ${oneLine(error)}` : '.'}`,
      ...(isDropped ? ['The values do not ask for that size, but the request stays open.'] : []),
      adviseOnGrowth(context, name, growth, mountedBy.length > 0 && !isStopped(context)),
    ].join('\n');
  });
}

function describeSmall(
  target: CommandTarget,
  claims: readonly ReleaseClaim[],
  sizes: ReadonlyMap<string, string>,
): string[] {
  const wanted = sizes.get(claims[0]?.name ?? '');
  if (!wanted) return [];
  const names = claims.map(({ name, size }) => `${name} (${size})`).join(', ');
  const patch = patchSize(
    target,
    claims.map(({ name }) => name),
    wanted,
  );
  return [
    advise(
      `PVC ${names}: smaller than the ${wanted} of the values. Grow the volumes`,
      beyondSync(ownCommand(target, 'upgrade'), patch),
    ),
  ];
}
