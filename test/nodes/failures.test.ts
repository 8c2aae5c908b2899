import { mkdir, rmdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { it } from 'vitest';
import { describeCluster } from '../support/cluster.ts';
import { outcomeOf } from '../support/on-cluster.ts';
import { runWizard } from '../support/wizard.ts';
import { xervImages } from './support/image.ts';
import { pushXerv, registries } from './support/registry.ts';
import { openPlace, postPipeline } from './support/xerv.ts';

const oneMember = ['--preset', 'production-raft', '--replicas', '1', '--storage-class'];

const failures: [what: string, args: readonly string[], cause: string, said: string][] = [
  [
    'the last error of a server that crashes, without its colour codes',
    ['--image', xervImages.crash[0]],
    'crash-loop',
    'log: ERROR Could not open the write-ahead log',
  ],
  [
    'a probe that fails',
    ['--set', 'server.host=127.0.0.1', '--timeout', '20s'],
    'not-ready',
    'Unhealthy: Startup probe failed: ',
  ],
  [
    'an image that is missing',
    ['--image', 'localhost:5000/xerv:0.9.9'],
    'image-pull',
    'localhost:5000/xerv:0.9.9: not found',
  ],
  [
    'a volume that cannot be mounted',
    [...oneMember, 'missing', '--timeout', '35s'],
    'unmounted-volume',
    'path "/nonexistent" does not exist',
  ],
];

describeCluster('an install with real containers', (cluster) => {
  it.concurrent.for(failures)(
    'quotes %s',
    async ([, args, cause, said], { expect, onTestFinished }) => {
      const { run } = await openPlace(cluster, { onTestFinished });

      const failed = outcomeOf(await run(['install', ...args, '--yes', '--output', 'json']));

      const evidence = expect.arrayContaining([expect.stringContaining(said)]);
      expect(failed).toMatchObject({ diagnoses: [{ cause, evidence }] });
    },
  );

  it.concurrent('waits for a mount that fails for a minute', { tags: 'extended' }, async ({
    expect,
    onTestFinished,
  }) => {
    const { run, kubectl, directory } = await openPlace(cluster, { onTestFinished });
    const path = join(directory, 'share');
    const installing = run([
      'install',
      `--set-json=extraVolumes=${JSON.stringify([{ name: 'share', hostPath: { path, type: 'Directory' } }])}`,
      '--set-json=extraVolumeMounts=[{"name":"share","mountPath":"/share"}]',
      '--rollback-on-failure',
      '--yes',
    ]);
    const events = async () => (await kubectl('get', 'events')).stdout;
    await expect.poll(events, { timeout: 90_000, interval: 1000 }).toContain('FailedMount');
    await setTimeout(60_000);
    await mkdir(path);

    const { code, stdout, stderr } = await installing;

    expect(code, stdout + stderr).toBe(0);
    expect(stdout + stderr).toMatch(/Warning: .*cannot be mounted.*Waiting up to 5 minutes/s);
  });

  it.concurrent('keeps a change that cures a crashing pod in place', { tags: 'extended' }, async ({
    expect,
    onTestFinished,
  }) => {
    const { run, kubectl, directory } = await openPlace(cluster, { onTestFinished });
    // The sidecar stays up only while a file exists on its node.
    const command = ['sh', '-c', 'while test -e /share/room; do sleep 1; done; exit 1'];
    const volumeMounts = [{ name: 'share', mountPath: '/share' }];
    const sidecar = { name: 'helper', image: xervImages.repository[0], command, volumeMounts };
    const share = join(directory, 'share');
    await mkdir(join(share, 'room'), { recursive: true });
    const installed = await run([
      'install',
      `--set-json=extraVolumes=${JSON.stringify([{ name: 'share', hostPath: { path: share } }])}`,
      `--set-json=extraContainers=${JSON.stringify([sidecar])}`,
      `--image=${sidecar.image}`,
      '--yes',
    ]);
    expect(installed.code, installed.stdout + installed.stderr).toBe(0);

    // After the third restart, the kubelet pauses for 40 s.
    await rmdir(join(share, 'room'));
    const pods = async () => (await kubectl('get', 'pods')).stdout;
    await expect.poll(pods, { timeout: 120_000, interval: 1000 }).toMatch(/(?:Error|Off) +3 /);
    await mkdir(join(share, 'room'));
    const cure = ['upgrade', '--set=service.annotations.cure=room', '--rollback-on-failure'];
    const { code, stdout, stderr } = await run([...cure, '--yes']);

    expect(code, stdout + stderr).toBe(0);
    expect(stdout).toMatch(/helper .* crashed before this change.*stay up for 15 s/s);
  });

  it.concurrent('fails on its image, and runs from the home’s first row after a push', {
    tags: 'extended',
  }, async ({ expect, onTestFinished }) => {
    const place = await openPlace(cluster, { onTestFinished });
    const image = `${registries.open}/${place.namespace}:0.1.0`;
    const first = runWizard(place, ['--preset', 'evaluation', '--image', image]);
    await first.on(/\by install/, 'y');
    await first.until(/❯ Choose another image/, 120_000);
    await first.on(/esc quit/, 'escape');
    expect(await first.exit).toMatchObject({ code: 4 });

    // The node pulls again by itself, so the image comes only once the home shows the failure.
    const second = runWizard(place);
    await second.on(/❯ Choose another image\s+Try again/, 'down', 'enter');
    await second.on(/\by upgrade/);
    await pushXerv(cluster, image);
    second.write('y');
    await second.until(/✓ xerv runs XERV/, 180_000);
  });

  it.concurrent('fails if XERV cannot write its data, and the wizard repairs it', async ({
    expect,
    onTestFinished,
  }) => {
    const place = await openPlace(cluster, { onTestFinished });
    const wizard = runWizard(place, [...oneMember, 'owned-by-root', '--no-require-api-key']);

    await wizard.on(/How large should each volume be/, 'tab');
    await wizard.on(/\by install/, 'y');
    await wizard.until(/xerv-0 runs, but cannot write to its volume/, 120_000);
    expect(await postPipeline(place)).toContain('Failed to create WAL directory');

    await wizard.on(/❯ Make XERV the owner of its volume/, 'enter');
    await wizard.on(/\by upgrade/, 'y');
    await wizard.until(/XERV is running: 1 of 1 ready/, 120_000);
    expect(await postPipeline(place)).toContain('"status":"deployed"');
  });
});
