// A repair of helm's record never lets a rollback remove an object that the cluster still serves.
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { editRecord } from '../../support/memory/helm.ts';
import { openLab } from '../../support/memory/lab.ts';
import { postPipeline } from '../../support/memory/others.ts';

/** Two revisions have a Meter of v1beta1, which the cluster now serves as v1. */
async function openMoved() {
  const lab = await openLab();
  const serve = (name: string) =>
    lab.api.put({
      kind: 'CustomResourceDefinition',
      metadata: { name: 'meters.example.com' },
      spec: {
        group: 'example.com',
        names: { kind: 'Meter', plural: 'meters' },
        versions: [{ name }],
      },
    });
  serve('v1beta1');
  const values =
    'extraObjects:\n  - {apiVersion: example.com/v1beta1, kind: Meter, metadata: {name: a}}\n';
  await writeFile(join(lab.directory, 'prod.yaml'), values);
  for (const line of ['install -f prod.yaml --yes', 'upgrade -f prod.yaml --log-level warn --yes'])
    expect(await lab.run(line)).toMatchObject({ code: 0 });
  serve('v1');
  return lab;
}

test('a file that names the old version stops the upgrade before any repair', async () => {
  const lab = await openMoved();
  const { code, text, writes } = await lab.run('upgrade -f prod.yaml --confirm=xerv:repair');
  expect({ code, writes }).toEqual({ code: 3, writes: [] });
  expect(text).toContain('Write example.com/v1 in extraObjects[0].apiVersion (prod.yaml, line 2)');
});

test('after the repair, a rollback to the first revision keeps the object', async () => {
  const lab = await openMoved();
  for (const line of ['upgrade --reuse-values --confirm=xerv:repair', 'rollback 1 --yes']) {
    const { code, text } = await lab.run(line);
    expect(code, text).toBe(0);
    expect(lab.api.names('Meter')).toEqual(['a']);
  }
});

const repairIn = (text: string) =>
  /create-xerv-deploy (.* --confirm=xerv:repair .*)/.exec(text)?.[1] ?? 'no repair';

test('the command that status prints repairs the record', { tags: 'slow' }, async () => {
  const { api, run } = await openMoved();
  const status = await run('status');
  expect(status.code).toBe(1);

  // It knows no plan, so its command asks.
  const [, repair = ''] = /repair the record: \S+ (.*)/.exec(status.text) ?? [];
  expect(await run(repair, ['xerv', 'y'])).toMatchObject({ code: 0 });
  expect(await run('status')).toMatchObject({ code: 0 });
  expect(api.names('Meter')).toEqual(['a']);
});

test('an uninstall gets a repair command, which does not consent to deleting the data', async () => {
  const { api, run } = await openMoved();
  const deleting = await run('uninstall --delete-data --yes', []);
  expect(await run(repairIn(deleting.text))).toMatchObject({ code: 2, writes: [] });

  expect(await run(repairIn((await run('uninstall --yes')).text))).toMatchObject({ code: 0 });
  expect(api.names('Meter')).toEqual([]);
});

test('the repair command of an uninstall does not consent to losing a pipeline', async () => {
  const { api, run } = await openMoved();
  postPipeline(api, api.names('Pod')[0], 'Order Processing');
  const { code, text } = await run(repairIn((await run('uninstall --yes')).text));
  expect(code).toBe(2);
  expect(text).toMatch(/needs --confirm=xerv:repair,pipelines;.*loses pipeline Order Processing/s);
});

test('a rollback repairs the record if only an earlier revision names the old version', {
  tags: 'slow',
}, async () => {
  const { api, run } = await openMoved();
  editRecord(api, 2, (record) => {
    record.manifest = record.manifest.replace('example.com/v1beta1', 'example.com/v1');
    record.config.extraObjects[0].apiVersion = 'example.com/v1';
  });
  expect(await run('status')).toMatchObject({ code: 0 });
  const refused = await run('rollback 1 --yes');
  expect(refused.code).toBe(3);

  expect(await run(repairIn(refused.text))).toMatchObject({ code: 0 });
  expect(api.names('Meter')).toEqual(['a']);
});
