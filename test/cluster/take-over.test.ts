// @module-tag extended
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openCrd } from '../support/add-ons.ts';
import { describeCluster, kubectl, makeNamespace } from '../support/cluster.ts';
import { applyAsArgoCd, applyAsHelmRelease } from '../support/gitops.ts';
import { type HelmName, openWorkplace } from '../support/on-cluster.ts';
import { pipeline } from '../support/pipeline.ts';
import { bundledChart, plainHelm } from '../support/plain-helm.ts';

describeCluster('an install over a XERV without a record', (cluster) => {
  async function open(helm: HelmName = 'helm4') {
    const namespace = await makeNamespace(cluster);
    const place = await openWorkplace(cluster, namespace, { helm });
    /** @returns the output on one line */
    const run = async (code: number, ...args: string[]) => {
      const result = await place.run([...args, '--values-out', '/dev/null']);
      const text = `${result.stdout}${result.stderr}`.replace(/\s+/g, ' ');
      expect(result.code, text).toBe(code);
      expect(text).not.toMatch(/(write the values to|Wrote) \/dev\/null/);
      return text;
    };
    const loseRecord = () => place.kubectl('delete', 'secret', '-l', 'owner=helm');
    const read = async (object: string, path: string) =>
      (await place.kubectl('get', object, '-o', `jsonpath={${path}}`)).stdout;
    return { ...place, program: place.run, run, loseRecord, read };
  }

  test.each(['helm3', 'helm4'] as const)(
    'with a lost record, it needs the typed name only for a loss, and does what it says: %s',
    async (helm) => {
      const { run, loseRecord, read, directory } = await open(helm);
      await writeFile(join(directory, 'hello.yaml'), pipeline);
      const settings = ['--xerv-version', '0.1.1', '--require-api-key', '--pipeline', 'hello.yaml'];
      await run(0, 'install', ...settings, '--yes');
      await loseRecord();

      const same = await run(0, 'install', ...settings, '--dry-run');
      expect(same).toContain('API key: on (stays)');
      expect(same).not.toMatch(/--confirm|may stop/);
      const refused = await run(2, 'install', '--no-require-api-key', '--yes');
      expect(refused).toContain('version: 0.1.1 → 0.1.0 backend: memory (stays) API key: on → off');
      expect(refused).toContain('hello is removed');
      expect(refused).toContain(
        'lowers the version from 0.1.1 to 0.1.0, turns off the API key and drops the pipeline',
      );

      await run(0, 'install', '--no-require-api-key', '--confirm=xerv:take-over');
      expect(await read('deployment/xerv', '.spec.template.spec.containers[*].name')).toBe('xerv');
      expect(await read('deployment/xerv', '.spec.template.spec')).not.toContain('pipeline');
      expect(await run(0, 'install', '--yes')).toContain('Already up to date');
    },
  );

  test.each(['helm3', 'helm4'] as const)(
    'it removes the fields that its review names, and keeps an annotation set by hand: %s',
    async (helm) => {
      const { run, loseRecord, read, namespace, kubectl: here } = await open(helm);
      // helm 3 owns its fields in a way that a dry run of an apply never removes them.
      const old = ['install', 'xerv', bundledChart, '--set', 'service.annotations.old=1'];
      await plainHelm(cluster, { namespace }, [...old, '--server-side=false']);
      await here('annotate', 'service/xerv', 'mine=1');
      await loseRecord();

      const planned = await run(0, 'install', '--dry-run', '-o', 'json');
      expect(planned).toContain('annotations.old');
      expect(planned).not.toContain('mine');
      await run(0, 'install', '--yes');
      const annotations = JSON.parse(await read('service/xerv', '.metadata.annotations'));
      expect([annotations.old, annotations.mine]).toEqual([undefined, '1']);
      expect(await run(0, 'install')).toContain('Already up to date');
    },
  );

  test('it leaves no pods behind the Service, and the printed flags match them', async () => {
    const { run, loseRecord, read, namespace } = await open();
    const raft = 'dispatch.backend=raft,replicaCount=3,storage.size=2Gi';
    await plainHelm(cluster, { namespace }, ['install', 'xerv', bundledChart, '--set', raft]);
    await loseRecord();
    const install = [
      'install',
      '--preset',
      'evaluation',
      '--require-api-key',
      '--confirm=xerv:take-over',
    ];

    const refused = await run(3, ...install);
    expect(refused).toContain('StatefulSet xerv runs XERV, but is not part of this install');
    const [flags = ''] = /--backend raft --replicas 3 --storage-size 2Gi/.exec(refused) ?? [];
    await run(0, ...install, ...flags.split(' '));

    expect(await read('deployments,statefulsets', '.items[*].kind')).toBe('StatefulSet');
  });

  test('the advice of XV-902 leads from Argo CD back to helm', async () => {
    const { run, program, namespace, read, kubectl: here } = await open();
    const extraEnv = [{ name: 'FROM_GIT', value: 'yes' }];
    await applyAsArgoCd(cluster, { namespace, values: { extraEnv }, serverSide: true });
    expect(await run(3, 'install', '--confirm=xerv:take-over')).toContain(
      'remove the labels and annotations',
    );
    const objects = ['deployment,service,serviceaccount', '-l', 'helm.sh/chart'];
    await here('annotate', ...objects, 'argocd.argoproj.io/tracking-id-');

    expect(await run(2, 'install', '--yes')).toMatch(/XV-906.*If Argo CD still applies them/);
    await run(0, 'install', '--confirm=xerv:take-over');

    expect(await read('deployment/xerv', '.spec.template')).not.toContain('FROM_GIT');
    expect((await program(['status'])).stdout).not.toContain('Argo CD');
  });

  test('the commands that uninstall prints remove XERV and keep its volumes', async () => {
    const { program, paste, namespace, read, kubectl: here } = await open();
    const policy = ['--set', 'storage.retentionPolicy.whenDeleted=Delete'];
    const { stdout: input } = await program([
      'render',
      '--backend',
      'raft',
      '--replicas',
      '1',
      ...policy,
    ]);
    await kubectl(cluster, ['-n', namespace, 'apply', '-f', '-'], { input });
    await here('rollout', 'status', 'statefulset/xerv');

    const { code, stderr } = await program(['uninstall', '--yes']);
    expect(code).toBe(3);
    const printed = stderr.replaceAll('\\\n', '').match(/(?:kubectl|create-xerv-deploy) .*/g) ?? [];
    for (const line of printed.filter((one) => one.includes('--context')))
      expect(await paste(line.replace('create-xerv-deploy', 'true')), line).toMatchObject({
        code: 0,
      });
    await here('wait', 'pod', '--all', '--for=delete');

    expect((await program(['uninstall', '--yes'])).code).toBe(0);
    expect(await read('statefulsets,services,pvc', '.items[*].metadata.name')).toBe('data-xerv-0');
  });

  test('Flux’s default layout is one release, which other names lead to', async () => {
    const { program, namespace } = await open();
    const recordNamespace = await makeNamespace(cluster);
    const values = { image: { repository: 'example.com/unpullable' } };
    const release = await applyAsHelmRelease(cluster, { namespace, recordNamespace, values });

    const listed = await program(['list', '-A', '--release', release, '-o', 'json']);
    expect(JSON.parse(listed.stdout).releases).toMatchObject([{ namespace, revision: 1 }]);
    const { stdout } = await program(['status']);
    expect(stdout).toContain(`Release ${release} in namespace ${namespace}, managed by Flux`);
    expect(stdout).not.toContain(`in namespace ${recordNamespace}`);
    await expect
      .poll(
        async () => (await program(['status', '--release', release])).stdout.replace(/\s+/g, ' '),
        { timeout: 60_000 },
      )
      .toMatch(
        /record in namespace \S+ .*set image.repository and image.tag in its Git repository/,
      );
  });

  test('a suspended HelmRelease allows guided steps', async () => {
    const { run, namespace, read, kubectl: here } = await open();
    await kubectl(cluster, ['apply', '-f', '-'], { input: JSON.stringify(helmReleases) });
    await here('wait', `crd/${helmReleases.metadata.name}`, '--for=condition=Established');
    const helmRelease = {
      apiVersion: 'helm.toolkit.fluxcd.io/v2',
      kind: 'HelmRelease',
      metadata: { name: 'xerv', namespace },
      spec: {},
    };
    await kubectl(cluster, ['apply', '-f', '-'], { input: JSON.stringify(helmRelease) });
    const values = { dispatch: { backend: 'raft' }, replicaCount: 3 };
    await applyAsHelmRelease(cluster, { namespace, values });
    await here('rollout', 'status', 'statefulset/xerv');
    const upgrade = ['upgrade', '--replicas', '5', '--yes'];

    expect(await run(3, ...upgrade)).toContain('suspend helmrelease xerv');
    expect(await run(3, 'upgrade', '--log-level', 'debug', '--yes')).toMatch(
      /Flux manages fields that this change would set.*in its Git repository/,
    );
    await here('patch', 'helmrelease/xerv', '--type=merge', '-p', '{"spec":{"suspend":true}}');
    expect(await run(0, ...upgrade)).toContain('It is suspended');

    expect(await read('statefulset/xerv', '.status.readyReplicas')).toBe('5');
  });
});

/** As much of Flux's CRD as holds `spec.suspend`. */
const helmReleases = openCrd('helm.toolkit.fluxcd.io', 'HelmRelease', { version: 'v2' });
