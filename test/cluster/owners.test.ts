import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeCluster, kubectl, makeNamespace } from '../support/cluster.ts';
import { findingsOf, openWorkplace, outcomeOf } from '../support/on-cluster.ts';

describeCluster('a release that helm does not own alone', (cluster) => {
  test('Argo CD is named, commands that read work, and no printed command changes its objects', async () => {
    const namespace = await makeNamespace(cluster);
    const { run, kubectl: here } = await openWorkplace(cluster, namespace);
    const key = 'k'.repeat(48);
    await here('create', 'secret', 'generic', 'team-key', `--from-literal=token=${key}`);
    const values = ['--api-key-secret', 'team-key/token'];
    const { stdout: manifest } = await run(['render', ...values]);
    await kubectl(cluster, ['-n', namespace, 'apply', '-f', '-'], { input: manifest });
    const kinds = 'deployment,service,serviceaccount';
    const mark = `argocd.argoproj.io/tracking-id=shop:apps/Deployment:${namespace}/xerv`;
    await here('annotate', kinds, '-l', 'app.kubernetes.io/instance=xerv', mark);

    const { code, stderr } = await run(['install', ...values, '--confirm=xerv:take-over']);

    expect(code).toBe(3);
    expect(stderr.match(/Error:/g), stderr).toHaveLength(1);
    expect(stderr).toContain('Argo CD (Application shop) manages it');
    expect(stderr).toContain('Change XERV in its Git repository');
    expect(stderr).toContain('argocd app delete shop --cascade=false');
    expect(stderr).not.toMatch(/kubectl .*(?:delete|label|annotate)/);

    // With tracking by label, Argo CD puts the name of its Application there.
    const label = 'app.kubernetes.io/instance';
    await here('label', kinds, '-l', `${label}=xerv`, `${label}=shop`, '--overwrite');
    await here('rollout', 'status', 'deployment/xerv');
    const viewer = await openWorkplace(cluster, namespace, { user: 'viewer' });
    const [status, viewed, apiKey, history, list, logs] = await Promise.all([
      run(['status']),
      viewer.run(['status', '-o', 'json']),
      run(['api-key']),
      run(['history']),
      run(['list', '-n', namespace]),
      run(['logs']),
    ]);
    expect([status.code, viewed.code, history.code, logs.code]).toEqual([0, 0, 3, 0]);
    expect(status.stdout).toContain('Git repository');
    expect(status.stdout).toContain(`http://xerv.${namespace}.svc:8080`);
    expect(status.stdout).not.toMatch(/create-xerv-deploy (?:install|upgrade|restart)/);
    expect(JSON.parse(viewed.stdout)).toMatchObject({
      health: 'healthy',
      managedBy: 'Argo CD (Application shop)',
    });
    expect(apiKey).toMatchObject({ code: 0, stdout: `${key}\n` });
    expect(history.stderr).toContain('managed by Argo CD');
    expect(list.stdout).toMatch(/ xerv +memory +1\/1 /);

    await here('set', 'image', 'deployment/xerv', 'xerv=example.com/unpullable:1');
    const failing = async () => (await run(['status'])).code;
    await expect.poll(failing, { timeout: 60_000, interval: 1000 }).toBe(1);
    expect((await run(['status'])).stdout).not.toContain('create-xerv-deploy upgrade');
  });

  test('objects that kubectl applied become a release', { tags: 'extended' }, async () => {
    const namespace = await makeNamespace(cluster);
    const { run, directory } = await openWorkplace(cluster, namespace);
    await writeFile(join(directory, 'cpu.yaml'), 'resources: {limits: {cpu: 1000m}}\n');
    const values = ['-f', 'cpu.yaml'];
    const rendered = await run(['render', ...values]);
    const applied = await kubectl(cluster, ['-n', namespace, 'apply', '-f', '-'], {
      input: rendered.stdout,
    });
    expect(applied.code, applied.stderr).toBe(0);

    expect((await run(['status'])).stdout).toContain('managed by kubectl apply');

    const install = ['install', ...values];
    const refused = await run([...install, '--yes']);
    expect(refused.code, refused.stderr).toBe(2);
    expect(refused.stderr).toContain('--confirm=xerv:take-over');
    const findings = findingsOf(await run(['check', ...values, '-o', 'json']));
    expect(findings.filter(({ status }) => status === 'fail')).toEqual([]);
    const done = await run([...install, '--confirm=xerv:take-over', '-o', 'json']);
    expect(outcomeOf(done), done.stderr).toMatchObject({ outcome: 'done' });
    expect((await run(['upgrade', '--log-level', 'debug', '--yes'])).code).toBe(0);
  });
});
