import { DeployError } from '../../base/errors.ts';
import { exitCodes } from '../../base/exit-codes.ts';
import { ownCommand } from '../../cli/own-command.ts';
import type { Pod } from '../../cluster/objects/objects.ts';
import { isCanary, requiresApiKey } from '../../cluster/objects/xerv-workloads.ts';
import type { StreamKubectl } from '../../cluster/process/stream-kubectl.ts';
import type { ApiFailure } from '../../cluster/types.ts';
import type { CommandTarget } from '../../shell/cluster-commands.ts';
import { type Command, cmd } from '../../shell/command.ts';
import { isPodReady } from '../rollout/snapshot.ts';
import { type ReleasePods, refreshMilliseconds } from './find-pods.ts';
import { readError } from './read-errors.ts';
import { apiKeyHeader, requestWithKey } from './request-command.ts';
import { apiPortOf } from './xerv-address.ts';

/** Not `localhost`: kubectl would settle for ::1 while another program has this address. */
const address = '127.0.0.1';
const usualPort = 8080;
const anyPort = 0;

/** How kubectl says that a local port is taken or privileged. */
export const cannotListen = /unable to listen on/i;

/** A local port that leads to a pod. */
export interface OpenPort {
  readonly url: string;
  readonly pod: string;
  readonly needsKey: boolean;
  /** Who can use the port, or how to get in. */
  readonly access: string;
  /** A first request. */
  readonly request: Command;
}

interface Forwarder {
  readonly kubectl: StreamKubectl;
  readonly onOpen: (port: OpenPort) => void;
  readonly notify: (notice: string) => void;
}

function describePort(target: CommandTarget, { metadata, spec }: Pod, url: string): OpenPort {
  const needsKey = requiresApiKey(spec);
  return {
    url,
    pod: metadata.name,
    needsKey,
    access: needsKey
      ? `The API asks for its key. Send it in the header ${apiKeyHeader}, or as a bearer token.`
      : 'The API has no password: every user and program on this machine can control XERV, and so can web pages in your browser.',
    request: needsKey ? requestWithKey(target, url) : cmd`curl ${url}/api/v1/status`,
  };
}

/** A canary is meant to get only its share of the requests, so no port leads to it. */
const serves = (pod: Pod): boolean =>
  isPodReady(pod) &&
  !isCanary(pod) &&
  !pod.metadata.deletionTimestamp &&
  apiPortOf(pod) !== undefined;

/** During a change of the API key, only the newest pod is sure to take the one that `api-key` prints. */
function choosePod(pods: readonly Pod[]): Pod | undefined {
  const ready = pods.filter(serves);
  if (!ready.some(({ spec }) => requiresApiKey(spec))) return ready[0];
  const createdAt = ({ metadata }: Pod) => Date.parse(metadata.creationTimestamp ?? '');
  return ready.toSorted((one, other) => createdAt(other) - createdAt(one))[0];
}

/**
 * Forwards a local port to a ready pod until the signal aborts. If that pod stops, it takes another one.
 * @param requested by default 8080, or a free port if that is taken
 * @throws DeployError if it cannot start
 */
export async function forwardApi(
  release: ReleasePods,
  requested: number | undefined,
  { kubectl, onOpen, notify }: Forwarder,
  signal: AbortSignal,
): Promise<void> {
  const { target } = release;
  let pod = choosePod(release.pods);
  if (!pod)
    throw new DeployError(exitCodes.failure, {
      message: `No XERV pod of release ${target.release} is ready.`,
      next: `See why: ${ownCommand(target, 'status')}`,
    });

  let port = requested ?? usualPort;
  let wasOpen = false;
  while (pod) {
    const chosen = pod;
    const { name } = pod.metadata;
    let isOpen = false;
    const onLine = (line: string) => {
      const [, local] = /^Forwarding from [\d.]+:(\d+)/.exec(line) ?? [];
      if (!local) return;
      port = Number(local);
      isOpen = true;
      onOpen(describePort(target, chosen, `http://${address}:${port}`));
    };

    const args = [
      'port-forward',
      `pod/${name}`,
      `${port}:${apiPortOf(pod)}`,
      `--address=${address}`,
      `--namespace=${target.namespace}`,
    ];
    const failure = await whileServing(release, pod, signal, (until) =>
      kubectl(args, onLine, until),
    );
    if (signal.aborted) return;

    wasOpen ||= isOpen;
    if (failure && cannotListen.test(failure.message)) {
      if (wasOpen || requested !== undefined || port === anyPort)
        throw portError(release, port, failure);
      notify(`Port ${port} is in use, so this takes a free one.`);
      port = anyPort;
      continue;
    }
    if (failure && (!wasOpen || failure.swap || failure.kind === 'forbidden'))
      throw readError(release, `forward a port to ${name}`, failure);

    if (isOpen) notify(`Lost the connection to ${name}. Waiting for a ready pod.`);
    pod = await waitForPod(release, name, signal);
  }
}

/** kubectl itself notices a stopped pod only when it fails a request. */
async function whileServing<T>(
  { sleep, refresh }: ReleasePods,
  { metadata }: Pod,
  signal: AbortSignal,
  work: (until: AbortSignal) => Promise<T>,
): Promise<T> {
  const stop = new AbortController();
  const until = AbortSignal.any([signal, stop.signal]);
  const working = work(until).finally(() => stop.abort());
  for (;;) {
    await sleep(refreshMilliseconds, until);
    if (until.aborted) return working;
    const read = await refresh();
    if (read.ok && !read.value.some((pod) => pod.metadata.uid === metadata.uid && serves(pod)))
      stop.abort();
  }
}

/** Prefers the former pod: each pod has its own pipelines. */
async function waitForPod(
  release: ReleasePods,
  former: string,
  signal: AbortSignal,
): Promise<Pod | undefined> {
  while (!signal.aborted) {
    await release.sleep(refreshMilliseconds / 2, signal);
    const read = await release.refresh();
    if (!read.ok && ['forbidden', 'unauthorized'].includes(read.failure.kind))
      throw readError(release, 'read the pods', read.failure);
    const ready = read.ok ? read.value.filter(serves) : [];
    if (ready.length > 0)
      return ready.find(({ metadata }) => metadata.name === former) ?? choosePod(ready);
  }
  return undefined;
}

function portError({ target }: ReleasePods, port: number, { message }: ApiFailure): DeployError {
  return new DeployError(exitCodes.notReady, {
    message: `Could not listen on port ${port} of this machine.`,
    why: /bind: ([^\]\n]+)/.exec(message)?.[1] ?? message,
    next: `Take any free port: ${ownCommand(target, 'port-forward', String(anyPort))}`,
  });
}
