import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeCluster, eventually, makeNamespace } from '../support/cluster.ts';
import { applyObjects } from '../support/facts.ts';
import { type HelmName, openWorkplace } from '../support/on-cluster.ts';
import { helms } from '../support/release.ts';

const schema = {
  openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
};

describeCluster('a kind that the cluster serves in another version', (cluster) => {
  /** Installs a release with a Meter of v1beta1. Each test has an API group of its own. */
  async function install(helm: HelmName) {
    const namespace = await makeNamespace(cluster);
    const { run, kubectl, directory } = await openWorkplace(cluster, namespace, { helm });
    const group = `${namespace}.example.com`;
    const serveBeta = async (served: boolean) => {
      const names = { kind: 'Meter', plural: 'meters' };
      const versions = [
        { name: 'v1beta1', served, storage: false, schema },
        { name: 'v1', served: true, storage: true, schema },
      ];
      const crd = {
        apiVersion: 'apiextensions.k8s.io/v1',
        kind: 'CustomResourceDefinition',
        metadata: { name: `meters.${group}` },
        spec: { group, scope: 'Namespaced', names, versions },
      };
      await applyObjects(cluster, [crd]);
      await eventually(async () => {
        const { stdout } = await kubectl('get', '--raw', '/apis');
        return stdout.includes(`${group}/v1beta1`) === served ? true : undefined;
      });
    };
    const writeValues = (version: string) =>
      writeFile(
        join(directory, 'prod.yaml'),
        `extraObjects:\n  - apiVersion: ${group}/${version}\n    kind: Meter\n    metadata: {name: flows}\n`,
      );
    const expectCode = async (line: string, code: number) => {
      const result = await run(line.split(' '));
      const text = result.stdout + result.stderr;
      expect(result.code, `${line}\n${text}`).toBe(code);
      return text;
    };
    const readUid = async () =>
      (await kubectl('get', `meters.v1.${group}`, '-o', 'jsonpath={.items[*].metadata.uid}'))
        .stdout;

    await serveBeta(true);
    await writeValues('v1beta1');
    await expectCode('install -f prod.yaml --yes', 0);
    const uid = await readUid();
    expect(uid).not.toBe('');
    return { group, serveBeta, writeValues, expectCode, readUid, uid };
  }

  const repairIn = (text: string) =>
    /create-xerv-deploy (.* --confirm=xerv:repair .*)/.exec(text)?.[1] ?? 'no repair';

  for (const helm of helms)
    test(`keeps its object through upgrade and rollback with ${helm}`, {
      tags: 'extended',
    }, async () => {
      const { group, serveBeta, writeValues, expectCode, readUid, uid } = await install(helm);
      await expectCode('upgrade -f prod.yaml --log-level warn --yes', 0);
      await serveBeta(false);

      const upgrade = 'upgrade -f prod.yaml --log-level debug --yes';
      const refusal = await expectCode(upgrade, 3);
      for (const text of [await expectCode('status', 1), refusal]) {
        expect(text.replace(/\s+/g, ' ')).toContain(`as ${group}/v1, not as ${group}/v1beta1`);
        expect(text).not.toMatch(/deleted|is not there/);
      }
      expect(refusal).toContain('prod.yaml, line 2');

      await writeValues('v1');
      const upgraded = await expectCode(repairIn(await expectCode(upgrade, 3)), 0);
      expect(upgraded).toContain('rollback 2');
      for (const line of ['rollback 2 --yes', 'rollback 1 --yes', 'upgrade --reuse-values --yes'])
        expect(await expectCode(line, 0)).not.toMatch(/Removes/);
      expect(await readUid()).toBe(uid);

      await expectCode('uninstall --keep-data --yes', 0);
      expect(await readUid()).toBe('');
    });

  for (const helm of helms)
    test(`is removed by an uninstall that repairs the record with ${helm}`, {
      tags: helm === 'helm3' ? [] : ['extended'],
    }, async () => {
      const { serveBeta, expectCode, readUid } = await install(helm);
      await serveBeta(false);
      await expectCode(repairIn(await expectCode('uninstall --keep-data --yes', 3)), 0);
      expect(await readUid()).toBe('');
    });
});
