import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { copyReleased, isInGate, releasesWith } from '../support/released.ts';

describeCluster('a file that an earlier release wrote', (cluster) => {
  async function open(version: string) {
    const files = await copyReleased(version);
    const place = await openWorkplace(cluster, await makeNamespace(cluster));
    const run = (args: readonly string[], env = {}) => place.run(args, { cwd: files, env });
    return { ...place, files, run };
  }

  for (const version of releasesWith('written-values.yaml'))
    test(`values of ${version}: they only gain the API key, and are written with their comments`, {
      tags: isInGate('written-values.yaml', version) ? [] : 'extended',
    }, async () => {
      const { run, files } = await open(version);
      const written = await readFile(join(files, 'written-values.yaml'), 'utf8');
      const planned = await run(['plan', '-f', 'written-values.yaml', '-o', 'json']);
      expect(planned, planned.stderr).toMatchObject({ code: 0 });
      // The file is another release's, so this one is new.
      const values = { auth: { enabled: true }, ...parse(written) };
      expect(JSON.parse(planned.stdout).values).toEqual(values);
      const installed = await run(['install', '-f', 'written-values.yaml', '--yes'], {
        XERV_DEPLOY_VALUES_OUT: 'new.yaml',
      });
      expect(installed, installed.stderr).toMatchObject({ code: 0 });
      const rewritten = await readFile(join(files, 'new.yaml'), 'utf8');
      expect(parse(rewritten)).toEqual(values);
      expect(rewritten).toContain('level: debug # while we look for the leak');
    });

  for (const version of releasesWith('facts.json'))
    test(`facts of ${version}: the checks run on them without the cluster`, {
      tags: isInGate('facts.json', version) ? [] : 'extended',
    }, async () => {
      const { run } = await open(version);
      /** What the checks say about some flags. */
      const judge = async (...flags: string[]) => {
        const args = ['check', '--facts', 'facts.json', '-o', 'json', '--verbose', ...flags];
        const { stdout, stderr } = await run(args);
        expect(stdout, stderr).not.toBe('');
        const report = JSON.parse(stdout);
        expect(report).toMatchObject({ target: { context: 'production', namespace: 'flows' } });
        const findings: readonly { check: string; status: string }[] = report.findings;
        return findings.map(({ check, status }) => `${check} ${status}`);
      };
      // The cluster has nodes with 4 CPUs each, and no Linkerd.
      expect(await judge('--backend=raft', '--replicas=2', '--cpu=3')).toEqual(
        expect.arrayContaining(['XV-205 fail', 'XV-801 pass']),
      );
      expect(await judge('--backend=raft', '--replicas=3', '--cpu=5', '--mesh=linkerd')).toEqual(
        expect.arrayContaining(['XV-801 fail', 'XV-520 fail']),
      );
    });

  for (const version of releasesWith('plan.json'))
    test(`plan of ${version}: it is read, and refused for another cluster or chart`, {
      tags: isInGate('plan.json', version) ? [] : 'extended',
    }, async () => {
      const { run, files } = await open(version);
      const path = join(files, 'plan.json');
      const plan = JSON.parse(await readFile(path, 'utf8'));
      const install = async () => {
        // The plan creates a Secret, and holds no password.
        const env = { XERV_DEPLOY_REDIS_URL: plan.secrets[0].url.replace('[secret]', 'secret') };
        return run(['install', '--plan', 'plan.json', '--confirm', 'xerv', '-n', 'flows'], env);
      };
      const otherCluster = await install();
      expect(otherCluster, otherCluster.stderr).toMatchObject({ code: 3 });
      expect(otherCluster.stderr).toContain('production');

      const { target } = JSON.parse((await run(['status', '-o', 'json'])).stdout);
      plan.binding.target = { ...target, namespace: 'flows' };
      plan.binding.chart.digest = `sha256:${'0'.repeat(64)}`;
      await writeFile(path, JSON.stringify(plan));
      const otherChart = await install();
      expect(otherChart, otherChart.stderr).toMatchObject({ code: 3 });
      expect(otherChart.stderr).toMatch(/chart.* changed/i);
    });
});
