import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { it } from 'vitest';
import { describeCluster } from '../../support/cluster.ts';
import { bundledChart, plainHelm } from '../../support/plain-helm.ts';
import { type Moment, recoveringSidecar, slipFile, slips } from '../../support/slips.ts';
import { prepareSlip } from '../support/slip-file.ts';
import { tellingOf } from '../support/telling-moments.ts';
import { openReader, recordTimeline } from '../support/timeline.ts';
import { openPlace } from '../support/xerv.ts';

describeCluster('what the kubelet writes', (cluster) => {
  it.concurrent.for([recoveringSidecar, ...slips])('$name', async (slip, { onTestFinished }) => {
    const place = await openPlace(cluster, { onTestFinished });
    const file = await prepareSlip(cluster, place, slip);
    const { read, close } = await openReader(cluster, place.namespace);
    onTestFinished(close);

    await plainHelm(cluster, place, [
      'install',
      'xerv',
      bundledChart,
      '--create-namespace',
      '-f',
      file,
    ]);
    const { moments, ...pod } = await recordTimeline(read, place.namespace);
    await place.kubectl('delete', 'deployment', 'xerv', '--wait=false');

    const format = (kept: readonly Moment[]) => {
      const head = JSON.stringify({ values: slip.values, ...pod }).slice(0, -1);
      const lines = kept.map((moment) => JSON.stringify(moment)).join(',\n');
      return `${head},"moments":[\n${lines}\n]}\n`
        .replaceAll(place.namespace, 'xerv')
        .replace(new RegExp(`${dirname(cluster.tools.kubectl)}/node-\\d`, 'g'), '/var/lib/kubelet')
        .replace(/xerv-nodes-\w+/g, 'kubepods');
    };
    await writeFile(slipFile(slip.name), format(tellingOf(moments)));
    const { SLIP_TIMELINES } = process.env;
    if (SLIP_TIMELINES) await writeFile(join(SLIP_TIMELINES, `${slip.name}.json`), format(moments));
  });
});
