import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../../scripts/setup.mjs';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { lastDeployOf } from '../support/last-deploy.ts';
import { type HelmName, openWorkplace } from '../support/on-cluster.ts';
import { runCommand } from '../support/run-command.ts';
import { expectNoSecret } from '../support/secrets.ts';

const word =
  '{{ dig "data" "word" (randAlphaNum 20 | b64enc) (lookup "v1" "Secret" .Release.Namespace "kept") }}';
const values = {
  extraEnv: [{ name: 'EARLY', valueFrom: { secretKeyRef: { name: 'early', key: 'word' } } }],
  extraObjects: [
    `apiVersion: v1
kind: Secret
metadata: { name: early, annotations: { helm.sh/hook: "pre-install,pre-upgrade" } }
stringData: { word: from-the-hook }`,
    `apiVersion: v1
kind: Secret
metadata: { name: kept }
data: { word: ${word} }`,
    `apiVersion: v1
kind: ConfigMap
metadata: { name: copy }
data: { greeting: ${word} }`,
    `apiVersion: batch/v1
kind: Job
metadata: { name: migrate-{{ .Release.Revision }} }
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{ name: migrate, image: "busybox:1.{{ .Release.Revision }}" }]`,
  ],
};

describeCluster('the revision, lookup and a pre-hook', (cluster) => {
  test.for(['helm4'] as const)('give the same objects as with plain %s', compare);
  test.for(['helm3'] as const)('and as with plain %s', { tags: 'extended' }, compare);

  async function compare(helm: HelmName) {
    const [ours, plain] = await Promise.all([deployTwice(helm, true), deployTwice(helm, false)]);
    expect(ours.objects.replace(`secret/${lastDeployOf()}\n`, '')).toEqual(plain.objects);
    expect(ours.output).toContain('Job/migrate-2');

    const rollback = await ours.run(['rollback', '1', '--dry-run', '-o', 'json']);
    expect(rollback.stdout).toContain('data.greeting');
    expectNoSecret([ours.output, rollback], atob(ours.kept));
  }

  async function deployTwice(helm: HelmName, isOurs: boolean) {
    const namespace = await makeNamespace(cluster);
    const { run, kubectl, directory, env } = await openWorkplace(cluster, namespace, { helm });
    await writeFile(join(directory, 'own.json'), JSON.stringify(values));
    const args = ['upgrade', '--install', '-n', namespace, '-f', 'own.json', 'xerv'];
    const deploy = async () => {
      const { code, stdout, stderr } = await (isOurs
        ? run([...args, 'xerv/xerv', '--no-require-api-key', '--yes', '--debug'])
        : runCommand(cluster.tools[helm], [...args, join(root, 'charts/xerv')], {
            cwd: directory,
            env,
          }));
      expect(code, stdout + stderr).toBe(0);
      return stdout + stderr;
    };
    const read = async (object: string) =>
      (await kubectl('get', object, '-o', 'jsonpath={.data.*}')).stdout;

    const installed = await deploy();
    const kept = await read('secret/kept');
    const output = installed + (await deploy());
    expect([await read('secret/kept'), await read('configmap/copy')]).toEqual([kept, kept]);
    const { stdout: objects } = await kubectl('get', 'job,secret,cm,deploy,svc', '-o', 'name');
    expect(objects).toContain('migrate-2');
    return { run, objects, output, kept };
  }
});
