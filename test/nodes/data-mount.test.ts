import { it } from 'vitest';
import { describeCluster } from '../support/cluster.ts';
import { outcomeOf } from '../support/on-cluster.ts';
import { prepareSlip } from './support/slip-file.ts';
import { openPlace, postPipeline } from './support/xerv.ts';

const slip = {
  name: 'certificate',
  path: 'extraVolumeMounts[0]',
  values: {
    extraVolumeMounts: [{ name: 'ca', mountPath: '/data' }],
    extraVolumes: [
      { name: 'ca', configMap: { name: 'company-ca', optional: true } },
      { name: 'scratch', emptyDir: {} },
    ],
  },
};
const flags = ['--set=minReadySeconds=0,shutdownDelaySeconds=0', '--yes', '--output=json'];

describeCluster('a ConfigMap at the data directory', (cluster) => {
  it.concurrent.for([
    { change: 'an install', args: ['install'], fix: 'mountPath=/etc/ca' },
    {
      change: 'an install with a PVC',
      args: ['install', '--persistence'],
      fix: 'mountPath=/etc/ca',
    },
    {
      change: 'an install of Raft',
      args: ['install', '--backend=raft', '--replicas=1'],
      fix: 'mountPath=/etc/ca',
    },
    { change: 'an upgrade', args: ['upgrade'], fix: 'name=scratch' },
  ])(
    'fails $change, and XERV works once the mount has $fix',
    { tags: 'extended' },
    async ({ args, fix }, { expect, onTestFinished }) => {
      const place = await openPlace(cluster, { onTestFinished });
      const file = await prepareSlip(cluster, place, slip);
      if (args[0] === 'upgrade') await place.run(['install', ...flags]);

      const failed = await place.run([...args, '-f', file, ...flags]);

      expect(failed.code, failed.stdout + failed.stderr).toBe(4);
      expect(outcomeOf(failed).diagnoses).toMatchObject([
        {
          cause: 'unwritable-data',
          values: [{ path: slip.path, source: expect.stringMatching(/certificate\.yaml, line 2/) }],
          next: expect.stringContaining(`${slip.path}.mountPath=PATH`),
        },
      ]);

      const fixed = await place.run(['upgrade', `--set=${slip.path}.${fix}`, ...flags]);

      expect(fixed.code, fixed.stdout + fixed.stderr).toBe(0);
      expect(await postPipeline(place)).toContain('"status":"deployed"');
    },
  );
});
