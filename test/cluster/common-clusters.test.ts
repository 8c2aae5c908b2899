import { expect, onTestFinished, test, vi } from 'vitest';
import { describeCluster, makeNamespace, kubectl as runKubectl } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';

const demandProbes = (namespace: string) => `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: ${namespace}}
spec:
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: ${namespace}}}
    resourceRules: [{apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  validations:
    - expression: object.spec.containers.all(c, has(c.livenessProbe) && has(c.readinessProbe))
      message: every container needs a livenessProbe and a readinessProbe
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: ${namespace}}
spec: {policyName: ${namespace}, validationActions: [Deny]}
`;

const volumeByHand = (name: string) => `
apiVersion: v1
kind: PersistentVolume
metadata: {name: ${name}}
spec:
  storageClassName: ${name}
  capacity: {storage: 20Gi}
  accessModes: [ReadWriteOnce]
  hostPath: {path: /srv/xerv}
`;

describeCluster('clusters that many people have', (cluster) => {
  async function create(input: string): Promise<void> {
    expect(await runKubectl(cluster, ['create', '-f', '-'], { input })).toMatchObject({ code: 0 });
    onTestFinished(async () => {
      await runKubectl(cluster, ['delete', '--wait=false', '-f', '-'], { input });
    });
  }

  test('the advice of XV-102 satisfies a policy that demands probes', async () => {
    const namespace = await makeNamespace(cluster);
    const { run } = await openWorkplace(cluster, namespace);
    await create(demandProbes(namespace));
    const install = ['install', '--require-api-key', '--backend=redis', '--redis-bundled', '--yes'];
    // The API server loads a new policy in the background.
    const refusal = await vi.waitFor(async () => {
      const { code, stdout, stderr } = await run([...install, '--dry-run']);
      expect(code).toBe(3);
      return stdout + stderr;
    }, 60_000);
    expect(refusal).toContain('XV-102');
    const advice = /--set \S+=true/.exec(refusal)?.[0].split(' ') ?? [];
    expect(await run([...install, ...advice])).toMatchObject({ code: 0 });
  });

  test('a volume made by hand needs no StorageClass', async () => {
    const namespace = await makeNamespace(cluster);
    const { run, kubectl } = await openWorkplace(cluster, namespace);
    const install = ['install', '--persistence', `--persistence-class=${namespace}`, '--yes'];
    expect(await run(install)).toMatchObject({ code: 3 });
    await create(volumeByHand(namespace));
    expect(await run(install)).toMatchObject({ code: 0, stderr: '' });
    const claim = await kubectl('get', 'pvc', 'xerv-data', '-o=jsonpath={.spec.volumeName}');
    expect(claim.stdout).toBe(namespace);
  });
});
