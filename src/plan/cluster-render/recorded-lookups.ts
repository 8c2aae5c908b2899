// What `lookup` read for an earlier revision is in helm's record and in the live objects, so any command may meet it.

import { bundledChart } from '../../base/bundled-chart.ts';
import { writeChart } from '../../cluster/helm/write-chart.ts';
import { versionInfo } from '../../cluster/objects/objects.ts';
import type { ReleaseStorage, StoredRelease } from '../../cluster/types.ts';
import type { CommandContext } from '../../command-context.ts';
import type { ReleaseReader } from '../../release/types.ts';
import type { Tree } from '../../values/tree.ts';
import { hideDifferences, renderBaseline } from './differences.ts';

type Context = Pick<CommandContext, 'cleanup' | 'packageRoot' | 'signal'>;
type Reader = Pick<ReleaseReader, 'api' | 'helm' | 'releases'>;

/** Returns a wrapper for helm's storage. It hands out a revision only after the masks know what its `lookup` has read. */
export function hidingLookups(
  context: Context,
  reader: Reader,
): (storage: ReleaseStorage) => ReleaseStorage {
  const started = new Map<string, Promise<void>>();
  const hideOnce = async (record: StoredRelease | undefined): Promise<void> => {
    if (!record?.mayLookUp) return;
    const content = record.manifest.text + JSON.stringify(record.hooks);
    if (!started.has(content)) started.set(content, hideLookups(context, reader, record));
    await started.get(content);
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
  { api, helm, releases }: Reader,
  record: StoredRelease,
): Promise<void> {
  const [chart, version] = await Promise.all([
    releases.chart(record, signal),
    api.get('/version', versionInfo, signal),
  ]);
  const render = (reference: string) =>
    renderBaseline(helm, record.values as Tree, {
      chart: { reference },
      release: record.name,
      namespace: record.namespace,
      isUpgrade: record.revision > 1,
      apiVersions: [...new Set(record.manifest.objects.map(({ apiVersion }) => apiVersion))],
      ...(version.ok && { kubeVersion: version.value.gitVersion }),
      signal,
    });

  // helm records no subcharts. If its chart cannot be rendered again, ours still explains most fields.
  const folder = chart.ok && (await writeChart(chart.value, cleanup).catch(() => undefined));
  const baseline = (folder && (await render(folder))) || (await render(bundledChart(packageRoot)));
  hideDifferences(record, baseline, Object.values(chart.ok ? chart.value : {}).join('\n'));
}
