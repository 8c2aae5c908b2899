import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { get } from 'node:http';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Tree } from '../../../src/values/tree.ts';
import { eventually, type SharedCluster } from '../../support/cluster.ts';
import type { Moment, SlipRecording } from '../../support/slips.ts';

/** The body of the API server's answer, or undefined if it is an error. */
type Read = (path: string) => Promise<string | undefined>;

type ContainerStatus = Tree & { name: string; restartCount: number; state: Tree };
interface Pod {
  readonly metadata: { name: string; uid: string; labels: Tree; creationTimestamp: string };
  readonly spec: Tree;
  readonly status: Tree & {
    containerStatuses?: ContainerStatus[];
    initContainerStatuses?: ContainerStatus[];
  };
}

const longestSeconds = 60;
/** A pod without restarts whose state is this old will not change any more. */
const settledSeconds = 15;

/** Reads through `kubectl proxy`, because a kubectl for each read would slow the nodes down. */
export async function openReader(
  { tools, kubeconfigs }: SharedCluster,
  name: string,
): Promise<{ readonly read: Read; readonly close: () => void }> {
  const socketPath = join(dirname(tools.kubectl), `${name}.sock`);
  const args = ['--kubeconfig', kubeconfigs.admin, 'proxy', '--unix-socket', socketPath];
  const proxy = spawn(tools.kubectl, args, { stdio: ['ignore', 'pipe', 'ignore'] });
  await once(proxy.stdout, 'data');
  const read: Read = async (path) => {
    const [response] = await once(get({ socketPath, path }), 'response');
    const body = await text(response);
    return response.statusCode === 200 ? body : undefined;
  };
  return { read, close: () => void proxy.kill() };
}

/** Follows the first pod of a namespace, and keeps each moment at which something has changed. */
export async function recordTimeline(
  read: Read,
  namespace: string,
): Promise<Omit<SlipRecording, 'values'>> {
  const base = `/api/v1/namespaces/${namespace}`;
  const readJson = async (path: string) => JSON.parse((await read(`${base}/${path}`)) ?? '');
  const { metadata }: Pod = await eventually(async () => (await readJson('pods?limit=1')).items[0]);
  const { name, uid, labels, creationTimestamp } = metadata;
  const moments: Moment[] = [];
  let changedAt = 0;
  for (;;) {
    const { spec, status }: Pod = await readJson(`pods/${name}`);
    const seconds = Math.round((Date.now() - Date.parse(creationTimestamp)) / 1000);
    const { items } = await readJson(`events?fieldSelector=involvedObject.name=${name}`);
    const containers = [
      ...(status.initContainerStatuses ?? []),
      ...(status.containerStatuses ?? []),
    ];
    const logs = await readLogs(read, `${base}/pods/${name}`, containers);
    const moment: Moment = { seconds, status, events: items.map(essenceOfEvent), logs };
    const last = moments.at(-1);
    if (JSON.stringify({ ...last, seconds }) !== JSON.stringify(moment)) moments.push(moment);
    if (JSON.stringify(last?.status) !== JSON.stringify(status)) changedAt = seconds;
    const hasWarning = moment.events.some(({ type }) => type === 'Warning');
    const isWaiting = containers.every(({ state, restartCount }) => state.waiting && !restartCount);
    const hasSettled = hasWarning && isWaiting && seconds - changedAt >= settledSeconds;
    // The ReplicaSet replaces a failed pod several times a second.
    if (seconds >= longestSeconds || hasSettled || (hasWarning && status.phase === 'Failed'))
      return { metadata: { name, namespace, uid, labels, creationTimestamp }, spec, moments };
    await sleep(1000);
  }
}

function essenceOfEvent(event: Tree): Tree {
  const keys = 'type reason message count firstTimestamp lastTimestamp eventTime'.split(' ');
  const involvedObject = pick(event.involvedObject as Tree, ['kind', 'name', 'uid', 'fieldPath']);
  return { ...pick(event, keys), involvedObject };
}

function pick(tree: Tree, keys: readonly string[]): Tree {
  return Object.fromEntries(
    Object.entries(tree).filter(([key, value]) => keys.includes(key) && value !== null),
  );
}

async function readLogs(
  read: Read,
  pod: string,
  containers: readonly ContainerStatus[],
): Promise<Moment['logs']> {
  const logs: Record<string, Moment['logs'][string]> = {};
  for (const { name, containerID, restartCount } of containers) {
    if (!containerID) continue;
    const path = `${pod}/log?container=${name}&tailLines=5`;
    const current = await read(path);
    const previous = restartCount > 0 ? await read(`${path}&previous=true`) : undefined;
    if (current || previous)
      logs[name] = { ...(current && { current }), ...(previous && { previous }) };
  }
  return logs;
}
