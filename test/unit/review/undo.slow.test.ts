// @module-tag slow
import { expect, test } from 'vitest';
import { openLab, raft } from '../../support/memory/lab.ts';
import { setImage } from '../../support/memory/others.ts';
import { statusOfPod } from '../../support/memory/workloads.ts';

test.each([
  ['upgrade --dry-run --storage-size 100Gi', false],
  ['plan --reuse-values --storage-size 100Gi', false],
  ['upgrade --dry-run --storage-size 100Gi --set podLabels.team=a', true],
])('“To undo” needs a part that a rollback undoes: %s', async (line, hasRow) => {
  const lab = await openLab(raft);
  const { code, text } = await lab.run(line);
  expect(code, text).toBe(0);
  expect(text.includes('To undo')).toBe(hasRow);
  expect((await lab.run(`${line} -o json`)).stdout.includes('"wayBack"')).toBe(hasRow);
});

test('the repair of a deleted Service has nothing to undo', async () => {
  const { api, run } = await openLab(raft);
  api.remove('Service', 'xerv');
  const { text } = await run('upgrade --dry-run');
  expect(text).toContain('Service/xerv');
  expect(text).not.toContain('To undo');
});

test.each([
  ['registry.example/unpullable:1.0', false, 'Switched to 0.1.0.'],
  ['registry.example/xerv:1.0', true, 'Downgraded to 0.1.0.'],
])('undoing the manual image %s is a downgrade: %s', async (image, warns, result) => {
  const { api, wizard } = await openLab(raft);
  setImage(api, image);
  const consent = warns ? 'xerv' : 'y';
  const { screens, last } = await wizard(['wait', 'Undo manual changes', consent], '--context lab');
  expect(screens[2]?.title).toBe('Change XERV on lab?');
  expect(screens[2]?.text.includes('may not read the data')).toBe(warns);
  expect(last?.panel?.notes[0]?.text).toContain(result);
});

test('“To undo” names the version of its revision, not the version that failed', async () => {
  const { api, run } = await openLab(raft);
  // The trial succeeds, so that the upgrade leaves a failed revision.
  api.onCreate = (pod) => {
    if (pod.kind !== 'Pod') return;
    const containers = [{ ...pod.spec.containers[0], image: 'xerv' }];
    pod.status = statusOfPod({ ...pod.spec, containers });
  };
  await run('upgrade --image registry.example/unpullable:0.1.1 --yes');

  const { text } = await run('upgrade --image registry.example/xerv:0.1.2 --dry-run');
  expect(text).toContain('Revision 2 failed');
  expect(text).toMatch(/rollback 1 .*\s+XERV 0\.1\.0 may not read the data that 0\.1\.2 writes/);
});
