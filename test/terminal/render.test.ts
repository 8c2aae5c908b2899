import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { cmd } from '../../src/shell/command.ts';
import { formatHeader } from '../../src/values/file/header.ts';
import { describeCluster } from '../support/cluster.ts';
import type { Workplace } from '../support/on-cluster.ts';
import { expectNoSecret } from '../support/secrets.ts';
import { newPlace, runWizard } from '../support/wizard.ts';

const hello = `name: hello
version: "1.0"
triggers: [{id: by_hand, type: manual}]
nodes: {greet: {type: "std::log", config: {message: Hello}}}
edges: [{from: by_hand, to: greet}]
`;

const values = `auth: {enabled: true}
pipeline: {existingSecret: xerv-hello-pipeline-4746679e}
dispatch: {backend: redis, redis: {bundled: {enabled: true}}}
imagePullSecrets: [{name: registry}]
extraEnvFrom: [{secretRef: {name: settings}}]
extraEnv:
  - {name: DB_USER, valueFrom: {secretKeyRef: {name: db, key: user}}}
  - {name: DB_PASS, valueFrom: {secretKeyRef: {name: db, key: pass}}}
extraVolumes: [{name: ca, secret: {secretName: ca}}]
`;

async function writeFiles({ directory }: Workplace, files: Readonly<Record<string, string>>) {
  for (const [name, text] of Object.entries(files)) await writeFile(join(directory, name), text);
}

/** Runs the printed kubectl commands, and types the same lines into each. */
async function pasteAll({ paste }: Workplace, output: string, typed: string) {
  for (const line of output.match(/^ +(?:bash|kubectl) .*/gm) ?? []) {
    const { code, stderr } = await paste(`printf '%s\\n' ${typed} | ${line}`);
    expect(code, `${line}\n${stderr}`).toBe(0);
  }
}

describeCluster('values that another tool applies', (cluster) => {
  test('render prints the commands after which its manifest runs', {
    tags: 'extended',
  }, async () => {
    const place = await newPlace(cluster);
    const { run, paste, directory } = place;
    const namespace = `${place.namespace}-new`;
    await mkdir(join(directory, 'ca'));
    await writeFiles(place, {
      'hello.yaml': hello,
      'values.yaml': values,
      'registry.json': '{"auths":{}}',
      'settings.env': 'MODE=fast\n',
      'ca/ca.crt': 'certificate',
    });
    const args = ['render', '-f', 'values.yaml', '-n', namespace];
    const { stdout, stderr } = await run(args, { env: { KUBECONFIG: 'none' } });
    await writeFiles(place, { 'xerv.yaml': stdout });

    await pasteAll(place, stderr, `ann 'a\\b $c='`);
    const kubectl = `kubectl -n ${namespace}`;
    const applied = await paste(
      `${kubectl} apply -f xerv.yaml && ${kubectl} rollout status deployment/xerv --timeout 60s`,
    );
    expect(applied.code, applied.stderr).toBe(0);
    const read = async (name: string, key: string) =>
      (
        await paste(
          `${kubectl} get secret ${name} -o go-template='{{index .data "${key}" | base64decode}}'`,
        )
      ).stdout;
    expect(await read('db', 'pass')).toBe('a\\b $c=');
    expect(await read('xerv-api-key', 'api-key')).toHaveLength(48);
    expect(await read('xerv-hello-pipeline-4746679e', 'pipeline.yaml')).toBe(hello);
    await paste(`kubectl delete namespace ${namespace} --wait=false`);
  });

  test('render writes the values to a named file, unless that belongs to another release', async () => {
    const place = await newPlace(cluster);
    const { run, directory } = place;
    const env = { XERV_DEPLOY_REDIS_URL: 'redis://:hunter2@cache:6379' };
    const render = (...args: string[]) => run(['render', '--backend', 'redis', ...args], { env });
    const plain = await render();
    expect(await readdir(directory)).toEqual([]);
    expect((await render('--values-out', '-')).stdout).toBe(plain.stdout);
    expect((await render('--values-out', 'out.yaml')).stdout).toBe(plain.stdout);
    expectNoSecret(await readFile(join(directory, 'out.yaml'), 'utf8'), 'hunter2');
    expect((await run(['render', '-f', 'out.yaml'])).stdout).toBe(plain.stdout);

    const others = formatHeader(
      { context: 'lab', cluster: 'lab', namespace: 'prod', release: 'xerv' },
      cmd`create-xerv-deploy install`,
    );
    await writeFiles(place, { 'prod.yaml': others });
    expect(await render('--values-out', 'prod.yaml')).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('holds the values of another release'),
    });
    expect(await readFile(join(directory, 'prod.yaml'), 'utf8')).toBe(others);
  });

  test('the review saves values without a password, and installs nothing', async () => {
    const place = await newPlace(cluster);
    const { run, kubectl, directory } = place;
    await writeFiles(place, { 'hello.yaml': hello });
    const args = ['--plain', '--preset', 'evaluation', '--backend', 'redis', '--fresh'];
    const env = { XERV_DEPLOY_REDIS_URL: 'redis://:hunter2@cache.example.com:6379' };
    const token = 'extraEnv[0].name=API_TOKEN,extraEnv[0].value=hunter2';
    const refused = runWizard(place, [...args, '--set', token], { env, rows: 60 });
    await refused.on(/w: save/, 'w', 'enter');
    await refused.on(/hold a password at extraEnv\[0\]\.value/, 'y', 'enter');
    await refused.on(/cannot be saved/, 'ctrl-c');
    await refused.exit;
    expect(await readdir(directory)).not.toContain('xerv-values.yaml');

    const wizard = runWizard(place, [...args, '--pipeline', 'hello.yaml'], { env, columns: 400 });
    await wizard.on(/w: save/, 'w', 'enter');
    await wizard.on(/without installing\?[\s\S]*y: save/, 'y', 'enter');
    expect(await wizard.exit).toMatchObject({ code: 0 });
    expect((await kubectl('get', 'secrets,deployments', '-o', 'name')).stdout).toBe('');
    expectNoSecret(await readFile(join(directory, 'xerv-values.yaml'), 'utf8'), 'hunter2');

    const ending = wizard.screen().replace(/^ *kubectl .*create namespace.*/m, '');
    await pasteAll(place, ending, env.XERV_DEPLOY_REDIS_URL);
    const [install = ''] = /(?<=Apply them .* )install .*/.exec(ending) ?? [];
    const installed = await run([...install.trim().split(' '), '--yes']);
    expect(installed.code, installed.stderr).toBe(0);
  });
});
