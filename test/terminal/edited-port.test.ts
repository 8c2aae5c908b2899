import { expect, test } from 'vitest';
import { describeCluster } from '../support/cluster.ts';
import { newPlace } from '../support/wizard.ts';

const edit = JSON.stringify([
  { op: 'replace', path: '/spec/ports/0/port', value: 7000 },
  { op: 'add', path: '/spec/ports/-', value: { name: 'debug', port: 7100 } },
]);
const patch = /kubectl --context .* patch service .*/;
const patchIn = (text: string) => patch.exec(text)?.[0] ?? 'false';
const failing = ['--xerv-version=never-ready', '--timeout=3s', '--rollback-on-failure'];

describeCluster('a Service’s port that was edited by hand', (cluster) => {
  for (const helm of ['helm3', 'helm4'] as const)
    test(`has a way forward and back with ${helm}`, {
      tags: helm === 'helm4' ? [] : 'extended',
    }, async () => {
      const { run, kubectl, paste } = await newPlace(cluster, { helm });
      const change = (...args: string[]) => run([...args, '--confirm=xerv']);
      const ports = async () =>
        JSON.parse((await kubectl('get', 'service/xerv', '-o', 'json')).stdout).spec.ports;

      expect(await change('install', '--expose', 'node-port', '--require-api-key')).toMatchObject({
        code: 0,
      });
      await kubectl('patch', 'service/xerv', '--type=json', '-p', edit);
      const [http, ...others] = await ports();
      expect((await run(['status'])).stdout).toMatch(patch);
      expect((await run(['check', '--reuse-values', '-o', 'json'])).stdout).not.toContain(
        'API server refuses',
      );

      const upgrade = ['upgrade', '--set=server.apiPort=8085'];
      const refused = await change(...upgrade, '--manual-changes=overwrite');
      expect(refused.code, refused.stderr).toBe(3);
      expect(refused.stderr).toMatch(
        /Callers notice.*If the second patch fails.*even in a rollback/s,
      );
      expect(refused.stderr).not.toMatch(/XV-102|--manual-changes/);
      expect(await paste(patchIn(refused.stderr))).toMatchObject({ code: 0 });
      expect(await ports()).toEqual([{ ...http, port: 8085 }, ...others]);

      const failed = await change(...upgrade, ...failing);
      expect(failed.stdout + failed.stderr).toContain('The change failed, and is rolled back.');
      expect(new Set(await ports())).toEqual(new Set([{ ...http, port: 8080 }, ...others]));
      const status = await run(['status']);
      expect(status.code, status.stdout).toBe(0);
      expect(status.stdout).not.toContain('XV-907');
    });

  test('stops a saved plan, which then prints only the patch', async () => {
    const { run, kubectl, paste } = await newPlace(cluster, { helm: 'helm4' });
    await run(['install', '--yes']);
    await run(['plan', '--reuse-values', '--cpu=200m', '--out=plan.json']);
    await kubectl('patch', 'service/xerv', '--type=json', '-p', edit);
    const { code, stderr } = await run(['install', '--plan=plan.json', '--yes']);
    expect(code, stderr).toBe(3);
    expect(stderr).toMatch(patch);
    expect(stderr).not.toContain('XV-102');

    // If someone writes between the two patches, the second fails and removes no field manager.
    const [setPorts = '', disown = ''] = patchIn(stderr).split(' && ');
    expect(await paste(setPorts)).toMatchObject({ code: 0 });
    await kubectl('annotate', 'service/xerv', 'zone=a', '--field-manager=zone-controller');
    expect(await paste(disown)).toMatchObject({ code: 1 });
    const managers = await kubectl('get', 'service/xerv', '-o=jsonpath={..manager}');
    expect(managers.stdout).toContain('xerv-port-patch zone-controller');
  });

  test('stops an automatic rollback of helm 4, which then prints only the patch', {
    tags: 'extended',
  }, async () => {
    const { run, kubectl } = await newPlace(cluster, { helm: 'helm4' });
    await run(['install', '--yes']);
    await kubectl('patch', 'service/xerv', '--type=json', '-p', edit);
    const upgrade = ['upgrade', '--set=server.apiPort=7000', '--confirm=xerv'];
    const { code, stdout, stderr } = await run([...upgrade, ...failing]);
    expect(code, stderr).toBe(4);
    expect(stdout + stderr).toMatch(patch);
    expect(stdout + stderr).not.toContain('XV-102');
  });
});
