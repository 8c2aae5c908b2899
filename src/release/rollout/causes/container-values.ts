// Advice for a failed container must change that container, and not XERV's.

import { advise, commandForValues, ownCommand, typedCommand } from '../../../cli/own-command.ts';
import type { Pod } from '../../../cluster/objects/objects.ts';
import {
  isAuthContainer,
  isCanary,
  xervContainerOf,
} from '../../../cluster/objects/xerv-workloads.ts';
import { flag, type RepeatedFlags } from '../../../shell/cluster-commands.ts';
import type { Command } from '../../../shell/command.ts';
import { bundledPath, bundledServerOf } from '../../../values/bundled-server.ts';
import { splitImage } from '../../../values/image-name.ts';
import { printPath } from '../../../values/path.ts';
import { type SetKind, setKinds } from '../../../values/set.ts';
import type { Path } from '../../../values/tree.ts';
import type { ContainerValues } from '../../events.ts';
import { xervWorkloads } from '../snapshot.ts';
import type { AdviceContext, CauseContext } from './possible-cause.ts';

export const xervValues: ContainerValues = {
  image: { path: ['image'], hasParts: true },
  resources: ['resources'],
};

const canaryValues: ContainerValues = {
  image: { path: ['serviceMesh', 'linkerd', 'trafficSplit', 'canary', 'image'], hasParts: true },
  resources: ['resources'],
};

const valuesBelow = (...path: Path): ContainerValues => ({
  image: { path: [...path, 'image'], hasParts: false },
  resources: [...path, 'resources'],
});

export const hasXervImage = (values: ContainerValues | undefined): boolean =>
  values?.image.path[0] === 'image';

export const hasXervResources = (values: ContainerValues | undefined): boolean =>
  values?.resources[0] === 'resources';

/** Finds the values that make a container. There are none if a webhook has added it to the pod. */
export function valuesOfContainer(
  pod: Pod,
  name: string,
  { snapshot }: CauseContext,
): ContainerValues | undefined {
  const workload = snapshot.workloads.find(({ pods }) => pods.includes(pod));
  const spec = workload?.live?.spec.template?.spec ?? pod.spec;
  const server = bundledServerOf(pod);
  if (server) return name === server ? valuesBelow(...bundledPath(server)) : undefined;
  if (isAuthContainer(pod.spec, name)) return valuesBelow('auth');
  const xerv = xervContainerOf(spec) ?? spec.containers[0];
  const lists = {
    extraContainers: spec.containers.filter(
      (one) => one !== xerv && !isAuthContainer(spec, one.name),
    ),
    initContainers: spec.initContainers.filter(
      (one) => one.name !== 'volume-permissions' || one.image !== xerv?.image,
    ),
  };
  for (const [key, containers] of Object.entries(lists)) {
    const index = containers.findIndex((one) => one.name === name);
    if (index !== -1) return valuesBelow(key, index);
  }
  if (name !== xerv?.name && !spec.initContainers.some((one) => one.name === name))
    return undefined;
  const hasStableImage = xervWorkloads(snapshot).some(
    (other) =>
      other !== workload && xervContainerOf(other.live?.spec.template?.spec)?.image === xerv?.image,
  );
  return isCanary(pod) && !hasStableImage ? canaryValues : xervValues;
}

export const describeInjected = (container: string, what: 'image' | 'memory'): string =>
  `No value sets the ${what} of container ${container}, because a webhook has added it to the pod. Ask a cluster admin to change it there.`;

export type Assignment = readonly [path: Path, value: string];

/** An image that is given in parts also needs its digest cleared, because a digest overrides the tag. */
export function imageAssignments({ image }: ContainerValues, name: string): Assignment[] {
  if (!image.hasParts) return [[image.path, name]];
  return Object.entries(splitImage(name)).map(([key, part]) => [[...image.path, key], part]);
}

export const memoryAssignment = ({ resources }: ContainerValues, size: string): Assignment => [
  [...resources, 'limits', 'memory'],
  size,
];

/** A failed rollout leaves its values in the release. After a trial or a rollback, only the typed command has them. */
const losesValues = ({ target, isTrial }: AdviceContext): boolean =>
  isTrial === true || target.typed?.().flags.has('rollback-on-failure') === true;

const typedFlag = ({ target }: AdviceContext, name: string): string[] =>
  target.typed?.().flags.get(name)?.map(String) ?? [];

function repeatWith(context: AdviceContext, changes: RepeatedFlags): Command {
  const { target, isFirstInstall } = context;
  const planFile = typedFlag(context, 'plan').at(-1);
  if (planFile) {
    // A saved plan takes no values, and does not know the flags that made it.
    const args = Object.entries(changes).flatMap(([name, values]) => flag(name, values));
    return ownCommand(target, 'plan', 'YOUR_FLAGS', ...args, '--out', planFile);
  }
  return typedCommand(target, changes, isFirstInstall ? 'install' : commandForValues(target));
}

/** The strongest of the typed `--set` flags that name a key. helm applies them by kind, not by position. */
function typedSetKind(context: AdviceContext, key: Path[number] | undefined): SetKind | undefined {
  const names = new RegExp(`(?:^|,|")${key}\\b`);
  return setKinds.findLast((kind) => typedFlag(context, kind).some((one) => names.test(one)));
}

/** The command that makes the failed change with these values. */
export function upgradeWithValues(
  context: AdviceContext,
  assignments: readonly Assignment[],
): Command {
  const sets = assignments.map(([path, value]) => `${printPath(path)}=${value}`);
  const [key, step] = assignments[0]?.[0] ?? [];
  const typedKind = typedSetKind(context, key);
  const isOfTypedList = typedKind !== undefined && typeof step === 'number';
  if (!losesValues(context) && !isOfTypedList)
    return ownCommand(context.target, 'upgrade', ...sets.flatMap((set) => ['--set', set]));
  const kind = overridingKinds[typedKind ?? 'set'];
  return repeatWith(context, { [kind]: [...typedFlag(context, kind), ...sets] });
}

/** For each kind of `--set`, the weakest one that takes a plain text and overrides it. */
const overridingKinds: Readonly<Record<SetKind, SetKind>> = {
  'set-json': 'set',
  set: 'set',
  'set-string': 'set-string',
  'set-file': 'set-literal',
  'set-literal': 'set-literal',
};

/** The command that makes the failed change with another image for a container. */
export function upgradeWithImage(
  context: AdviceContext,
  values: ContainerValues,
  image: string,
): Command {
  // A typed `--set image.tag` would override `--image`.
  if (!hasXervImage(values) || (losesValues(context) && typedSetKind(context, 'image')))
    return upgradeWithValues(context, imageAssignments(values, image));
  return losesValues(context)
    ? repeatWith(context, { image: [image], 'xerv-version': [] })
    : ownCommand(context.target, 'upgrade', '--image', image);
}

/** The command that makes the failed change with another value of a flag. */
export function upgradeWithFlag(context: AdviceContext, name: string, value: string): Command {
  return losesValues(context)
    ? repeatWith(context, { [name]: [value] })
    : ownCommand(context.target, 'upgrade', `--${name}`, value);
}

/** The advice for a volume that XERV may not write to. */
export const adviseOwningVolume = (context: AdviceContext): string =>
  advise(
    'Make XERV the owner of its volume',
    upgradeWithValues(context, [[['volumePermissions', 'enabled'], 'true']]),
  );
