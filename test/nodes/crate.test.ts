import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { it, vi } from 'vitest';
import { Xerv } from '../../scripts/control-plane/simulation/xerv.mjs';
import { describeCluster } from '../support/cluster.ts';
import type { Workplace } from '../support/on-cluster.ts';
import { pipeline } from '../support/pipeline.ts';
import { pipelines, requests } from './support/requests.ts';
import { openPlace, postPipeline } from './support/xerv.ts';

const install = ['install', '--set=shutdownDelaySeconds=0', '--yes'];
const changes = [['upgrade', '--log-level=debug'], ['rollback'], ['restart']] as const;

/** An answer without the time, and without the wording of an error. */
function essence(status: number, body: string): object {
  const varies = (key: string) => key === 'uptime_seconds' || key === 'message';
  return { status, body: body && JSON.parse(body, (key, value) => (varies(key) ? '…' : value)) };
}

async function inXerv({ kubectl }: Workplace, ...command: string[]): Promise<string> {
  return (await kubectl('exec', 'service/xerv', '--container=xerv', '--', ...command)).stdout;
}

describeCluster('the server of the crate', (cluster) => {
  it.concurrent('answers as the simulation’s stand-in does, has a readable log, and status reports its end', async ({
    expect,
    onTestFinished,
  }) => {
    const place = await openPlace(cluster, { onTestFinished });
    expect(await place.run(install)).toMatchObject({ code: 0 });
    const standIn = new Xerv({ isCrate: true });

    for (const [method, url, body = ''] of requests) {
      const real = await inXerv(
        place,
        ...['curl', '--silent', '--write-out', '%{http_code}', '--request', method],
        ...['--data-binary', body, `localhost:8080${url}`],
      );
      const ours = standIn.answer({ method, url }, body);
      expect
        .soft(essence(ours.status, ours.body && JSON.stringify(ours.body)), `${method} ${url}`)
        .toEqual(essence(Number(real.slice(-3)), real.slice(0, -3)));
    }

    expect((await place.kubectl('logs', 'service/xerv')).stdout).toContain('\u001b[');
    const { stdout } = await place.run(['logs']);
    expect(stdout).toMatch(/^\[xerv-\S+] \S+Z +INFO \S+ Pipeline deployed pipeline_id=hello@v1$/m);
    expect(stdout).not.toContain('u001b');

    // The node starts XERV again in the same pod, which then looks healthy.
    await inXerv(place, 'sh', '-c', 'kill -INT 1');
    const restarted = '--for=jsonpath={.status.containerStatuses[0].restartCount}=1';
    for (const condition of [restarted, '--for=condition=Ready'])
      expect(
        await place.kubectl('wait', 'pods', '--all', condition, '--timeout=60s'),
      ).toMatchObject({ code: 0 });
    expect(await place.run(['status'])).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/ended .* ago .* exit code \d+.*loses posted pipelines/),
    });
  });

  it.concurrent('keeps the release’s pipeline and its write-ahead log through every change', async ({
    expect,
    onTestFinished,
  }) => {
    const place = await openPlace(cluster, { onTestFinished });
    const file = join(place.directory, 'hello.yaml');
    await writeFile(file, pipeline);
    const installed = await place.run([...install, '--persistence', '--pipeline', file]);
    expect(installed).toMatchObject({ code: 0, stderr: '' });
    // Every start makes a log of that name, so only its inode and its time show that it is the same.
    const findLog = () => inXerv(place, 'ls', '--inode', '--full-time', '/data/wal');
    const log = await findLog();
    expect(log).toMatch(/wal_\w+\.log/);

    for (const change of changes) {
      expect(await place.run([...change, '--yes'])).toMatchObject({ code: 0, stderr: '' });
      expect(await inXerv(place, 'curl', `localhost:8080${pipelines}`)).toContain('hello@v1');
      expect(await findLog()).toBe(log);
    }
    expect(await place.run(['uninstall', '--yes'])).toMatchObject({ code: 0 });
    expect((await place.kubectl('get', 'pods', '-o', 'name')).stdout).toBe('');
  });

  it.concurrent('loses a pipeline that was posted by hand only after the typed name', async ({
    expect,
    onTestFinished,
  }) => {
    const place = await openPlace(cluster, { onTestFinished });
    expect(await place.run(install)).toMatchObject({ code: 0 });
    // kube-proxy learns of a ready pod a moment later.
    const post = () =>
      vi.waitFor(async () => expect(await postPipeline(place)).toContain('"deployed"'), 30_000);

    await post();
    const upgrade = ['upgrade', '--log-level=debug', '--yes'];
    const refused = await place.run(upgrade);
    expect(refused.code).toBe(2);
    expect(refused.stdout + refused.stderr).toMatch(/hello@v1.*--pipeline.*--confirm/s);
    expect(await inXerv(place, 'curl', `localhost:8080${pipelines}`)).toContain('hello@v1');
    expect(await place.run([...upgrade, '--confirm=xerv:pipelines'])).toMatchObject({ code: 0 });

    await post();
    const removed = await place.run(['uninstall', '--yes']);
    expect(removed).toMatchObject({ code: 0, stdout: expect.stringContaining('hello@v1') });
  });
});
