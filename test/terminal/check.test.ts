import { chmod, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import * as z from 'zod/mini';
import { checkOutput } from '../../src/checks/output-schema.ts';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { expectNoSecret } from '../support/secrets.ts';

describeCluster('check', (cluster) => {
  const place = async () => openWorkplace(cluster, await makeNamespace(cluster));
  const wrong = ['--preset', 'production-raft', '--set', 'storage.class=gold'];

  test('prints only ASCII with LC_ALL=C', async () => {
    const { run } = await place();
    const presets = ['production-raft', 'istio', 'observability'];
    const args = ['check', '--verbose', ...presets.flatMap((name) => ['--preset', name])];
    const { stdout } = await run(args, { env: { LC_ALL: 'C' } });
    expect(stdout).toContain('5 x 625m');
    expect(stdout).toMatch(/^[\n -~]+$/);
  });

  test('starts kubectl once and renders once', async () => {
    const { run, directory } = await place();
    const calls = join(directory, 'calls');
    /** A wrapper that records its arguments, then runs the real program. */
    const watched = async (name: string, path: string) => {
      const file = join(directory, name);
      await writeFile(file, `#!/bin/sh\necho "${name} $1" >> "${calls}"\nexec "${path}" "$@"\n`);
      await chmod(file, 0o755);
      return file;
    };
    const env = {
      XERV_DEPLOY_HELM: await watched('helm', cluster.tools.helm4),
      XERV_DEPLOY_KUBECTL: await watched('kubectl', cluster.tools.kubectl),
    };
    const { code } = await run(['check', '--preset', 'evaluation'], { env });
    expect(code).toBe(0);
    const lines = (await readFile(calls, 'utf8')).trim().split('\n').sort();
    expect(lines).toEqual(['helm template', 'helm version', 'kubectl proxy']);
  });

  test('-o json is one document', async () => {
    const { run } = await place();
    const { code, stdout } = await run(['check', ...wrong, '-o', 'json']);
    expect(code).toBe(3);
    // Strict: a field that the published schema lacks is an error.
    const { findings } = z.parse(checkOutput, JSON.parse(stdout));
    expect(findings).toContainEqual(
      expect.objectContaining({ check: 'XV-301', status: 'fail', category: 'storage' }),
    );
  });

  test('--fix changes the values file and keeps a copy of the old one', async () => {
    const { run, directory } = await place();
    const file = join(directory, 'values.yaml');
    await writeFile(
      file,
      'dispatch:\n  backend: raft # ours\nstorage:\n  accessMode: ReadOnlyMany\n',
    );
    const input = 'extraEnv: [{name: API_TOKEN, value: hunter2}]';
    const unwritten = await run(['check', '-f', 'values.yaml', '-f', '-', '--fix'], { input });
    expect(unwritten).toMatchObject({
      code: 3,
      stderr: expect.stringContaining('No file is written'),
    });
    const fixed = await run(['check', '-f', '-', '-f', 'values.yaml', '--fix'], { input });
    expect(fixed).toMatchObject({ code: 0 });
    expect(fixed.stderr).toMatch(/storage\.accessMode.*ReadWriteOnce.*\(XV-302\)/);
    expect(fixed.stderr).toContain('values.yaml.1');
    const text = await readFile(file, 'utf8');
    expectNoSecret(text, 'hunter2');
    expect(text).toContain('backend: raft # ours');
    expect(text).toContain('accessMode: ReadWriteOnce');
    expect(await readFile(join(directory, 'xerv-private/values.yaml.1'), 'utf8')).toContain(
      'ReadOnlyMany',
    );
    const missing = ['--set', 'imagePullSecrets[0].name=nowhere'];
    const nothing = await run(['check', ...missing, '--fix']);
    expect(nothing).toMatchObject({ code: 3 });
    expect(nothing.stderr).toContain('No change of values fixes');
  });

  test('a facts file can be checked later without the cluster', async () => {
    const { run, directory } = await place();
    const seen = await run(['check', '--preset', 'production-raft', '--facts-out', 'facts.json']);
    expect(seen).toMatchObject({ code: 0 });
    const text = await readFile(join(directory, 'facts.json'), 'utf8');
    expect(Object.keys(JSON.parse(text).facts)).toEqual(
      expect.arrayContaining(['nodes', 'storageClasses', 'istio', 'keda']),
    );
    const offline = { env: { KUBECONFIG: '/nowhere' } };
    const two = ['--set', 'dispatch.backend=raft', '--set', 'replicaCount=2'];
    const later = await run(['check', ...two, '--facts', 'facts.json'], offline);
    expect(later).toMatchObject({ code: 3 });
    expect(later.stdout).toContain('XV-205 Failed');
    expect(later.stdout).toMatch(/as seen at \d{4}-/);
    expect(later.stdout).toContain('the facts file lacks the answer');
    const both = await run(['check', '--facts', 'facts.json', '--fix'], offline);
    expect(both).toMatchObject({ code: 2 });
  });

  test('explain needs no cluster', async () => {
    const { run } = await place();
    const { code, stdout } = await run(['explain', 'xv-301'], { env: { KUBECONFIG: '/nowhere' } });
    expect(code).toBe(0);
    expect(stdout).toMatch(/^XV-301 {2}The volumes can be provisioned$/m);
    expect((await run(['explain', 'XV-3O1'])).stderr).toContain('Did you mean XV-301?');
  });
});
