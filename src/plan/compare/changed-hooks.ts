import { readdir, readFile, stat } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { withUnixLineEnds } from '../../base/line-ends.ts';
import { type Hook, hooksDiffer, parseHooks } from '../../cluster/helm/hooks.ts';
import { portablePath } from '../../files/stored-path.ts';
import type { ClusterRender } from '../cluster-render/cluster-render.ts';
import type { Draft } from '../draft.ts';

/**
 * Whether a change of the user's chart changes a hook. The bundled chart gets its hooks from the values alone.
 * A hook with the revision's number or a random text differs in every render, so the chart must differ, too.
 */
export async function chartChangesHooks(
  { session, chart, chartVersion, appVersion, chartDefaults, live }: Draft,
  hooks: readonly Hook[] | undefined,
  signal: AbortSignal,
  { baseline }: ClusterRender = {},
): Promise<boolean> {
  if (chart.bundled || !live || !hooksDiffer(live.hooks, hooks)) return false;
  if (chartVersion !== live.chartVersion || appVersion !== live.appVersion) return true;
  if (!isDeepStrictEqual(chartDefaults, live.chartValues)) return true;

  // A version identifies a chart that helm downloads.
  const isLocal = await stat(chart.reference).catch(() => undefined);
  if (!isLocal) return false;

  // The hooks of revision 1 equal the offline ones if only the revision's number differs.
  if (baseline && live.hooks?.length && !hooksDiffer(live.hooks, parseHooks(baseline)))
    return false;

  // An archive counts as changed, like any chart whose files cannot be compared.
  const recorded = await session.releases.chart(live, signal);
  return !recorded.ok || filesDiffer(chart.reference, recorded.value).catch(() => true);
}

/** helm's record keeps only the meaning of these files, not their text. */
const parsedFiles = ['Chart.yaml', 'values.yaml'];

/** helm records no subcharts, so those always differ. */
async function filesDiffer(
  folder: string,
  recorded: Readonly<Record<string, string>>,
): Promise<boolean> {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  // Any other file that the record lacks may be in .helmignore.
  const hasNewTemplate = entries
    .filter((entry) => !entry.isDirectory())
    .map((entry) => portablePath(relative(folder, join(entry.parentPath, entry.name))))
    .some((name) => /^(?:templates|charts)\//.test(name) && !(name in recorded));
  if (hasNewTemplate) return true;

  for (const [name, text] of Object.entries(recorded)) {
    if (parsedFiles.includes(name)) continue;
    const current = await readFile(join(folder, name), 'utf8');
    if (withUnixLineEnds(current) !== withUnixLineEnds(text)) return true;
  }
  return false;
}
