import { expect, test } from 'vitest';
import { jobManifest, withObjects } from '../../support/hooks.ts';
import { expectDanger, expectNoDanger, fileWith } from '../../support/memory/dangers.ts';
import { openLab, unpullable } from '../../support/memory/lab.ts';
import { setImage } from '../../support/memory/others.ts';

const slow = { tags: 'slow' };

const single = 'install --persistence --xerv-version 0.1.1';

test('an older XERV on used volumes needs consent, and only once', async () => {
  const lab = await openLab(single);
  const text = await expectDanger(lab, 'upgrade --xerv-version 0.1.0', 'xerv:downgrade');
  expect(text).toContain('XERV 0.1.0 may not read the data that 0.1.1 has written.');
  await expectNoDanger(lab, 'upgrade --xerv-version 0.1.0-ffff');
  await expectNoDanger(lab, 'upgrade --xerv-version 0.1.0-aaaa');
});

test('a version whose pods never started has used no volume', slow, async () => {
  const lab = await openLab(single, `upgrade ${unpullable}.0.0`);
  const text = await expectNoDanger(lab, 'upgrade --image ghcr.io/ml-rust/xerv:0.1.1');
  expect(text).not.toContain('has written');
});

test('an image from kubectl that never started has used none, either', async () => {
  const lab = await openLab('install --backend raft --replicas 1');
  setImage(lab.api, 'registry.example/unpullable:1.0');
  await expectNoDanger(lab, 'upgrade --manual-changes overwrite');
});

test('the kept volumes remember their version', slow, async () => {
  const lab = await openLab(single);
  expect(await expectNoDanger(lab, 'uninstall')).toContain("annotated with XERV's version, 0.1.1");
  const text = await expectDanger(lab, 'install --persistence', 'xerv:downgrade');
  expect(text).not.toContain('is unknown');
  await expectNoDanger(lab, 'upgrade --log-level warn');
});

test('an uninstall succeeds even if it may not note the version', async () => {
  const lab = await openLab(single);
  lab.api.refuse(/PATCH persistentvolumeclaims/);
  expect(await expectNoDanger(lab, 'uninstall')).toContain('Could not note XERV 0.1.1');
});

test('a rename needs consent, unless it follows the advice and keeps the PVC', slow, async () => {
  const lab = await openLab(single);
  const rename = 'upgrade --set fullnameOverride=flows';
  const { code, text } = await lab.run(`${rename} --yes`);
  expect([code, text]).toEqual([2, expect.stringContaining('--confirm=xerv:data')]);

  const [, claim] = /set persistence\.existingClaim to (\S+)\./.exec(text) ?? [];
  await expectNoDanger(lab, `${rename} --set persistence.existingClaim=${claim}`);
});

test('another subPath needs consent, and so does the rollback from it', async () => {
  const lab = await openLab(single);
  const mount = { name: 'data', mountPath: '/data', subPath: 'xerv' };
  const line = `upgrade ${await fileWith(lab, { extraVolumeMounts: [mount] })}`;
  expect(await expectDanger(lab, line, 'xerv:data')).toContain(
    'no longer find its data on PVC xerv-data. It will look in folder /xerv of PVC xerv-data.',
  );
  await expectDanger(lab, 'rollback', 'xerv');
});

test.each([
  '--persistence --replicas 2 --backend redis --redis-bundled',
  '--persistence --set extraEnv[0].name=XERV_DATA_DIR,extraEnv[0].value=/var/lib/xerv',
  '--backend raft --replicas 3 --set extraEnv[0].name=XERV_DATA_DIR,extraEnv[0].value=/tmp',
])('no install puts the data beside its volume: %s', slow, async (flags) => {
  const { run } = await openLab();
  const { code, text, writes } = await run(`install ${flags} --yes`);
  expect([code === 0, writes], text).toEqual([false, []]);
  expect(text).toContain('XV-303');
});

test('an automatic rollback undoes both dangers without further consent', slow, async () => {
  const job = jobManifest({ name: 'seed', labels: { 'app.kubernetes.io/managed-by': 'Helm' } });
  const { run } = await openLab(`${single} ${withObjects(job)}`);
  const folder = '--set extraEnv[0].name=XERV_DATA_DIR,extraEnv[0].value=/data/new';
  const { code, text } = await run(
    `upgrade --xerv-version 0.2.0 ${folder} --wait-for-jobs --timeout 40s --atomic --confirm=xerv:data`,
  );
  expect([code, text]).toEqual([4, expect.stringMatching(/0\.2\.0 has written.*is rolled back/s)]);
});
