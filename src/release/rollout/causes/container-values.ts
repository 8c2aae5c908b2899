// Advice for a failed container must change that container, and not XERV's.

import { type ByQuestion, type QuestionId, questionFlag } from '../../../base/question-id.ts';
import {
  advise,
  commandForValues,
  hookFlags,
  ownCommand,
  typedCommand,
} from '../../../cli/own-command.ts';
import type { Pod } from '../../../cluster/objects/objects.ts';
import { flag, type RepeatedFlags } from '../../../shell/cluster-commands.ts';
import type { Command } from '../../../shell/command.ts';
import { chartDefaults } from '../../../values/chart-values.ts';
import { splitImage } from '../../../values/image-name.ts';
import { printPath } from '../../../values/path.ts';
import { type SetKind, setKinds } from '../../../values/set.ts';
import { getNode, isTree, type Path } from '../../../values/tree.ts';
import type { Assignment, ContainerValues, Diagnosis } from '../../events.ts';
import { adviseOnInjected, isInjectedContainer } from '../injected.ts';
import { containerField, valueOfField } from '../pod-fields.ts';
import { containersOf } from '../pod-state.ts';
import type { AdviceContext, CauseContext } from './possible-cause.ts';

export const xervValues: ContainerValues = {
  image: { path: ['image'], hasParts: true },
  resources: ['resources'],
};

export const hasXervImage = (values: ContainerValues | undefined): boolean =>
  values?.image.path[0] === 'image';

export const hasXervResources = (values: ContainerValues | undefined): boolean =>
  values?.resources[0] === 'resources';

/** Finds the values that make a container. There are none if a webhook has added it to the pod. */
export function valuesOfContainer(
  pod: Pod,
  name: string,
  { snapshot, failing }: CauseContext,
): ContainerValues | undefined {
  const [image, resources, policy] = ['image', 'resources', 'imagePullPolicy'].map((key) =>
    valueOfField(pod, containerField(pod, name, snapshot, key), snapshot, failing?.values),
  );
  if (!image || !resources) return undefined;
  return {
    image: { path: image, hasParts: isTree(getNode(chartDefaults, image)) },
    resources,
    ...(isNeverPulled(pod, name) && { blockingPolicy: policy }),
  };
}

/** Whether the node lacks a container's image, and the pull policy Never keeps it from pulling. */
export const isNeverPulled = (pod: Pod, container: string): boolean =>
  containersOf(pod).some(
    ({ name, state }) => name === container && state.waiting?.reason === 'ErrImageNeverPull',
  );

/** An image from a registry only helps together with a policy that lets the node pull it. */
export const policyAssignments = (values: ContainerValues | undefined): Assignment[] =>
  values?.blockingPolicy ? [[values.blockingPolicy, 'IfNotPresent']] : [];

/** The advice for a container that no value makes. */
export function adviseWithoutValues(
  pod: Pod,
  container: string,
  setting: 'image' | 'memory',
  { snapshot }: CauseContext,
): string {
  return isInjectedContainer(pod, container, snapshot)
    ? adviseOnInjected(setting)
    : `The current values do not define container ${container}.`;
}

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

const upgradeWith = ({ target }: AdviceContext, ...args: readonly string[]): Command =>
  ownCommand(target, 'upgrade', ...args, ...hookFlags(target));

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

const printAssignment = ([path, value]: Assignment): string => `${printPath(path)}=${value}`;

/** The command that makes the failed change with these values. */
export function upgradeWithValues(
  context: AdviceContext,
  assignments: readonly Assignment[],
): Command {
  const sets = assignments.map(printAssignment);
  const [key, step] = assignments[0]?.[0] ?? [];
  const typedKind = typedSetKind(context, key);
  const isOfTypedList = typedKind !== undefined && typeof step === 'number';
  if (!losesValues(context) && !isOfTypedList)
    return upgradeWith(context, ...sets.flatMap((set) => ['--set', set]));
  // The stronger kinds would turn `false` into a text.
  const isText = assignments.every(([, value]) => typeof value === 'string');
  const kind = isText ? overridingKinds[typedKind ?? 'set'] : 'set';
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
  const policy = policyAssignments(values);
  // A typed `--set image.tag` would override `--image`.
  if (!hasXervImage(values) || (losesValues(context) && typedSetKind(context, 'image')))
    return upgradeWithValues(context, [...imageAssignments(values, image), ...policy]);
  const sets = policy.map(printAssignment);
  const set = [...typedFlag(context, 'set'), ...sets];
  return losesValues(context)
    ? repeatWith(context, {
        ...({ image: [image], 'xerv-version': [] } satisfies ByQuestion<unknown>),
        set,
      })
    : upgradeWith(context, questionFlag('image'), image, ...flag('set', sets));
}

/** The command that makes the failed change with another value of a flag. */
export function upgradeWithFlag(
  context: AdviceContext,
  name: QuestionId | 'pipeline',
  value: string,
): Command {
  return losesValues(context)
    ? repeatWith(context, { [name]: [value] })
    : upgradeWith(context, `--${name}`, value);
}

/** The advice to change these values, as a command and as a fix that the wizard can apply. */
export const withFix = (
  context: AdviceContext,
  step: string,
  assignments: readonly Assignment[],
): Pick<Diagnosis, 'next' | 'readyFix'> => ({
  next: advise(step, upgradeWithValues(context, assignments)),
  readyFix: { step, assignments },
});

export function adviseMoreMemory(pod: Pod, container: string, context: CauseContext): string {
  const values = valuesOfContainer(pod, container, context);
  if (!values) return adviseWithoutValues(pod, container, 'memory', context);
  return advise(
    'Allow it more memory',
    upgradeWithValues(context, [memoryAssignment(values, 'SIZE')]),
  );
}
