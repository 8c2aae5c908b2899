// The manual says to replace `helm` with this program's name. So each test runs the same lines with both.

import { describe, expect, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { testHome } from '../support/home.ts';
import { hookJob, jobManifest, withObjects } from '../support/hooks.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { bundledChart } from '../support/release.ts';
import { type CommandResult, runCommand } from '../support/run-command.ts';

const done = { code: 0 };
const textOf = ({ stdout, stderr }: CommandResult) => stdout + stderr;

describeCluster('the same line', (cluster) => {
  describe.each(['helm', 'ours'] as const)('with %s', (tool) => {
    const isOurs = tool === 'ours';
    const failed = { code: isOurs ? 4 : 1 };

    async function open() {
      const place = await openWorkplace(cluster, await makeNamespace(cluster));
      const env = { ...place.env, HOME: testHome };
      const words = (line: string, chart: string) => [
        ...line.split(' ').map((word) => (word === 'CHART' ? chart : word)),
        `--namespace=${place.namespace}`,
      ];
      const tools = {
        helm: (line: string) => runCommand(cluster.tools.helm4, words(line, bundledChart), { env }),
        ours: (line: string) => place.run([...words(line, 'xerv/xerv'), '--yes']),
      };
      return { ...place, ...tools, run: tools[tool] };
    }

    test('rollback skips no revision that plain helm has deployed', async () => {
      const { run, ours, helm, kubectl } = await open();
      expect(await ours('install xerv CHART')).toMatchObject(done);
      for (const tag of ['0.1.1', '0.1.2', '0.1.3'])
        expect(await helm(`upgrade xerv CHART --set image.tag=${tag} --wait`)).toMatchObject(done);

      const bare = await run('rollback xerv');
      expect(bare).toMatchObject({ code: isOurs ? 3 : 0 });
      if (isOurs) {
        expect(bare.stderr).toMatch(/0\.1\.2.*rollback 3.*0\.1\.0.*rollback 1/s);
        expect(await run('rollback xerv 3')).toMatchObject(done);
      }
      const image = await kubectl('get', 'deployment/xerv', '-o=jsonpath={..containers[0].image}');
      expect(image.stdout).toMatch(/:0\.1\.2$/);
    });

    test('--no-hooks skips a failing hook', { tags: 'extended' }, async () => {
      const { run, helm, kubectl, paste } = await open();
      const hook = withObjects(hookJob('pre-upgrade,pre-delete', 'failed'));
      expect(await helm('install xerv CHART')).toMatchObject(done);

      const withHook = await run(`upgrade xerv CHART ${hook}`);
      expect(withHook).toMatchObject(failed);
      if (isOurs) {
        expect(textOf(withHook)).toMatch(/runs hook Job\/migrate.*Hook Job\/migrate failed/s);
        const [log = 'false'] = /kubectl .* logs job.*/.exec(textOf(withHook)) ?? [];
        expect(await paste(log)).toMatchObject(done);
        expect(textOf(await run('status xerv'))).toContain('hook Job/migrate');
      }
      await kubectl('delete', 'job/migrate');

      expect(await run(`upgrade xerv CHART ${hook} --no-hooks`)).toMatchObject(done);
      expect(await run('uninstall xerv --no-hooks')).toMatchObject(done);
      expect(await kubectl('get', 'jobs', '-o=name')).toMatchObject({ ...done, stdout: '' });
    });

    test('a failed hook that helm does not replace blocks the retry until it is deleted', {
      tags: 'extended',
    }, async () => {
      const { run, helm, kubectl, paste } = await open();
      const annotations = {
        'helm.sh/hook': 'pre-upgrade',
        'helm.sh/hook-delete-policy': 'hook-succeeded',
      };
      const upgrade = (tag: string) =>
        run(
          `upgrade xerv CHART ${withObjects(jobManifest({ name: 'migrate', annotations }, tag))}`,
        );
      expect(await helm('install xerv CHART')).toMatchObject(done);
      const first = await upgrade('failed');
      const retry = await upgrade('1');
      expect([first, retry]).toMatchObject([failed, failed]);

      if (isOurs) {
        expect(textOf(first)).toMatch(/Read its log.*delete job\/migrate/s);
        const [deletion = 'false'] = /kubectl .* delete job.*/.exec(textOf(retry)) ?? [];
        expect(await paste(deletion), textOf(retry)).toMatchObject(done);
      } else await kubectl('delete', 'job/migrate');
      expect(await upgrade('1')).toMatchObject(done);
    });

    if (isOurs)
      test('a bare rollback changes nothing after a failed Job was undone', async () => {
        const { run, helm } = await open();
        const job = withObjects(jobManifest({ name: 'seed' }, 'failed'));
        expect(await run('install xerv CHART')).toMatchObject(done);
        const upgrade = `upgrade xerv CHART ${job} --wait-for-jobs --atomic`;
        expect(await run(upgrade)).toMatchObject(failed);
        expect(await run('rollback xerv')).toMatchObject(done);
        expect(JSON.parse((await helm('history xerv -o json')).stdout)).toHaveLength(3);
      });

    test('--wait-for-jobs fails only if the Job does', { tags: 'extended' }, async () => {
      const { run } = await open();
      const deploy = (tag: string) => {
        const job = withObjects(jobManifest({ name: 'seed-{{.Release.Revision}}' }, tag));
        return run(`upgrade --install xerv CHART ${job} --wait --wait-for-jobs --timeout 60s`);
      };
      expect(await run('install xerv CHART')).toMatchObject(done);
      expect(await deploy('1')).toMatchObject(done);

      const result = await deploy('failed');
      expect(result).toMatchObject(failed);
      expect(textOf(result)).toContain('seed-3');
    });
  });
});
