import { chartDefaults } from './chart-values.ts';
import { findLine } from './file/find-line.ts';
import { type Layers, originOf } from './layers.ts';
import { printPath } from './path.ts';
import { hasNode, type Path } from './tree.ts';

/**
 * Says where the user gave a value, such as `values.yaml, line 3`, `--set` or `preset redis`. It never
 * holds the value itself. Undefined for a default, and for a value of the live release.
 */
export function sourceOf(layers: Layers, path: Path): string | undefined {
  const origin = originOf(layers, path);
  const parent = path.slice(0, -1);
  // A key that the user left out belongs to the map around it, unless the chart defines that map.
  if (!origin) return hasNode(chartDefaults, parent) ? undefined : sourceOf(layers, parent);
  switch (origin.kind) {
    case 'file': {
      if (origin.path === '-') return 'standard input';
      const layer = layers.findLast((one) => one.origin === origin);
      const line = layer && findLine(layer.readAgain?.(origin.path) ?? '', layer.values, path);
      return line ? `${origin.path}, line ${line}` : origin.path;
    }
    case 'preset':
      return `preset ${origin.name}`;
    case 'flag':
    case 'set':
      return origin.flag;
    default:
      return undefined;
  }
}

/** Names a value with its source, such as `extraVolumeMounts[0] (values.yaml, line 3)`. */
export const nameValue = (path: Path, layers: Layers): string =>
  withSource(printPath(path), sourceOf(layers, path));

export const withSource = (path: string, source: string | undefined): string =>
  source ? `${path} (${source})` : path;
