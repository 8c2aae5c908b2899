import {
  addPriorityClass,
  addSecret,
  cordonFirstPodsNode,
  leaveWebhook,
  limitMemory,
  occupyNode,
  remove,
  requireLabel,
  restrictPods,
  runOwn,
  scale,
  scaleAs,
  setQuota,
  taintNodes,
} from './hands.ts';
import { addRevisions, removeRevision } from './istio.ts';
import { withKeda } from './keda.ts';
import { untilSettled } from './observe.ts';
import { all, calm, type Row, runs, warns } from './row.ts';
import { nodeCpus } from './stage.ts';

const oneCpu = { resources: { requests: { cpu: '1' } } };
const bundledPassword = 'xerv-bundled-redis';

const changes: readonly (Omit<Row, 'status'> & Partial<Row>)[] = [
  {
    name: 'someone restarts the pods, and labels and annotates the objects',
    release: 'two',
    change: async (stage) => {
      const objects = ['deployment/xerv', 'service/xerv'];
      await stage.kubectl('label', ...objects, 'cost-center=42', '--overwrite');
      await stage.kubectl('annotate', ...objects, 'owner=platform', '--overwrite');
      await stage.kubectl('rollout', 'restart', 'deployment/xerv');
      await untilSettled(stage);
    },
  },
  {
    name: 'the autoscaler adds a replica',
    release: 'two',
    prepare: () => ({ autoscaling: { enabled: true, minReplicas: 2, maxReplicas: 4 } }),
    flags: ['--skip-check=XV-410=this cluster has no metrics'],
    // Without metrics the autoscaler rests, so this writes what it would.
    change: (stage) => scaleAs(stage, 'kube-controller-manager', 3),
  },
  {
    name: 'the node of one member is cordoned, and others have room',
    release: 'Raft',
    change: cordonFirstPodsNode,
  },
  {
    name: 'a LimitRange fits, and a quota allows exactly the members',
    release: 'Raft',
    change: async (stage) => {
      await limitMemory(stage, '2Gi');
      await setQuota(stage, { pods: '3' });
    },
  },
  {
    name: 'new rules admit the pod, only warn, or may fail',
    release: 'one',
    prepare: () => ({ tolerations: [{ key: 'dedicated', operator: 'Exists' }] }),
    change: async (stage) => {
      await restrictPods(stage);
      await requireLabel(stage, 'Warn');
      await leaveWebhook(stage, 'Ignore');
      await taintNodes(stage, 'dedicated=xerv:NoSchedule');
      await taintNodes(stage, 'draining=soon:PreferNoSchedule');
    },
  },
  {
    name: 'the node and the quota are full until the old pod stops',
    release: 'one',
    prepare: () => oneCpu,
    change: async (stage) => {
      await occupyNode(stage, nodeCpus - 1);
      await setQuota(stage, { pods: '2' });
    },
    isInGate: true,
  },
  {
    name: 'pods of a lower priority fill the node',
    release: 'two',
    prepare: async (stage) => ({ ...oneCpu, ...(await addPriorityClass(stage)) }),
    change: (stage) => occupyNode(stage, nodeCpus - 2),
  },
  {
    name: 'an optional Secret is deleted',
    release: 'one',
    prepare: async (stage) => {
      await addSecret(stage, 'mine', 'TOKEN');
      return { extraEnvFrom: [{ secretRef: { name: 'mine', optional: true } }] };
    },
    change: (stage) => remove(stage, 'secret/mine'),
  },
  {
    name: 'the password of the bundled Redis is deleted',
    release: 'two',
    prepare: async (stage) => {
      await addSecret(stage, bundledPassword, 'password');
      const bundled = { enabled: true };
      return { dispatch: { backend: 'redis', redis: { bundled }, nats: { url: '' } } };
    },
    change: (stage) => remove(stage, `secret/${bundledPassword}`),
    // The pods still use the old password, and the restart generates a new one.
    status: warns(/Secret xerv-bundled-redis was deleted/),
  },
  {
    name: 'another revision of Istio is removed',
    release: 'one',
    prepare: addRevisions,
    change: (stage) => removeRevision(stage, 'new'),
  },
];

const rows: readonly Row[] = [
  ...changes.map((change) => ({ status: calm, ...change, cells: all(runs) })),
  {
    name: 'a quota is full until the rollback removes replicas',
    release: 'two',
    secondValues: { replicaCount: 4 },
    change: (stage) => setQuota(stage, { pods: '4' }),
    status: calm,
    cells: { rollback: runs },
  },
];

/** The owner wants these, although they look like a fault or a drift. */
const wanted: readonly Omit<Row, 'status'>[] = [
  {
    name: 'the user upgrades to zero replicas',
    release: 'two',
    change: (stage) => runOwn(stage, 'upgrade', '--replicas=0', '--confirm=xerv'),
  },
  {
    name: 'KEDA is idle',
    release: 'two',
    prepare: () => withKeda(0),
    change: (stage) => scaleAs(stage, 'keda', 0),
  },
  {
    name: 'the user has kept a manual change',
    release: 'two',
    change: async (stage) => {
      await scale(stage, 'deployment/xerv', 3);
      await runOwn(stage, 'upgrade', '--manual-changes=keep');
    },
  },
];

/** Changes that must stop no command, whether or not the user may read the rest of the cluster. */
export const harmlessRows: readonly Row[] = [
  ...rows.flatMap(({ isInGate, ...row }): Row[] => [
    row,
    { ...row, user: 'editor', ...(isInGate && { isInGate }) },
  ]),
  ...wanted.map((row) => ({ ...row, status: calm })),
];
