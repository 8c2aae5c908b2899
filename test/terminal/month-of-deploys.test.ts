// A job that refuses good deploys teaches teams to consent to everything. So a team lives with the manual's CI job
// for a month, with a fresh checkout for each command. Only its mistakes may stop that job.
// `helm test`, which erases our notes on helm's record, follows each deploy.

import { cp, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { parse, parseDocument, stringify } from 'yaml';
import { describeCluster, kubectl, type SharedCluster } from '../support/cluster.ts';
import { readPage, sectionOf, stepsOf } from '../support/manual.ts';
import type { HelmName } from '../support/on-cluster.ts';
import { useOwnCluster } from '../support/own-cluster.ts';
import { runCommand } from '../support/run-command.ts';

const environments = await readPage('environments.md');
const [, job = ''] =
  /run: (?:exec )?(create-xerv-deploy install .*)/.exec(await readPage('ci.md')) ?? [];
const [role] = stepsOf(sectionOf(await readPage('production.md'), 'Permissions'));
const [pipeline] = stepsOf(await readPage('pipelines.md'));

async function newFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'xerv-month-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  return folder;
}

/** Writes a kubeconfig with these names for the clusters. The first context is the current one. */
async function kubeconfigOf(named: Record<string, SharedCluster>, namespace?: string) {
  const config = { clusters: [] as object[], users: [] as object[], contexts: [] as object[] };
  for (const [name, { kubeconfigs }] of Object.entries(named)) {
    const { clusters, users } = parse(await readFile(kubeconfigs.admin, 'utf8'));
    config.clusters.push({ ...clusters[0], name });
    config.users.push({ ...users[0], name });
    config.contexts.push({ name, context: { cluster: name, user: name, namespace } });
  }
  const path = join(await newFolder(), 'config');
  await writeFile(path, stringify({ ...config, 'current-context': Object.keys(named)[0] }));
  return path;
}

/** Opens an empty repository. Each command gets a fresh copy of it. */
async function openRepository({ tools }: SharedCluster, helm: HelmName) {
  const repository = await newFolder();
  const PATH = `${dirname(tools.kubectl)}:${process.env.PATH}`;
  const programs = { PATH, XERV_DEPLOY_HELM: tools[helm], XERV_DEPLOY_KUBECTL: tools.kubectl };
  const save = (name: string, text: string) => writeFile(join(repository, name), text);
  const read = (name: string) => readFile(join(repository, name), 'utf8');

  const memberWith = (env: Record<string, string>) => {
    const start = async (line: string, exitCode: number) => {
      const cwd = await newFolder();
      await cp(repository, cwd, { recursive: true });
      const typed = line.replace(/^(?!create-xerv-deploy)/, 'create-xerv-deploy ');
      const ended = await runCommand('/bin/sh', ['-c', typed], {
        cwd,
        env: { ...programs, ...env },
      });
      const text = ended.stdout + ended.stderr;
      expect(ended.code, `${line}\n${text}`).toBe(exitCode);
      const [, release, namespace] =
        /Release (\S+) is deployed in namespace (\S+)\./.exec(text) ?? [];
      if (release && namespace && env.CI) {
        const tested = await runCommand(tools[helm], ['test', release, '-n', namespace], { env });
        expect(tested.code, tested.stderr).toBe(0);
      }
      return { cwd, text };
    };
    return {
      runs: async (line: string, exitCode = 0) => (await start(line, exitCode)).text,
      /** Runs a command, and commits the values files that it writes. */
      commits: async (line: string) => {
        const { cwd } = await start(line, 0);
        for (const name of await readdir(cwd))
          if (name.endsWith('.yaml')) await cp(join(cwd, name), join(repository, name));
      },
    };
  };

  /** Sets a value of a file, or deletes its line. */
  const edit = async (name: string, path: string, value?: unknown) => {
    const document = parseDocument(await read(name));
    if (value === undefined) document.deleteIn(path.split('.'));
    else document.setIn(path.split('.'), value);
    await save(name, document.toString());
  };
  return { memberWith, save, read, edit, files: () => readdir(repository) };
}

/** The first command that a refusal prints. */
const correctionIn = (text: string): string =>
  /create-xerv-deploy (?:install|upgrade|rollback) .*/.exec(
    text.split('Error:').at(-1) ?? '',
  )?.[0] ?? text;

/** The consent that a refusal asks for. */
const consentIn = (text: string): string =>
  /--confirm=xerv:[\w,-]+/.exec(text.split('Error:').at(-1) ?? '')?.[0] ?? text;

for (const helm of ['helm3', 'helm4'] as const)
  describeCluster(`a month of deploys with ${helm}`, (shared) => {
    let staging: SharedCluster;
    let production: SharedCluster;
    useOwnCluster(shared, (own) => {
      staging = own;
    });
    useOwnCluster(shared, (own) => {
      production = own;
    });
    const options = { tags: 'extended', timeout: 900_000 };

    test('with a file for each environment', options, async () => {
      const { memberWith, read, save, edit, files } = await openRepository(shared, helm);
      const both = { 'shop-staging': staging, 'shop-production': production };
      const author = memberWith({ KUBECONFIG: await kubeconfigOf(both) });
      const colleague = memberWith({ KUBECONFIG: await kubeconfigOf({ 'prod-eu': production }) });
      const ci = memberWith({
        KUBECONFIG: await kubeconfigOf({ ci: production }),
        XERV_DEPLOY_AS: 'deployer',
        CI: 'true',
      });
      const file = 'xerv-values-shop-production.yaml';
      const deploy = job.replace('xerv-values.yaml', file);
      const push = async (path: string, value?: unknown) => {
        await edit(file, path, value);
        expect(await ci.runs(deploy)).not.toMatch(/undoes/);
      };

      // The first days follow the manual, whose commands need only --yes.
      await save('orders.yaml', pipeline?.content ?? '');
      for (const { command } of stepsOf(sectionOf(environments, 'Start production from staging')))
        await author.commits(`${command} --yes`);
      await kubectl(production, ['-n', 'xerv', 'apply', '-f', '-'], { input: role?.content ?? '' });
      const binding = ['rolebinding', 'deployer', '--role', 'xerv-deployer', '--user', 'deployer'];
      await kubectl(production, ['-n', 'xerv', 'create', ...binding]);
      await ci.runs(deploy);
      expect(await ci.runs(deploy)).toContain('Already up to date');

      // Edits, a revert and a deleted line.
      await push('persistence.enabled', true);
      for (const team of ['orders', 'payments', 'orders', undefined])
        await push('podLabels.team', team);
      await push('image.tag', '0.1.1');

      // An edit of the pipeline alone reaches the pods.
      await edit('orders.yaml', 'nodes.note.config.message', 'Edited in Git');
      await ci.runs(deploy);
      expect(await ci.runs('get pipeline')).toContain('Edited in Git');

      // A bad release fails, and its revert passes.
      await edit(file, 'image.tag', '0.1.2-crash-loop');
      await ci.runs(deploy, 4);
      await push('image.tag', '0.1.1');

      // A colleague, who has another name for the cluster, commits a hotfix. It is edited back later.
      await colleague.commits('upgrade --log-level debug --yes');
      expect((await files()).sort()).toEqual(['orders.yaml', file, 'xerv-values.yaml']);
      await ci.runs(deploy);
      await push('monitoring.logging.level', 'info');

      // A hotfix that nobody commits stops the job, until the file has it.
      await colleague.runs('upgrade --set podLabels.hot=fix --yes');
      expect(consentIn(await ci.runs(deploy, 2))).toBe('--confirm=xerv:hotfix');
      await push('podLabels.hot', 'fix');

      // A rollback by hand, and the fix after it.
      await push('podLabels.team', 'wrong');
      await colleague.runs('rollback --yes');
      await colleague.runs('rollback --yes', 2);
      expect(consentIn(await ci.runs(deploy, 2))).toBe('--confirm=xerv:hotfix');
      await push('podLabels.team', 'right');

      // A saved plan, and a tag by flag.
      await edit(file, 'podLabels.team', 'planned');
      await ci.runs(
        `plan -f ${file} --pipeline orders.yaml --out plan.json && create-xerv-deploy install --plan plan.json --yes`,
      );
      for (const tag of ['0.1.2-9f3c', '0.1.2-1a7e'])
        await ci.runs(`${deploy} --set image.tag=${tag}`);
      await push('image.tag', '0.1.2-1a7e');

      // The mistakes: an outdated tag, staging's file, and flags without a file.
      const current = await read(file);
      await edit(file, 'image.tag', '0.1.0');
      expect(consentIn(await ci.runs(`${deploy} --confirm=xerv:repair`, 2))).toContain('downgrade');
      await save(file, current);
      const mixedUp = 'install --context shop-production -f xerv-values.yaml --yes';
      expect(correctionIn(await author.runs(mixedUp, 2))).toContain(file);
      const flagsOnly = await colleague.runs('install --memory 2Gi:6Gi --yes', 2);
      await colleague.commits(correctionIn(flagsOnly));
      expect(await ci.runs(deploy)).toContain('Already up to date');
      await ci.runs('status');
    });

    test('with shared files', options, async () => {
      const { memberWith, save, edit } = await openRepository(shared, helm);
      const ci = memberWith({ KUBECONFIG: await kubeconfigOf({ ci: staging }), CI: 'true' });
      const steps = stepsOf(sectionOf(environments, 'Share values between environments'));
      await save('orders.yaml', pipeline?.content ?? '');
      for (const { file, content, command } of steps)
        if (file) await save(file, content);
        else if (command.startsWith('create'))
          await ci.runs(command.includes(' plan ') ? command : `${command} --yes`);
      const deploy = `${steps.findLast(({ command }) => command.includes(' install '))?.command} --yes`;
      const push = async (file: string, path: string, value?: unknown) => {
        await edit(file, path, value);
        expect(await ci.runs(deploy)).not.toMatch(/undoes/);
      };

      // Edits of each file, a revert, a deleted line, and a new password and pipeline.
      for (const team of ['orders', 'payments', 'orders'])
        await push('base.yaml', 'podLabels.team', team);
      await push('prod.yaml', 'podLabels.team', 'live');
      await push('prod.yaml', 'podLabels');
      await push('secrets.yaml', 'extraEnv', [{ name: 'DB_PASSWORD', value: 'changed-again' }]);
      await push('orders.yaml', 'version', '1.1');

      // A hotfix stops the job. The team undoes it on purpose.
      await ci.runs('upgrade --xerv-version 0.1.2 -n prod --values-out /dev/null --yes');
      await ci.runs(`${deploy} ${consentIn(await ci.runs(deploy, 2))}`);

      // The mistakes: a forgotten file, another environment's file, and a forgotten pipeline.
      for (const mistake of [
        deploy.replace(' -f secrets.yaml', ''),
        deploy.replace('prod.yaml', 'staging.yaml'),
      ]) {
        await edit('staging.yaml', 'podLabels.debug', 'on');
        const corrected = correctionIn(await ci.runs(mistake, 2));
        expect(await ci.runs(corrected)).toContain('Already up to date');
      }
      const withoutPipeline = await ci.runs(deploy.replace(' --pipeline orders.yaml', ''), 2);
      await ci.runs(correctionIn(withoutPipeline).replace('FILE', 'orders.yaml'));

      // helm's usual lines.
      const helmLine =
        'upgrade --install shop xerv/xerv -n shop --create-namespace -f base.yaml --yes';
      await ci.runs(helmLine);
      await edit('base.yaml', 'podLabels');
      await ci.runs(`${helmLine} --atomic --wait --set image.tag=0.1.1`);
      await ci.runs('upgrade shop xerv/xerv -n shop --reuse-values --set image.tag=0.1.2 --yes');
      await ci.runs('rollback shop -n shop --yes');
      await ci.runs('uninstall shop -n shop --yes');
    });
  });
