import { describe, expect, test } from 'vitest';
import * as z from 'zod/mini';
import { parseManifest } from '../../../../src/cluster/objects/manifest.ts';
import { persistentVolume } from '../../../../src/cluster/objects/objects.ts';
import { findReleaseClaims } from '../../../../src/release/volumes/claims.ts';
import { makeClaim, makePod } from '../../../support/snapshots.ts';

/** A manifest as our chart and upstream's make it. */
const manifest = ({ release = 'xerv', name = 'xerv', existingClaim = '', keep = false } = {}) => `
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: ${release}}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: ${name}, app.kubernetes.io/instance: ${release}}
  template:
    metadata: {}
    spec:
      containers: []
      volumes:
        ${existingClaim ? `- {name: extra, persistentVolumeClaim: {claimName: ${existingClaim}}}` : ''}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {resources: {requests: {storage: 1Gi}}}
---
# Source: xerv/templates/claim.yaml
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: ${release}-data
  ${keep ? 'annotations: {helm.sh/resource-policy: keep}' : ''}
spec: {resources: {requests: {storage: 1Gi}}}
`;

const owned = (release: string, name = 'xerv') => ({
  labels: { 'app.kubernetes.io/name': name, 'app.kubernetes.io/instance': release },
});
const madeByHelm = (release: string) => ({
  annotations: { 'meta.helm.sh/release-name': release },
});

const releaseClaimsOf = (
  claims: ReturnType<typeof makeClaim>[],
  { release = 'xerv', text }: { release?: string; text?: string | undefined } = {
    text: manifest(),
  },
  rest: Partial<Parameters<typeof findReleaseClaims>[0]> = {},
) =>
  findReleaseClaims({
    release,
    manifest: text === undefined ? undefined : parseManifest(text),
    claims,
    pods: [],
    volumes: new Map(),
    ...rest,
  });

describe('who owns a claim', () => {
  test('claims of a neighbour with a similar name never appear', () => {
    const claims = [
      makeClaim('data-xerv-2-0', { metadata: owned('xerv-2') }),
      makeClaim('data-xerv-0', { metadata: owned('xerv') }),
      // The claim of a release "xerv-0" … that would fit our pattern by its name.
      makeClaim('data-xerv-1', { metadata: owned('other') }),
      makeClaim('xerv-2-data', { metadata: { ...owned('xerv-2'), ...madeByHelm('xerv-2') } }),
    ];

    expect(releaseClaimsOf(claims).map(({ name }) => name)).toEqual(['data-xerv-0']);
    expect(
      releaseClaimsOf(claims, { release: 'xerv-2', text: manifest({ release: 'xerv-2' }) }).map(
        ({ name }) => name,
      ),
    ).toEqual(['data-xerv-2-0', 'xerv-2-data']);
  });

  test('the chart’s claim is ours without helm’s annotations, as after a hand-over', () => {
    const labels = { ...owned('xerv').labels, 'helm.sh/chart': 'xerv-0.8.0' };
    const annotations = { 'helm.sh/resource-policy': 'keep' };
    const claims = [
      makeClaim('xerv-data', { metadata: { labels, annotations } }),
      makeClaim('xerv-data-copy', { metadata: { labels, annotations } }),
      makeClaim('own-data', { metadata: { labels } }),
    ];

    expect(releaseClaimsOf(claims, { text: undefined })).toMatchObject([
      { name: 'own-data', owner: 'user' },
      { name: 'xerv-data', owner: 'chart' },
      { name: 'xerv-data-copy', owner: 'user' },
    ]);
  });

  test('with nameOverride the release’s own labels decide', () => {
    const claims = [
      makeClaim('data-xerv-0', { metadata: owned('xerv', 'flow') }),
      makeClaim('data-xerv-1', { metadata: owned('xerv', 'xerv') }),
    ];

    expect(
      releaseClaimsOf(claims, { text: manifest({ name: 'flow' }) }).map(({ name }) => name),
    ).toEqual(['data-xerv-0']);
  });

  test('claims left by a larger replica count or another backend are still ours', () => {
    const claims = [makeClaim('data-xerv-6', { metadata: owned('xerv') })];
    const deployment = manifest()
      .replace('kind: StatefulSet', 'kind: Deployment')
      .replace(/ {2}volumeClaimTemplates:\n.*\n.*\n/, '');

    expect(releaseClaimsOf(claims, { text: deployment })).toMatchObject([
      { name: 'data-xerv-6', owner: 'stateful-set' },
    ]);
  });

  test('a claim that the user named is the user’s, whatever its labels', () => {
    const claims = [makeClaim('data-xerv-0', { metadata: owned('xerv') })];

    expect(
      releaseClaimsOf(claims, { text: manifest({ existingClaim: 'data-xerv-0' }) }),
    ).toMatchObject([{ owner: 'user', onDelete: 'not part of the release' }]);
  });

  test('a claim created by hand under the pods’ name is the user’s, too', () => {
    const claims = [makeClaim('data-xerv-0', { metadata: { labels: {} } })];

    expect(releaseClaimsOf(claims)).toMatchObject([{ name: 'data-xerv-0', owner: 'user' }]);
    // Without a release nothing even connects it with us.
    expect(releaseClaimsOf(claims, { text: undefined })).toEqual([]);
  });

  test('without a release, the labels of the chart decide', () => {
    const claims = [
      makeClaim('data-xerv-0', { metadata: owned('xerv') }),
      makeClaim('xerv-data', { metadata: { ...owned('xerv'), ...madeByHelm('xerv') } }),
      makeClaim('redis-data-xerv-0', { metadata: owned('xerv', 'redis') }),
    ];

    expect(releaseClaimsOf(claims, { text: undefined })).toMatchObject([
      { name: 'data-xerv-0', owner: 'stateful-set' },
      { name: 'xerv-data', owner: 'chart', deletedByHelm: false },
    ]);
  });
});

describe('what happens to it', () => {
  const chartClaim = [
    makeClaim('xerv-data', { metadata: { ...owned('xerv'), ...madeByHelm('xerv') } }),
  ];

  test('helm deletes a chart-owned claim unless the stored manifest says keep', () => {
    expect(releaseClaimsOf(chartClaim)).toMatchObject([{ owner: 'chart', deletedByHelm: true }]);
    expect(releaseClaimsOf(chartClaim, { text: manifest({ keep: true }) })).toMatchObject([
      { owner: 'chart', deletedByHelm: false },
    ]);
  });

  test('an annotation on the live claim does not protect it', () => {
    const annotations = { ...madeByHelm('xerv').annotations, 'helm.sh/resource-policy': 'keep' };
    const claims = [makeClaim('xerv-data', { metadata: { ...owned('xerv'), annotations } })];

    expect(releaseClaimsOf(claims)).toMatchObject([{ deletedByHelm: true }]);
  });

  test('a StatefulSet with a retention policy deletes it', () => {
    const ownerReferences = [{ kind: 'StatefulSet', name: 'xerv', uid: 'u' }];
    const claims = [makeClaim('data-xerv-0', { metadata: { ...owned('xerv'), ownerReferences } })];

    expect(releaseClaimsOf(claims)).toMatchObject([{ deletedWithStatefulSet: true }]);
  });

  test.each([
    ['Delete', 'deleted, and volume pv-data-xerv-0 is erased'],
    ['Retain', 'deleted; volume pv-data-xerv-0 stays as Released, with the data'],
    [
      undefined,
      'deleted; whether volume pv-data-xerv-0 keeps the data is unknown (you may not read volumes)',
    ],
  ])('its volume with reclaim policy %s', (policy, expected) => {
    const claims = [makeClaim('data-xerv-0', { metadata: owned('xerv') })];
    const name = 'pv-data-xerv-0';
    const volume = z.parse(persistentVolume, {
      metadata: { name },
      spec: { persistentVolumeReclaimPolicy: policy },
    });
    const volumes = new Map(policy ? [[name, volume]] : []);

    expect(releaseClaimsOf(claims, undefined, { volumes })[0]?.onDelete).toBe(expected);
  });

  test.each([
    ['efs.csi.aws.com', {}, true],
    ['cluster.local/nfs-subdir-external-provisioner', {}, true],
    ['example.com/shares', { nfs: { server: 'files', path: '/a' } }, true],
    ['csi.juicefs.com', {}, false],
  ])('its files may outlive a volume of %s with %j: %s', (provisioner, source, mayStay) => {
    const claims = [makeClaim('data-xerv-0', { metadata: owned('xerv') })];
    const name = 'pv-data-xerv-0';
    const volume = z.parse(persistentVolume, {
      metadata: { name, annotations: { 'pv.kubernetes.io/provisioned-by': provisioner } },
      spec: { persistentVolumeReclaimPolicy: 'Delete', ...source },
    });

    const [found] = releaseClaimsOf(claims, undefined, { volumes: new Map([[name, volume]]) });
    expect(found?.onDelete).toMatch(mayStay ? /files may stay/ : /is erased/);
  });

  test('which pods mount it', () => {
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data-xerv-0' } }];
    const pods = [makePod('backup', { spec: { volumes } }), makePod('other')];
    const claims = [makeClaim('data-xerv-0', { metadata: owned('xerv') })];

    expect(releaseClaimsOf(claims, undefined, { pods })[0]?.mountedBy).toEqual(['backup']);
  });
});
