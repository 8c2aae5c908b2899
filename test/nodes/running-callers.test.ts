// @module-tag extended
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { buildCommit } from '../../scripts/build-commit.mjs';
import { describeCluster } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { xervImages } from './support/image.ts';

/** 0.24.0, the last version whose new releases required no API key. */
const openByDefault = 'acfa509c';

/** Prints the status of each answer, or 000 if none came, until the test creates the file. */
const calling = `until [ -e /dev/shm/stop ]; do
  curl --silent --max-time 10 --output /dev/null --write-out '%{http_code}\\n' xerv:8080/api/v1/status
  sleep 0.1
done`;

describeCluster('a release that 0.24.0 installed without an API key', (cluster) => {
  let program: string;
  beforeAll(async () => {
    const source = await mkdtemp(join(tmpdir(), 'xerv-release-'));
    await buildCommit(openByDefault, source);
    program = join(source, 'bin/create-xerv-deploy.js');
    return () => rm(source, { recursive: true, force: true });
  });

  it('answers every request of a caller without a key while we upgrade it', async () => {
    const { run, kubectl } = await openWorkplace(cluster, 'running-callers');
    onTestFinished(async () => {
      await kubectl('delete', 'namespace', 'running-callers', '--wait=false');
    });
    const findPods = async () =>
      (await kubectl('get', 'pods', '-l', 'app.kubernetes.io/instance=xerv', '-o', 'name')).stdout;
    const inCaller = (...command: string[]) => kubectl('exec', 'caller', '--', ...command);

    expect(await run(['install', '--yes'], { program })).toMatchObject({ code: 0 });
    const firstPod = await findPods();
    const image = `--image=${xervImages.crate[0]}`;
    await kubectl('run', 'caller', image, '--command', '--', 'sleep', 'infinity');
    await vi.waitFor(
      async () =>
        expect((await inCaller('curl', '--fail', 'xerv:8080/api/v1/status')).code).toBe(0),
      { timeout: 60_000, interval: 1000 },
    );
    const caller = inCaller('sh', '-c', calling);

    // The saved file does not mention the key, and the newer chart alone restarts no pod.
    expect(await run(['upgrade', '-f', 'xerv-values.yaml', '--yes'])).toMatchObject({ code: 0 });
    expect(await findPods()).toBe(firstPod);
    expect(await run(['upgrade', '--log-level=debug', '--yes'])).toMatchObject({ code: 0 });
    await expect.poll(findPods, { timeout: 60_000, interval: 1000 }).not.toContain(firstPod);

    await inCaller('sh', '-c', ': > /dev/shm/stop');
    const { code, stdout } = await caller;
    const statuses = stdout.trim().split('\n');
    expect(code).toBe(0);
    expect(statuses.length).toBeGreaterThan(20);
    expect(statuses.filter((status) => status !== '200')).toEqual([]);
  });
});
