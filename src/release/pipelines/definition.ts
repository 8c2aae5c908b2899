import { parse } from 'yaml';
import * as z from 'zod/mini';
import { diffTrees } from '../../values/diff.ts';
import { printPath, summarisePaths } from '../../values/path.ts';
import { areEqual, getNode, type Tree } from '../../values/tree.ts';

/** A pipeline as far as we know it. The crate xerv-cli 0.1.0 returns no definitions. */
export interface KnownPipeline {
  /** Its id, such as `hello@v1`. A file has none until XERV loads it. */
  readonly pipeline?: string;
  /** May hold passwords. */
  readonly definition?: string | undefined;
}

/** Fields with their defaults. Like XERV, it drops all others. */
function fields<Shape extends Record<string, z.ZodMiniType>>(
  defaults: Readonly<Record<string, unknown>>,
  shape?: Shape,
) {
  const plain = Object.entries(defaults).map(([key, value]) => [
    key,
    z.pipe(
      z.optional(z.unknown()),
      z.transform((given) => given ?? value),
    ),
  ]);
  return z.object({ ...Object.fromEntries(plain), ...shape });
}

const retry = fields({
  max_attempts: 3,
  initial_delay_ms: 1000,
  max_delay_ms: 30_000,
  backoff_multiplier: 2,
  jitter: true,
});
const node = fields(
  { type: null, config: null, description: null, enabled: true, timeout_ms: null, labels: {} },
  { retry: z._default(z.nullable(retry), null) },
);
const trigger = fields({ id: null, type: null, params: null, enabled: true, description: null });
const edge = fields({ from: null, to: null, condition: null, loop_back: false, description: null });
const settings = fields({
  max_concurrent_executions: 100,
  execution_timeout_ms: 60_000,
  circuit_breaker_threshold: 0.05,
  circuit_breaker_window_ms: 60_000,
  max_concurrent_versions: 5,
  drain_timeout_ms: 1_800_000,
  drain_grace_period_ms: 300_000,
  debug: false,
  env: {},
});

/** A definition as XERV returns it, after xerv-core/src/flow. */
const completed = fields(
  { name: null, version: '1.0', description: null, metadata: null },
  {
    triggers: z._default(z.array(trigger), []),
    nodes: z._default(z.record(z.string(), node), {}),
    edges: z._default(z.array(edge), []),
    settings: z.prefault(settings, {}),
  },
);

/** A definition as data, as it is written; empty if it is no YAML map. */
function readWritten(text: string): Tree {
  try {
    const given = z.parse(z.looseObject({}), parse(text, { logLevel: 'error' }));
    // XERV reads these as text: `version: 1.0` is "1.0", not 1.
    const { name, version } = parse(text, { schema: 'failsafe', logLevel: 'error' });
    return {
      ...given,
      ...(given.name ? { name } : {}),
      ...(given.version ? { version } : {}),
    } as Tree;
  } catch {
    return {};
  }
}

/** Adds XERV's defaults. Undefined if the definition has a shape that XERV rejects. */
const complete = (written: Tree) => z.safeParse(completed, written).data as Tree | undefined;

/** A definition as data, with XERV's defaults if it has a valid shape. */
function readDefinition(text: string): Tree {
  const written = readWritten(text);
  return complete(written) ?? written;
}

/** Undefined if the text is no definition. */
export function nameOf(definition: string): string | undefined {
  return getNode(readDefinition(definition), ['name'])?.toString();
}

/** Tells a pipeline from other YAML with a name, such as a Chart.yaml. */
export function hasNodes(definition: string): boolean {
  return Object.keys(getNode(readDefinition(definition), ['nodes']) ?? {}).length > 0;
}

/** Whether XERV gives a definition this id. The crate's ids all end with `@v1`. */
export function defines(definition: string, id: string): boolean {
  const { name, version } = readDefinition(definition);
  const major = /^v?(\d+)/i.exec(String(version))?.[1] ?? 1;
  return name != null && [`${name}@v1`, `${name}@v${major}`].includes(id);
}

/** Whether a pod's pipeline is the one of this definition. Without a definition of its own, its id decides. */
export function isSamePipeline(held: KnownPipeline, definition: string): boolean {
  return held.definition === undefined
    ? defines(definition, held.pipeline ?? '')
    : areEqual(readDefinition(held.definition), readDefinition(definition));
}

/** The keys in which two definitions differ, without their values: those may be passwords. */
export function changedKeys(before: string, after: string): string[] {
  const written = [before, after].map(readWritten);
  const [first, second] = written.map(complete);
  // Defaults on only one side would look like changes. Without a change in them, a key may be mistyped.
  const [one = {}, other = {}] =
    first && second && !areEqual(first, second) ? [first, second] : written;
  // A new or removed node is one change, not one for each of its defaults.
  const isShared = (name: unknown) =>
    [one, other].every((tree) => getNode(tree, ['nodes', String(name)]));
  const paths = diffTrees(one, other).map(({ path }) =>
    path[0] === 'nodes' && !isShared(path[1]) ? path.slice(0, 2) : path,
  );
  const distinct = new Map(paths.map((path) => [printPath(path), path]));
  return summarisePaths([...distinct.values()]).map(printPath);
}
