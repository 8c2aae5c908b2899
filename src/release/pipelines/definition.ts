import { isDeepStrictEqual } from 'node:util';
import { parse } from 'yaml';
import * as z from 'zod/mini';
import { diffTrees } from '../../values/diff.ts';
import { printPath, summarisePaths } from '../../values/path.ts';
import { getNode, type Tree } from '../../values/tree.ts';

/** A pipeline as far as we know it. The crate xerv-cli 0.1.0 returns no definitions. */
export interface KnownPipeline {
  /** Its id, such as `hello@v1`. A file has none until XERV loads it. */
  readonly pipeline?: string;
  /** May hold passwords. */
  readonly definition?: string | undefined;
}

/**
 * Builds the schema of a YAML map. Like XERV, it drops unknown fields.
 *
 * @param defaults fields that take any value, each with the value to use if it is missing or null
 * @param nestedFields fields that have a schema of their own
 */
function mapSchema<Shape extends Record<string, z.ZodMiniType>>(
  defaults: Readonly<Record<string, unknown>>,
  nestedFields?: Shape,
) {
  const plainFields = Object.entries(defaults).map(([key, fallback]) => [
    key,
    anyValueOr(fallback),
  ]);
  return z.object({ ...Object.fromEntries(plainFields), ...nestedFields });
}

const anyValueOr = (fallback: unknown) =>
  z.pipe(
    z.optional(z.unknown()),
    z.transform((value) => value ?? fallback),
  );

const retry = mapSchema({
  max_attempts: 3,
  initial_delay_ms: 1000,
  max_delay_ms: 30_000,
  backoff_multiplier: 2,
  jitter: true,
});
const node = mapSchema(
  { type: null, config: null, description: null, enabled: true, timeout_ms: null, labels: {} },
  { retry: z._default(z.nullable(retry), null) },
);
const trigger = mapSchema({ id: null, type: null, params: null, enabled: true, description: null });
const edge = mapSchema({
  from: null,
  to: null,
  condition: null,
  loop_back: false,
  description: null,
});
const settings = mapSchema({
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

/** A definition as XERV returns it. The fields and defaults come from xerv-core/src/flow. */
const definitionSchema = mapSchema(
  { name: null, version: '1.0', description: null, metadata: null },
  {
    triggers: z._default(z.array(trigger), []),
    nodes: z._default(z.record(z.string(), node), {}),
    edges: z._default(z.array(edge), []),
    settings: z.prefault(settings, {}),
  },
);

/** Parses a definition without adding defaults. Returns an empty tree if it is not a YAML map. */
function parseDefinition(text: string): Tree {
  try {
    const fields = z.parse(z.looseObject({}), parse(text, { logLevel: 'error' }));
    // XERV reads these as text: `version: 1.0` is "1.0", not 1.
    const { name, version } = parse(text, { schema: 'failsafe', logLevel: 'error' });
    return {
      ...fields,
      ...(fields.name ? { name } : {}),
      ...(fields.version ? { version } : {}),
    } as Tree;
  } catch {
    return {};
  }
}

/** Adds XERV's defaults. Undefined if the definition has a shape that XERV rejects. */
const withDefaults = (tree: Tree) => z.safeParse(definitionSchema, tree).data as Tree | undefined;

/** Parses a definition, and adds XERV's defaults if its shape is valid. */
function readDefinition(text: string): Tree {
  const tree = parseDefinition(text);
  return withDefaults(tree) ?? tree;
}

/** Returns the pipeline's name, or undefined if the text has none. */
export function nameOf(definition: string): string | undefined {
  return getNode(readDefinition(definition), ['name'])?.toString();
}

/** Tells a pipeline from other YAML with a name, such as a Chart.yaml. */
export function hasNodes(definition: string): boolean {
  return Object.keys(getNode(readDefinition(definition), ['nodes']) ?? {}).length > 0;
}

/**
 * Whether XERV gives a definition this id. An id is the name and the major version, as in
 * `hello@v2`, but the crate xerv-cli 0.1.0 ends every id with `@v1`.
 */
export function defines(definition: string, id: string): boolean {
  const { name, version } = readDefinition(definition);
  const major = /^v?(\d+)/i.exec(String(version))?.[1] ?? 1;
  return name != null && [`${name}@v1`, `${name}@v${major}`].includes(id);
}

/** Whether a pod's pipeline has this definition. Compares ids if the pod returns no definition. */
export function isSamePipeline(podPipeline: KnownPipeline, definition: string): boolean {
  return podPipeline.definition === undefined
    ? defines(definition, podPipeline.pipeline ?? '')
    : isDeepStrictEqual(readDefinition(podPipeline.definition), readDefinition(definition));
}

/** Lists the keys in which two definitions differ. It leaves out values, which may be passwords. */
export function changedKeys(before: string, after: string): string[] {
  const trees = treesToCompare(parseDefinition(before), parseDefinition(after));

  // A new or removed node is one change, not one for each of its defaults.
  const isNodeInBoth = (name: unknown) =>
    trees.every((tree) => getNode(tree, ['nodes', String(name)]));
  const paths = diffTrees(...trees).map(({ path }) => {
    const [section, nodeName] = path;
    return section === 'nodes' && !isNodeInBoth(nodeName) ? path.slice(0, 2) : path;
  });

  const uniquePaths = new Map(paths.map((path) => [printPath(path), path]));
  return summarisePaths([...uniquePaths.values()]).map(printPath);
}

/** Chooses whether to compare two definitions as XERV reads them, or as they are written. */
function treesToCompare(before: Tree, after: Tree): [Tree, Tree] {
  const fullBefore = withDefaults(before);
  const fullAfter = withDefaults(after);
  // Defaults on only one side would look like changes.
  if (!fullBefore || !fullAfter) return [before, after];
  // If XERV sees no change, the user may have mistyped a key, which only the written form shows.
  if (isDeepStrictEqual(fullBefore, fullAfter)) return [before, after];
  return [fullBefore, fullAfter];
}
