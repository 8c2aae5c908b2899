import { randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { onTestFinished } from 'vitest';
import type { Tree } from '../../../src/values/tree.ts';
import { namespaceObject } from '../add-ons.ts';
import { clientOf, kubectl, type SharedCluster } from '../cluster.ts';
import { openWorkplace } from '../on-cluster.ts';
import { bundledChart, plainHelm } from '../plain-helm.ts';
import { addNodes, poolLabel } from '../verdicts/room.ts';
import { untilSettled } from './observe.ts';
import { type Row, releases } from './row.ts';
import { nodeCpus, type Stage } from './stage.ts';

/** Installs a row's release. A second revision gives a rollback somewhere to go. */
export async function setStage(
  cluster: SharedCluster,
  row: Row,
  revisions: 1 | 2,
  onFinished: typeof onTestFinished,
): Promise<Stage> {
  const namespace = `test-${randomBytes(4).toString('hex')}`;
  const client = await clientOf(cluster);
  const user = row.user ?? 'admin';
  const { run, paste, directory } = await openWorkplace(cluster, namespace, { user, onFinished });
  const stage: Stage = {
    cluster,
    namespace,
    client,
    run,
    paste,
    kubectl: async (...args) => {
      const { code, stdout, stderr } = await kubectl(cluster, ['-n', namespace, ...args]);
      if (code !== 0) throw new Error(`kubectl ${args.join(' ')}: ${stderr}`);
      return stdout;
    },
    nodes: `--selector=${poolLabel}=${namespace}`,
    onFinished,
  };

  const release = releases[row.release];
  await client.apply(`/api/v1/namespaces/${namespace}`, namespaceObject(namespace));
  await addNodes(client, namespace, row.nodes ?? release.nodes, nodeCpus);
  onFinished(() => clearStage(stage));
  if (row.user)
    await stage.kubectl('create', 'rolebinding', user, '--clusterrole=edit', `--user=${user}`);

  // Plain helm takes a fraction of the program's time.
  const layers: Tree[] = [{ nodeSelector: { [poolLabel]: namespace } }, release.values];
  const second = { podAnnotations: { round: 'second' }, ...row.secondValues };
  const steps = [
    ['install', (await row.prepare?.(stage)) ?? {}],
    ['upgrade', second],
  ] as const;
  for (const [command, values] of steps.slice(0, revisions)) {
    layers.push(values);
    const files = await writeLayers(directory, layers);
    await plainHelm(cluster, { namespace }, [command, 'xerv', bundledChart, ...files]);
    await untilSettled(stage);
  }
  return stage;
}

function writeLayers(directory: string, layers: readonly Tree[]): Promise<string[]> {
  return Promise.all(
    layers.map(async (values, index) => {
      const file = join(directory, `layer-${index}.json`);
      await writeFile(file, JSON.stringify(values));
      return `--values=${file}`;
    }),
  );
}

/** Controllers would retry a broken release, and nodes renew their leases, until the last row ends. */
async function clearStage({ client, namespace }: Stage): Promise<void> {
  for (const kind of ['deployments', 'statefulsets'])
    await client.send('DELETE', `/apis/apps/v1/namespaces/${namespace}/${kind}`);
  await client.send('DELETE', `/api/v1/nodes?labelSelector=${poolLabel}=${namespace}`);
}
