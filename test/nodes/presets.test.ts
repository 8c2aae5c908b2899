import { it } from 'vitest';
import { describeCluster } from '../support/cluster.ts';
import { runCommand } from '../support/run-command.ts';
import { xervImages } from './support/image.ts';
import { openPlace } from './support/xerv.ts';

/** bundled-server.test.ts runs Redis and NATS. Raft has fewer pods, because two cores are too slow. */
const presets = [
  { preset: 'evaluation', replicas: 1, tags: ['extended'] },
  { preset: 'production-raft', replicas: 3, tags: [] },
];

describeCluster('with real containers', (cluster) => {
  for (const { preset, replicas, tags } of presets)
    it.concurrent(`${preset} is installed, upgraded, rolled back and uninstalled`, {
      tags,
    }, async ({ expect, onTestFinished }) => {
      const place = await openPlace(cluster, { onTestFinished });
      const { namespace, env, kubectl } = place;
      const [image, nextImage] = xervImages.crate;
      const run = async (...command: string[]) => {
        const result = await place.run([...command, '--yes']);
        expect(result).toMatchObject({ code: 0, stderr: '' });
        return result.stdout;
      };
      const paste = async (line: string) => {
        const result = await place.paste(line);
        expect(result).toMatchObject({ code: 0 });
        return result.stdout;
      };
      const running = `XERV is running: ${replicas} of ${replicas} ready`;
      const findImages = async () => {
        const path = 'jsonpath={.items[*].spec.containers[*].image}';
        return new Set((await kubectl('get', 'pods', '-o', path)).stdout.split(' '));
      };

      // There are no requests to drain.
      const quick = ['--replicas', String(replicas), '--set', 'shutdownDelaySeconds=0'];
      const installed = await run('install', '--preset', preset, '--image', image, ...quick);
      expect(installed).toContain(running);
      const test = ['test', 'xerv', '--namespace', namespace];
      const tested = await runCommand(cluster.tools.helm4, test, { env });
      expect(tested.stdout).toContain('Succeeded');
      // The chart's notes, for users of plain helm.
      const notes = await runCommand(
        cluster.tools.helm4,
        ['get', 'notes', 'xerv', '--namespace', namespace],
        { env },
      );
      const tryStep = (label: string) =>
        paste(new RegExp(`${label} +(kubectl .*)`).exec(notes.stdout)?.[1] ?? 'false');
      expect(await tryStep('First request')).toContain('"status":"running"');
      expect(await tryStep('First pipeline')).toContain('"status":"deployed"');
      expect(await tryStep('Then delete it')).toBe('');
      expect(await tryStep('First pipeline')).toContain('"status":"deployed"');
      const prefixes = (await tryStep('Logs')).match(/^\[pod\/\S+\/xerv](?= \S)/gm);
      expect(new Set(prefixes).size).toBe(replicas);

      // The crate returns no definition, so its pipeline is lost.
      const upgraded = await run('upgrade', '--image', nextImage, '--confirm=xerv:pipelines');
      expect(upgraded).toContain('hello@v1');
      expect(upgraded).toContain(running);
      expect(await findImages()).toEqual(new Set([nextImage]));
      expect((await place.run(['status'])).stdout).not.toContain('pipelines: hello@v1');
      if (preset === 'production-raft') {
        // No pod has a pipeline now, so this log is from before the restart.
        const listed = await Promise.all(
          [0, 1, 2].map((index) => kubectl('exec', `xerv-${index}`, '--', 'ls', '/data/wal')),
        );
        expect(listed.map(({ stdout }) => stdout).join('')).toMatch(/wal_\w+\.log/);
      }

      expect(await run('rollback', '--confirm=xerv')).toContain(running);
      expect(await findImages()).toEqual(new Set([image]));

      await run('uninstall', '--delete-data', '--confirm=xerv');
      expect((await kubectl('get', 'pods,pvc', '-o', 'name')).stdout).toBe('');
    });
});
