import { ownAnnotations } from '../../../src/base/labels.ts';
import { pipeline } from '../pipeline.ts';
import type { MemoryApi } from './api.ts';
import { addRevision, editRecord, recordsOf } from './helm.ts';
import { rollOut, xervIn } from './workloads.ts';

// What colleagues and tools do to the release `xerv`.

export function postPipeline(api: MemoryApi, pod = 'xerv-0', name = 'hello'): void {
  xervIn(api, pod).answer(
    { method: 'POST', url: '/api/v1/pipelines' },
    pipeline.replace('hello', name),
  );
}

/** Makes a revision with plain helm. By default, it repeats the newest one. */
export function upgradeAsColleague(
  api: MemoryApi,
  revision = recordsOf(api).length,
  description?: string,
): void {
  let repeated = {};
  editRecord(api, revision, (record) => {
    repeated = record;
  });
  addRevision(api, { ...repeated, description });
}

/** Changes top-level values with plain helm. Only the record changes, not the objects. */
export function upgradeWithHelm(api: MemoryApi, values: object): void {
  upgradeAsColleague(api);
  editRecord(api, recordsOf(api).length, (record) => Object.assign(record.config, values));
}

export const rollBackWithHelm = (api: MemoryApi, revision: number): void =>
  upgradeAsColleague(api, revision, `Rollback to ${revision}`);

/** `helm test` rewrites the newest record, and so erases our notes on it. */
export function runHelmTest(api: MemoryApi): void {
  const newest = recordsOf(api).at(-1) ?? {};
  newest.data = { release: newest.data.release };
}

/** Leaves the record as a killed helm does. */
export function lockRecord(api: MemoryApi): void {
  editRecord(api, recordsOf(api).length, ({ info }) => {
    info.status = 'pending-upgrade';
  });
}

export const fluxLabels = (controller: 'helm' | 'kustomize') => ({
  [`${controller}.toolkit.fluxcd.io/name`]: 'xerv',
  [`${controller}.toolkit.fluxcd.io/namespace`]: 'flux-system',
});

/** Marks helm's objects as a sync of a Kustomization or a HelmRelease does. */
export function syncWithFlux(api: MemoryApi, controller: 'helm' | 'kustomize' = 'kustomize'): void {
  const managedFields = ['helm', `${controller}-controller`].map((manager) => ({
    manager,
    operation: 'Apply',
  }));
  for (const { kind, metadata } of api.objects)
    if (metadata.annotations?.['meta.helm.sh/release-name'] === 'xerv')
      api.patch(kind, metadata.name, {
        metadata: { labels: fluxLabels(controller), managedFields },
      });
}

/** Does what `kubectl set image` does to Raft's StatefulSet. */
export function setImage(api: MemoryApi, image: string): void {
  const set = api.find('StatefulSet', 'xerv') ?? {};
  const container = { 'f:containers': { 'k:{"name":"xerv"}': { 'f:image': {} } } };
  const fieldsV1 = { 'f:spec': { 'f:template': { 'f:spec': container } } };
  set.metadata.managedFields = [{ manager: 'kubectl-set', operation: 'Update', fieldsV1 }];
  set.spec = structuredClone(set.spec);
  set.spec.template.spec.containers[0].image = image;
  rollOut(api, set);
}

/** Leaves the kept PVCs as `helm uninstall` does: without XERV's version. */
export function dropVersionNotes(api: MemoryApi): void {
  for (const { metadata } of api.objects) delete metadata.annotations?.[ownAnnotations.xervVersion];
}
