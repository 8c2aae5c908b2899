import { expect, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';

const deletionsIn = (text: string) => [...new Set(text.match(/kubectl .* delete .*/g))];

const releases = [
  { what: 'one volume', flags: ['--persistence', '--persistence-class'], tags: ['extended'] },
  { what: 'Raft', flags: ['--backend=raft', '--replicas=3', '--storage-class'], tags: [] },
];

describeCluster('after an install with a wrong StorageClass', (cluster) => {
  for (const { what, flags, tags } of releases)
    test(`the printed commands lead to a running release: ${what}`, { tags }, async () => {
      const { run, paste } = await openWorkplace(cluster, await makeNamespace(cluster));
      const failed = await run([
        'install',
        ...flags,
        'standrad',
        '--skip-check=XV-301=later',
        '--yes',
      ]);
      expect(failed.code, failed.stdout + failed.stderr).toBe(4);

      const corrected = await run(['install', ...flags, 'standard', '--yes']);
      expect.soft(corrected.stderr).not.toContain('Leave it at');
      expect.soft(deletionsIn(corrected.stderr)).toEqual(deletionsIn(failed.stdout));

      for (const line of deletionsIn(failed.stdout))
        expect(await paste(line)).toMatchObject({ code: 0 });
      const [upgrade = ''] = /upgrade --set .*/.exec(failed.stdout) ?? [];
      const fixed = await run([...upgrade.replace('CLASS', 'standard').split(' '), '--yes']);
      expect(fixed.code, failed.stdout + fixed.stdout + fixed.stderr).toBe(0);
      expect(await run(['status'])).toMatchObject({ code: 0 });
    });
});
