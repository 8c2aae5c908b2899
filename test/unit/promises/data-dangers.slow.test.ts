// @module-tag slow
import { describe, expect, test } from 'vitest';
import { expectDanger, expectNoDanger, fileWith } from '../../support/memory/dangers.ts';
import { type Lab, openLab, raft, unpullable } from '../../support/memory/lab.ts';
import { setImage } from '../../support/memory/others.ts';

const single = 'install --persistence';
const redis = `${single} --backend redis --redis-bundled`;
const shared = `${redis} --replicas 2 --set persistence.accessMode=ReadWriteMany --skip-check XV-303=logs`;

const dataDir = (value: string) => ({ extraEnv: [{ name: 'XERV_DATA_DIR', value }] });
const mount = (mountPath: string, subPath?: string) => ({
  extraVolumeMounts: [{ name: 'data', mountPath, subPath }],
});
const upgrade = async (lab: Lab, values: object) =>
  `upgrade ${await fileWith(lab, values)} --skip-check XV-303=logs`;

describe('the place of the data', () => {
  test.each<[string, string, object]>([
    ['no persistence', single, { persistence: { enabled: false } }],
    ['a second replica', redis, { replicaCount: 2 }],
    ['a folder below /data', single, dataDir('/data/new')],
    ['a folder outside the volume', single, dataDir('/var/lib/xerv')],
    ['a renamed shared volume', shared, { fullnameOverride: 'flows' }],
    ['the root of a shared volume', shared, { replicaCount: 1 }],
    ['a renamed Raft', raft, { fullnameOverride: 'flows' }],
    ['a subPath for Raft', raft, mount('/data', 'new')],
    ['a subPath for Raft’s log', raft, mount('/var/lib/xerv', 'new')],
  ])('moves with %s', async (_, install, values) => {
    const lab = await openLab(install);
    const text = await expectDanger(lab, await upgrade(lab, values), 'xerv:data');
    expect(text).toContain('XERV will no longer find its data');
  });

  test.each<[string, string, object]>([
    ['a first volume', 'install', { persistence: { enabled: true } }],
    ['a rename without a volume', 'install', { fullnameOverride: 'flows' }],
    ['the same folder under another path', single, { ...dataDir('/srv/'), ...mount('/srv') }],
    ['a mount beside the data', single, mount('/database', 'other')],
    ['no replica', single, { replicaCount: 0 }],
    ['more replicas on a shared volume', shared, { replicaCount: 3 }],
    ['no Raft member', raft, { replicaCount: 0 }],
    ['more Raft members', raft, { replicaCount: 5 }],
  ])('stays with %s', async (_, install, values) => {
    const lab = await openLab(install);
    expect(await expectNoDanger(lab, await upgrade(lab, values))).not.toContain('no longer find');
  });

  test('moves with another existingClaim', async () => {
    const lab = await openLab(single, 'upgrade --set fullnameOverride=flows');
    await expectDanger(lab, 'upgrade --set persistence.existingClaim=xerv-data', 'xerv:data');
  });

  test('is that of the revision that ran, not of a failed one', async () => {
    const history = [single, `upgrade --no-persistence ${unpullable}`];
    const image = '--image ghcr.io/ml-rust/xerv:0.1.0';
    await expectDanger(await openLab(...history), `upgrade ${image}`, 'xerv:data');
    await expectNoDanger(await openLab(...history), `upgrade ${image} --persistence`);
    await expectNoDanger(await openLab(...history), 'rollback');
  });

  test('is a bound PVC, even if no revision is known to have run', async () => {
    const lab = await openLab(single, 'uninstall', `${single} ${unpullable}`);
    const line = 'upgrade --image ghcr.io/ml-rust/xerv:0.1.0 --no-persistence';
    await expectDanger(lab, line, 'xerv:data');
  });
});

describe('an older XERV', () => {
  const versions = (install: string, older: string, newer: string) =>
    openLab(`${install} --xerv-version ${older}`, `upgrade --xerv-version ${newer}`);

  test.each([single, raft])('needs consent in a rollback after %s', async (install) => {
    await expectDanger(await versions(install, '0.1.0', '0.1.1'), 'rollback', 'xerv');
  });

  test.each([
    [single, '0.1.1-aaaa', '0.1.1-ffff'],
    [single, '0.1', '0.1.1'],
    [single, 'main', '0.1.1'],
    ['install', '0.1.0', '0.1.1'],
  ])('needs none after %s, to %s from %s', async (install, older, newer) => {
    await expectNoDanger(await versions(install, older, newer), 'rollback');
    await expectNoDanger(await versions(install, older, newer), `upgrade --xerv-version ${older}`);
  });

  test('needs consent on your own PVC, and with a tag that moves', async () => {
    const own = 'upgrade --set fullnameOverride=flows,persistence.existingClaim=xerv-data';
    const lab = await openLab(`${single} --xerv-version 0.2.0`, own);
    await expectDanger(lab, 'upgrade --xerv-version 0.1', 'xerv:downgrade');
  });

  test('only warns if Redis holds the data', async () => {
    const lab = await versions('install --backend redis --redis-bundled', '0.1.0', '0.1.1');
    expect(await expectNoDanger(lab, 'upgrade --xerv-version 0.1.0')).toContain('has written');
  });

  test('needs consent after kubectl has set a newer image', async () => {
    const lab = await openLab(raft);
    setImage(lab.api, 'ghcr.io/ml-rust/xerv:0.2.0');
    await expectDanger(lab, 'upgrade --manual-changes overwrite', 'xerv:downgrade');
  });

  test('needs a typed name in the wizard’s rollback', async () => {
    const lab = await versions(single, '0.1.0', '0.1.1');
    const { last } = await lab.wizard(['Roll back', 'Revision 1'], '--context lab');
    expect(JSON.stringify(last)).toContain("the release's name");
  });

  test('needs consent on Raft’s kept volumes, unlike the same version', async () => {
    const history = [`${raft} --xerv-version 0.1.1`, 'uninstall'];
    await expectDanger(await openLab(...history), raft, 'xerv:downgrade');
    await expectNoDanger(await openLab(...history), `${raft} --xerv-version 0.1.1`);
  });

  test('needs none after the uninstall of a newer version that never started', async () => {
    const lab = await openLab(single, `upgrade ${unpullable}.0.0`, 'uninstall');
    await expectNoDanger(lab, single);
  });
});
