import { copyFile, mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeCluster } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import {
  copyReleased,
  lastRelease,
  productionKubeconfig,
  readReleased,
  releasedFile,
  releasesWith,
} from '../support/released.ts';
import { runWizard, type WizardRun } from '../support/wizard.ts';

const halfAnswered = releasesWith('session-half-answered.json');
const edited = releasesWith('session-edited.json');

describeCluster('a wizard session that an earlier release saved', (cluster) => {
  /** Resumes a session on a cluster with the recorded context name. */
  async function resume(version: string, name: string, ...args: string[]): Promise<WizardRun> {
    const folder = await copyReleased(version);
    const values = 'written-values.yaml';
    await copyFile(releasedFile(values, version), join(folder, values));
    const state = join(folder, 'state', 'create-xerv-deploy');
    await mkdir(state, { recursive: true });
    const session = await readReleased<object>(name, version);
    // After a month a session is dropped. Since 0.9.0, it names the folder that holds its files.
    const text = JSON.stringify({ ...session, savedAt: Date.now() }, (key, value) =>
      key === 'folder' ? folder : value,
    );
    // Up to 0.2.0, each process had a file of its own.
    const file = 'pid' in session ? 'session-4711-mxskjr0k.json' : 'session.json';
    await writeFile(join(state, file), text);
    const kubeconfig = await productionKubeconfig(cluster, folder);
    const { env } = await openWorkplace(cluster, 'team');
    return runWizard({ env: { ...env, KUBECONFIG: kubeconfig }, directory: folder }, args, {
      columns: 120,
      rows: 60,
    });
  }

  test.each(halfAnswered)('%s: continues with its target, presets and answers', async (version) => {
    const wizard = await resume(version, 'session-half-answered.json', '--resume');
    // This question was next.
    await wizard.on(/Which StorageClass/, 'tab');
    const review = await wizard.on(/Install XERV on production\?[\s\S]*e edit/, 'ctrl-c');
    expect(review).toMatch(/production ∙ namespace team/);
    expect(review).toMatch(/Raft.*\s+Replicas +3\b/);
    // From a second preset, or from answers.
    expect(review).toMatch(/ServiceMonitor, alerts/);
    expect(await wizard.exit).toMatchObject({ code: 130 });
  });

  for (const version of halfAnswered)
    test(`${version}: is offered for its own release`, {
      tags: version === lastRelease ? [] : 'extended',
    }, async () => {
      const wizard = await resume(version, 'session-half-answered.json', '--namespace', 'team');
      await wizard.on(/Resume your last session\?[\s\S]*❯ Resume/, 'enter');
      await wizard.on(/Which StorageClass/, 'tab');
      await wizard.on(/Raft.*\s+Replicas +3\b[\s\S]*e edit/, 'ctrl-c');
      expect(await wizard.exit).toMatchObject({ code: 130 });
    });

  test.each(edited)('%s: keeps its file, edited values and skipped checks', async (version) => {
    const wizard = await resume(version, 'session-edited.json', '--resume', '--plain');
    await wizard.on(/Install XERV on production\?[\s\S]*Type production to install/, 'd', 'enter');
    const command = await wizard.on(/The same without[\s\S]*Type production to install/, 'ctrl-c');
    const text = command.replaceAll(/\s+/g, '');
    const parts = [
      '--contextproduction',
      '-fwritten-values.yaml',
      '--replicas5',
      '--setmonitoring.logging.level=warn',
      'XV-801=twomorenodes',
    ];
    for (const part of parts) expect(text).toContain(part);
    expect(await wizard.exit).toMatchObject({ code: 130 });
  });

  test('is overridden by the command line', async () => {
    const wizard = await resume(
      lastRelease,
      'session-half-answered.json',
      '--resume',
      '--replicas',
      '5',
    );
    await wizard.on(/Which StorageClass/, 'tab');
    await wizard.on(/Raft.*\s+Replicas +5\b[\s\S]*e edit/, 'ctrl-c');
    expect(await wizard.exit).toMatchObject({ code: 130 });
  });

  for (const version of halfAnswered)
    test(`${version}: is dropped with --fresh`, {
      tags: version === lastRelease ? [] : 'extended',
    }, async () => {
      const wizard = await resume(
        version,
        'session-half-answered.json',
        '--fresh',
        '--namespace',
        'team',
      );
      await wizard.on(/How do you want to run XERV\?/, 'ctrl-c');
      expect(await wizard.exit).toMatchObject({ code: 130 });
      expect(await readdir(wizard.sessions)).toEqual([]);
    });

  test.each([
    ['SIGHUP', 129],
    ['SIGTERM', 143],
  ] as const)('%s ends the wizard with %i', async (signal, code) => {
    const wizard = await resume(lastRelease, 'session-half-answered.json', '--resume');
    await wizard.on(/production/);
    process.kill(wizard.pid, signal);
    expect(await wizard.exit).toMatchObject({ code });
  });
});
