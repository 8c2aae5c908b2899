import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { describeCluster } from '../support/cluster.ts';
import { podManifest } from '../support/pods.ts';
import { untilNoneRuns } from '../support/processes.ts';
import { expectNoSecret } from '../support/secrets.ts';
import { openTerminal, program } from '../support/terminal.ts';
import { newPlace, runWizard } from '../support/wizard.ts';

const restored = { cursor: true, alternate: false, pastes: false };

describeCluster('leaving the wizard', (cluster) => {
  it.each([
    ['a question', /How many replicas\?/, []],
    ['the review', /\by install/, ['tab']],
  ] as const)('with Ctrl+C at %s changes nothing', async (_, screen, keys) => {
    const place = await newPlace(cluster);
    const wizard = runWizard(place, ['--storage-class', 'standard'], { inShell: true });
    await wizard.on(/How do you want to run XERV\?/, 'down', 'enter');
    await wizard.on(/How many replicas\?/, ...keys);
    await wizard.on(screen, 'ctrl-c');
    const seen = await wizard.untilLeft(130);
    expect(seen).toContain('Nothing was changed.');
    expect(seen).toMatch(/[^-]icanon/);
    expect(wizard.modes()).toEqual(restored);
    expect((await place.kubectl('get', 'statefulset', '-o', 'name')).stdout).toBe('');
  });

  it('with Ctrl+C during the rollout says that it continues', async () => {
    const place = await newPlace(cluster);
    const image = ['--image', 'ghcr.io/ml-rust/xerv:0.1.0-never-ready'];
    const wizard = runWizard(place, ['--preset', 'evaluation', ...image], { inShell: true });
    await wizard.on(/\by install/, 'y');
    await wizard.on(/0 of 1 ready/, 'ctrl-c');
    const seen = await wizard.untilLeft(130);
    expect(seen).toMatch(/the rollout continues in the cluster/);
    expect(wizard.modes()).toEqual(restored);
  });

  it('with two Ctrl+C during helm says how to see the state', async () => {
    const place = await newPlace(cluster);
    // helm waits for the end of this pod, which never comes.
    const hook = podManifest('wait', { annotations: { 'helm.sh/hook': 'pre-install' } });
    await writeFile(join(place.directory, 'hook.yaml'), JSON.stringify({ extraObjects: [hook] }));
    const wizard = runWizard(place, ['-f', 'hook.yaml'], { inShell: true });
    await wizard.on(/\by install/, 'y');
    await expect
      .poll(async () => (await place.kubectl('get', 'pod', 'wait')).code, { timeout: 60_000 })
      .toBe(0);
    wizard.write('\u0003\u0003');
    expect(await wizard.untilLeft(130)).toMatch(/second signal[\s\S]*create-xerv-deploy status/);
    expect(wizard.modes()).toEqual(restored);
  });

  it('with SIGTERM restores the terminal', async () => {
    const wizard = runWizard(await newPlace(cluster));
    await wizard.on(/How do you want to run XERV\?/);
    process.kill(wizard.pid, 'SIGTERM');
    expect(await wizard.exit).toMatchObject({ code: 143 });
    expect(wizard.modes()).toEqual(restored);
  });

  it.runIf(process.platform === 'linux')('when its terminal vanishes without SIGHUP', async () => {
    const { run, env, directory, namespace } = await newPlace(cluster);
    expect(await run(['install', '--yes'])).toMatchObject({ code: 0 });
    // In a session of its own, the wizard gets no signal from the terminal.
    const wizard = [process.execPath, program, '--namespace', namespace];
    const args = ['--wait', 'sh', '-c', '"$@" 2>ending; echo "code $?" >>ending', 'sh', ...wizard];
    const terminal = openTerminal('setsid', args, { env, cwd: directory });
    await terminal.until(/Change settings/, 60_000);

    process.kill(terminal.pid, 'SIGKILL');

    await untilNoneRuns(`--namespace ${namespace}`, 30_000);
    // Between the two, the program shows the cursor again.
    const ending = /^Cancelled\. Nothing was changed\.\n\S*code 129\n$/;
    expect(await readFile(join(directory, 'ending'), 'utf8')).toMatch(ending);
  });

  it('saves the answers for the next run, without passwords', async () => {
    const place = await newPlace(cluster);
    const first = runWizard(place);
    await first.on(/How do you want to run XERV\?/, 'down', 'down', 'enter');
    await first.on(/Where is Redis\?/, 'up', 'up', 'enter');
    await first.on(/What is the Redis URL\?/, 'redis://user:s3cret-word@redis.data:6379', 'enter');
    await first.on(/How many replicas\?/, 'up', 'tab');
    await first.on(/Install XERV on/, 'ctrl-c');
    await first.exit;
    const state = join(place.directory, 'state/create-xerv-deploy');
    const saved = (await readdir(state)).map((name) => readFile(join(state, name), 'utf8'));
    expectNoSecret(await Promise.all(saved), 's3cret-word');

    const next = runWizard(place);
    await next.on(/Resume your last session\?[\s\S]*Redis\s+Replicas +3\n[\s\S]*❯ Resume/, 'enter');
    // The URL has a password, so it is asked again; the answers before it are there.
    await next.on(/password of redis:\/\/redis.data:6379/, 'escape');
    await next.on(/Where is Redis\?/, 'escape');
    await next.on(/Where should XERV keep/, 'escape');
    await next.on(/How do you want to run XERV\?[\s\S]*❯ Redis backend/, 'ctrl-c');
    await next.exit;
  });

  it('saves no session without answers', async () => {
    const place = await newPlace(cluster);
    const first = runWizard(place);
    await first.on(/How do you want to run XERV\?/, 'escape');
    await first.exit;
    const next = runWizard(place);
    await next.on(/How do you want to run XERV\?/, 'ctrl-c');
    expect(next.raw()).not.toContain('Resume');
  });
});
