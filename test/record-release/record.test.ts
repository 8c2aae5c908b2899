import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { inject, test } from 'vitest';
import { openWorkplace, type Workplace } from '../support/on-cluster.ts';
import { productionKubeconfig, releaseFolder } from '../support/released.ts';
import { recordOffered } from './offered.ts';
import { recordSavedPipelines, recordStored } from './stored.ts';

test('records a release', async () => {
  const { source, version, commit } = JSON.parse(process.env.XERV_DEPLOY_RECORDED_RELEASE ?? '');
  const cluster = inject('cluster');
  if (cluster.kind === 'skipped') throw new Error(cluster.reason);
  const program = join(source, 'bin/create-xerv-deploy.js');
  const admin = await productionKubeconfig(cluster, source);
  const production = { ...cluster, kubeconfigs: { ...cluster.kubeconfigs, admin } };
  const open = async (namespace: string): Promise<Workplace> => {
    const place = await openWorkplace(production, namespace);
    return { ...place, run: (args, options) => place.run(args, { ...options, program }) };
  };

  const flows = await open('flows');
  const files = {
    'README.md': `Release ${version}, commit ${commit}. See [recorded releases](../releases.md).\n`,
    ...(await recordOffered(flows, source)),
    ...(await recordStored(flows, program)),
    'saved-pipelines.json': await recordSavedPipelines(await open('orders'), cluster),
  };
  // Last, so that a failed recording leaves no folder.
  await mkdir(releaseFolder(version));
  for (const [name, content] of Object.entries(files)) {
    const text = typeof content === 'string' ? content : `${JSON.stringify(content, null, 2)}\n`;
    await writeFile(join(releaseFolder(version), name), text);
  }
});
