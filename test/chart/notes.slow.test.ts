// @module-tag slow
import { describe, expect, test } from 'vitest';
import { xervFeatures } from '../../src/base/xerv-features.ts';
import { renderNotes } from '../support/render.ts';
import { expectNoSecret } from '../support/secrets.ts';

const selector = '-l app.kubernetes.io/name=xerv,app.kubernetes.io/instance=xerv';
const deletes = (notes: string) =>
  notes
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line.startsWith('kubectl') && line.includes(' delete '));

test.concurrent('the API: its address, and what to try first', async () => {
  const notes = await renderNotes({ server: { apiPort: 9000 }, image: { tag: '0.3.0' } });
  expect(notes).toContain('XERV from ghcr.io/ml-rust/xerv:0.3.0, 1 replica, backend memory.');
  expect(notes).toContain('helm -n team test xerv');
  expect(notes).toContain('In the cluster     http://xerv.team.svc:9000\n');
  expect(notes).toContain('From your machine  kubectl -n team port-forward svc/xerv 9000\n');
  expect(notes).toMatch(/First request +kubectl .* curl -sS localhost:9000\/api\/v1\/status\n/);
  expect(notes).toContain('Data:\n  Every restart');
  expect(notes).not.toMatch(/SERVICE|PORT|NAMESPACE|RELEASE/);
});

describe('the backend', () => {
  test.concurrent.each([
    ['raft', {}],
    ['redis', { url: 'redis://redis:6379' }],
    ['nats', { url: 'nats://nats:4222' }],
  ])('%s: each pod is on its own', async (backend, server) => {
    const notes = await renderNotes({ dispatch: { backend, [backend]: server }, replicaCount: 3 });
    expect(notes).toContain(`WARNING: ${xervFeatures.sharedQueue.missing}`);
  });

  test.concurrent('a restart clears the pipelines, and replicas do not share them', async () => {
    expect(await renderNotes({})).toContain(xervFeatures.keptPipelines.missing);
    expect(await renderNotes({})).not.toContain('WARNING');
    expect(await renderNotes({ replicaCount: 2 })).toContain(xervFeatures.sharedQueue.missing);
  });
});

describe('the data', () => {
  test.concurrent('scratch space: nothing to back up or to delete', async () => {
    const notes = await renderNotes({});
    expect(notes).toContain('lost with its pod');
    expect(notes).not.toContain('tar cf');
    expect(deletes(notes)).toEqual([]);
  });

  test.concurrent('raft, only the claims of this release in its namespace', async () => {
    const notes = await renderNotes({ dispatch: { backend: 'raft' }, replicaCount: 3 });
    for (const pod of ['xerv-0', 'xerv-1', 'xerv-2'])
      expect(notes).toContain(
        `\n    kubectl -n team exec ${pod} -c xerv -- tar cf - -C /data . > ${pod}.tar\n`,
      );
    expect(notes).toContain('kept on uninstall');
    expect(deletes(notes)).toEqual([`kubectl -n team delete pvc ${selector}`]);
  });

  test.concurrent('raft, where Kubernetes itself deletes the claims', async () => {
    const storage = { retentionPolicy: { whenDeleted: 'Delete' } };
    const notes = await renderNotes({ dispatch: { backend: 'raft' }, storage });
    expect(notes).toContain('deleted by Kubernetes on uninstall');
    expect(deletes(notes)).toEqual([]);
  });

  test.concurrent('the chart’s own claim, but never an existing one', async () => {
    expect(deletes(await renderNotes({ persistence: { enabled: true } }))).toEqual([
      'kubectl -n team delete pvc xerv-data',
    ]);
    const persistence = { enabled: true, existingClaim: 'mine' };
    const notes = await renderNotes({ persistence });
    expect(notes).toContain('PVC mine, kept on uninstall');
    expect(deletes(notes)).toEqual([]);
  });

  test.concurrent('a claim that several pods share: a backup of one pod has only its own data', async () => {
    const persistence = { enabled: true, accessMode: 'ReadWriteMany' };
    const notes = await renderNotes({ replicaCount: 2, persistence });
    expect(notes).toContain('Backup, for each POD:\n    kubectl -n team exec POD -c xerv -- tar');
  });

  test.concurrent('a claim that several replicas cannot share', async () => {
    const notes = await renderNotes({ replicaCount: 2, persistence: { enabled: true } });
    expect(notes).toContain('persistence.enabled is ignored');
    expect(deletes(notes)).toEqual([]);
  });
});

test.concurrent('warnings come last, where they are seen', async () => {
  const notes = await renderNotes({
    dispatch: { backend: 'redis', redis: { url: 'redis://redis:6379' } },
    ingress: { enabled: true, className: 'own' },
    networkPolicy: { enabled: true },
    metrics: { serviceMonitor: { enabled: true } },
    extraEnv: [{ name: 'RUST_LOG', value: 'debug' }],
  });
  const [, last = ''] = notes.split('helm -n team uninstall xerv\n\n');
  expect(last.match(/^[A-Z]+: .{30}/gm)).toEqual([
    'WARNING: XERV 0.1.0 gives each pod its ',
    'WARNING: The API asks for no password: ',
    'WARNING: the Ingress has no certificate',
    'WARNING: the Ingress answers to every h',
    'WARNING: the namespace of the ingress c',
    'WARNING: XERV 0.1.0 does not answer on ',
    'DEPRECATED: extraEnv overrides monitoring.',
  ]);
  expect(notes.match(/WARNING|DEPRECATED/g)).toHaveLength(7);
  expect(notes).not.toMatch(/\n\n\n/);
});

test.concurrent('a password is not shown', async () => {
  const dispatch = { backend: 'redis', redis: { url: 'redis://:hunter2@redis:6379' } };
  expectNoSecret(await renderNotes({ dispatch }), 'hunter2');
});
