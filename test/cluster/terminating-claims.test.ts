import { expect, it } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { readPage, sectionOf, stepsOf } from '../support/manual.ts';
import { openWorkplace } from '../support/on-cluster.ts';

const section = sectionOf(await readPage('volumes.md'), 'When a PVC is being deleted');

/** `names` holds what a reader replaces in the page's examples. */
const releases = [
  {
    workload: 'Raft',
    flags: ['--backend=raft', '--replicas=3'],
    claim: 'data-xerv-0',
    names: {},
    tags: [],
  },
  {
    workload: 'a Deployment',
    flags: ['--persistence'],
    claim: 'xerv-data',
    tags: ['extended'],
    names: {
      'statefulset/xerv': 'deployment/xerv',
      'data-xerv-0': 'xerv-data',
      '--replicas 3': '--replicas 1',
    },
  },
];

describeCluster('the manual’s rescue of a deleted PVC', (cluster) => {
  for (const { workload, flags, claim, names, tags } of releases)
    it(`ends with ${workload} on the same volumes`, { tags }, async () => {
      const namespace = await makeNamespace(cluster);
      const { run, kubectl, paste } = await openWorkplace(cluster, namespace);
      const read = async (path: string, ...name: string[]) =>
        (await kubectl('get', 'pvc', ...name, '-o', `jsonpath={${path}}`)).stdout;
      const installed = await run(['install', ...flags, '--yes']);
      expect(installed.code, installed.stderr).toBe(0);
      const volumes = await read('.items[*].spec.volumeName');
      const uid = await read('.metadata.uid', claim);
      const replacements = Object.entries({
        ...names,
        '-n xerv': `-n ${namespace}`,
        VOLUME: await read('.spec.volumeName', claim),
      });

      await kubectl('delete', 'pvc', claim, '--wait=false');
      const refused = await run(['restart', '--confirm=xerv']);
      expect(refused.code).toBe(3);
      expect(refused.stdout + refused.stderr).toContain('XV-312');

      for (const { command } of stepsOf(section)) {
        const line = replacements.reduce((text, [from, to]) => text.replaceAll(from, to), command);
        const [program, ...args] = line.split(' ');
        const result = await (program === 'kubectl' ? paste(line) : run([...args, '--yes']));
        expect(result.code, `${line}\n${result.stdout}${result.stderr}`).toBe(0);
      }

      expect(await read('.items[*].spec.volumeName')).toBe(volumes);
      expect(await read('.metadata.uid', claim)).not.toBe(uid);
      const status = await run(['status']);
      expect(status.code, status.stdout).toBe(0);
      expect(status.stdout).not.toContain('being deleted');
    });
});
