import type { QuestionId } from '../../base/question-id.ts';
import { joinWithAnd } from '../../base/text.ts';
import { isNewerXerv } from '../../base/versions.ts';
import { idsOf, workloadId } from '../../cluster/objects/identity.ts';
import {
  allWorkloadsOf,
  backendOf,
  type ManifestObject,
  type ManifestWorkload,
  workloadsOf,
} from '../../cluster/objects/manifest.ts';
import type { Unrecorded } from '../../cluster/objects/owner.ts';
import { hasXervApi } from '../../cluster/objects/pick-xerv.ts';
import { isCanary, requiresApiKey, xervContainerOf } from '../../cluster/objects/xerv-workloads.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { commandOf } from '../../shell/command.ts';
import { bundledServerOf } from '../../values/bundled-server.ts';
import { imageVersion } from '../../values/image-name.ts';
import { getNode } from '../../values/tree.ts';
import { setFlagsOf } from '../describe-remedy.ts';
import { fail, orPass, warn } from '../results.ts';
import type { Check, CheckResult, Remedy, ValueChange } from '../types.ts';
import { type ExistingObject, findForeignObjects } from './foreign-objects.ts';

/** A setting of the XERV that runs, and what an install makes of it. */
export interface TakenSetting {
  readonly label: string;
  readonly before: string;
  readonly after: string;
  /** Set if the install takes something away, such as `turns off the API key`. */
  readonly loss?: string | undefined;
}

function settingsOf(objects: readonly ManifestObject[]) {
  const spec = workloadsOf(objects)[0]?.object.spec.template?.spec;
  const image = xervContainerOf(spec)?.image;
  const pipeline = spec?.volumes.find(({ name }) => name === 'pipeline')?.secret?.secretName;
  return {
    version: image ? imageVersion(image) : 'unknown',
    backend: backendOf(objects) ?? 'unknown',
    key: requiresApiKey(spec) ? 'on' : 'off',
    pipeline: pipeline ? `Secret ${pipeline}` : 'none',
  };
}

/** Compares the live workloads with a new manifest, because no record says what their values were. */
export function compareTakenSettings(
  { workloads }: Unrecorded,
  wanted: readonly ManifestObject[],
): TakenSetting[] {
  const before = settingsOf(workloads);
  const after = settingsOf(wanted);
  const row = (label: string, key: keyof typeof before, isLoss: boolean, loss: string) => ({
    label,
    before: before[key],
    after: after[key],
    ...(isLoss && before[key] !== after[key] && { loss }),
  });
  return [
    row(
      'version',
      'version',
      isNewerXerv(before.version, after.version),
      `lowers the version from ${before.version} to ${after.version}`,
    ),
    row(
      'backend',
      'backend',
      true,
      `changes the backend from ${before.backend} to ${after.backend}`,
    ),
    row('API key', 'key', after.key === 'off', 'turns off the API key'),
    row('pipeline', 'pipeline', after.pipeline === 'none', 'drops the pipeline'),
  ];
}

/** Returns lines such as `version: 0.1.1 → 0.1.0` and `backend: raft (stays)`. */
export const describeTakenSettings = (settings: readonly TakenSetting[] = []): string[] =>
  settings.map(
    ({ label, before, after }) =>
      `${label}: ${before === after ? `${after} (stays)` : `${before} → ${after}`}`,
  );

/** The live workloads that the new manifest lacks. Without a record, helm does not remove them. */
function findLeftOut(
  { workloads }: Unrecorded,
  wanted: readonly ManifestObject[],
  namespace: string,
) {
  const kept = idsOf(wanted, namespace);
  return allWorkloadsOf(workloads).filter((workload) => !kept.has(workloadId(workload, namespace)));
}

const servesRequests = ({ object, isExtra }: ManifestWorkload): boolean =>
  (!isExtra || hasXervApi(object.spec.template)) &&
  !bundledServerOf(object) &&
  object.spec.replicas !== 0;

function refuseLeftOut(
  workload: ManifestWorkload,
  { workloads }: Unrecorded,
  { objects }: CheckInput,
): CheckResult {
  const { kind, name } = workload;
  return fail(`${kind} ${name} runs XERV, but is not part of this install.`, {
    evidence: [
      'helm has no record of it, and would not remove it. Its pods would keep answering requests.',
    ],
    remedies: [matchWorkload(workload, backendOf(workloads), workloadsOf(objects)[0])],
  });
}

/** The values with which the chart makes this workload. */
function matchWorkload(
  { kind, name, object }: ManifestWorkload,
  backend: string | undefined,
  wanted: ManifestWorkload | undefined,
): Remedy {
  const claim = object.spec.volumeClaimTemplates?.[0]?.spec;
  const size = getNode(claim, ['resources', 'requests', 'storage']);
  type Setting = ValueChange & { readonly flag?: QuestionId };
  const settings: readonly Setting[] = isCanary(object)
    ? [
        { path: ['serviceMesh', 'enabled'], value: true },
        { path: ['serviceMesh', 'provider'], value: 'linkerd' },
        { path: ['serviceMesh', 'linkerd', 'trafficSplit', 'enabled'], value: true },
      ]
    : [
        ...(name === wanted?.name ? [] : [{ path: ['fullnameOverride'], value: name }]),
        ...(kind === wanted?.kind
          ? []
          : ([
              { flag: 'backend', path: ['dispatch', 'backend'], value: backend },
              { flag: 'replicas', path: ['replicaCount'], value: object.spec.replicas },
              { flag: 'storage-size', path: ['storage', 'size'], value: size },
              { flag: 'storage-class', path: ['storage', 'class'], value: claim?.storageClassName },
            ] satisfies Setting[])),
      ];

  const known = settings.filter(({ value }) => value != null);
  const flags = known.flatMap((setting) =>
    setting.flag ? [`--${setting.flag}`, String(setting.value)] : setFlagsOf(setting),
  );
  return {
    text: 'Install with the values that it runs with. Change them afterwards.',
    flags: commandOf('', ...flags),
    changes: known.map(({ path, value }) => ({ path, value })),
  };
}

/** Announces a take-over, unless it only gives a release its lost record back. */
function announce(
  taken: readonly ExistingObject[],
  unrecorded: Unrecorded | undefined,
  { target, objects }: CheckInput,
): CheckResult[] {
  const settings = unrecorded ? compareTakenSettings(unrecorded, objects) : [];
  const losses = settings.flatMap(({ loss }) => loss ?? []);
  if (taken.length === 0 || (unrecorded?.hasLostRecord && losses.length === 0)) return [];

  const names = taken.map(({ object: { kind, metadata } }) => `${kind} ${metadata.name}`);
  const message = [
    `XERV runs in namespace ${target.namespace} without a helm release.`,
    `This install takes over its objects: ${names.join(', ')}.`,
    ...(losses.length > 0 ? [`It ${joinWithAnd(losses)}.`] : []),
  ].join(' ');

  const advice = [
    ...(losses.length > 0
      ? ['To keep XERV as it is, install with the values that it runs with.']
      : []),
    ...(unrecorded?.hasLostRecord
      ? []
      : [
          `If ${unrecorded?.owner?.name ?? 'a script or a pipeline'} still applies them, stop it first.`,
        ]),
  ];

  return [
    warn(message, {
      ...(settings.length > 0 && {
        evidence: describeTakenSettings(settings),
      }),
      remedies: [{ text: advice.join(' ') }],
    }),
  ];
}

export const takeOverCheck: Check = {
  id: 'XV-906',
  category: 'release',
  title: 'No XERV runs without a helm record',
  why: 'An install takes over objects that have no helm record, such as the output of render. From then on helm changes and deletes them. It cannot know their values, and leaves running any workload that the new manifest lacks.',
  fix: 'Stop the script or CI job that applies them, then install with the values that they run with.',
  reads:
    'the release’s live workloads; the labels, annotations and owners of existing objects with the name of a rendered one',
  danger: { name: 'take-over' },
  anyChart: true,
  stopsHelm: true,
  applies: () => true,
  run: async (input, cluster) => {
    const { taken, unrecorded, unseen } = await findForeignObjects(input, cluster);
    // Without objects, the chart has refused the values.
    const leftOut =
      unrecorded && input.objects.length > 0
        ? findLeftOut(unrecorded, input.objects, input.target.namespace)
            .filter(servesRequests)
            .map((workload) => refuseLeftOut(workload, unrecorded, input))
        : [];
    return orPass(
      [...leftOut, ...announce(taken, unrecorded, input), ...unseen],
      unrecorded?.hasLostRecord
        ? 'Only helm’s record is missing. This install writes a new one.'
        : 'No objects of XERV were applied without helm.',
    );
  },
};
