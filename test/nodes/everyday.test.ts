import { appendFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { describeCluster } from '../support/cluster.ts';
import { pipeline } from '../support/pipeline.ts';
import { findProcesses, isRunning, untilNoneRuns } from '../support/processes.ts';
import { runCommand } from '../support/run-command.ts';
import { runInTerminal } from '../support/terminal.ts';
import { runWizard } from '../support/wizard.ts';
import { openPlace } from './support/xerv.ts';

// Both tests open port 8080, so they share a file and run in turn.
describeCluster('with real containers', (cluster) => {
  // Only this kubectl is in the network of the nodes, where the port opens.
  const ask = async (url: string) =>
    (await runCommand(cluster.tools.kubectl, [`--server=${url}`, 'get', '--raw', '/api/v1/status']))
      .stdout;

  it('logs --follow and port-forward outlast a pod, and leave no process behind', async () => {
    const { namespace, directory, env, run, kubectl } = await openPlace(cluster, {
      onTestFinished,
    });
    const install = [
      'install',
      '--preset',
      'evaluation',
      '--set',
      'shutdownDelaySeconds=0',
      '--yes',
    ];
    expect(await run(install)).toMatchObject({ code: 0 });
    const start = (...args: string[]) => {
      // The socket of each kubectl proxy then names this test's folder.
      const started = runInTerminal(args, { env: { ...env, TMPDIR: directory }, columns: 200 });
      onTestFinished(() => void (isRunning(started.pid) && process.kill(started.pid)));
      return started;
    };
    const usual = 'http://127.0.0.1:8080';

    const logs = start('logs', '-f');
    const forward = start('port-forward');
    await logs.until(/^\[xerv-\S+] Starting XERV API server\.{3}/m);
    expect(await forward.until(/web pages/)).toContain(usual);
    expect(await ask(usual)).toContain('"status":"running"');

    await kubectl('delete', 'pods', '--all', '--grace-period=1');
    const shown = await logs.until(
      /Starting XERV API server\.{3}[\s\S]*Starting XERV API server\.{3}/,
      60_000,
    );
    expect(new Set(shown.match(/^\[\S+] Starting/gm)).size).toBe(2);
    await forward.until(/Lost the connection[\s\S]*is at http/, 60_000);
    expect(await ask(usual)).toContain('"status":"running"');

    expect(await run(['port-forward', '8080'])).toMatchObject({
      code: 3,
      stderr: expect.stringMatching(/Could not listen on port 8080.*address already in use/s),
    });
    const otherLogs = start('logs', '--follow');
    const otherForward = start('port-forward');
    await otherLogs.until(/Starting XERV API server\.{3}/);
    const [free = ''] =
      /http:\S+/.exec(await otherForward.until(/8080 is in use[\s\S]*Try it/)) ?? [];
    expect(free).not.toBe(usual);
    expect(await ask(free)).toContain('"status":"running"');

    const children = [`--namespace=${namespace}`, `--unix-socket=${directory}`];
    for (const text of children) expect(findProcesses(text).length).toBeGreaterThanOrEqual(4);
    for (const one of [logs, forward]) {
      one.write('\u0003');
      expect(await one.exit).toMatchObject({ code: 130 });
    }
    for (const { pid } of [otherLogs, otherForward]) process.kill(pid, 'SIGKILL');
    for (const text of children) await untilNoneRuns(text);
    expect(await ask(free)).toBe('');
  });

  // Six rollouts in a row, beside other tests.
  it('the wizard upgrades, recovers, changes the pipeline and opens the API with keys alone', {
    tags: 'extended',
    timeout: 600_000,
  }, async () => {
    const place = await openPlace(cluster, { onTestFinished });
    const quick = ['--set', 'shutdownDelaySeconds=0'];
    const installed = await place.run(['install', '--preset', 'evaluation', ...quick, '--yes']);
    expect(installed).toMatchObject({ code: 0 });
    for (const name of ['hello', 'orders'])
      await writeFile(join(place.directory, `${name}.yaml`), pipeline.replace('hello', name));
    const wizard = runWizard(place, [], { columns: 80, rows: 24 });
    const upgradeTo = async (tag: string) => {
      await wizard.open('Upgrade');
      await wizard.on(/Which version\?/, ...tag, 'enter');
    };

    await upgradeTo('0.1.1');
    await wizard.on(/0\.1\.0 → 0\.1\.1[\s\S]*\by upgrade/, 'y');
    await wizard.on(/xerv runs XERV 0\.1\.1[\s\S]*Upgraded to 0\.1\.1/);

    await upgradeTo('crash');
    await wizard.on(/0\.1\.1 → \S*crash[\s\S]*\by upgrade/, 'y');
    await wizard.on(
      /ERROR Could not open the write-ahead log[\s\S]*❯ Roll back to revision 2/,
      'enter',
    );
    await wizard.on(/\by roll back/, 'y');
    await wizard.on(/✓ xerv runs XERV 0\.1\.1 .*revision 4/);

    await wizard.open('Pipeline');
    await wizard.on(/❯ \.\/hello\.yaml/, 'enter');
    await wizard.on(/every pod loads hello[\s\S]*\by upgrade/, 'y');
    await wizard.on(/revision 5[\s\S]*Pipeline +hello/);
    await wizard.open('Pipeline');
    await wizard.on(/❯ \.\/orders\.yaml/, 'enter');
    await wizard.on(/hello is replaced by orders[\s\S]*\by upgrade/, 'y');
    await wizard.on(/revision 6[\s\S]*Pipeline +orders/);

    await appendFile(join(place.directory, 'xerv-values.yaml'), 'podLabels: {team: platform}\n');
    await wizard.on(/and the release differ in podLabels\.team/);
    await wizard.applyFiles();
    await wizard.on(/podLabels\.team[\s\S]*\by upgrade/, 'y');
    await wizard.on(/✓ xerv runs .*revision 7/);
    expect((await place.kubectl('get', 'pods', '-l', 'team=platform')).stdout).toContain('1/1');

    await wizard.open('Open the API');
    const [url = ''] = /http:\/\/127[\d.:]+/.exec(await wizard.on(/In a browser/)) ?? [];
    expect(await ask(url)).toContain('orders@v1');
    await wizard.on(/esc close/, 'escape');
    await wizard.on(/❯ Open the API/);
    expect(await ask(url)).toBe('');
    await wizard.quit();
    expect(await wizard.exit).toMatchObject({ code: 0 });
  });
});
