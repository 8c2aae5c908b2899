import { cp, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { eventually, kubectl, kubectlJson, makeNamespace } from '../../support/cluster.ts';
import {
  applyAsArgoCd,
  applyAsHelmRelease,
  applyAsKustomization,
  fluxNamespace,
} from '../../support/gitops.ts';
import { readPage, sectionOf, stepsOf } from '../../support/manual.ts';
import { type HelmName, openWorkplace, type Workplace } from '../../support/on-cluster.ts';
import { bundledChart } from '../../support/plain-helm.ts';
import { program } from '../../support/terminal.ts';
import { type AddOnCluster, PATIENCE } from './add-on-cluster.ts';
import type { GitServer } from './git-server.ts';
import { chartKinds, twinApplication } from './marks.ts';

const page = await readPage('gitops.md');

export const valuesFile = 'prod-values.yaml';

/** The reader's own copy of our repository. */
export interface ChartSource {
  readonly url: string;
  readonly commit: string;
}

export async function publishChart(cluster: AddOnCluster, server: GitServer): Promise<ChartSource> {
  const directory = join(cluster.directory, 'our-repository');
  await cp(bundledChart, join(directory, 'charts/xerv'), { recursive: true });
  const repository = await server.publish('ours', directory);
  return { url: repository.url, commit: await repository.commit() };
}

/** One of the page's three ways to apply XERV. */
export interface Way {
  /** Its heading on the page. */
  readonly name: string;
  readonly managedBy: string;
  readonly standIn: (...args: Parameters<typeof applyAsKustomization>) => Promise<unknown>;
  /** kubectl's arguments for the tool's own object. */
  readonly object: (namespace: string) => readonly string[];
  /** Makes the tool apply the commit, and waits until it reports success. */
  readonly reconcile: (team: Team, commit: string) => Promise<void>;
}

export const helmRelease: Way = {
  name: 'Flux, with a HelmRelease',
  managedBy: 'Flux (HelmRelease',
  standIn: applyAsHelmRelease,
  object: (namespace) => ['-n', namespace, 'helmrelease/xerv'],
  // The values are part of the HelmRelease, so the page's commands have applied them and waited.
  reconcile: async () => {},
};

export const kustomization: Way = {
  name: 'Flux, with a Kustomization',
  managedBy: 'Flux (Kustomization',
  standIn: applyAsKustomization,
  object: () => ['-n', fluxNamespace, 'kustomization/xerv'],
  async reconcile(team, commit) {
    const now = `reconcile.fluxcd.io/requestedAt=${commit}`;
    await team.shell(
      `kubectl -n ${fluxNamespace} annotate --overwrite gitrepository/deploy ${now}`,
    );
    await team.waitForStatus({ lastAppliedRevision: `main@sha1:${commit}` });
  },
};

export const argoCd: Way = {
  name: 'Argo CD',
  managedBy: 'Argo CD (Application xerv)',
  standIn: (cluster, git) => applyAsArgoCd(cluster, { ...git, application: twinApplication }),
  object: () => ['-n', 'argocd', 'application/xerv'],
  async reconcile(team, commit) {
    await team.shell('kubectl -n argocd annotate application/xerv argocd.argoproj.io/refresh=hard');
    await team.waitForStatus({
      operationState: {
        phase: 'Succeeded',
        syncResult: { revisions: [expect.anything(), commit] },
      },
    });
  },
};

/** People who follow docs/gitops.md. Their working directory is their Git repository. */
export interface Team extends Workplace {
  /** Runs one of the page's command lines. @returns its output @throws if it fails */
  readonly shell: (command: string) => Promise<string>;
  /**
   * Writes the files of a section and runs its commands.
   * @param stopAt the first command to leave out
   */
  readonly follow: (heading: string, stopAt?: RegExp) => Promise<string>;
  /** Commits other values, and waits for the tool and for the pods. */
  readonly change: (values: object) => Promise<void>;
  /** Waits until the tool's object has this in its status. */
  readonly waitForStatus: (status: object) => Promise<void>;
}

interface TeamOptions {
  readonly cluster: AddOnCluster;
  readonly server: GitServer;
  readonly chart: ChartSource;
  readonly way: Way;
  readonly helm?: HelmName;
  /** Fields to add to the tool's object. */
  readonly spec?: object;
}

export async function openTeam(options: TeamOptions): Promise<Team> {
  const { cluster, server, chart, way, helm = 'helm4', spec = {} } = options;
  const namespace = await makeNamespace(cluster);
  const workplace = await openWorkplace(cluster, namespace, { helm });
  const { directory } = workplace;
  await mkdir(join(directory, 'prod'));
  const repository = await server.publish(namespace, directory);
  const object = way.object(namespace);
  // The next test uses the page's names, too, and Argo CD tracks its objects in every namespace.
  onTestFinished(async () => {
    await kubectl(cluster, ['delete', '--ignore-not-found', ...object]);
    await kubectl(cluster, ['delete', 'gitrepositories', '--all', '--all-namespaces']);
    await kubectl(cluster, ['delete', chartKinds.join(), '-l', 'helm.sh/chart', '-A']);
  });

  const here = (text: string) => text.replace(/(?<=-n |amespace: )prod\b/g, namespace);
  const addresses: Readonly<Record<string, string>> = {
    'https://git.example.com/create-xerv-deploy.git': chart.url,
    'https://git.example.com/deploy.git': repository.url,
  };

  async function write(file: string, content: string): Promise<void> {
    const text = here(content.replace('YOUR_COMMIT', chart.commit)).replace(
      /(?<=(?:url|repoURL): )\S+/g,
      (url) => addresses[url] ?? expect.fail(`No server of this test stands for ${url}.`),
    );
    const objects = parseAllDocuments(text).map((document) => document.toJS());
    const own = objects.at(-1).spec;
    if (own.values) own.values = parse(await readFile(join(directory, valuesFile), 'utf8'));
    Object.assign(own, spec);
    await writeFile(join(directory, file), objects.map((one) => JSON.stringify(one)).join('\n'));
  }

  const team: Team = {
    ...workplace,
    async shell(command) {
      const ours = `XERV_DEPLOY_YES=true '${process.execPath}' '${program}'`;
      const line = here(command).replace(/^create-xerv-deploy/, ours);
      const { code, stdout, stderr } = await workplace.paste(line);
      expect(code, `${command}\n${stdout}${stderr}`).toBe(0);
      return stdout;
    },
    async follow(heading, stopAt) {
      let output = '';
      for (const { file, content, command } of stepsOf(sectionOf(page, heading))) {
        if (stopAt?.test(command)) break;
        if (command.startsWith('kubectl apply')) await repository.commit();
        if (file) await write(file, content);
        else output += await team.shell(command);
      }
      return output;
    },
    async change(values) {
      await writeFile(join(directory, valuesFile), JSON.stringify(values));
      // Only a HelmRelease itself changes. The other objects stay, and their tools read the commit.
      await team.follow(way.name, way === helmRelease ? undefined : /^kubectl/);
      await way.reconcile(team, await repository.commit());
      await team.shell('kubectl -n prod rollout status deployments,statefulsets --timeout 90s');
    },
    async waitForStatus(status) {
      await eventually(async () => {
        const found = await kubectlJson<{ status: object }>(cluster, ['get', ...object]);
        expect(found.status, JSON.stringify(found.status)).toMatchObject(status);
        return true;
      }, PATIENCE);
    },
  };
  return team;
}
