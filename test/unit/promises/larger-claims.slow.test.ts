// @module-tag slow
// A PVC cannot shrink, but there is still a way back to a revision in which it was smaller.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import * as storage from '../../../src/cluster/helm/storage/releases.ts';
import type { Stored } from '../../support/memory/api.ts';
import { deployedValues, editRecord, storeTemplates } from '../../support/memory/helm.ts';
import { type Lab, openLab, raft } from '../../support/memory/lab.ts';
import { statusOfPod } from '../../support/memory/workloads.ts';

const broken = '--set image.pullPolicy=Never';
const install = 'install --persistence --persistence-size 5Gi';
const grow = 'upgrade --persistence-size 20Gi';
const sized = (size: string) => ({ resources: { requests: { storage: size } } });

async function open(...history: readonly string[]): Promise<Lab> {
  const lab = await openLab(...history);
  // The trial succeeds, so that a broken upgrade fails only after it has grown the PVC.
  lab.api.onCreate = (pod) => {
    if (pod.kind !== 'Pod') return;
    const containers = pod.spec.containers.map(({ name, image }: Stored) => ({ name, image }));
    pod.status = statusOfPod({ ...pod.spec, containers });
  };
  storeTemplates(lab.api, 1);
  return lab;
}

/** Runs the two commands that a refused rollback prints. */
async function followAdvice(lab: Lab, text: string): Promise<void> {
  const [, get = '', file = ''] = /deploy (get values .*) > (\S+)/.exec(text) ?? [];
  const [, upgrade = ''] = /deploy (upgrade --reset-values .*)/.exec(text) ?? [];
  expect(upgrade, text).not.toBe('');
  writeFileSync(join(lab.directory, file), (await lab.run(get)).stdout);
  const result = await lab.run(`${upgrade.replaceAll("'", '')} --yes`);
  expect(result.code, result.text).toBe(0);
  expect(deployedValues(lab.api).image?.pullPolicy).toBeUndefined();
}

describe('XERV’s PVC', () => {
  test('keeps its size in a rollback, which happens only once', async () => {
    const lab = await open(install);
    expect((await lab.run(`${grow} ${broken} --yes`)).text).toMatch(/To undo.*rollback 1/);
    const { code, text } = await lab.run('rollback 1 --yes');
    expect(code, text).toBe(0);
    expect(text).toContain('asks for 20Gi by now');
    expect(deployedValues(lab.api).persistence.size).toBe('20Gi');
    expect((await lab.run('status')).code).toBe(0);
    editRecord(lab.api, 3, ({ info }) => expect(info.description).toBe('Rollback to 1'));
    await lab.run('rollback 1 --yes');
    expect(lab.api.writes).toEqual([]);
  });

  test('keeps its size in an automatic rollback, and the values file still works', async () => {
    const lab = await open(install);
    await lab.run('upgrade --values-out xerv-values.yaml --yes');
    const { text } = await lab.run(`${grow} ${broken} --rollback-on-failure --yes`);
    expect(text).toContain('The change failed, and is rolled back.');
    expect(text).toContain('asks for 20Gi by now');
    const next = await lab.run('upgrade -f xerv-values.yaml --yes');
    expect(next.code, next.text).toBe(0);
  });

  test('returns to the old value if it has never grown', async () => {
    const lab = await open(install, grow);
    lab.api.patch('PersistentVolumeClaim', 'xerv-data', { spec: sized('5Gi') });
    await lab.run('rollback 1 --yes');
    expect(lab.api.writes).toContain('helm rollback xerv 1');
  });

  test('needs an upgrade if helm stores its records in SQL', async () => {
    const lab = await open(install);
    const { openReleaseStorage } = storage;
    vi.spyOn(storage, 'openReleaseStorage').mockImplementation((...input) => ({
      ...openReleaseStorage(...input),
      isOutside: true,
    }));
    expect((await lab.run(`${grow} ${broken} --yes`)).text).toContain('xerv-data cannot shrink');
    await followAdvice(lab, (await lab.run('rollback 1 --yes')).text);
  });
});

describe('another PVC', () => {
  const claim = (size: string) => ({
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'shop' },
    spec: sized(size),
  });
  const extra = (...objects: unknown[]) => `--set-json extraObjects=${JSON.stringify(objects)}`;
  const [small, large] = [extra(claim('1Gi')), extra(claim('2Gi'))];

  test('gets no promise of a rollback, not even in a second attempt', async () => {
    const lab = await open(`${install} ${small}`);
    expect((await lab.run(`plan --reuse-values ${large}`)).text).not.toContain('rollback 1');
    for (const flags of [`${large} ${broken}`, '--log-level debug']) {
      const { text } = await lab.run(`upgrade ${flags} --rollback-on-failure --yes`);
      expect(text).toMatch(/To undo.*PVC shop cannot shrink/);
      expect(text).toMatch(/On failure.*PVC shop/);
      expect(text).toContain('upgrade --reset-values');
      expect(text).not.toContain('Roll back to revision 1:');
    }
  });

  test.each([
    [install, grow],
    [raft, 'upgrade --storage-size 20Gi'],
  ])('gets an upgrade that keeps every size, after %s', async (first, second) => {
    const lab = await open(`${first} ${small}`);
    await lab.run(`${second} ${large} --yes`);
    for (const pvc of lab.api.all('PersistentVolumeClaim'))
      pvc.status.capacity = pvc.spec.resources.requests;
    const { code, text } = await lab.run('rollback 1 --yes');
    expect(code).toBe(3);
    await followAdvice(lab, text);
  });

  test('gets the same upgrade in another namespace', async () => {
    const metadata = { name: 'shop', namespace: 'kube-system' };
    const [before, after] = ['1Gi', '2Gi'].map((size) => extra({ ...claim(size), metadata }));
    const lab = await open(`install ${before}`);
    expect((await lab.run(`upgrade ${after} --yes`)).text).toContain('shop cannot shrink');
    await followAdvice(lab, (await lab.run('rollback 1 --yes')).text);
  });

  test('needs an edit of the file if a template makes it', async () => {
    const [before, after] = ['1Gi', '2Gi'].map((size) => extra(JSON.stringify(claim(size))));
    const lab = await open(`install ${before}`, `upgrade ${after}`);
    expect((await lab.run('rollback 1 --yes')).text).toContain('PersistentVolumeClaim shop to 2Gi');
  });

  test('gets its values from helm if ours would mask a password', async () => {
    const lab = await open(`install ${small}`, `upgrade ${large}`);
    editRecord(lab.api, 1, ({ config }) =>
      config.extraObjects.push({ kind: 'Secret', stringData: { password: 'swordfish' } }),
    );
    const { text } = await lab.run('rollback 1 --yes');
    expect(text).toMatch(/helm --kube-context lab .*get values xerv .*--revision 1/);
    expect(text).not.toContain('swordfish');
  });
});
