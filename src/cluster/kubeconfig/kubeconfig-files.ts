import { hash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import { parseDocument } from 'yaml';
import * as z from 'zod/mini';
import type { Problem } from '../../base/errors.ts';
import { isContent } from '../../files/is-content.ts';
import { decodeText } from '../../files/read-text.ts';
import type { Environment } from '../process/child-environment.ts';
import { adviseOnDenied } from './server-kubeconfigs.ts';

/** What we keep of a context. We never store credentials. */
interface KubeconfigContext {
  readonly cluster: string;
  readonly user: string;
  readonly namespace: string;
}

/** What we keep of one kubeconfig file, or of several merged files. */
interface Kubeconfig {
  readonly currentContext: string;
  readonly contexts: ReadonlyMap<string, KubeconfigContext>;
  /** API server addresses by cluster name. */
  readonly servers: ReadonlyMap<string, string>;
  /** A checksum of each user's entry, by name. */
  readonly users: ReadonlyMap<string, string>;
}

export interface KubeconfigFile {
  readonly path: string;
  readonly config: Kubeconfig;
}

type ReadKubeconfig =
  | ({ readonly state: 'read' } & KubeconfigFile)
  | { readonly state: 'missing' }
  | { readonly state: 'broken'; readonly problem: Problem };

/**
 * Paths of the kubeconfig files, in kubectl's order: flag, KUBECONFIG, ~/.kube/config.
 * @returns `named` is true if the flag named the file. `content` is set if KUBECONFIG holds a file's
 *   content, which `paths` leaves out.
 */
export function findKubeconfigFiles(
  request: { readonly kubeconfig?: string | undefined },
  { env, homeDirectory }: { readonly env: Environment; readonly homeDirectory: string },
): { paths: string[]; named: boolean; content?: 'skipped' | 'refused' } {
  if (request.kubeconfig) return { paths: [resolve(request.kubeconfig)], named: true };
  const listed = (env.KUBECONFIG ?? '').split(delimiter).filter(Boolean);
  const paths = [...new Set(listed.map((path) => resolve(path)))];
  if (isContent(env.KUBECONFIG ?? '')) {
    const files = paths.filter(isFile);
    // kubectl skips the pieces as missing files, but fails at one that is too long for a name.
    const isRefused = paths.some(
      (path) => !files.includes(path) && readKubeconfigFile(path).state === 'broken',
    );
    return { paths: files, named: false, content: isRefused ? 'refused' : 'skipped' };
  }
  if (paths.length > 0) return { paths, named: false };
  // client-go prefers HOME, on Windows too.
  const home = env.HOME || homeDirectory;
  return { paths: [join(home, '.kube', 'config')], named: false };
}

function isFile(path: string): boolean {
  try {
    return !statSync(path).isDirectory();
  } catch {
    return false;
  }
}

/** The guards read each file again and again, and parsing hundreds of contexts each time costs seconds. */
const lastReads = new Map<string, { readonly checksum: string; readonly read: ReadKubeconfig }>();

/**
 * Reads one kubeconfig file, YAML or JSON. Problems name the file and the line but never quote the
 * content, because it holds credentials.
 */
export function readKubeconfigFile(path: string): ReadKubeconfig {
  let content: string;
  try {
    // Synchronous on purpose: faster than the thread pool for one small read.
    content = decodeText(readFileSync(path));
  } catch (error) {
    if (error instanceof TypeError) return broken(path, 'is not UTF-8 text', notText);
    const code = (error as NodeJS.ErrnoException).code;
    if (code === 'ENOENT' || code === 'ENOTDIR') return { state: 'missing' };
    if (code === 'EACCES' || code === 'EPERM')
      return broken(path, 'cannot be read', 'permission denied', adviseOnDenied(path));
    if (code === 'EISDIR') return broken(path, 'cannot be read', 'it is a directory');
    return broken(path, 'cannot be read', code ?? 'unknown reason');
  }

  const checksum = checksumOf(content);
  const last = lastReads.get(path);
  if (last?.checksum === checksum) return last.read;
  try {
    const read = parseKubeconfig(path, content);
    lastReads.set(path, { checksum, read });
    return read;
  } catch {
    return broken(path, 'is not valid YAML', 'an alias cannot be resolved');
  }
}

const notText = 'it holds characters of another encoding';

/**
 * Merges files by kubectl's rule: the first file that sets an entry wins, and entries are never
 * mixed.
 * Source: kubernetes.io, "Organizing Cluster Access Using kubeconfig Files".
 */
export function mergeKubeconfigs(configs: readonly Kubeconfig[]): Kubeconfig {
  const lastFirst = configs.toReversed();
  return {
    currentContext: configs.find(({ currentContext }) => currentContext)?.currentContext ?? '',
    contexts: new Map(lastFirst.flatMap(({ contexts }) => [...contexts])),
    servers: new Map(lastFirst.flatMap(({ servers }) => [...servers])),
    users: new Map(lastFirst.flatMap(({ users }) => [...users])),
  };
}

/** Every scalar arrives as a string: a context may be called "1234". */
const text = z._default(z.pipe(z.string(), z.transform(nullAsEmpty)), '');

function nullAsEmpty(value: string): string {
  return value === 'null' || value === '~' ? '' : value;
}

/** A list that may be missing, empty or `null`; kubectl writes `null` for an empty list. */
function listOf<T extends z.ZodMiniType>(item: T) {
  const empty = z.pipe(
    z.enum(['', 'null', '~']),
    z.transform((): z.infer<T>[] => []),
  );
  return z._default(z.union([z.array(item), empty]), []);
}

const fileSchema = z.looseObject({
  'current-context': text,
  contexts: listOf(
    z.object({
      name: text,
      context: z._default(z.object({ cluster: text, user: text, namespace: text }), {
        cluster: '',
        user: '',
        namespace: '',
      }),
    }),
  ),
  clusters: listOf(
    z.object({ name: text, cluster: z._default(z.object({ server: text }), { server: '' }) }),
  ),
  users: listOf(z.object({ name: text, user: z.optional(z.unknown()) })),
});

function parseKubeconfig(path: string, content: string): ReadKubeconfig {
  const { value, problem } = parseKubeconfigYaml(content);
  if (problem) return broken(path, 'is not valid YAML', problem);
  const parsed = z.safeParse(fileSchema, value || {});
  if (!parsed.success) {
    const where = parsed.error.issues[0]?.path.join('.') || 'the file';
    return broken(path, 'is not a kubeconfig', `${where} is not what kubectl expects`);
  }
  return toKubeconfig(path, parsed.data);
}

export const checksumOf = (content: string): string => hash('sha256', content);

/**
 * Parses the YAML of a kubeconfig; every scalar stays a string.
 * @returns the value, or a problem with line and error code. Never quotes the text: it holds
 *   credentials.
 */
export function parseKubeconfigYaml(content: string): {
  readonly value?: unknown;
  readonly problem?: string;
} {
  const document = parseDocument(content, {
    schema: 'failsafe',
    merge: true,
    uniqueKeys: false,
    prettyErrors: false,
  });
  const error = document.errors.find(({ code }) => code !== 'MULTIPLE_DOCS');
  if (!error) return { value: document.toJS() as unknown };
  const line = content.slice(0, error.pos[0]).split('\n').length;
  return { problem: `line ${line}: ${error.code.toLowerCase().replaceAll('_', ' ')}` };
}

function toKubeconfig(path: string, file: z.infer<typeof fileSchema>): ReadKubeconfig {
  for (const [kind, list] of [
    ['context', file.contexts],
    ['cluster', file.clusters],
    ['user', file.users],
  ] as const) {
    const duplicate = list.find(
      ({ name }, index) => list.findIndex((one) => one.name === name) < index,
    );
    if (duplicate)
      return broken(path, 'is not a kubeconfig', `it has the ${kind} ${duplicate.name} twice`);
  }
  const config = {
    currentContext: file['current-context'],
    contexts: new Map(file.contexts.map(({ name, context }) => [name, context])),
    servers: new Map(file.clusters.map(({ name, cluster }) => [name, cluster.server])),
    users: new Map(
      file.users.map(({ name, user = {} }) => [name, checksumOf(JSON.stringify(user))]),
    ),
  };
  return { state: 'read', path, config };
}

function broken(
  path: string,
  what: string,
  why: string,
  next = 'Fix it, or name another with --kubeconfig or KUBECONFIG.',
): ReadKubeconfig {
  const problem = {
    message: `The kubeconfig ${path} ${what}.`,
    why,
    next,
    where: path,
  };
  return { state: 'broken', problem };
}
