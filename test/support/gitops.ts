import { gunzipSync, gzipSync } from 'node:zlib';
import { parseAllDocuments, stringify } from 'yaml';
import type { SharedCluster } from './cluster.ts';
import { bundledChart } from './plain-helm.ts';
import { runCommand } from './run-command.ts';

/*
 * Stand-ins for Flux and Argo CD: kubectl applies XERV as each tool does, once, and does not wait for
 * the pods. `npm run test:addons` compares what they leave with the work of the real tools.
 */

interface Cluster {
  readonly tools: Pick<SharedCluster['tools'], 'helm4' | 'kubectl'>;
  readonly kubeconfigs: { readonly admin: string };
}

/** XERV as Git has it. */
export interface InGit {
  readonly namespace: string;
  /** Default: `xerv`. It also names the Application, the Kustomization or the HelmRelease. */
  readonly release?: string;
  /** An object, or the text of a values file. */
  readonly values?: object | string;
  /** Default: the bundled chart. */
  readonly chart?: string;
}

export interface ManifestsInGit extends InGit {
  /** What `render` printed. Without it, helm renders the chart with the values. */
  readonly manifest?: string;
}

/** Where Flux's own objects are, unless a HelmRelease lies beside XERV. */
export const fluxNamespace = 'flux-system';

type Marks = Readonly<Record<string, string>>;

interface KubeObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly labels?: Marks;
    readonly annotations?: Marks;
  };
}

interface ApplicationInGit extends ManifestsInGit {
  readonly serverSide?: boolean;
  /** Default: the release's name. */
  readonly application?: string;
}

/** One sync of an Argo CD Application that tracks by annotation. It prunes nothing. */
export async function applyAsArgoCd(cluster: Cluster, git: ApplicationInGit): Promise<void> {
  const { namespace, release = 'xerv', application = release, serverSide = false } = git;
  const objects = (await objectsIn(cluster, git)).map((object) => {
    const group = object.apiVersion.replace(/\/?[^/]*$/, '');
    const id = `${application}:${group}/${object.kind}:${namespace}/${object.metadata.name}`;
    return marked(object, { annotations: { 'argocd.argoproj.io/tracking-id': id } });
  });
  const how = ['--field-manager=argocd-controller', ...(serverSide ? onTheServer : [])];
  await send(cluster, namespace, ['apply', ...how], objects);
}

/** One reconciliation of a Flux Kustomization. It prunes nothing. */
export async function applyAsKustomization(cluster: Cluster, git: ManifestsInGit): Promise<void> {
  const labels = fluxLabels('kustomize', git.release ?? 'xerv', fluxNamespace);
  const objects = (await objectsIn(cluster, git)).map((object) => marked(object, { labels }));
  const how = ['--field-manager=kustomize-controller', ...onTheServer];
  await send(cluster, git.namespace, ['apply', ...how], withoutZeros(objects));
}

/** Flux converts objects to Kubernetes' Go types and back, which drops these fields if they are 0. */
const withoutZeros = (objects: readonly KubeObject[]): KubeObject[] =>
  JSON.parse(JSON.stringify(objects), (key, value) =>
    value === 0 && ['minReadySeconds', 'initialDelaySeconds'].includes(key) ? undefined : value,
  );

export interface HelmReleaseInGit extends InGit {
  /**
   * The HelmRelease's namespace, if it is not XERV's. That is Flux's default layout: the record lies
   * there, too, and the release is called `NAMESPACE-RELEASE`. The namespace must exist.
   */
  readonly recordNamespace?: string;
}

/**
 * One install or upgrade by a Flux HelmRelease: it applies the objects and writes helm's next record.
 * @returns the name of the helm release
 */
export async function applyAsHelmRelease(cluster: Cluster, git: HelmReleaseInGit): Promise<string> {
  const { namespace, release: name = 'xerv', recordNamespace = namespace } = git;
  const release = recordNamespace === namespace ? name : `${namespace}-${name}`;
  const [previous, planned] = await Promise.all([
    readNewestRecord(cluster, recordNamespace, release),
    helm(cluster, { ...git, release }, [
      ...['install', '--dry-run=server', '--take-ownership', '--output=json'],
    ]).then((json): HelmRecord => JSON.parse(json)),
  ]);
  const labels = fluxLabels('helm', name, recordNamespace);
  const objects = parseObjects(planned.manifest).map((object) => marked(object, { labels }));
  const annotations = {
    'meta.helm.sh/release-name': release,
    'meta.helm.sh/release-namespace': namespace,
  };
  const owned = objects.map((object) => marked(object, { annotations }));

  // Flux keeps the method of the previous revision. helm 3 records none, and patches on the client.
  const method = previous && previous.apply_method !== 'ssa' ? 'csa' : 'ssa';
  const before = parseObjects(previous?.manifest ?? '');
  if (method === 'ssa')
    await send(cluster, namespace, ['apply', helmController, ...onTheServer], owned);
  else await patchAsHelm3(cluster, namespace, before, owned);
  const removed = before.filter(
    ({ kind, metadata }) =>
      metadata.annotations?.['helm.sh/resource-policy'] !== 'keep' &&
      !objects.some((one) => one.kind === kind && one.metadata.name === metadata.name),
  );
  await send(cluster, namespace, ['delete', '--ignore-not-found', '--wait=false'], removed);

  const description = previous ? 'Upgrade complete' : 'Install complete';
  const records = [
    ...(previous ? [{ ...previous, info: { ...previous.info, status: 'superseded' } }] : []),
    {
      ...planned,
      version: (previous?.version ?? 0) + 1,
      info: { ...planned.info, status: 'deployed', description },
      manifest: objects.map((object) => `---\n${stringify(object, { version: '1.1' })}`).join(''),
      apply_method: method,
    },
  ];
  const secrets = records.map(secretOf);
  await send(cluster, recordNamespace, ['apply', helmController, ...onTheServer], secrets);
  return release;
}

const onTheServer = ['--server-side', '--force-conflicts'];
const helmController = '--field-manager=helm-controller';

const fluxLabels = (controller: string, name: string, namespace: string): Marks => ({
  [`${controller}.toolkit.fluxcd.io/name`]: name,
  [`${controller}.toolkit.fluxcd.io/namespace`]: namespace,
});

/** helm's three-way patch is kubectl's, except that the old state comes from helm's record. */
async function patchAsHelm3(
  cluster: Cluster,
  namespace: string,
  before: readonly KubeObject[],
  after: readonly KubeObject[],
): Promise<void> {
  const lastApplied = 'kubectl.kubernetes.io/last-applied-configuration';
  await send(cluster, namespace, ['apply', 'set-last-applied', '--create-annotation'], before);
  await send(cluster, namespace, ['apply', helmController], after);
  await send(cluster, namespace, ['annotate', helmController, `${lastApplied}-`], after);
}

interface HelmRecord {
  readonly name: string;
  readonly version: number;
  readonly info: { readonly status: string };
  readonly manifest: string;
  readonly apply_method?: string;
}

async function readNewestRecord(
  cluster: Cluster,
  namespace: string,
  release: string,
): Promise<HelmRecord | undefined> {
  const listed = await run(cluster, 'kubectl', namespace, [
    ...['get', 'secrets', `--selector=owner=helm,name=${release}`],
    '--output=jsonpath={.items[*].data.release}',
  ]);
  return (listed.match(/\S+/g) ?? [])
    .map((data): HelmRecord => JSON.parse(gunzipSync(Buffer.from(atob(data), 'base64')).toString()))
    .sort((a, b) => b.version - a.version)[0];
}

function secretOf(record: HelmRecord) {
  const { name, version, info } = record;
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    type: 'helm.sh/release.v1',
    metadata: {
      name: `sh.helm.release.v1.${name}.v${version}`,
      labels: { owner: 'helm', name, status: info.status, version: String(version) },
    },
    data: { release: btoa(gzipSync(JSON.stringify(record)).toString('base64')) },
  };
}

async function objectsIn(cluster: Cluster, git: ManifestsInGit): Promise<KubeObject[]> {
  return parseObjects(git.manifest ?? (await helm(cluster, git, ['template', '--skip-tests'])));
}

const parseObjects = (manifest: string): KubeObject[] =>
  parseAllDocuments(manifest, { version: '1.1' }).flatMap((document) => document.toJS() ?? []);

function marked(
  object: KubeObject,
  { labels, annotations }: { labels?: Marks; annotations?: Marks },
): KubeObject {
  const { metadata } = object;
  return {
    ...object,
    metadata: {
      ...metadata,
      ...(labels && { labels: { ...metadata.labels, ...labels } }),
      ...(annotations && { annotations: { ...metadata.annotations, ...annotations } }),
    },
  };
}

function helm(
  cluster: Cluster,
  { namespace, release = 'xerv', values = {}, chart = bundledChart }: InGit,
  args: readonly string[],
): Promise<string> {
  const input = typeof values === 'string' ? values : JSON.stringify(values);
  return run(cluster, 'helm4', namespace, [...args, release, chart, '--values=-'], input);
}

/** Runs a kubectl command on objects, if there are any. */
async function send(
  cluster: Cluster,
  namespace: string,
  args: readonly string[],
  items: readonly KubeObject[],
): Promise<void> {
  if (items.length === 0) return;
  const list = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
  await run(cluster, 'kubectl', namespace, [...args, '--filename=-'], list);
}

/** @throws with the program's error output */
async function run(
  { tools, kubeconfigs }: Cluster,
  tool: keyof Cluster['tools'],
  namespace: string,
  args: readonly string[],
  input = '',
): Promise<string> {
  const all = [...args, '--kubeconfig', kubeconfigs.admin, '--namespace', namespace];
  const { code, stdout, stderr } = await runCommand(tools[tool], all, { input });
  if (code !== 0) throw new Error(`${tool} ${args.join(' ')}: ${stderr}`);
  return stdout;
}
