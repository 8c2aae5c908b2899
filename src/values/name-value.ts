import { chartDefaults } from './chart-values.ts';
import { findLine } from './file/find-line.ts';
import { type Layer, type Layers, originOf, userValues } from './layers.ts';
import { printPath } from './path.ts';
import { redact } from './redact.ts';
import { existingStart, getNode, hasNode, isTree, leaves, type Path, type Tree } from './tree.ts';

/** A place that gives a value, or a part of it. */
export interface ValueSource {
  /** The source in words, such as `values.yaml, line 3`, `--set` or `preset redis`. */
  readonly name: string;
  /** The path of a values file. A preset and standard input have none. */
  readonly file?: string;
  readonly line?: number;
}

/** A value of the chart, without its content. */
export interface NamedValue {
  /** As `--set` takes it: `extraContainers[0].command`. */
  readonly path: string;
  /** The names of `sources` in one text. */
  readonly source?: string;
  /** From the weakest to the strongest. Absent unless this command has read a part of the value. */
  readonly sources?: readonly ValueSource[];
}

/** Finds every source that has a part in a value. */
export function locateValue(path: Path, layers: Layers): NamedValue {
  const merged = userValues(layers);
  const printed = printPath(path.map(maskKey));
  const behind = layersBehind(path, layers, merged).filter(
    ({ origin }) => origin.kind !== 'secret' && origin.kind !== 'default',
  );
  if (behind.every(({ origin }) => origin.kind === 'live')) return { path: printed };

  const byName = new Map(
    behind.map((layer) => sourceOf(layer, path, merged)).map((one) => [one.name, one]),
  );
  return {
    path: printed,
    source: [...byName.keys()].join('; '),
    sources: [...byName.values()],
  };
}

/** A missing space in YAML can turn a password into a part of a key. Ordinary keys stay whole. */
const maskKey = (step: Path[number]): Path[number] =>
  typeof step === 'string' && /[^\w./-]/.test(step) ? redact(step) : step;

/** Leaves out a layer whose whole part the later layers override. */
function layersBehind(path: Path, layers: Layers, values: Tree): Layers {
  const given = existingStart(values, path);
  const node = getNode(values, given) ?? null;
  // A key that the user left out belongs to the map around it, unless the chart defines that map.
  if (given.length < path.length && isTree(node) && hasNode(chartDefaults, given)) return [];
  const origins = new Set([...leaves(node, given)].map((leaf) => originOf(layers, leaf.path)));
  return layers.filter(({ origin }) => origins.has(origin));
}

function sourceOf({ origin, values, readAgain }: Layer, path: Path, merged: Tree): ValueSource {
  switch (origin.kind) {
    case 'file': {
      const file = origin.path;
      if (file === '-') return { name: 'standard input' };
      const text = readAgain?.(file) ?? '';
      // The command may have written the merged values into this file.
      const line = findLine(text, values, path) ?? findLine(text, merged, path);
      return line ? { name: `${file}, line ${line}`, file, line } : { name: file, file };
    }
    case 'preset':
      return { name: `preset ${origin.name}` };
    case 'flag':
    case 'set':
      return { name: origin.flag };
    default:
      return { name: 'the current release' };
  }
}

/** Names a value with its sources, such as `extraVolumeMounts[0] (values.yaml, line 3)`. */
export const nameValue = ({ path, source }: NamedValue): string =>
  source ? `${path} (${source})` : path;
