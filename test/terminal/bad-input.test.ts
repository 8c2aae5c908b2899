import { chmod, mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { describeCluster, kubectl, makeNamespace } from '../support/cluster.ts';
import { openWorkplace, type Workplace } from '../support/on-cluster.ts';
import { bundledChart, plainHelm } from '../support/plain-helm.ts';
import { setReleaseStatus } from '../support/release.ts';
import { type CommandResult, runCommand } from '../support/run-command.ts';
import { expectNoSecret } from '../support/secrets.ts';

/** Each bad input has its exit code and message, and changes nothing on disk or in the cluster. */
describeCluster('bad input', (cluster) => {
  let namespace: string;
  beforeAll(async () => {
    namespace = `bad-input-${Date.now()}`;
    await kubectl(cluster, ['create', 'namespace', namespace]);
  });
  afterAll(async () => {
    const left = ['get', 'all,pvc,secret', '-o', 'name', '-n', namespace];
    expect(await kubectl(cluster, left)).toMatchObject({ code: 0, stdout: '' });
    await kubectl(cluster, ['delete', 'namespace', namespace, '--wait=false']);
  });

  async function refused(
    args: readonly string[],
    code: number,
    words: readonly RegExp[],
    prepare: (place: Workplace) => Promise<Record<string, string>> = async () => ({}),
  ): Promise<CommandResult> {
    const place = await openWorkplace(cluster, namespace);
    const env = await prepare(place);
    const filesBefore = await readdir(place.directory);
    const result = await place.run(args, { env });
    for (const word of words) expect(result.stderr).toMatch(word);
    expect(result.code, result.stderr).toBe(code);
    expect(result.stderr).not.toContain('This is a bug');
    expect(await readdir(place.directory)).toEqual(filesBefore);
    return result;
  }

  describe('is refused without a cluster (exit code 2)', () => {
    it('lists every problem of an invocation at once', async () => {
      const { stderr } = await refused(
        ['install', '--presett', 'x', '--preset', 'producton-raft', '--replicas', 'many', '--yes'],
        2,
        [
          /no flag --presett. Did you mean --preset\?/,
          /no preset "producton-raft". Did you mean production-raft\?/,
          /That is not a whole number \(--replicas\)/,
        ],
      );
      expect(stderr.match(/Error:/g)).toHaveLength(3);
    });

    it.each(['install', 'upgrade', 'uninstall'])(
      '%s -o json prints an outcome although nothing was started',
      async (command) => {
        const args = [command, '--confirm=other', '--yes', '-o', 'json'];
        const { stdout } = await refused(args, 2, [/--confirm=other does not name the release/]);
        expect(stdout.match(/\n/g)).toHaveLength(1);
        expect(JSON.parse(stdout)).toMatchObject({
          type: 'outcome',
          outcome: 'failed',
          state: 'Nothing was changed.',
          problems: [{ where: '--confirm' }],
        });
      },
    );

    it('a broken values file, with line and column', async () => {
      await refused(
        ['install', '-f', 'broken.yaml', '--yes'],
        2,
        [/broken\.yaml, line 1, column 15/],
        async ({ directory }) => {
          await writeFile(join(directory, 'broken.yaml'), 'replicaCount: 1\n  server: {apiPort\n');
          return {};
        },
      );
    });
  });

  describe('the machine or the cluster is not ready (exit code 3)', () => {
    it('no kubeconfig', async () => {
      await refused(['install', '--yes'], 3, [/no kubeconfig/], async ({ directory }) => {
        // The compile cache goes to the home's cache folder, not to the folder under test.
        const home = join(directory, 'home');
        await mkdir(home);
        return { KUBECONFIG: '', HOME: home };
      });
    });

    it('no cluster at the address', async () => {
      await refused(['install', '--yes'], 3, [/refused|reach|answer/i], async ({ directory }) => {
        const path = join(directory, 'kubeconfig');
        await writeFile(path, deadKubeconfig);
        return { KUBECONFIG: path };
      });
    });

    it('expired credentials', async () => {
      await refused(['install', '--yes'], 3, [/credentials|logged in|Unauthorized/i], async () => ({
        KUBECONFIG: cluster.kubeconfigs.expired,
      }));
    });

    it('no credentials', async () => {
      await refused(['check'], 3, [/The kubeconfig gives no credentials/], async (place) => {
        const path = join(place.directory, 'kubeconfig');
        const given = await readFile(cluster.kubeconfigs.admin, 'utf8');
        await writeFile(path, given.replace(/token: .*/, ''));
        return { KUBECONFIG: path };
      });
    });

    it('an expired token: its time is shown, the token is not', async () => {
      const claims = Buffer.from(JSON.stringify({ sub: 'me', exp: 1_700_000_000 }));
      const token = `eyJhbGciOiJub25lIn0.${claims.toString('base64url')}.c2lnbmVk`;
      const { stderr } = await refused(
        ['check'],
        3,
        [/Your token for the cluster at https:\S+ has expired/, /until 2023-11-14 22:13 UTC/],
        async ({ directory }) => {
          const path = join(directory, 'kubeconfig');
          const given = await readFile(cluster.kubeconfigs.expired, 'utf8');
          await writeFile(path, given.replace(/token: .*/, `token: ${token}`));
          return { KUBECONFIG: path };
        },
      );
      expectNoSecret(stderr, token.slice(0, 30));
    });

    it('missing permissions', async () => {
      await refused(['install', '--yes'], 3, [/permission/], async () => ({
        KUBECONFIG: cluster.kubeconfigs.viewer,
      }));
    });

    it('neither helm nor kubectl: both are named', async () => {
      await refused(
        ['install', '--yes'],
        3,
        [/helm is not on the PATH/, /kubectl is not on the PATH/],
        async () => ({
          XERV_DEPLOY_HELM: '',
          XERV_DEPLOY_KUBECTL: '',
          PATH: '/nonexistent',
        }),
      );
    });

    it('a helm that is too old', async () => {
      await refused(
        ['install', '--yes'],
        3,
        [/helm 3\.11\.0 is too old/],
        async ({ directory }) => {
          // The only fake: a 2023 helm is not available for every machine.
          const helm = join(directory, 'helm');
          await writeFile(helm, '#!/bin/sh\necho v3.11.0\n');
          await chmod(helm, 0o755);
          return { XERV_DEPLOY_HELM: helm };
        },
      );
    });
  });

  it('a namespace that is being deleted', async () => {
    const stuck = `stuck-${Date.now()}`;
    await kubectl(cluster, ['create', 'namespace', stuck]);
    const holder = {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'holder', finalizers: ['test.xerv.io/hold'] },
    };
    await kubectl(cluster, ['-n', stuck, 'apply', '-f', '-'], { input: JSON.stringify(holder) });
    await kubectl(cluster, ['delete', 'namespace', stuck, '--wait=false']);
    const { run } = await openWorkplace(cluster, stuck);
    const result = await run(['install', '--yes']);
    await kubectl(cluster, [
      '-n',
      stuck,
      'patch',
      'configmap',
      'holder',
      '--type=json',
      '-p',
      '[{"op":"remove","path":"/metadata/finalizers"}]',
    ]);
    expect(result.stderr).toMatch(/being deleted|terminating/i);
    expect(result.code).toBe(3);
  });

  it('a release of another chart under that name', async () => {
    const foreign = await makeNamespace(cluster);
    const { run, directory, env } = await openWorkplace(cluster, foreign);
    const chart = join(directory, 'other');
    await mkdir(join(chart, 'templates'), { recursive: true });
    await writeFile(join(chart, 'Chart.yaml'), 'apiVersion: v2\nname: other\nversion: 1.0.0\n');
    await writeFile(
      join(chart, 'templates/configmap.yaml'),
      'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: other\n',
    );
    await runCommand(cluster.tools.helm4, ['install', 'xerv', chart, '-n', foreign], { env });
    for (const command of ['install', 'upgrade', 'uninstall']) {
      const result = await run([command, '--yes']);
      expect(result.stderr).toContain('uses another chart: other 1.0.0');
      expect(result.code).toBe(3);
    }
    expect(await readdir(directory)).not.toContain('xerv-values.yaml');
    const left = await kubectl(cluster, ['-n', foreign, 'get', 'all,pvc,configmap', '-o', 'name']);
    expect(left.stdout.trim().split('\n')).toEqual([
      'configmap/kube-root-ca.crt',
      'configmap/other',
    ]);
  });

  it('a release with a pending install', async () => {
    const pending = await makeNamespace(cluster);
    const { run, directory } = await openWorkplace(cluster, pending);
    await plainHelm(cluster, { namespace: pending }, ['install', 'xerv', bundledChart]);
    await setReleaseStatus(cluster, pending, 'pending-install');
    for (const command of ['install', 'upgrade']) {
      const result = await run([command, '--replicas', '2', '--yes']);
      expect(result.stderr).toMatch(/is pending-install: a helm .* ago/);
      expect(result.stderr).toContain('install again: create-xerv-deploy uninstall --keep-data');
      expect(result.code).toBe(3);
    }
    expect(await readdir(directory)).not.toContain('xerv-values.yaml');
    const history = await plainHelm(cluster, { namespace: pending }, [
      ...['history', 'xerv', '-o', 'json'],
    ]);
    expect(JSON.parse(history.stdout)).toMatchObject([{ status: 'pending-install' }]);
  });
});

const deadKubeconfig = JSON.stringify({
  apiVersion: 'v1',
  kind: 'Config',
  'current-context': 'dead',
  contexts: [{ name: 'dead', context: { cluster: 'dead', user: 'dead' } }],
  clusters: [{ name: 'dead', cluster: { server: 'https://127.0.0.1:1' } }],
  users: [{ name: 'dead', user: { token: 'none' } }],
});
