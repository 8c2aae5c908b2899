import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { expectNoSecret } from '../support/secrets.ts';
import { packageRoot, program } from '../support/terminal.ts';

const guide = await readFile(join(packageRoot, 'docs/guide.md'), 'utf8');
const [recipes = ''] = /^## Several environments$.*?(?=^## Permissions$)/ms.exec(guide) ?? [];

/** The files and commands of a text, in its order. */
const stepsOf = (text: string) =>
  [...text.replaceAll('\\\n', '').matchAll(/^```yaml\n# (\S+)\n([^`]*)```|^\$ (.*)/gm)].map(
    ([, file, content = '', command = '']) => ({ file, content, command }),
  );

const steps = stepsOf(guide.replace(recipes, ''));
const commands = steps.flatMap(({ command }) => command || []);
const grantsRole = (command: string) => /^kubectl .* role/.test(command);

/** The guide's prerequisites. */
const variables =
  'REDIS_URL=redis://:old-password@redis.example.com:6379 NEW_REDIS_URL=redis://:new-password@redis.example.com:6379';
const preparations = [
  `echo '{"auths":{"registry.example.com":{"auth":"YTpi"}}}' > registry.json`,
  'kubectl -n xerv create secret generic xerv-tls --type kubernetes.io/tls --from-literal tls.crt=a --from-literal tls.key=b',
];

/** kubectl plays Argo CD, which applies the manifests and marks them as its own. */
const firstSync = `kubectl apply -f prod-manifests.yaml && kubectl annotate -f prod-manifests.yaml argocd.argoproj.io/tracking-id=xerv:apps/Deployment:prod/xerv`;

describeCluster('the guide', (cluster) => {
  test('its commands work in order, with only its Role', { timeout: 400_000 }, async () => {
    const namespace = await makeNamespace(cluster);
    const { directory, paste, kubectl } = await openWorkplace(cluster, namespace);
    for (const { file, content } of steps)
      if (file) await writeFile(join(directory, file), content);
    const asDeployer = `XERV_DEPLOY_AS=deployer XERV_DEPLOY_YES=true '${process.execPath}' '${program}'`;

    let output = '';
    for (const command of [
      ...preparations,
      ...commands.filter(grantsRole),
      ...commands.filter((one) => !grantsRole(one)),
    ]) {
      const line = command
        .replace('-n xerv', `-n ${namespace}`)
        .replace('create-xerv-deploy', asDeployer);
      const { code, stdout, stderr } = await paste(`${variables}; ${line}`);
      expect(code, `${command}\n${stdout}${stderr}`).toBe(0);
      output += stdout + stderr;
    }

    expect(output).toContain('XERV is running: 3 of 3 ready');
    expectNoSecret(output, 'old-password', 'new-password');
    expect(output).not.toMatch(/User "deployer" cannot .* in the namespace/);
    const events = await readFile(join(directory, 'events.ndjson'), 'utf8');
    expect(JSON.parse(events.trim().split('\n').at(-1) ?? '')).toMatchObject({
      type: 'outcome',
      outcome: 'done',
    });
    const left = await kubectl('get', 'statefulsets,pvc,secrets', '-o', 'name');
    const names = left.stdout.trim().split('\n');
    expect(names.filter((name) => !name.includes('jobs'))).toEqual([
      'secret/registry',
      'secret/xerv-tls',
    ]);
  });

  test('its recipes promote a version, and hand over with the same pods and key', {
    timeout: 200_000,
  }, async () => {
    const [staging, prod] = await Promise.all([makeNamespace(cluster), makeNamespace(cluster)]);
    const { directory, paste, kubectl } = await openWorkplace(cluster, prod);
    const run = async (command: string) => {
      const line = command
        .replace('-n staging', `-n ${staging}`)
        .replace('-n prod', `-n ${prod}`)
        .replace('create-xerv-deploy', `XERV_DEPLOY_YES=true '${process.execPath}' '${program}'`);
      const { code, stdout, stderr } = await paste(line);
      expect(code, `${command}\n${stdout}${stderr}`).toBe(0);
      return stdout;
    };
    const read = async (object: string, path: string) =>
      (await kubectl('get', object, '-o', `jsonpath={${path}}`)).stdout;

    let output = '';
    let before = { key: '', template: '' };
    for (const { file, content, command } of stepsOf(recipes)) {
      if (command.includes('delete secret')) {
        before = {
          key: atob(await read('secret/xerv-api-key', '.data.api-key')),
          template: await read('deployment/xerv', '.spec.template'),
        };
        await run(firstSync);
      }
      if (file) await writeFile(join(directory, file), content);
      else output += await run(command);
    }

    expect(before.template).toContain('xerv:0.1.1');
    expect(await read('deployment/xerv', '.spec.template')).toBe(before.template);
    expect(await read('secrets', '.items[*].metadata.name')).toBe('xerv-api-key');
    expect(output).toContain('Argo CD');
    expect(output.trim().split('\n').at(-1)).toBe(before.key);
    expect(await readdir(directory)).not.toContain('xerv-values.yaml');
  });
});
