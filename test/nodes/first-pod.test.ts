import { it } from 'vitest';
import { describeCluster } from '../support/cluster.ts';
import { outcomeOf, type Workplace } from '../support/on-cluster.ts';
import { dyingServer, slowlyDyingSidecar } from '../support/slips.ts';
import { prepareSlip } from './support/slip-file.ts';
import { openPlace } from './support/xerv.ts';

const releases = [
  { name: 'the only pod', flags: [], survivors: 1, tags: [] },
  {
    name: 'two of three Raft members',
    flags: ['--backend=raft', '--replicas=3'],
    survivors: 2,
    tags: ['extended'],
  },
];

/** A pod's line changes if the pod is replaced, stops, restarts or is no longer ready. */
async function listPods({ kubectl }: Workplace): Promise<string[]> {
  const line = '{.metadata.uid} {.metadata.deletionTimestamp} {..ready} {..restartCount}';
  const { stdout } = await kubectl('get', 'pods', `-o=jsonpath={range .items[*]}${line};{end}`);
  return stdout.split(';').filter(Boolean);
}

describeCluster('a container that dies 8 seconds after its start', (cluster) => {
  for (const { name, flags, survivors, tags } of releases)
    it.concurrent(`leaves ${name} running`, { tags }, async ({ expect, onTestFinished }) => {
      const place = await openPlace(cluster, { onTestFinished }, { pauses: true });
      expect(await place.run(['install', ...flags, '--yes'])).toMatchObject({ code: 0 });
      const before = await listPods(place);
      const file = await prepareSlip(cluster, place, slowlyDyingSidecar);

      const failed = await place.run([
        'upgrade',
        '--reuse-values',
        '-f',
        file,
        '--yes',
        '--output=json',
      ]);

      expect(failed.code, failed.stdout + failed.stderr).toBe(4);
      expect(outcomeOf(failed).diagnoses).toMatchObject([{ cause: 'crash-loop' }]);
      const untouched = (await listPods(place)).filter((pod) => before.includes(pod));
      expect(untouched).toHaveLength(survivors);
    });

  it.concurrent('fails a first install', { tags: 'extended' }, async ({
    expect,
    onTestFinished,
  }) => {
    const place = await openPlace(cluster, { onTestFinished }, { pauses: true });
    const file = await prepareSlip(cluster, place, dyingServer);

    const failed = await place.run(['install', '-f', file, '--yes', '--output=json']);

    expect(failed.code, failed.stdout + failed.stderr).toBe(4);
    expect(outcomeOf(failed).diagnoses).toMatchObject([{ cause: 'crash-loop' }]);
    expect((await place.run(['status'])).code).not.toBe(0);
  });
});
