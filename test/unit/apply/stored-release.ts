import { type Attempt, newProgress } from '../../../src/apply/steps/step.ts';
import { ownAnnotations } from '../../../src/base/labels.ts';
import { createApi } from '../../../src/cluster/api/api.ts';
import { createObjectStorage } from '../../../src/cluster/helm/storage/objects.ts';
import { createWrites, noteApiWrites } from '../../../src/cluster/writes.ts';
import { createCleanup } from '../../../src/files/cleanup.ts';
import type { Target } from '../../../src/release/target.ts';
import type { InstallChange, ReleaseWriter } from '../../../src/release/types.ts';
import { MemoryApi, type Stored } from '../../support/memory/api.ts';
import { addRevision } from '../../support/memory/helm.ts';

export const release = { namespace: 'xerv', name: 'xerv' };
export const target: Target = {
  context: 'lab',
  server: 'https://cluster.invalid',
  identity: 'lab',
  namespace: 'xerv',
  release: 'xerv',
  flags: undefined,
};
export const ownReservation = `${ownAnnotations.reservationPrefix}own`;
export const otherReservation = `${ownAnnotations.reservationPrefix}other`;

export const recordName = (revision: number) => `sh.helm.release.v1.xerv.v${revision}`;

/** Collects the path and the body of each later write, even if the server refuses it. */
function watchWrites(api: MemoryApi) {
  const sent: { method: string; path: string; body: Stored }[] = [];
  const send = api.send.bind(api);
  api.send = (request) => {
    const { method, path, body = '{}' } = request;
    if (method !== 'GET' && !/reviews$|dryRun|\/proxy\//.test(path))
      sent.push({ method, path, body: JSON.parse(body) });
    return send(request);
  };
  return sent;
}

/**
 * Stores one revision for each manifest, and begins an upgrade from the last one. It needs neither
 * helm nor the chart, and its waits take no time.
 */
export async function storeRelease(manifests: readonly string[] = ['', '']) {
  const api = new MemoryApi();
  for (const manifest of manifests) addRevision(api, { ...release, config: {}, manifest });
  const sent = watchWrites(api);
  const writes = createWrites();
  const client = noteApiWrites(createApi(api, 1_000), writes);
  let time = 0;
  const deps = {
    api: client,
    releases: createObjectStorage(client, 'secrets'),
    writes,
    access: {},
    cleanup: createCleanup(),
    now: () => time,
    sleep: async (milliseconds) => {
      time += milliseconds;
    },
  } as ReleaseWriter;
  const readHistory = async () => {
    const read = await deps.releases.history(release);
    if (!read.ok || !read.value) throw new Error('The release has no readable record.');
    return read.value;
  };
  const live = (await readHistory()).newest;
  const cancel = new AbortController();
  const { manifest } = live;
  const fields: Partial<InstallChange> = {
    action: 'upgrade',
    chart: { bundled: true } as InstallChange['chart'],
    values: {},
    target,
    live,
    manifest,
    secrets: [],
    notes: {},
    running: manifest.objects,
    recorded: manifest.objects,
  };
  const change = fields as InstallChange;
  const attempt = {
    deps,
    change,
    steps: [],
    signal: cancel.signal,
    reservation: ownReservation,
    progress: newProgress(),
  } satisfies Attempt;
  return { ...attempt, attempt, api, sent, readHistory, pressCtrlC: () => cancel.abort() };
}

export type StoredRelease = Awaited<ReturnType<typeof storeRelease>>;
