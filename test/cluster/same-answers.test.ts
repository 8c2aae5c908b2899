import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { cacheDirectory } from '../../scripts/cache.mjs';
import { ensureOldestKubernetes } from '../../scripts/programs/programs.mjs';
import { anyObject } from '../../src/cluster/objects/objects.ts';
import type { Api, DryRunAnswer } from '../../src/cluster/types.ts';
import { classify } from '../../src/plan/dry-run/classify.ts';
import { clientOf, describeCluster, eventually, makeNamespace } from '../support/cluster.ts';
import { connect, value } from '../support/cluster-connection.ts';
import { noSocket } from '../support/no-socket.ts';
import { findingsOf, openWorkplace } from '../support/on-cluster.ts';

const reasonOf = ({ result }: DryRunAnswer) =>
  result.ok ? undefined : classify(result.failure).reason;

describeCluster('both transports', (cluster) => {
  describe.each(['newest', 'oldest'])('give the same answer with the %s kubectl', (age) => {
    let namespace: string;
    let proxy: Api;
    let direct: Api;
    let shown: string[];
    beforeEach(async ({ skip }) => {
      const programs =
        age === 'newest' ? cluster.programs : await ensureOldestKubernetes(cacheDirectory());
      if (!programs) return skip('needs Linux x64 and a conda client');
      const tools = { ...cluster.tools, kubectl: join(programs, 'kubectl') };
      namespace = await makeNamespace(cluster);
      shown = [];
      proxy = await connect(cluster);
      direct = await connect(
        { ...cluster, tools },
        { temporaryDirectory: noSocket, onStderrLine: (line) => shown.push(line) },
      );
    });
    const path = () => `/api/v1/namespaces/${namespace}/configmaps`;
    const manifest = (fields: object) => ({
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'one', namespace },
      ...fields,
    });
    const apply = (fields: object) => (api: Api) =>
      api.dryRun({
        method: 'apply',
        path: `${path()}/one`,
        object: manifest(fields),
        fieldManager: 'helm',
      });
    async function same<T>(ask: (api: Api) => Promise<T>): Promise<T> {
      const answer = await ask(proxy);
      expect(await ask(direct)).toEqual(answer);
      expect(shown).toEqual([]);
      return answer;
    }

    test('for invalid objects', async () => {
      expect(reasonOf(await same(apply({ data: { port: 1 } })))).toBe('invalid');
      const twoFaults = { data: { 'a b': '' }, binaryData: { 'c d': '' } };
      expect(reasonOf(await same(apply(twoFaults)))).toBe('invalid');
    });

    test('for an object that kubectl itself rejects, in other words', async () => {
      const ask = apply({ metadata: { name: 'one', namespace, labels: { version: 1 } } });
      for (const api of [proxy, direct]) {
        const answer = await ask(api);
        expect(reasonOf(answer), JSON.stringify(answer)).toBe('invalid');
      }
      expect(shown).toEqual([]);
    });

    test('for a field that somebody else has set', async () => {
      await value(proxy.post(path(), manifest({ data: { a: 'theirs' } }), anyObject));
      expect(reasonOf(await same(apply({ data: { a: 'ours' } })))).toBe('conflict');
    });

    test('for an error that is plain text', async () => {
      expect(await same((api) => api.text('/livez/nothing'))).toMatchObject({
        failure: { status: 404 },
      });
    });

    test('for a refusal by a policy', async () => {
      const client = await clientOf(cluster);
      const apiVersion = 'admissionregistration.k8s.io/v1';
      const create = async (kind: string, plural: string, spec: object) => {
        const url = `/apis/${apiVersion}/${plural}/${namespace}`;
        await client.apply(url, { apiVersion, kind, metadata: { name: namespace }, spec });
        onTestFinished(async () => void (await client.send('DELETE', url)));
      };
      await create('ValidatingAdmissionPolicy', 'validatingadmissionpolicies', {
        matchConstraints: {
          namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': namespace } },
          resourceRules: [
            {
              apiGroups: [''],
              apiVersions: ['v1'],
              operations: ['CREATE'],
              resources: ['configmaps'],
            },
          ],
        },
        validations: [{ expression: 'false', message: 'needs an owner' }],
      });
      await create('ValidatingAdmissionPolicyBinding', 'validatingadmissionpolicybindings', {
        policyName: namespace,
        validationActions: ['Deny'],
      });
      await eventually(async () => reasonOf(await apply({})(proxy)));
      expect(reasonOf(await same(apply({})))).toBe('policy');
      await same((api) => api.post(path(), manifest({}), anyObject));
    });
  });

  test('give the same findings', async () => {
    const { run, directory } = await openWorkplace(cluster, await makeNamespace(cluster));
    const extraObjects = [
      { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'extra' }, data: { port: 1 } },
    ];
    await writeFile(join(directory, 'extra.yaml'), JSON.stringify({ extraObjects }));
    const check = async (env: Record<string, string>) => {
      const result = await run(['check', '-f', 'extra.yaml', '-o', 'json'], { env });
      // The others describe the cluster, which other tests change meanwhile.
      const findings = findingsOf(result).filter(({ check }) => check.startsWith('XV-1'));
      return { code: result.code, stderr: result.stderr, findings };
    };
    const usual = await check({});
    expect(usual.code).toBe(3);
    expect(await check({ TMPDIR: noSocket })).toEqual(usual);
  });
});
