import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { describeCluster } from '../support/cluster.ts';
import { readPage, sectionOf, stepsOf } from '../support/manual.ts';
import { pipeline } from '../support/pipeline.ts';
import { openPlace } from './support/xerv.ts';

const page = await readPage('volumes.md');

/** `names` holds what a reader replaces in the page's examples. */
const releases = [
  { workload: 'StatefulSet', flags: ['--backend=raft', '--replicas=3'], names: {} },
  {
    workload: 'Deployment',
    flags: ['--persistence', '--backend=redis', '--redis-bundled'],
    names: {
      'exec xerv-0': 'exec deployment/xerv',
      'statefulset/xerv': 'deployment/xerv',
      'data-xerv-0': 'xerv-data',
      '--replicas 3': '--replicas 1',
    },
  },
];

describeCluster('the manual’s backup', (cluster) => {
  it.for(releases)(
    'restores the volume of a $workload',
    { tags: 'extended' },
    async ({ flags, names }, context) => {
      const place = await openPlace(cluster, context);
      const adapt = (text: string) =>
        Object.entries({ ...names, '-n xerv': `-n ${place.namespace}` }).reduce(
          (adapted, [from, to]) => adapted.replaceAll(from, to),
          text,
        );
      const shell = async (command: string) => {
        const { code, stdout, stderr } = await place.paste(adapt(command));
        expect(code, `${command}\n${stdout}${stderr}`).toBe(0);
        return stdout;
      };
      const inXerv = (script: string) =>
        shell(`kubectl -n xerv exec xerv-0 -c xerv -- sh -c '${script}'`);
      const follow = async (heading: string) => {
        for (const { file, content, command } of stepsOf(sectionOf(page, heading)))
          if (file) await writeFile(join(place.directory, file), adapt(content));
          else await shell(command);
      };
      await writeFile(join(place.directory, 'hello.yaml'), pipeline);
      const install = ['install', '--pipeline=hello.yaml', '--set=shutdownDelaySeconds=0', '--yes'];
      expect(await place.run([...install, ...flags])).toMatchObject({ code: 0 });
      await shell(
        `kubectl label namespace ${place.namespace} pod-security.kubernetes.io/enforce=restricted`,
      );
      await inXerv('echo saved > /data/note');
      const files = await inXerv('ls -R /data');
      expect(files).toMatch(/wal_\w+\.log/);

      await follow('Copying the files');
      await inXerv('echo damaged | tee /data/note /data/newer');
      await follow('Restoring a volume');
      await follow('Restoring archives');
      await follow('Starting XERV again');

      expect(await inXerv('cat /data/note')).toBe('saved\n');
      expect(await inXerv('ls -R /data')).toBe(files);
      expect(await place.run(['upgrade', '--log-level=debug', '--yes'])).toMatchObject({ code: 0 });
    },
  );
});
