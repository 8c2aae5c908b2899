import { mkdtemp, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll } from 'vitest';
import { cacheDirectory } from '../../../scripts/cache.mjs';
import { ensureCrds } from '../../../scripts/control-plane/collect-crds.mjs';
import { ensureControlPlane } from '../../../scripts/control-plane/programs.mjs';
import { LAYOUT } from '../../../scripts/control-plane/roles.mjs';
import { startControlPlane } from '../../../scripts/control-plane/start.mjs';
import { ensureTools } from '../../../scripts/tools.mjs';
import { eventually, kubectl, type SharedCluster } from '../../support/cluster.ts';
import { ensureProgram } from '../build/build.mjs';
import { type GuardedProcess, type ProcessOptions, startGuarded } from './guarded-process.ts';

/** How long to wait for an add-on, in milliseconds. It takes seconds unless the cores are busy. */
export const PATIENCE = 90_000;

/** A control plane for one test file, with its add-on processes. */
export interface AddOnCluster extends SharedCluster {
  readonly directory: string;
  /** A server certificate for 127.0.0.1, and the authority that signed it. */
  readonly certificate: {
    readonly crt: string;
    readonly key: string;
    readonly ca: string;
    /** The authority as webhook configurations hold it. */
    readonly caBundle: string;
  };
  /** An add-on's program and its files, built if missing. */
  readonly program: (name: Parameters<typeof ensureProgram>[0]) => ReturnType<typeof ensureProgram>;
  /** Starts a process that ends with the cluster. */
  readonly start: (options: Omit<ProcessOptions, 'directory'>) => GuardedProcess;
}

/**
 * Starts a control plane for this file's tests, then runs `setUp`. Everything stops after the
 * tests. The add-ons change objects in every namespace, so no file shares its cluster.
 * @returns a function that returns the cluster inside a test
 */
export function useAddOnCluster(
  setUp: (cluster: AddOnCluster) => Promise<void>,
  { nodes = 3 } = {},
): AddOnCluster {
  const place: { cluster?: AddOnCluster } = {};
  let stop = async () => {};
  beforeAll(async () => {
    const started = await startCluster(nodes);
    stop = started.stop;
    place.cluster = started.cluster;
    await setUp(started.cluster);
  });
  afterAll(() => stop());
  return new Proxy({} as AddOnCluster, {
    get: (_, key) => Reflect.get(place.cluster ?? {}, key),
  });
}

async function startCluster(
  nodes: number,
): Promise<{ cluster: AddOnCluster; stop: () => Promise<void> }> {
  const options = { cacheDirectory: cacheDirectory(), log: (line: string) => console.error(line) };
  const found = await ensureControlPlane(options);
  if (found.kind === 'unusable') throw new Error(found.reason);
  const { programs } = found;
  const directory = await mkdtemp(join(tmpdir(), 'xerv-add-ons-'));
  const context = 'add-ons';
  const [tools, crdsDirectory, controlPlane] = await Promise.all([
    ensureTools(),
    ensureCrds(options),
    startControlPlane({ programs, directory, name: context, nodes: { count: nodes, zones: 3 } }),
  ]);
  const processes: GuardedProcess[] = [];
  const { kubeconfigFor } = controlPlane;
  return {
    cluster: {
      kind: 'running',
      server: controlPlane.server,
      context,
      tools,
      programs,
      crdsDirectory,
      kubeconfigs: {
        admin: kubeconfigFor('admin'),
        viewer: kubeconfigFor('viewer'),
        editor: kubeconfigFor('editor'),
        nobody: kubeconfigFor('nobody'),
        expired: kubeconfigFor('expired'),
      },
      directory,
      certificate: await readCertificate(directory),
      program: (name) => ensureProgram(name, options),
      start(process) {
        const started = startGuarded({ ...process, directory });
        processes.push(started);
        return started;
      },
    },
    async stop() {
      await Promise.all(processes.map((process) => process.stop()));
      await controlPlane.stop();
    },
  };
}

/** The API server's own certificate, which is valid for 127.0.0.1. */
async function readCertificate(directory: string) {
  const ca = LAYOUT.certificateAuthority(directory);
  return {
    crt: LAYOUT.certificate(directory),
    key: LAYOUT.key(directory),
    ca,
    caBundle: (await readFile(ca)).toString('base64'),
  };
}

/**
 * Applies manifests as the admin, and waits for any CRDs among them.
 * @param source a folder, a file or objects
 * @throws with kubectl's error output
 */
export async function apply(
  cluster: AddOnCluster,
  source: string | readonly object[],
  ...args: string[]
): Promise<void> {
  const items = typeof source === 'string' ? '' : JSON.stringify(list(source));
  const file = typeof source === 'string' ? source : '-';
  const { code, stderr } = await kubectl(
    cluster,
    // KEDA's CRDs are too large for the annotation of a client-side apply.
    ['apply', '--server-side', '--force-conflicts', '-f', file, ...args],
    { input: items },
  );
  if (code !== 0) throw new Error(stderr);
}

/** Applies a folder or file of CRDs, and waits until they are established. */
export async function applyCrds(cluster: AddOnCluster, path: string): Promise<void> {
  await apply(cluster, path);
  const wait = ['wait', '--for=condition=Established', '--timeout=60s', '-f', path];
  // kubectl fails instead of waiting while a CRD has no conditions yet.
  await eventually(async () => {
    const { code, stderr } = await kubectl(cluster, wait);
    if (code !== 0) throw new Error(stderr);
    return true;
  });
}

function list(items: readonly object[]): object {
  return { apiVersion: 'v1', kind: 'List', items };
}
