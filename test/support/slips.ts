import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Tree } from '../../src/values/tree.ts';

/** A mistake in the values that the API server accepts, so that only a node shows it. */
export interface Slip {
  readonly name: string;
  readonly values: Tree;
  /** The container that fails; absent if the pod fails as a whole. */
  readonly container?: string;
  /** The value to change. */
  readonly path: string;
  /** The check that refuses these values before they reach a node. */
  readonly check?: string;
  /** Nothing shows that the pod will never be ready, so the program waits for its timeout. */
  readonly waits?: true;
  /** What must exist in the cluster before. */
  readonly objects?: readonly object[];
}

const image = 'ghcr.io/ml-rust/xerv:0.1.0';
const shell = (name: string, script: string, more: Tree = {}): Tree => ({
  name,
  image,
  command: ['sh', '-c', script],
  ...more,
});
/** As process 1, a shell ignores SIGTERM unless it has a trap. */
const stayUp = 'trap "exit 0" TERM; sleep 86400 & wait';
const sidecar = (name: string, script: string, more: Tree = {}): Slip => ({
  name,
  values: { extraContainers: [shell('shipper', script, more)] },
  container: 'shipper',
  path: 'extraContainers[0]',
});
const init = (name: string, script: string, more: Tree = {}): Slip => ({
  name,
  values: { initContainers: [shell('seed', script, more)] },
  container: 'seed',
  path: 'initContainers[0]',
});
const server = (name: string, path: string, values: Tree): Slip => ({
  name,
  values,
  container: 'xerv',
  path,
});
const volume = (source: Tree, mount: Tree = {}): Tree => ({
  extraVolumes: [{ name: 'flows', ...source }],
  extraVolumeMounts: [{ name: 'flows', mountPath: '/flows', ...mount }],
});
const memory = (amount: string): Tree => ({
  resources: { requests: { memory: amount }, limits: { memory: amount } },
});
const closedPort = { tcpSocket: { port: 2020 }, periodSeconds: 2, failureThreshold: 2 };

/** Its probe kills it about 30 seconds after each start. */
export const slowlyKilledSidecar: Slip = sidecar('sidecar-slow-liveness', stayUp, {
  livenessProbe: { tcpSocket: closedPort.tcpSocket },
});

/** It is ready for a moment after each start. */
const dyingSidecar: Slip = sidecar('sidecar-dies-soon', 'sleep 3; echo lost the collector; exit 1');

/** It lives long enough for its pod to get ready, but not for `minReadySeconds`. */
export const slowlyDyingSidecar: Slip = sidecar('sidecar-dies-later', 'sleep 8; exit 1');

/** It stands for a version of XERV that crashes after its start. */
export const dyingServer: Slip = server('server-dies-soon', 'command', {
  command: ['sh', '-c', 'xerv serve --host 0.0.0.0 --port 8080 & sleep 8; exit 1'],
});

/** The control: it fails twice at once, and then stays up. */
export const recoveringSidecar: Slip = sidecar(
  'sidecar-recovers',
  `echo >> /tmp/starts; test $(grep -c "" /tmp/starts) -gt 2 || { echo no collector yet; exit 1; }; ${stayUp}`,
  { volumeMounts: [{ name: 'tmp', mountPath: '/tmp' }] },
);

/** None of these pods stays up. */
export const slips: readonly Slip[] = [
  dyingSidecar,
  server('liveness-kills-start', 'livenessProbe', {
    command: ['sh', '-c', 'sleep 40; exec xerv serve --host 0.0.0.0 --port 8080'],
    startupProbe: { enabled: false },
    livenessProbe: { periodSeconds: 2 },
    shutdownDelaySeconds: 0,
    terminationGracePeriodSeconds: 3,
  }),
  server('post-start-fails', 'lifecycle', {
    lifecycle: { postStart: { exec: { command: ['sh', '-c', 'echo cannot register; exit 7'] } } },
  }),
  server('other-port', 'args', {
    args: ['serve', '--port', '8181'],
    startupProbe: { failureThreshold: 2 },
  }),
  init('native-sidecar-dies', 'sleep 3; echo lost the tunnel; exit 1', { restartPolicy: 'Always' }),
  sidecar('sidecar-liveness', stayUp, { livenessProbe: closedPort }),
  sidecar('sidecar-ends', 'echo shipped everything'),
  sidecar('sidecar-without-program', '', { command: ['log-shipper'] }),
  sidecar('sidecar-not-executable', '', { command: ['/lib/x86_64-linux-gnu'] }),
  sidecar('shell-without-program', 'log-shipper'),
  // sed waits for the end of the line, and keeps all that it has read.
  sidecar('sidecar-out-of-memory', 'exec sed -n p /dev/zero', memory('24Mi')),
  init('init-fails', 'echo the seed file is damaged; exit 5'),
  server('unknown-argument', 'args', { args: ['serve', '--threads', '8'] }),
  server(
    'mount-hides-program',
    'extraVolumeMounts',
    volume({ emptyDir: {} }, { mountPath: '/opt' }),
  ),
  server(
    'file-onto-directory',
    'extraVolumeMounts[0]',
    volume(
      { downwardAPI: { items: [{ path: 'name', fieldRef: { fieldPath: 'metadata.name' } }] } },
      { mountPath: '/usr/lib', subPath: 'name' },
    ),
  ),
  // The kubelet makes a directory for a subPath that the volume lacks.
  server(
    'bad-sub-path',
    'extraVolumeMounts[0]',
    volume({ emptyDir: {} }, { mountPath: '/bin/tar', subPath: 'tar' }),
  ),
  server('little-memory', 'resources.limits.memory', memory('3Mi')),
  { ...server('tiny-memory', 'resources.limits.memory', memory('512Ki')), check: 'XV-310' },
  init('init-as-root', 'echo seeded', { securityContext: { runAsUser: 0 } }),
  { ...init('init-waits', `echo waiting for the queue; ${stayUp}`), waits: true },
  server('server-as-root', 'securityContext.runAsUser', { securityContext: { runAsUser: 0 } }),
  {
    ...server('readiness-fails', 'args', {
      args: ['serve', '--port', '8181'],
      startupProbe: { enabled: false },
      livenessProbe: { enabled: false },
    }),
    waits: true,
  },
  { ...sidecar('sidecar-not-ready', stayUp, { readinessProbe: closedPort }), waits: true },
  {
    ...server('config-map-missing', 'extraEnvFrom[0]', {
      extraEnvFrom: [{ configMapRef: { name: 'flow-settings' } }],
    }),
    check: 'XV-202',
  },
  {
    name: 'secret-missing',
    values: volume({ secret: { secretName: 'flow-keys' } }),
    check: 'XV-202',
    path: 'extraVolumes[0]',
  },
  {
    name: 'host-path-missing',
    values: volume({ hostPath: { path: '/srv/absent-flows', type: 'Directory' } }),
    path: 'extraVolumes[0]',
  },
  {
    name: 'runtime-handler-missing',
    values: { runtimeClassName: 'sandboxed' },
    path: 'runtimeClassName',
    objects: [
      {
        apiVersion: 'node.k8s.io/v1',
        kind: 'RuntimeClass',
        metadata: { name: 'sandboxed' },
        handler: 'runsc',
      },
    ],
  },
  {
    name: 'unsafe-sysctl',
    values: { podSecurityContext: { sysctls: [{ name: 'kernel.msgmax', value: '65536' }] } },
    path: 'podSecurityContext.sysctls',
  },
];

/** What the API server and the kubelet told about a pod at one time. */
export interface Moment {
  /** Since the pod's creation. */
  readonly seconds: number;
  readonly status: Tree;
  readonly events: readonly Tree[];
  /** By container. A log that is empty, or that the kubelet does not have, is absent. */
  readonly logs: Readonly<Record<string, { current?: string; previous?: string }>>;
}

/** See test/fixtures/slips/README.md. */
export interface SlipRecording {
  readonly values: Tree;
  readonly metadata: Tree;
  readonly spec: Tree;
  readonly moments: readonly Moment[];
}

export const slipFile = (name: string): string =>
  join(import.meta.dirname, `../fixtures/slips/${name}.json`);

export async function readSlip(name: string): Promise<SlipRecording> {
  return JSON.parse(await readFile(slipFile(name), 'utf8'));
}
