import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Preview } from '../../src/release/preview.ts';
import { describeCluster, eventually, makeNamespace } from '../support/cluster.ts';
import { applyObjects } from '../support/facts.ts';
import { openWorkplace } from '../support/on-cluster.ts';

const schema = {
  openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
};

describeCluster(
  'Services with the name of XERV’s, in another namespace and API group',
  (cluster) => {
    for (const helm of ['helm3', 'helm4'] as const)
      test(`are objects of their own with ${helm}`, {
        tags: helm === 'helm3' ? ['extended'] : [],
      }, async () => {
        const [namespace, other] = [await makeNamespace(cluster), await makeNamespace(cluster)];
        const { run, kubectl, directory } = await openWorkplace(cluster, namespace, { helm });
        const group = `${namespace}.example.com`;
        const names = { kind: 'Service', plural: 'functions', singular: 'function' };
        const versions = [{ name: 'v1', served: true, storage: true, schema }];
        await applyObjects(cluster, [
          {
            apiVersion: 'apiextensions.k8s.io/v1',
            kind: 'CustomResourceDefinition',
            metadata: { name: `functions.${group}` },
            spec: { group, scope: 'Namespaced', names, versions },
          },
        ]);
        await eventually(
          async () => (await kubectl('get', `functions.${group}`)).code === 0 || undefined,
        );

        const alias = (externalName: string) => ({
          apiVersion: 'v1',
          kind: 'Service',
          metadata: { name: 'xerv', namespace: other },
          spec: { type: 'ExternalName', externalName },
        });
        const custom = { apiVersion: `${group}/v1`, kind: 'Service', metadata: { name: 'xerv' } };
        const write = (...extraObjects: object[]) =>
          writeFile(join(directory, 'prod.yaml'), JSON.stringify({ extraObjects }));
        const expectCode = async (line: string, code: number) => {
          const { stdout, stderr, ...result } = await run(line.split(' '));
          expect(result.code, `${line}\n${stdout}${stderr}`).toBe(code);
          return { stdout, text: stdout + stderr };
        };

        await write(alias('a.test'), custom);
        await expectCode('install -f prod.yaml --yes', 0);
        await expectCode('plan -f prod.yaml --detailed-exitcode', 0);
        expect((await expectCode('status', 0)).text).not.toContain('XV-907');

        await write(alias('b.test'));
        const plan: Preview = JSON.parse(
          (await expectCode('plan -f prod.yaml -o json --out plan.json', 0)).stdout,
        );
        expect(plan.objects.filter(({ action }) => action !== 'unchanged')).toEqual([
          { object: 'Service/xerv', group, action: 'removed', changes: [] },
          {
            object: 'Service/xerv',
            namespace: other,
            action: 'changed',
            changes: [
              { kind: 'changed', path: 'spec.externalName', before: 'a.test', after: 'b.test' },
            ],
          },
        ]);
        const shown = `Service/xerv in namespace ${other}`;
        expect((await expectCode('install --plan plan.json --yes', 0)).text).toContain(shown);
        expect((await kubectl('get', `functions.${group}`, '-oname')).stdout).toBe('');

        await kubectl('-n', other, 'delete', 'service', 'xerv');
        expect(JSON.parse((await run(['status', '-o', 'json'])).stdout)).toMatchObject({
          missing: ['Service/xerv'],
          missingObjects: [{ object: 'Service/xerv', namespace: other }],
        });
      });
  },
);
