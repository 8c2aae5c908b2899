import { describe, it } from 'vitest';
import { describeCluster } from '../../support/cluster.ts';
import { openPlace } from '../support/xerv.ts';
import { time } from './time.ts';

const releases = [
  { name: 'one pod', flags: [] },
  { name: 'three Raft members', flags: ['--backend=raft', '--replicas=3'] },
];

describeCluster('the time of a healthy upgrade', (cluster) => {
  describe.for(['pause', 'no pause'])('with %s', (variant) => {
    it.concurrent.for(releases)('$name', async ({ name, flags }, { expect, onTestFinished }) => {
      const { run } = await openPlace(cluster, { onTestFinished }, { pauses: variant === 'pause' });
      expect(await run(['install', ...flags, '--yes'])).toMatchObject({ code: 0 });

      const upgraded = await time(variant, name, () =>
        run(['upgrade', '--log-level=warn', '--yes']),
      );

      expect(upgraded).toMatchObject({ code: 0 });
    });
  });
});
