import { randomUUID } from 'node:crypto';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, inject, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { kubectl } from '../support/cluster.ts';
import { findProcesses, untilNoneRuns } from '../support/processes.ts';
import { startWine, type Wine } from './wine.ts';

const cluster = inject('cluster');
if (cluster.kind !== 'running') throw new Error(cluster.reason);
const { admin } = cluster.kubeconfigs;

let wine: Wine;
beforeAll(async () => {
  wine = await startWine();
  return wine.stop;
});

/** A kubeconfig whose credential plugin runs this script and then hangs, with kubectl's stderr open. */
async function hangingLogin(script: string) {
  // Only our kubectl and our plugin have these among their arguments.
  const [context, plugin] = [randomUUID(), randomUUID()];
  const exec = {
    apiVersion: 'client.authentication.k8s.io/v1',
    command: 'node',
    args: ['-e', `${script}; setTimeout(() => {}, 600_000)`, plugin],
    interactiveMode: 'Never',
  };
  const { clusters } = parse(await readFile(admin, 'utf8'));
  const kubeconfig = join(wine.cwd, '../kubeconfig');
  await writeFile(
    kubeconfig,
    stringify({
      clusters,
      users: [{ name: 'plugin', user: { exec } }],
      contexts: [{ name: context, context: { cluster: clusters[0].name, user: 'plugin' } }],
      'current-context': context,
    }),
  );
  return {
    kubeconfig,
    untilStarted: async () => {
      for (const text of [context, plugin])
        await expect
          .poll(() => findProcesses(text), { timeout: 120_000, interval: 500 })
          .not.toEqual([]);
    },
    untilEnded: async () => {
      await untilNoneRuns(context);
      if (wine.endsTrees) await untilNoneRuns(plugin);
    },
  };
}

test('Ctrl+C ends the program and kubectl while a credential plugin hangs', async () => {
  const login = await hangingLogin('console.error("Please log in")');
  const terminal = wine.runInTerminal(login.kubeconfig, ['status']);
  await terminal.until(/Please\s+log\s+in/, 120_000);
  await login.untilStarted();
  let code: number | undefined;
  void terminal.exit.then((exit) => {
    code = exit.code;
  });
  terminal.write('\u0003');

  await expect.poll(() => code, { timeout: 20_000 }).toBe(130);
  await login.untilEnded();
});

// The test's own limit is far below the life of the plugin.
test('the time limit ends them, too', { timeout: 180_000 }, async () => {
  const login = await hangingLogin('');
  const running = wine.run(login.kubeconfig, ['status', '--request-timeout', '10s']);
  await login.untilStarted();

  const { code, output } = await running;
  expect(code, output).toBe(3);
  expect(output).toContain('did not answer in time');
  await login.untilEnded();
});

test('installs, upgrades, rolls back and uninstalls', async () => {
  const succeed = async (...args: string[]) => {
    const { code, output } = await wine.run(admin, args);
    expect(code, output).toBe(0);
    return output;
  };
  const get = async (...args: string[]) => {
    const { code, stdout, stderr } = await kubectl(cluster, ['get', '-n', 'xerv', ...args]);
    expect(code, stderr).toBe(0);
    return stdout;
  };
  const workloads = 'deployments,statefulsets';
  const team = () => get(workloads, '-o', 'jsonpath={..template.metadata.labels.team}');

  await succeed('install', '--preset', 'evaluation', '--values-out', '/dev/null', '--yes');
  expect(await get('pods')).toMatch(/1\/1 +Running/);
  expect(JSON.parse(await succeed('status', '-o', 'json'))).toMatchObject({
    xerv: [{ answered: true }],
  });

  await writeFile(join(wine.cwd, 'my values.yaml'), 'podLabels:\r\n  team: north\r\n');
  await succeed('upgrade', '-f', 'my values.yaml', '--values-out', 'NUL', '--yes');
  expect(await team()).toBe('north');
  expect(await readdir(wine.cwd)).toEqual(['my values.yaml']);

  await succeed('rollback', '--yes');
  expect(await team()).toBe('');

  await succeed('uninstall', '--yes');
  expect(await get(workloads, '-o', 'name')).toBe('');
});
