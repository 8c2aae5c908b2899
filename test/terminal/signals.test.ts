import { spawn } from 'node:child_process';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { describeCluster, eventually, makeNamespace } from '../support/cluster.ts';
import { recordWarnings } from '../support/node-warnings.ts';
import { type HelmName, openWorkplace, outcomeOf } from '../support/on-cluster.ts';
import { podManifest } from '../support/pods.ts';
import { findProcesses, untilNoneRuns } from '../support/processes.ts';
import { program, runInTerminal } from '../support/terminal.ts';

const ctrlC = '\u0003';
const neverReady = ['install', '--image', 'ghcr.io/ml-rust/xerv:never-ready', '--yes'];

describeCluster('a signal', (cluster) => {
  async function open(helm: HelmName = 'helm4') {
    const place = await openWorkplace(cluster, await makeNamespace(cluster), { helm });
    // A separate folder, so that its files and processes belong to this run.
    const temporary = join(place.directory, 't');
    await mkdir(temporary);
    return { ...place, temporary, env: { ...place.env, TMPDIR: temporary } };
  }

  function start(args: readonly string[], env: Record<string, string>, cwd: string) {
    const child = spawn(process.execPath, [program, ...args], {
      cwd,
      env: { PATH: process.env.PATH, HOME: cwd, ...recordWarnings, ...env },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    onTestFinished(() => void child.kill('SIGKILL'));
    let output = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      output += text;
    });
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      output += text;
    });
    const exit = new Promise<number | null>((resolve) => child.once('close', resolve));
    const until = (text: string) =>
      eventually(async () => (output.includes(text) ? true : undefined), 40_000);
    return { child, exit, until, output: () => output };
  }

  /** Node keeps its compiled code there for the next start. */
  const leftIn = async (temporary: string) =>
    (await readdir(temporary)).filter((name) => name !== 'node-compile-cache');

  async function expectNothingLeft(temporary: string): Promise<void> {
    await untilNoneRuns(temporary);
    expect(await leftIn(temporary)).toEqual([]);
  }

  it('SIGTERM during the rollout ends the program with code 143', async () => {
    const { env, directory, temporary, run } = await open();
    const { child, exit, until, output } = start([...neverReady, '-o', 'json'], env, directory);
    await until('"type":"rollout"');
    expect(findProcesses(temporary)).not.toEqual([]);
    child.kill('SIGTERM');
    expect(await exit).toBe(143);
    await expectNothingLeft(temporary);
    expect(JSON.parse(output().trim().split('\n').at(-1) ?? '')).toMatchObject({
      outcome: 'cancelled',
      state: expect.stringContaining('Release xerv is deployed'),
    });
    const status = JSON.parse((await run(['status', '-o', 'json'])).stdout);
    expect(status).toMatchObject({ release: { revision: 1, status: 'deployed' } });
  });

  it.for(['helm3', 'helm4'] as const)(
    'jobs that SIGTERM ends in their watch can run again, with %s',
    { tags: 'extended' },
    async (helm) => {
      const { env, directory, run } = await open(helm);
      const endAndRepeat = async (...job: string[]) => {
        const args = [...job, '--yes', '-o', 'json'];
        const { child, exit, until } = start(args, env, directory);
        await until('"type":"rollout"');
        child.kill('SIGTERM');
        expect(await exit).toBe(143);
        const repeated = await run(args);
        return { code: repeated.code, ...outcomeOf(repeated) };
      };
      const slow = ['--image', 'ghcr.io/ml-rust/xerv:0.1.0-slow-start'];
      expect(await run(['install', ...slow, '--yes'])).toMatchObject({ code: 0 });

      await run(['plan', ...slow, '--log-level', 'debug', '--out', 'plan.json']);
      expect(await endAndRepeat('install', '--plan', 'plan.json')).toMatchObject({
        code: 0,
        revision: 2,
      });

      const failing = [...neverReady.slice(1, 3), '--rollback-on-failure', '--timeout', '10s'];
      expect(await endAndRepeat('upgrade', ...failing)).toMatchObject({
        code: 3,
        rollback: { result: 'skipped' },
        next: expect.arrayContaining([expect.stringMatching(/^Roll back to revision 2/)]),
      });
      expect(await run(['rollback', '2', '--yes'])).toMatchObject({ code: 0 });
      const saved = await readFile(join(directory, 'xerv-values.yaml'), 'utf8');
      expect(saved).toContain('0.1.0-slow-start');

      await run(['upgrade', '--log-level', 'warn', '--yes']);
      expect(await endAndRepeat('rollback')).toMatchObject({
        code: 3,
        message: expect.stringContaining('to revision 4 was interrupted'),
      });
    },
  );

  it('SIGHUP while helm runs waits for helm and reports the result', async () => {
    const { env, directory, temporary } = await open();
    const { child, exit, until, output } = start([...neverReady, '-o', 'json'], env, directory);
    await until('created)","state":"started');
    child.kill('SIGHUP');
    expect(await exit).toBe(129);
    await expectNothingLeft(temporary);
    expect(JSON.parse(output().trim().split('\n').at(-1) ?? '')).toMatchObject({
      outcome: 'cancelled',
      state: expect.stringMatching(/release xerv/i),
    });
  });

  it('Ctrl+C while helm runs names the command that finishes the install', async () => {
    const { env, directory, run, kubectl } = await open();
    // helm waits for the end of this pod, which never comes.
    const hook = podManifest('wait', { annotations: { 'helm.sh/hook': 'pre-install' } });
    const values = join(directory, 'hook.yaml');
    await writeFile(values, JSON.stringify({ extraObjects: [hook] }));
    const { child, exit, output } = start(['install', '-f', values, '--yes'], env, directory);
    await eventually(async () => (await kubectl('get', 'pod', 'wait')).code === 0 || undefined);
    child.kill('SIGINT');
    expect(await exit).toBe(130);

    const finish = 'Finish the stopped change: create-xerv-deploy upgrade';
    expect(output()).toContain(finish);
    expect((await run(['status'])).stdout).toContain(finish);
    expect(await run(['upgrade', '--yes'])).toMatchObject({ code: 0 });
  });

  it('a second SIGTERM ends the program at once', async () => {
    const { env, directory, temporary } = await open();
    const { child, exit, until, output } = start([...neverReady, '-o', 'json'], env, directory);
    await until('created)","state":"started');

    child.kill('SIGTERM');
    child.kill('SIGTERM');

    expect(await exit).toBe(143);
    const lines = output().trim().split('\n');
    const outcomes = lines.filter((line) => line.includes('"type":"outcome"'));
    expect(outcomes.map((line) => JSON.parse(line))).toMatchObject([{ outcome: 'cancelled' }]);
    expect(output()).toMatch(
      /Ended at once by a second signal|helm was (asked to stop|cancelled)|no longer watched|is deployed/,
    );
    await untilNoneRuns(temporary);
  });

  it('SIGINT after the outcome does not change the exit code', { tags: 'extended' }, async () => {
    const { env, directory } = await open();
    const ready = ['install', '--yes', '-o', 'json'];
    for (const times of [1, 2]) {
      const { child, exit, output } = start(ready, env, directory);
      let isTold = false;
      child.stdout.on('data', (text: string) => {
        if (isTold || !text.includes('"type":"outcome"')) return;
        isTold = true;
        for (let sent = 0; sent < times; sent += 1) child.kill('SIGINT');
      });
      expect(await exit).toBe(0);
      const outcomes = output()
        .split('\n')
        .filter((line) => line.includes('"type":"outcome"'))
        .map((line) => JSON.parse(line));
      expect(outcomes).toMatchObject([{ outcome: 'done' }]);
    }
  });

  it('SIGKILL leaves no kubectl behind', async () => {
    const { env, directory, temporary } = await open();
    const { child, exit, until } = start([...neverReady, '-o', 'json'], env, directory);
    await until('"type":"rollout"');
    expect(findProcesses(temporary)).not.toEqual([]);
    child.kill('SIGKILL');
    await exit;
    await untilNoneRuns(temporary);
    await eventually(async () => ((await leftIn(temporary)).length === 0 ? true : undefined));
  });

  it('Ctrl+C on a terminal stops only the watching, and says so', async () => {
    const { env, directory, temporary } = await open();
    const terminal = runInTerminal(neverReady, { env, cwd: directory });
    await terminal.until(/0 of 1 ready .*not ready yet/, 60_000);
    terminal.write(ctrlC);
    expect((await terminal.exit).code).toBe(130);
    expect(terminal.screen()).toContain('Stopped watching; the rollout continues in the cluster.');
    expect(terminal.screen()).toContain('Release xerv is deployed');
    await expectNothingLeft(temporary);
  });
});
