import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { makeDirectory, writeKubeconfigs } from '../../../scripts/control-plane/files.mjs';
import { LAYOUT, ROLES } from '../../../scripts/control-plane/roles.mjs';
import { makeTokens, USERS } from '../../../scripts/control-plane/users.mjs';
import type { Tools } from '../../../scripts/tools.mjs';
import {
  type ClusterUser,
  eventually,
  kubectl,
  type SharedCluster,
} from '../../support/cluster.ts';
import { packImages } from './image.ts';
import { type Namespaces, openNamespaces } from './namespaces.ts';
import { addressOf, startNode, writeNodeSettings } from './node.ts';
import { startRegistries } from './registry.ts';
import { ingressClass, startTraefik } from './traefik.ts';
import { makeVolumes } from './volumes.ts';

interface Options {
  /** Folder of etcd and Kubernetes' control plane. */
  readonly programs: string;
  /** Folder of kubelet, kube-proxy, CoreDNS and Traefik. */
  readonly nodePrograms: string;
  readonly tools: Tools;
  readonly nodes: number;
}

/** Nothing else runs in this network. */
const ports = { etcd: 2379, etcdPeer: 2380, apiserver: 6443, kubelet: 0 };
const server = `https://127.0.0.1:${ports.apiserver}`;
const context = 'real-nodes';
const patience = 120_000;

/** Starts Kubernetes with real nodes, all on this machine, in an isolated network. */
export async function startRealCluster(
  options: Options,
): Promise<{ readonly cluster: SharedCluster; readonly stop: () => Promise<void> }> {
  const namespaces = await openNamespaces();
  try {
    return { cluster: await start(namespaces, options), stop: namespaces.close };
  } catch (cause) {
    const logs = await readLogs(namespaces.directory);
    await namespaces.close();
    throw new Error(`The real nodes did not start: ${cause}\n${logs}`, { cause });
  }
}

async function start(
  namespaces: Namespaces,
  { programs, nodePrograms, tools, nodes }: Options,
): Promise<SharedCluster> {
  const directory = join(namespaces.directory, 'control-plane');
  const tokens = makeTokens(Object.keys(USERS));
  await makeDirectory(directory, tokens);
  const kubeconfig = LAYOUT.kubeconfig(directory, 'admin');
  const startRole = (role: string, ...more: readonly string[]) =>
    namespaces.start(role, join(programs, role), [
      ...(ROLES[role]?.({ directory, ports }) ?? []),
      ...more,
    ]);
  startRole('etcd');
  // Pods and kubelets are in the API server's own network.
  startRole(
    'kube-apiserver',
    '--egress-selector-config-file=',
    '--kubelet-preferred-address-types=InternalIP',
  );
  const [images] = await Promise.all([
    packImages(namespaces.directory),
    writeNodeSettings(namespaces.directory),
    eventually(() => writeKubeconfigs({ directory, server, name: context, tokens }), patience),
  ]);
  const users = Object.keys(tokens) as ClusterUser[];
  const cluster: SharedCluster = {
    kind: 'running',
    server,
    context,
    tools: await toolsInNetwork(tools, namespaces),
    kubeconfigs: Object.fromEntries(
      users.map((user) => [user, LAYOUT.kubeconfig(directory, user)]),
    ) as SharedCluster['kubeconfigs'],
    programs,
    crdsDirectory: '',
  };
  await succeed(cluster, ['get', '--raw', '/readyz']);
  startRole('kube-controller-manager', `--flex-volume-plugin-dir=${directory}`);
  startRole('kube-scheduler');
  const kubelet = join(nodePrograms, 'kubelet');
  const indexes = Array.from({ length: nodes }, (_, index) => index + 1);
  await Promise.all(
    indexes.map((index) => startNode(namespaces, index, { kubelet, kubeconfig, images })),
  );
  namespaces.start('kube-proxy', join(nodePrograms, 'kube-proxy'), [
    ...['--kubeconfig', kubeconfig, '--hostname-override', 'node-1', '--masquerade-all'],
    // The limit is the machine's, and not to be changed from here.
    ...['--conntrack-max-per-core', '0'],
  ]);
  await startRegistries(namespaces);
  await startDns(namespaces, join(nodePrograms, 'coredns'), kubeconfig);
  startTraefik(namespaces, join(nodePrograms, 'traefik'), kubeconfig);
  const items = [ingressClass, ...(await makeVolumes(namespaces.directory))];
  await succeed(
    cluster,
    ['apply', '-f', '-'],
    JSON.stringify({ apiVersion: 'v1', kind: 'List', items }),
  );
  await succeed(cluster, [
    'wait',
    '--for=condition=Ready',
    '--timeout=60s',
    ...indexes.map((index) => `node/node-${index}`),
  ]);
  return cluster;
}

/**
 * The same tools, but they reach the cluster: nothing else enters its network.
 * Their folder also gets `curl`, `node-in-network`, and `in-network`, which runs any program.
 */
async function toolsInNetwork(tools: Tools, { directory, inNetwork }: Namespaces): Promise<Tools> {
  const wrap = async ([name, path]: readonly [string, string]) => {
    const file = join(directory, name);
    await writeFile(file, `#!/bin/sh\nexec ${inNetwork.join(' ')} ${path} "$@"\n`, { mode: 0o755 });
    return [name, file];
  };
  await wrap(['curl', "/usr/bin/curl --noproxy '*'"]);
  await wrap(['node-in-network', process.execPath]);
  await wrap(['in-network', 'env']);
  const wrapped = Object.entries(tools).map(wrap);
  return Object.fromEntries(await Promise.all(wrapped)) as Tools;
}

async function startDns(
  { directory, start: run }: Namespaces,
  coredns: string,
  kubeconfig: string,
): Promise<void> {
  const file = join(directory, 'Corefile');
  await writeFile(
    file,
    `. {\n  bind ${addressOf(1)}\n  kubernetes cluster.local {\n    kubeconfig ${kubeconfig}\n  }\n}\n`,
  );
  run('coredns', coredns, ['-conf', file]);
}

/** Repeats a command until it succeeds. */
function succeed(cluster: SharedCluster, args: readonly string[], input = ''): Promise<string> {
  return eventually(async () => {
    const { code, stdout, stderr } = await kubectl(cluster, args, { input });
    if (code !== 0) throw new Error(stderr);
    return stdout;
  }, patience);
}

async function readLogs(directory: string): Promise<string> {
  const names = (await readdir(directory)).filter((name) => name.endsWith('.log'));
  const logs = await Promise.all(
    names.map(
      async (name) => `${name}:\n${(await readFile(join(directory, name), 'utf8')).slice(-1000)}`,
    ),
  );
  return logs.join('\n');
}
