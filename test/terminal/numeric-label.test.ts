import { expect, test } from 'vitest';
import { revisionLabels } from '../../src/base/labels.ts';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { bundledChart, plainHelm } from '../support/plain-helm.ts';

const unpullable = 'ghcr.io/unpullable/xerv';

describeCluster('a label that looks like a number', (cluster) => {
  test('hides XERV from neither the trial, status nor rollback', async () => {
    const place = await openWorkplace(cluster, await makeNamespace(cluster));
    async function run(code: number, ...args: string[]): Promise<string> {
      const result = await place.run(args);
      expect(result.code, result.stdout + result.stderr).toBe(code);
      return result.stdout;
    }
    const pods = async (field: string) =>
      (await place.kubectl('get', 'pods', '-o', `jsonpath={.items[*].${field}}`)).stdout;
    const upgrade = ['upgrade', '--set-string', 'commonLabels.commit=5e63673', '--yes'];

    await run(0, 'install', '--persistence', '--yes');
    const before = await pods('metadata.uid');
    expect(await run(4, ...upgrade, '--image', `${unpullable}:1`)).toContain('The trial failed');
    expect(await pods('metadata.uid')).toBe(before);

    await run(0, ...upgrade, '--xerv-version', '0.1.1');
    expect(await pods('metadata.labels.commit')).toBe('5e63673');

    // Release 0.14.0 marked such a revision as having run, and deleted the objects it could not read.
    const image = `--set=image.repository=${unpullable}`;
    await plainHelm(cluster, place, ['upgrade', 'xerv', bundledChart, '--reuse-values', image]);
    const mark = ['secret/sh.helm.release.v1.xerv.v3', `${revisionLabels.ran}=3`, '--overwrite'];
    expect(await place.kubectl('label', ...mark)).toMatchObject({ code: 0 });
    const unread = ['deployment,service,serviceaccount', 'xerv', '--cascade=foreground'];
    expect(await place.kubectl('delete', ...unread)).toMatchObject({ code: 0 });
    expect(await run(1, 'status', '-o', 'json')).toContain('"failing"');

    await run(0, 'rollback', '--yes');
    expect(await pods('spec.containers[0].image')).toBe('ghcr.io/ml-rust/xerv:0.1.1');
    await run(0, 'status');
  });
});
