import { mkdir, readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { pipeline as hello } from '../support/pipeline.ts';
import { imageOf, type LiveObject, ofKind, type State, servingPods } from './observe.ts';
import { foldersOf, ownApiKey, password, type World } from './world.ts';

/** The file that `$PIPELINE` stands for. It is not a copy: the next command may run without it. */
export const sourceFile = 'source/pipeline.yaml';

/** A pipeline in a pod. */
export interface Deployed {
  /** Such as `orders@v1`. */
  readonly id: string;
  /** Distinguishes its definition from all others. Undefined if the server returns none. */
  readonly edition: string | undefined;
  /** Whether it is the one that the pod loaded from the release. */
  readonly isOwn: boolean;
}

/** Where the definitions are. */
export interface Pipelines {
  /** By the pod's UID. */
  readonly inPods: ReadonlyMap<string, Deployed>;
  /** The editions that wait in the Secret. */
  readonly waiting: readonly string[];
  /** The editions that the program has saved, by file. */
  readonly inFiles: ReadonlyMap<string, string>;
}

let editions = 0;

/** A unique definition. Its description carries the edition, since XERV drops comments. */
export function newDefinition(name: string, version = 1): string {
  const description = `${name}-edition-${++editions} has the password ${password}`;
  return `${hello.replace('hello', name).replace('1.0', `${version}.0`)}description: ${description}\n`;
}

export const editionsIn = (text: string): string[] => text.match(/[a-z]+-edition-\d+/g) ?? [];

/** The pipeline's name in an id or an edition. */
export const nameOf = (text: string): string => text.replace(/[@-].*/, '');

export const editionsInSecret = (secret: LiveObject | undefined): string[] =>
  Object.values<string>(secret?.data ?? {}).flatMap((value) => editionsIn(atob(value)));

const secretOf = ({ objects }: State, name: string) =>
  ofKind(objects, 'Secret').find((one) => one.name === name);

/** The edition that a pod, or a workload's next pod, loads from the release. */
export function ownEdition(state: State, { spec }: LiveObject): string | undefined {
  const { volumes = [] } = spec.template?.spec ?? spec;
  const volume = volumes.find(({ name }: { name: string }) => name === 'pipeline');
  return editionsInSecret(secretOf(state, volume?.secret.secretName))[0];
}

export async function writeSource(directory: string, name: string): Promise<void> {
  const path = join(directory, sourceFile);
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, newDefinition(name), { mode: 0o600 });
}

/** The edition in each file that the program has saved, oldest first. */
export async function readSavedFiles(world: World): Promise<Map<string, string>> {
  const found = [];
  for (const folder of foldersOf(world).map((one) => join(one, 'xerv-private')))
    for (const file of await readdir(folder, { withFileTypes: true }).catch(() => [])) {
      if (!file.isFile()) continue;
      const path = join(folder, file.name);
      const name = relative(world.directory, path);
      const [edition] = editionsIn(await readFile(path, 'utf8'));
      if (edition) found.push({ name, edition, time: (await stat(path)).mtimeMs });
    }
  return new Map(found.sort((a, b) => a.time - b.time).map(({ name, edition }) => [name, edition]));
}

export const apiOf = ({ namespace }: World, pod: LiveObject): string =>
  `/api/v1/namespaces/${namespace}/pods/${pod.name}:8080/proxy/api/v1`;

/** Calls XERV in a pod, with whichever key that pod has started with. */
export async function callPod(
  world: World,
  pod: LiveObject,
  method: string,
  path: string,
  body = '',
) {
  const send = (key: string) =>
    world.cluster.request(method, `${apiOf(world, pod)}/${path}`, body, { 'x-api-key': key });
  const hasKey = pod.spec.containers.length > 1;
  return (hasKey ? world.apiKeys : []).reduceRight(
    (answer, key) => answer.catch(() => send(key)),
    send(ownApiKey),
  );
}

export async function readPipelines(world: World, state: State): Promise<Pipelines> {
  const inPods = new Map<string, Deployed>();
  for (const pod of servingPods(state)) {
    const get = (path: string) => callPod(world, pod, 'GET', path);
    const [id] = (await get('status').catch(() => undefined))?.pipelines.ids ?? [];
    if (!id) continue;
    const own = ownEdition(state, pod);
    // With no definition to compare, a pipeline with the id of the release's own counts as that one.
    const [edition] = imageOf(pod).includes('crate')
      ? [own && nameOf(own) === nameOf(id) ? own : undefined]
      : editionsIn(JSON.stringify(await get(`pipelines/${id}`)));
    inPods.set(pod.uid, { id, edition, isOwn: own !== undefined && edition === own });
  }
  return {
    inPods,
    waiting: editionsInSecret(secretOf(state, 'xerv-saved-pipelines')),
    inFiles: await readSavedFiles(world),
  };
}
