import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { plainHelm } from '../support/plain-helm.ts';
import { expectNoSecret } from '../support/secrets.ts';

const pipeline = '# mine\r\nname: hello\r\nnodes: {a: {config: {password: pipeline-word}}}';
const withPasswords = `extraEnv:
  - {name: API_TOKEN, value: first-hunter2}
  - {name: STORE, value: "redis://:second-hunter2@redis.example"}
extraObjects:
  - {apiVersion: v1, kind: Secret, metadata: {name: mine}, stringData: {login: third-hunter2}}
`;

describeCluster('get and --description', (cluster) => {
  test('show what each revision holds, and why it was made', {
    tags: ['strict', 'extended'],
  }, async () => {
    const namespace = await makeNamespace(cluster);
    const { run, directory } = await openWorkplace(cluster, namespace);
    const succeed = async (args: string[], input?: string) => {
      const result = await run(args, input === undefined ? {} : { input });
      expect(result.code, result.stdout + result.stderr).toBe(0);
      return result;
    };
    const helm = async (...args: string[]) =>
      (await plainHelm(cluster, { namespace }, args)).stdout;
    await writeFile(join(directory, 'hello.yaml'), pipeline);
    const install = ['install', '-f', '-', '--pipeline', 'hello.yaml', '--yes'];
    const forHelm = 'shared: &team {team: a}\npodLabels: *team\nenabled: true\nunknown: null\n';
    await succeed([...install, '--description', 'Rollback to 9'], forHelm);

    const values = await succeed(['get', 'values', 'xerv']);
    expect(values.stderr).toBe('');
    expect(parse(values.stdout)).toEqual(parse(await helm('get', 'values', 'xerv', '-o', 'yaml')));
    const manifest = await succeed(['get', 'manifest']);
    expect(manifest.stdout.trim()).toBe((await helm('get', 'manifest', 'xerv')).trim());
    expect((await succeed(['get', 'pipeline'])).stdout).toBe(pipeline);
    const again = await succeed(['install', '-f', '-', '--description', 'lost'], values.stdout);
    expect(again.stdout).toMatch(
      /no new revision to store the description[\s\S]*Already up to date/,
    );

    const planned = await succeed(
      ['plan', '-f', '-', '--no-pipeline', '-o', 'json'],
      withPasswords,
    );
    expectNoSecret(planned.stdout, 'hunter2');
    await succeed(['upgrade', '-f', '-', '--no-pipeline', '--yes'], withPasswords);
    expect(await run(['get', 'pipeline'])).toMatchObject({ code: 3, stdout: '' });
    expect((await succeed(['get', 'pipeline', '--revision', '1'])).stdout).toBe(pipeline);
    expect(await run(['get', 'values', '--revision', '9'])).toMatchObject({ code: 3, stdout: '' });
    const all = await succeed(['get', 'values', '-a', '-o', 'json', '--debug']);
    const objects = await succeed(['get', 'manifest', '-o', 'json']);
    expect(JSON.parse(all.stdout)).toMatchObject({ replicaCount: 1, podLabels: { team: 'a' } });
    expect(JSON.parse(objects.stdout).items).toContainEqual(
      expect.objectContaining({ kind: 'Secret', stringData: { login: '[secret]' } }),
    );
    for (const { stdout, stderr } of [all, objects]) {
      expectNoSecret(stdout + stderr, 'hunter2');
      expect(stderr).toContain('passwords show as [secret]');
    }
    const refused = await run(['upgrade', '-f', '-', '--yes'], { input: all.stdout });
    expect(refused.code).toBe(2);
    expect(refused.stderr.match(/in place of a password/g)).toHaveLength(3);

    const computed = await succeed(['get', 'values', '--all', '--revision', '1', '-o', 'table']);
    await succeed(['plan', '-f', '-'], computed.stdout);

    const text = 'Tokens <leaked> & "revoked"\nsee ticket 12';
    await succeed(['rollback', '1', '--description', text, '--yes']);
    expect(JSON.parse((await succeed(['history', '-o', 'json'])).stdout).revisions).toMatchObject([
      { change: 'the first install', description: 'Rollback to 9' },
      { description: null },
      { change: 'back to revision 1', description: text, state: 'ran' },
    ]);
    expect((await succeed(['history'])).stdout).toMatch(/DESCRIPTION\n[\s\S]*" see ticket 12\n$/);
    expect(await helm('history', 'xerv')).toContain('Rollback to 1: Tokens');

    await run(['upgrade', '--xerv-version', '0.1.2-never-ready', '--timeout', '2s', '--yes']);
    expect((await succeed(['get', 'values'])).stderr).toMatch(
      /revision 4, which failed\. Revision 3 still serves:\s+create-xerv-deploy get values --revision 3/,
    );
  });
});
