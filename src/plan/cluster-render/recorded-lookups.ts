// What `lookup` read for an earlier revision is in helm's record and in the live objects, so any command may meet it.

import { bundledChart } from '../../base/bundled-chart.ts';
import { mentionsLookup } from '../../cluster/helm/cluster-use.ts';
import { writeChart } from '../../cluster/helm/write-chart.ts';
import { type ManifestObject, parseManifest } from '../../cluster/objects/manifest.ts';
import { versionInfo } from '../../cluster/objects/objects.ts';
import type { ReleaseStorage, StoredRelease } from '../../cluster/types.ts';
import type { CommandContext } from '../../command-context.ts';
import { documentsOf } from '../../release/record/stored-manifest.ts';
import type { ReleaseReader } from '../../release/types.ts';
import type { CommandTarget } from '../../shell/cluster-commands.ts';
import { chartDefaults } from '../../values/chart-values.ts';
import { mergeTrees } from '../../values/merge.ts';
import type { Tree } from '../../values/tree.ts';
import { liftXervValues } from '../values/values-in-effect.ts';
import { hideDifferences, hideFreeText, renderBaseline } from './differences.ts';

type Context = Pick<CommandContext, 'cleanup' | 'packageRoot' | 'signal'>;
type Reader = Pick<ReleaseReader, 'api' | 'helm' | 'releases'> & { readonly target: CommandTarget };

/** Returns a wrapper for helm's storage. It hands out a revision only after the masks know what its `lookup` has read. */
export function hidingLookups(
  context: Context,
  reader: Reader,
): (storage: ReleaseStorage) => ReleaseStorage {
  const started = new Map<string, Promise<void>>();
  const hideOnce = async (record: StoredRelease | undefined): Promise<void> => {
    if (!record?.mayLookUp && !record?.hasSubcharts) return;
    const content = record.manifest.text + JSON.stringify(record.hooks);
    await started.getOrInsertComputed(content, () => hideLookups(context, reader, record));
  };

  return (storage) => ({
    ...storage,
    async history(...input) {
      const read = await storage.history(...input);
      if (read.ok) await hideOnce(read.value?.newest);
      return read;
    },
    async revision(...input) {
      const read = await storage.revision(...input);
      if (read.ok) await hideOnce(read.value);
      return read;
    },
  });
}

async function hideLookups(
  { cleanup, packageRoot, signal }: Context,
  { api, helm, releases, target }: Reader,
  record: StoredRelease,
): Promise<void> {
  const [chart, version] = await Promise.all([
    releases.chart(record, signal),
    api.get('/version', versionInfo, signal),
  ]);
  const render = (reference: string, values: Tree) =>
    renderBaseline(helm, values, {
      chart: { reference },
      release: record.name,
      namespace: record.namespace,
      isUpgrade: record.revision > 1,
      apiVersions: [...new Set(record.manifest.objects.map(({ apiVersion }) => apiVersion))],
      ...(version.ok && { kubeVersion: version.value.gitVersion }),
      signal,
    });

  const values = record.values;
  const folder = chart.ok && (await writeChart(chart.value, cleanup).catch(() => undefined));
  const own = folder ? await render(folder, values) : '';

  // If the chart cannot be rendered in full, ours still explains most fields.
  const isWhole = own !== '' && !record.hasSubcharts;
  const ours = isWhole ? '' : await render(bundledChart(packageRoot), valuesForOurChart(record));
  const baseline = `${own}\n${ours}`;

  const chartText = Object.values(chart.ok ? chart.value : {}).join('\n');
  if (record.mayLookUp)
    hideDifferences(record, baseline, chartText, target, subchartObjects(record));
  else hideFreeText(record, baseline);
}

/** Finds the objects of the subcharts whose values use no `lookup`. With `tpl`, such a value could fill any field. */
function subchartObjects({
  manifest,
  hooks = [],
  values,
  chartValues,
}: StoredRelease): ManifestObject[] {
  const isInPlainSubchart = (template = ''): boolean => {
    const [, folder, name = ''] = template.split('/');
    const itsValues = [values, chartValues].map((all) => [all[name], all.global]);
    return folder === 'charts' && !mentionsLookup(JSON.stringify(itsValues));
  };
  return [
    ...documentsOf(manifest.text)
      .filter((text) => isInPlainSubchart(/^# Source: (.*)/m.exec(text)?.[1]))
      .flatMap(parseManifest),
    ...hooks.filter(({ template }) => isInPlainSubchart(template)).map(({ object }) => object),
  ];
}

/** Leaves out the values of other charts, which ours would refuse. */
function valuesForOurChart({ chartValues, values }: StoredRelease): Tree {
  const { xerv } = chartValues;
  const given = mergeTrees(xerv ? { xerv } : {}, values);
  const all = liftXervValues(given, chartValues);
  return Object.fromEntries(Object.entries(all).filter(([key]) => key in chartDefaults));
}
