import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { expectNoSecret } from '../support/secrets.ts';
import { packageRoot, program } from '../support/terminal.ts';

const guide = await readFile(join(packageRoot, 'docs/guide.md'), 'utf8');
const commands = guide.replaceAll('\\\n', '').match(/(?<=^\$ ).*/gm) ?? [];
const files = [...guide.matchAll(/^```yaml\n# (\S+)\n([^`]*)```/gm)];
const grantsRole = (command: string) => /^kubectl .* role/.test(command);

/** The guide's prerequisites. */
const variables =
  'REDIS_URL=redis://:old-password@redis.example.com:6379 NEW_REDIS_URL=redis://:new-password@redis.example.com:6379';
const preparations = [
  `echo '{"auths":{"registry.example.com":{"auth":"YTpi"}}}' > registry.json`,
  'kubectl -n xerv create secret generic xerv-tls --type kubernetes.io/tls --from-literal tls.crt=a --from-literal tls.key=b',
];

describeCluster('the guide', (cluster) => {
  test('its commands work in order, with only its Role', { timeout: 400_000 }, async () => {
    const namespace = await makeNamespace(cluster);
    const { directory, paste, kubectl } = await openWorkplace(cluster, namespace);
    for (const [, name = '', text = ''] of files) await writeFile(join(directory, name), text);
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
});
