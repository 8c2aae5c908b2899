import type { Problem } from '../../base/errors.ts';
import { helmAnnotations } from '../../cluster/objects/helm-fields.ts';
import { describeObject } from '../../cluster/objects/identity.ts';
import { workloadsOf } from '../../cluster/objects/manifest.ts';
import {
  markedOwnerOf,
  type Owner,
  ownerOf,
  whereToEdit,
} from '../../cluster/objects/object-owner.ts';
import type { Metadata } from '../../cluster/objects/objects.ts';
import { describeHandOver, describeOwner, type Unrecorded } from '../../cluster/objects/owner.ts';
import { listAt } from '../../cluster/objects/rendered.ts';
import { isOfXervChart } from '../../cluster/objects/xerv-workloads.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { runningXerv } from '../../facts/reads/change.ts';
import { type CommandTarget, kubectlCommand } from '../../shell/cluster-commands.ts';
import { getNode, type Path } from '../../values/tree.ts';
import { orPass, pass, report } from '../results.ts';
import type { Check, CheckResult, Remedy } from '../types.ts';
import { type ExistingObject, findForeignObjects } from './foreign-objects.ts';
import { takeOverCheck } from './take-over.ts';

/**
 * Reports objects that belong to someone else. A tool that keeps objects would undo whatever is done to
 * them here, so it gets one problem for all of them, and no command that changes them.
 */
function ownershipFailures(
  refused: readonly ExistingObject[],
  unrecorded: Unrecorded | undefined,
  input: CheckInput,
): CheckResult[] {
  const { target } = input;
  const ownerOfXerv = workloadsOf(unrecorded?.workloads ?? [])
    .map(({ object }) => markedOwnerOf(object.metadata))
    .find(Boolean);
  const owners = new Map(
    [ownerOfXerv, ...refused.map(({ existing }) => ownerOf(existing))].flatMap((owner) =>
      owner ? [[owner.name, owner] as const] : [],
    ),
  );

  const keptBy = ({ existing }: ExistingObject) => ownerOf(existing)?.name;
  return [
    ...[...owners.values()].map((owner) => {
      const kept = refused.filter((one) => keptBy(one) === owner.name);
      return report('fail', describeKept(owner, kept, owner.name === ownerOfXerv?.name, target));
    }),
    ...refused
      .filter((one) => keptBy(one) === undefined)
      .map((one) => {
        const { remedies = [], ...result } = report('fail', describeForeign(one, target));
        return {
          ...result,
          remedies: [...useExisting(one, input), ...remedies],
          subjects: [describeObject(one.object, target.namespace)],
        };
      }),
  ];
}

/** The value that makes the chart create an optional object, by kind. */
const switches: Readonly<Record<string, Path>> = {
  ServiceAccount: ['serviceAccount', 'create'],
  PersistentVolumeClaim: ['persistence', 'enabled'],
  PodDisruptionBudget: ['podDisruptionBudget', 'enabled'],
  HorizontalPodAutoscaler: ['autoscaling', 'enabled'],
  ScaledObject: ['keda', 'enabled'],
  VerticalPodAutoscaler: ['vpa', 'enabled'],
  Ingress: ['ingress', 'enabled'],
  HTTPRoute: ['httpRoute', 'enabled'],
  NetworkPolicy: ['networkPolicy', 'enabled'],
  ServiceMonitor: ['metrics', 'serviceMonitor', 'enabled'],
  PodMonitor: ['metrics', 'podMonitor', 'enabled'],
  PrometheusRule: ['monitoring', 'alerts', 'enabled'],
};

/**
 * Names the values with which the chart leaves an existing object alone. They are not an automatic fix,
 * because only the user knows whether that object is meant for XERV.
 */
function useExisting({ object, existing }: ExistingObject, { effective }: CheckInput): Remedy[] {
  const {
    kind,
    metadata: { name },
  } = object;
  const path = switches[kind];
  const mayBeExtra = listAt(effective, 'extraObjects').some((extra) =>
    JSON.stringify(extra).includes(kind),
  );
  if (
    !path ||
    !getNode(effective, path) ||
    mayBeExtra ||
    helmAnnotations.release in existing.annotations
  )
    return [];

  const sets = [
    kind === 'PersistentVolumeClaim'
      ? `persistence.existingClaim=${name}`
      : `${path.join('.')}=false`,
    ...(kind === 'ServiceAccount' ? [`serviceAccount.name=${name}`] : []),
  ];
  return [
    {
      text: `If it is meant for XERV, use it instead of the chart’s: --set ${sets.join(' --set ')}`,
    },
  ];
}

function describeKept(
  owner: Owner,
  objects: readonly ExistingObject[],
  runsXerv: boolean,
  target: CommandTarget,
): Problem {
  const { name } = owner;
  const list = objects.map(({ object: { kind, metadata } }) => `${kind} ${metadata.name}`);
  const belongings = list.length > 0 ? `These belong to it: ${list.join(', ')}. ` : '';
  const isOfXerv = runsXerv || objects.some(({ existing }) => isOfXervChart(existing));
  const place = `namespace ${target.namespace}`;
  return {
    message: runsXerv
      ? `XERV already runs in ${place}, and ${name} manages it.`
      : `${name} manages objects in ${place} that this release needs.`,
    why: `${belongings}It would recreate its objects, or undo what helm does to them.`,
    next: [
      ...(runsXerv ? [`Change XERV ${whereToEdit(owner)}.`] : []),
      `${runsXerv ? 'Or install' : 'Install'} alongside it, under another name or in another namespace.`,
      ...(isOfXerv ? describeHandOver(owner, target) : []),
    ].join('\n'),
  };
}

/** Deleting an object of these kinds may delete volumes, so no advice offers that. */
const holdsData = /^(?:PersistentVolume(?:Claim)?|StatefulSet|Namespace|CustomResourceDefinition)$/;

function describeForeign(
  { object: { kind, metadata }, existing }: ExistingObject,
  target: CommandTarget,
): Problem {
  const namespace = metadata.namespace ?? target.namespace;
  const there = { ...target, namespace };
  const what = kind.toLowerCase();
  const isOfRelease = helmAnnotations.release in existing.annotations;
  const deletion = kubectlCommand(there, 'delete', what, metadata.name);
  const claim = [
    ...(holdsData.test(kind) ? [] : [`Or, if it is not needed: ${deletion}`]),
    'Or give it to this release:',
    `  ${kubectlCommand(there, 'label', what, metadata.name, 'app.kubernetes.io/managed-by=Helm', '--overwrite')}`,
    `  ${kubectlCommand(there, 'annotate', what, metadata.name, `${helmAnnotations.release}=${target.release}`, `${helmAnnotations.namespace}=${target.namespace}`, '--overwrite')}`,
  ];
  return {
    message: `${kind} ${metadata.name} exists in namespace ${namespace} and ${describeOrigin(existing, namespace)}.`,
    why: 'helm does not take over objects of other owners.',
    next: [
      'Choose another release name (--release) or fullnameOverride.',
      ...(isOfRelease ? ['Or remove it from that release first.'] : claim),
    ].join('\n'),
  };
}

function describeOrigin(existing: Metadata, namespace: string): string {
  const release = existing.annotations[helmAnnotations.release];
  const where = existing.annotations[helmAnnotations.namespace] ?? namespace;
  return release
    ? `belongs to helm release ${release} in namespace ${where}`
    : 'was not created by helm';
}

export const foreignObjectCheck: Check = {
  id: 'XV-902',
  category: 'release',
  title: 'No object of the same name has another owner',
  why: 'helm does not take over objects it did not create, and stops there.',
  fix: 'Use the object through a value, such as persistence.existingClaim. Or choose another --release or namespace.',
  reads: 'each rendered object that the release does not have yet, with its labels and annotations',
  anyChart: true,
  stopsHelm: true,
  applies: () => true,
  run: async (input, cluster) => {
    const { refused, unrecorded, unseen } = await findForeignObjects(input, cluster);
    const found = ownershipFailures(refused, unrecorded, input);
    return orPass([...found, ...unseen], 'No object of the same name has another owner.');
  },
};

export const ownerCheck: Check = {
  id: 'XV-905',
  category: 'release',
  title: 'No other tool manages the release',
  why: 'Flux, Argo CD and similar tools keep a release in sync with their own source. They undo changes made here, or fail afterwards.',
  fix: 'Make the change in that tool’s source, or pause the tool first.',
  reads:
    "the labels, annotations and field managers of the release's workloads; helm's release record; whether Flux's object is suspended",
  anyChart: true,
  stopsHelm: true,
  applies: () => true,
  run: async ({ target }, cluster) => {
    const { owner } = await cluster.read(runningXerv);
    return owner
      ? report('warn', describeOwner(owner, target))
      : pass('No other tool manages the release.');
  },
};

export const ownershipChecks: readonly Check[] = [foreignObjectCheck, ownerCheck, takeOverCheck];
