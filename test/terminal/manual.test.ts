import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { applyAsKustomization } from '../support/gitops.ts';
import { lastDeployOf } from '../support/last-deploy.ts';
import { readPage, stepsOf } from '../support/manual.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { expectNoSecret } from '../support/secrets.ts';
import { program } from '../support/terminal.ts';

const gitOps = await readPage('gitops.md');
const pipelines = await readPage('pipelines.md');
// The start of that page needs two clusters, so a table in memory covers it.
const [, sharedValues] = (await readPage('environments.md')).split('## Share values');
const recipes = pipelines + sharedValues;

/** In this order, the examples of these pages lead one release from its install to its removal. */
const topics = [
  'production',
  'pipelines',
  'exposing-the-api',
  'images',
  'ci',
  'troubleshooting',
  'uninstalling',
];
const pages = await Promise.all(topics.map((topic) => readPage(`${topic}.md`)));
const steps = pages.flatMap(stepsOf);
const commands = steps.flatMap(({ command }) => command || []);
const grantsRole = (command: string) => /^kubectl .* role/.test(command);

/** The examples' prerequisites. */
const variables =
  'REDIS_URL=redis://:old-password@redis.example.com:6379 NEW_REDIS_URL=redis://:new-password@redis.example.com:6379';
const preparations = [
  `echo '{"auths":{"registry.example.com":{"auth":"YTpi"}}}' > registry.json`,
  'kubectl -n xerv create secret generic xerv-tls --type kubernetes.io/tls --from-literal tls.crt=a --from-literal tls.key=b',
];

describeCluster('the manual', (cluster) => {
  test('its commands work in order, with only its Role', {
    tags: 'extended',
    timeout: 400_000,
  }, async () => {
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
        // A reader types the name at a terminal.
        .replace('--delete-data', '--delete-data --confirm=xerv')
        .replace('create-xerv-deploy', asDeployer);
      const { code, stdout, stderr } = await paste(`${variables}; ${line}`);
      expect(code, `${command}\n${stdout}${stderr}`).toBe(0);
      output += stdout + stderr;
    }

    expect(output).toContain('XERV is running: 3 of 3 ready');
    expectNoSecret(output, 'old-password', 'new-password');
    expect(output).not.toMatch(/User "deployer" cannot .* in the namespace/);
    const left = await kubectl('get', 'statefulsets,pvc,secrets', '-o', 'name');
    const names = left.stdout.trim().split('\n');
    expect(names).toEqual([
      // The second release keeps its records, its API key, and both of its passwords.
      `secret/${lastDeployOf('jobs')}`,
      'secret/jobs-api-key',
      expect.stringMatching(/^secret\/jobs-.*redis/),
      expect.stringMatching(/^secret\/jobs-.*redis/),
      'secret/registry',
      'secret/sh.helm.release.v1.jobs.v1',
      'secret/sh.helm.release.v1.jobs.v2',
      'secret/xerv-tls',
    ]);
  });

  test('its recipe promotes a version, and the GitOps page hands over with the same pods and key', {
    tags: 'extended',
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

    const follow = async (text: string) => {
      let printed = '';
      // Only `npm run test:addons` has the tools, for which the page's kubectl commands are.
      for (const { file, content, command } of stepsOf(text))
        if (file) await writeFile(join(directory, file), content);
        else if (!command.startsWith('kubectl')) printed += await run(command);
      return printed;
    };

    const deployed = await follow(recipes);
    expectNoSecret(deployed, 'change-me');
    expect(deployed).not.toMatch(/The last deploy used|lacks? this change/);
    expect(await read('deployment/xerv', '.spec.template')).toContain('DB_PASSWORD');
    // The GitOps page asks for values without a password.
    const last = stepsOf(recipes).findLast(({ command }) => command.includes(' install '));
    await run(`${last?.command.replace(' -f secrets.yaml', '')} --reset-values`);
    const before = {
      key: atob(await read('secret/xerv-api-key', '.data.api-key')),
      template: await read('deployment/xerv', '.spec.template'),
    };
    const [untilApplied = '', handOver = ''] = gitOps.split('## 3. Hand over');
    await mkdir(join(directory, 'prod'));
    await follow(untilApplied);
    const manifest = await readFile(join(directory, 'prod/xerv.yaml'), 'utf8');
    await applyAsKustomization(cluster, { namespace: prod, manifest });
    const output = await follow(handOver);

    expect(before.template).toContain('xerv:0.1.1');
    expect(await read('deployment/xerv', '.spec.template')).toBe(before.template);
    expect(await read('secrets', '.items[*].metadata.name')).toMatch(
      /^xerv-api-key xerv-orders-pipeline-\w+$/,
    );
    expect(output).toContain('Flux (Kustomization');
    expect(output.trim().split('\n').at(-1)).toBe(before.key);
    expect(await readdir(directory)).not.toContain('xerv-values.yaml');
  });
});
