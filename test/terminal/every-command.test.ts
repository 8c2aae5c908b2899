import { expect, test } from 'vitest';
import { type CommandName, commandNames } from '../../src/shell/typed-command.ts';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { applyAsArgoCd } from '../support/gitops.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { runInTerminal } from '../support/terminal.ts';

type Step = readonly [args: string, says: RegExp];

/** Each command once, in this order, on one release. A new command needs a row. */
const steps: Readonly<Record<CommandName, Step>> = {
  presets: ['evaluation', /backend: memory/],
  render: ['--preset=evaluation', /^kind: Deployment$/m],
  show: ['values', /^replicaCount: 1$/m],
  dockerfile: ['', /^ENTRYPOINT/m],
  completion: ['bash', /^complete /m],
  explain: ['XV-101', /XV-101/],
  check: ['--preset=evaluation', /passed/],
  install: ['--preset=evaluation --yes', /1 of 1 ready/],
  'api-key': ['', /^\S{48}\n$/],
  plan: ['--preset=evaluation --log-level=warn', /1 pod restarts/],
  upgrade: ['--log-level=warn --yes', /log level Info → log level Warnings/],
  get: ['values', /level: warn/],
  rollback: ['--yes', /log level Warnings → log level Info/],
  history: ['', /back to revision 1/],
  restart: ['--yes', /1 of 1 ready/],
  status: ['-o json', /"health": ?"healthy"/],
  'update-files': ['--yes', /Nothing to update/],
  list: ['', / xerv +memory +1\/1 +3 +running /],
  logs: ['--tail=1', /^\[xerv-\S+] /],
  'port-forward': ['0', /is at (http:\S+)/],
  'hand-over': ['--yes', /Handed release xerv over to Argo CD/],
  uninstall: ['--yes', /removed Secret xerv-api-key/],
};

describeCluster('every command', (cluster) => {
  test('works on one release', { tags: 'journey' }, async () => {
    expect(Object.keys(steps).sort()).toEqual(commandNames.toSorted());
    const namespace = await makeNamespace(cluster);
    const { run, env, kubectl } = await openWorkplace(cluster, namespace);
    for (const [command, [args, says]] of Object.entries(steps)) {
      if (command === 'port-forward') {
        const terminal = runInTerminal([command, args], { env, columns: 200 });
        const [, url] = says.exec(await terminal.until(says)) ?? [];
        expect.soft((await fetch(`${url}/api/v1/pipelines`)).status).toBe(401);
        terminal.write('\u0003');
        await terminal.exit;
        continue;
      }
      // Argo CD removes XERV, and the uninstall removes the rest.
      if (command === 'uninstall') await kubectl('delete', 'deployment', 'xerv');
      if (command === 'hand-over') {
        const values = JSON.parse((await run(['get', 'values', '-o=json'])).stdout);
        await applyAsArgoCd(cluster, { namespace, values });
      }
      const { code, stdout, stderr } = await run([command, ...args.split(' ').filter(Boolean)]);
      expect.soft(code, `${command}: ${stdout}${stderr}`).toBe(0);
      expect.soft(stdout + stderr, command).toMatch(says);
    }
  });
});
