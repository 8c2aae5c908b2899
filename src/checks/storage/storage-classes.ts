import type { Problem } from '../../base/errors.ts';
import { questionFlag } from '../../base/question-id.ts';
import { unique } from '../../base/text.ts';
import { optional } from '../../cluster/api/api-result.ts';
import { paths } from '../../cluster/api/paths.ts';
import { allWorkloadsOf, claimsOf, type ManifestObject } from '../../cluster/objects/manifest.ts';
import {
  anyObject,
  type PersistentVolume,
  type PersistentVolumeClaim,
  persistentVolume,
  persistentVolumeClaim,
  type StorageClass,
  storageClass,
} from '../../cluster/objects/objects.ts';
import { textAt } from '../../cluster/objects/rendered.ts';
import { claimNames } from '../../cluster/objects/stateful-set-claims.ts';
import type { ReadApi } from '../../cluster/types.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { isInRelease, ownOfKind } from '../../facts/own-objects.ts';
import { claims } from '../../facts/reads/claims.ts';
import {
  isDefaultClass,
  storageClasses,
  toStorageClass,
} from '../../facts/reads/storage-classes.ts';
import { awaitAll, type ClusterReader, ReadError, toReadError, unwrap } from '../../facts/reads.ts';
import { orIf, orPass, report, unanswered, unread } from '../results.ts';
import { skipIfLater } from '../shared/coming-later.ts';
import {
  adviseDeleting,
  adviseRestoring,
  emptyClaimsSubject,
  findEmptyStatefulSet,
  isUnbound,
} from '../shared/empty-claims.ts';
import {
  isStatic,
  releasedProblems,
  requestedSize,
  type StaticClaim,
} from '../shared/released-volumes.ts';
import type { Check, CheckResult, Remedy } from '../types.ts';
import { storageClassPath } from './claims.ts';
import { type WantedClaim, withoutFreeVolume } from './free-volumes.ts';
import { liveVolume } from './possible-volumes.ts';
import { stopsReadyPod } from './stops-ready-pod.ts';

type Input = Pick<CheckInput, 'target' | 'objects' | 'values' | 'current'>;

/**
 * Reports why new PVCs would get no volume: a missing StorageClass, no default class, or a missing
 * driver. PVCs with a volume need no class any more. An old PVC without a volume keeps its own
 * class, whatever the values say.
 * @param liveClass the class of the live volumes, which cannot change; empty for the default
 * @param stopsPod says whether the change stops a ready pod
 */
export async function storageProblems(
  input: Input,
  api: ReadApi,
  liveClass?: string,
  stopsPod = async () => false,
): Promise<CheckResult[]> {
  const { target, objects, values } = input;
  const wanted = claimsToProvision(objects);
  if (wanted.length === 0) return [];
  const [listed, ...live] = await Promise.all([
    api.list(paths.storageClasses, storageClass),
    ...wanted.map(({ name }) =>
      optional(api.get(`${paths.claims(target.namespace)}/${name}`, persistentVolumeClaim)),
    ),
  ]);
  const unknowns = unanswered('the PVCs', live);
  const newClaims = wanted.filter((_, index) => live[index]?.ok && !live[index].value);
  const oldUnbound = live.flatMap((read) => (read.ok && isUnbound(read.value) ? [read.value] : []));
  if (newClaims.length === 0 && oldUnbound.length === 0) return unknowns;

  const classes = withOwnClasses(unwrap(listed), input);
  const usedClasses = new Set(newClaims.flatMap((claim) => classOf(claim, classes) ?? []));
  const needVolume = [...newClaims, ...oldUnbound.map((old) => toWanted(old.metadata.name, old))];
  // A PVC whose class does not exist can still bind to a free volume. If none fits, it is stranded.
  const withoutClass = needVolume.filter(
    (claim) => claim.storageClass !== '' && !classOf(claim, classes),
  );
  const listedVolumes =
    withoutClass.length > 0 ? await api.list(paths.volumes, persistentVolume) : undefined;
  const volumes = listedVolumes?.ok ? listedVolumes.value : [];
  const stranded = withoutFreeVolume(withoutClass, volumes, target.namespace);
  const hasFreeVolume = ({ metadata }: PersistentVolumeClaim) =>
    withoutClass.some((claim) => claim.name === metadata.name && !stranded.includes(claim));
  const mayBeStuck = oldUnbound.filter((claim) => !hasFreeVolume(claim));

  const otherProblems = await Promise.all([
    ...[...usedClasses].map((used) => driverProblems(api, used, input).catch(unread)),
    stuckProblems(api, mayBeStuck, classes, input).catch(unread),
    releasedProblems(
      api,
      [
        ...needVolume.flatMap((claim) => asStatic(claim, classes)),
        ...(listedVolumes?.ok ? stranded.map(withClassName) : []),
      ],
      target.namespace,
    ),
  ]);

  // The volumes that the user may not list could fit, but a ready pod must not depend on that.
  const areVolumesUnknown = listedVolumes?.ok === false;
  const risksOutage = areVolumesUnknown && (await stopsPod());
  const status = areVolumesUnknown && !risksOutage ? 'unknown' : 'fail';
  const fixes = [
    ...useAnotherClass(values, classes, liveClass),
    ...(liveClass === undefined ? useFreeVolumes(input, stranded, volumes) : []),
    risksOutage ? skipIfVolumeFits : skipIfLater('XV-301'),
  ];
  const newStranded = newClaims.filter((claim) => stranded.includes(claim));
  return [
    ...classProblems(newStranded, classes, values).map((problem) =>
      report(
        status,
        {
          ...problem,
          ...(risksOutage && { why: `${problem.why} ${outageRisk}` }),
          ...(liveClass !== undefined && { next: keepClass(liveClass) }),
        },
        fixes,
      ),
    ),
    ...otherProblems.flat(),
    ...unknowns,
  ];
}

/** The same, as far as a facts file can tell. It lists the classes and the release's PVCs, but no volumes or drivers. */
async function savedProblems(input: Input, cluster: ClusterReader): Promise<CheckResult[]> {
  const existing = (await cluster.hint(claims)) ?? [];
  const newClaims = claimsToProvision(input.objects).filter(
    (claim) => !existing.some(({ name, phase }) => name === claim.name && phase === 'Bound'),
  );
  if (newClaims.length === 0) return [];

  const classes = withOwnClasses((await cluster.read(storageClasses)).map(toStorageClass), input);
  const stranded = newClaims.filter((one) => one.storageClass !== '' && !classOf(one, classes));
  const fixes = [...useAnotherClass(input.values, classes, undefined), skipIfVolumeFits];
  const unsaved = newClaims.flatMap((claim) => {
    if (asStatic(claim, classes).length > 0) return 'the PersistentVolumes';
    const driver = driverOf(classOf(claim, classes)?.provisioner ?? '', input);
    return driver === undefined ? [] : `the CSI driver ${driver}`;
  });
  return [
    ...classProblems(stranded, classes, input.values).map((one) => report('fail', one, fixes)),
    ...unique(unsaved).map((words) => unread(new ReadError('not-saved', '', words))),
  ];
}

/** A PVC binds to a volume of its class that the release brings, whether or not a StorageClass has that name. */
function claimsToProvision(objects: readonly ManifestObject[]): WantedClaim[] {
  const supplied = objects.flatMap((one) =>
    one.kind === 'PersistentVolume' ? [textAt(one, 'spec', 'storageClassName')] : [],
  );
  return wantedClaims(objects).filter((one) => !supplied.includes(one.storageClass ?? ''));
}

function withOwnClasses(existing: readonly StorageClass[], input: Input): StorageClass[] {
  const names = existing.map(({ metadata }) => metadata.name);
  const own = ownOfKind(input, 'StorageClass', storageClass);
  return [...existing, ...own.filter(({ metadata }) => !names.includes(metadata.name))];
}

const outageRisk = 'This change stops a ready pod, and the PersistentVolumes could not be listed.';

const skipIfVolumeFits: Remedy = {
  ...orIf('you know that a free PersistentVolume fits, skip this check.'),
  flags: '--skip-check XV-301=static',
};

function classOf({ storageClass: name }: WantedClaim, classes: readonly StorageClass[]) {
  return classes.find((one) =>
    name === undefined ? isDefaultClass(one) : one.metadata.name === name,
  );
}

/**
 * The CSI drivers that replace Kubernetes' old built-in provisioners (k8s.io/csi-translation-lib).
 */
const csiReplacements: Readonly<Record<string, string>> = {
  'kubernetes.io/aws-ebs': 'ebs.csi.aws.com',
  'kubernetes.io/azure-disk': 'disk.csi.azure.com',
  'kubernetes.io/azure-file': 'file.csi.azure.com',
  'kubernetes.io/cinder': 'cinder.csi.openstack.org',
  'kubernetes.io/gce-pd': 'pd.csi.storage.gke.io',
  'kubernetes.io/portworx-volume': 'pxd.portworx.com',
  'kubernetes.io/vsphere-volume': 'csi.vsphere.vmware.com',
};

/** AWS runs it outside the cluster, for clusters in EKS Auto Mode. */
const eksAutoMode = 'ebs.csi.eks.amazonaws.com';

/** The CSI driver that the cluster must have for a provisioner. Other provisioners have no driver object. */
function driverOf(provisioner: string, input: Input): string | undefined {
  const isDriver = /(^|\.)csi\./.test(provisioner) && provisioner !== eksAutoMode;
  const name = csiReplacements[provisioner] ?? (isDriver ? provisioner : undefined);
  return name === undefined || isInRelease(input, { kind: 'CSIDriver', name }) ? undefined : name;
}

async function missingDriver(
  api: ReadApi,
  { provisioner }: StorageClass,
  input: Input,
): Promise<string | undefined> {
  const driver = driverOf(provisioner, input);
  if (driver === undefined) return undefined;
  const found = await optional(api.get(paths.csiDriver(driver), anyObject));
  if (!found.ok) throw toReadError(found.failure, `the CSI driver ${driver}`);
  return found.value ? undefined : driver;
}

async function driverProblems(
  api: ReadApi,
  used: StorageClass,
  input: Input,
): Promise<CheckResult[]> {
  const driver = await missingDriver(api, used, input);
  if (driver === undefined) return [];
  return [
    report('fail', {
      message: `StorageClass ${used.metadata.name} needs the driver ${driver}, which this cluster does not have.`,
      why: `Its provisioner is ${used.provisioner}, and there is no CSIDriver ${driver}.`,
      next: `Install the driver ${driver} (managed clusters offer it as an add-on), or name another class.`,
    }),
  ];
}

/** Explains why an old PVC will never get a volume. */
async function stuckReason(
  api: ReadApi,
  { metadata, spec }: PersistentVolumeClaim,
  classes: readonly StorageClass[],
  input: Input,
): Promise<{ readonly name: string; readonly why: string } | undefined> {
  const { name } = metadata;
  // A PVC without a class gets the default class as soon as there is one.
  if (!spec.storageClassName) return undefined;
  const used = classes.find((one) => one.metadata.name === spec.storageClassName);
  if (!used) return { name, why: `StorageClass ${spec.storageClassName} does not exist` };
  const driver = await missingDriver(api, used, input);
  return driver === undefined
    ? undefined
    : { name, why: `StorageClass ${spec.storageClassName} lacks its driver ${driver}` };
}

async function stuckProblems(
  api: ReadApi,
  unbound: readonly PersistentVolumeClaim[],
  classes: readonly StorageClass[],
  input: Input,
): Promise<CheckResult[]> {
  const reasons = await awaitAll(unbound.map((claim) => stuckReason(api, claim, classes, input)));
  const stuck = reasons.flatMap((reason) => reason ?? []);
  if (stuck.length === 0) return [];
  const names = stuck.map(({ name }) => name);
  const set = await findEmptyStatefulSet(input, api);
  const empty = { ...set, names: [...new Set([...names, ...(set?.names ?? [])])] };
  const restoring = adviseRestoring(
    unbound.filter(({ metadata }) => names.includes(metadata.name)),
  );
  const failure = report('fail', {
    message: `${names.join(', ')} from an earlier install ${names.length === 1 ? 'waits' : 'wait'} for a volume that will never be created.`,
    why: [...new Set(stuck.map(({ why }) => why))].join('; '),
    next:
      restoring ??
      `Make room for new PVCs, then run this again with a class that works.\n${adviseDeleting(input.target, empty)}`,
  });
  return [restoring ? failure : { ...failure, subjects: [emptyClaimsSubject] }];
}

/** Nothing, if a provisioner makes its volume. */
function asStatic(claim: WantedClaim, classes: readonly StorageClass[]): StaticClaim[] {
  const name = claim.storageClass ?? classOf(claim, classes)?.metadata.name;
  return name !== undefined && isStatic(name, classes) ? [{ ...claim, storageClass: name }] : [];
}

const withClassName = (claim: WantedClaim): StaticClaim => ({
  ...claim,
  storageClass: claim.storageClass ?? '',
});

const toWanted = (name: string, claim: PersistentVolumeClaim): WantedClaim => ({
  name,
  storageClass: claim.spec.storageClassName ?? undefined,
  size: requestedSize(claim),
  spec: claim.spec,
});

function wantedClaims(objects: readonly ManifestObject[]): WantedClaim[] {
  return [
    ...claimsOf(objects).map((claim) => toWanted(claim.metadata.name, claim)),
    ...allWorkloadsOf(objects).flatMap(({ name, object }) =>
      (object.spec.volumeClaimTemplates ?? []).flatMap((template) =>
        claimNames(template.metadata.name, name, object.spec.replicas ?? 1).map((claim) =>
          toWanted(claim, template),
        ),
      ),
    ),
  ];
}

/** Reports the classes that new PVCs need and the cluster lacks. */
function classProblems(
  stranded: readonly WantedClaim[],
  classes: readonly StorageClass[],
  { dispatch }: CheckInput['values'],
): Problem[] {
  const names = classes.map(({ metadata }) => metadata.name);
  const flag =
    dispatch.backend === 'raft' ? questionFlag('storage-class') : questionFlag('persistence-class');
  return [...new Set(stranded.map((claim) => claim.storageClass))].map((name) => {
    const message = name
      ? `The cluster has no StorageClass ${name}.`
      : 'No StorageClass is named, and the cluster has no default.';
    if (names.length === 0) {
      const unfit = stranded.filter((claim) => claim.storageClass === name);
      return {
        message,
        why: `It has none, and no free PersistentVolume is known to fit ${unfit.map((claim) => `${claim.name} (${claim.size})`).join(', ')}.`,
        next: `Install a storage provisioner. Or create a PersistentVolume for each PVC, and name its class with ${flag}.`,
      };
    }
    const next = name
      ? 'Name an existing one, or none to use the default.'
      : 'Name one, or mark one as the default.';
    return { message, why: `It has ${names.join(', ')}.`, next };
  });
}

/** Names a class whose free volumes are enough for these PVCs. */
function useFreeVolumes(
  { values, target }: Input,
  stranded: readonly WantedClaim[],
  volumes: readonly PersistentVolume[],
): Remedy[] {
  const path = storageClassPath(values);
  const isEnough = (name: string) =>
    withoutFreeVolume(
      stranded.map((claim) => ({ ...claim, storageClass: name })),
      volumes,
      target.namespace,
    ).length === 0;
  const value = [...new Set(volumes.flatMap(({ spec }) => spec.storageClassName || []))].find(
    isEnough,
  );
  return path && value
    ? [{ text: `Use class ${value}, which has free volumes.`, changes: [{ path, value }] }]
    : [];
}

const keepClass = (name: string): string =>
  `Stay with ${name ? `class ${name}` : 'the default class'}: a running release cannot change it. If it is gone, ask a cluster admin to restore it.`;

/** Replaces a missing StorageClass by an existing one. */
function useAnotherClass(
  values: CheckInput['values'],
  classes: readonly StorageClass[],
  liveClass: string | undefined,
): readonly Remedy[] {
  const path = storageClassPath(values);
  if (!path) return [];
  const change = (text: string, value?: string): Remedy[] => [{ text, changes: [{ path, value }] }];
  const usual = classes.find(isDefaultClass);
  if (usual && !liveClass)
    return change(`Use the cluster's default class, ${usual.metadata.name}.`);
  if (liveClass !== undefined)
    return classes.some(({ metadata }) => metadata.name === liveClass)
      ? change(`Keep class ${liveClass}.`, liveClass)
      : [];
  // Prefer a class whose volumes can grow.
  const name = (classes.find((one) => one.allowVolumeExpansion) ?? classes[0])?.metadata.name;
  return name ? change(`Use class ${name}.`, name) : [];
}

export const storageClassCheck: Check = {
  id: 'XV-301',
  category: 'storage',
  title: 'The volumes can be provisioned',
  why: 'Pods wait for their volumes. Without a StorageClass that provisions them, or free volumes that fit, they stay Pending forever. If a class is missing and you may not list the PersistentVolumes, the result is unknown, unless the change would stop a ready pod: then the check fails.',
  fix: 'Name an existing class with --storage-class or --persistence-class, mark one as the default, or install its driver. A class without a provisioner needs a free PersistentVolume: a Released one takes no new PVC.',
  reads:
    'the rendered PVCs, and those of that name that exist; the StorageClasses, which of them is the default, and their CSI drivers; the PersistentVolumes, if a class is missing or has no provisioner',
  anyChart: true,
  stopsHelm: true,
  applies: () => true,
  run: async (input, cluster) => {
    const live = input.live && (await liveVolume(input, cluster));
    const found = await cluster
      .ask('the StorageClasses', (api) =>
        storageProblems(input, api, live?.storageClass, () => stopsReadyPod(input, cluster)),
      )
      .catch((error) => {
        if (error instanceof ReadError && error.reason === 'not-saved')
          return savedProblems(input, cluster);
        throw error;
      });
    return orPass(found, 'The volumes can be provisioned.');
  },
};
