import {
  addApiKey,
  addPriorityClass,
  addRuntimeClass,
  cordonFirstPodsNode,
  editTemplate,
  labelNamespace,
  labelNodes,
  leaveWebhook,
  limitMemory,
  remove,
  requireLabel,
  restrictPods,
  setQuota,
  taintNodes,
  untilRefused,
} from './hands.ts';
import { addRevisions, removeRevision, revisionOf, untilInjects } from './istio.ts';
import { untilSettled } from './observe.ts';
import { all, type Row, refuses, runs, stalls } from './row.ts';

const deletedClaims = {
  name: 'the PVCs are being deleted',
  change: (stage) => remove(stage, 'pvc', '--all'),
  cells: all(refuses('XV-312')),
} satisfies Partial<Row>;

const volumes: readonly Row[] = [
  { ...deletedClaims, release: 'one', skipped: ['restart', 'volume lost'], isInGate: true },
  { ...deletedClaims, release: 'one', user: 'editor', skipped: ['upgrade', 'volume lost'] },
  { ...deletedClaims, release: 'Raft', skipped: ['rollback', 'volume lost'] },
];

const podSecurity = {
  name: 'Pod Security forbids a plain sidecar',
  release: 'one',
  prepare: () => ({ extraContainers: [{ name: 'shipper', image: 'shipper:1' }] }),
  change: async (stage) => {
    await restrictPods(stage);
    await untilRefused(stage, /PodSecurity/);
  },
  cells: all(refuses('XV-103')),
} satisfies Row;

const deadWebhook = {
  name: 'a webhook for pods has no backend',
  release: 'one',
  change: async (stage) => {
    await leaveWebhook(stage, 'Fail');
    await untilRefused(stage, /failed calling webhook/);
  },
  cells: all(refuses('XV-107')),
  skipped: ['restart', 'pod refused'],
} satisfies Row;

const admission: readonly Row[] = [
  { ...podSecurity, skipped: ['rollback', 'pod refused'], isInGate: true },
  { ...podSecurity, user: 'editor', skipped: ['restart', 'pod refused'] },
  deadWebhook,
  // The editor may not list webhooks, so only the dry run shows this one.
  { ...deadWebhook, user: 'editor', cells: all(refuses('XV-102', 'XV-107')) },
  {
    name: 'a LimitRange allows less memory',
    release: 'Raft',
    change: async (stage) => {
      await limitMemory(stage, '200Mi');
      await untilRefused(stage, /maximum memory/);
    },
    cells: all(refuses('XV-803')),
    skipped: ['restart', 'pod refused'],
  },
  {
    name: 'a quota allows fewer pods than run',
    release: 'Raft',
    change: (stage) => setQuota(stage, { pods: '2' }),
    cells: all(refuses('XV-104', 'XV-802')),
    skipped: ['restart', 'pod refused'],
  },
  {
    name: 'a quota wants a limit that the pod lacks',
    release: 'one',
    change: async (stage) => {
      await setQuota(stage, { 'limits.cpu': '10' });
      await untilRefused(stage, /must specify/);
    },
    prepare: podSecurity.prepare,
    cells: all(refuses('XV-104', 'XV-802')),
    skipped: ['upgrade', 'pod refused'],
  },
  {
    name: 'an admission policy wants a label',
    release: 'Raft',
    change: async (stage) => {
      await requireLabel(stage, 'Deny');
      await untilRefused(stage, /Name your team/);
    },
    cells: all(refuses('XV-102')),
    skipped: ['restart', 'pod refused'],
  },
  {
    name: 'the PriorityClass is deleted',
    release: 'one',
    prepare: addPriorityClass,
    change: async (stage) => {
      await remove(stage, `priorityclass/${stage.namespace}`);
      await untilRefused(stage, /no PriorityClass/);
    },
    cells: all(refuses('XV-102', 'XV-202')),
    skipped: ['restart', 'pod refused'],
  },
  {
    name: 'the RuntimeClass is deleted',
    release: 'one',
    prepare: addRuntimeClass,
    change: async (stage) => {
      await remove(stage, `runtimeclass/${stage.namespace}`);
      await untilRefused(stage, /RuntimeClass/);
    },
    cells: all(refuses('XV-102', 'XV-202')),
    skipped: ['rollback', 'pod refused'],
  },
];

const cordonAll: Row['change'] = ({ kubectl, nodes }) => kubectl('cordon', nodes);

const needFastDisk: Row['prepare'] = async (stage) => {
  await labelNodes(stage, 'disk=fast');
  return { nodeSelector: { disk: 'fast' } };
};

const nodes: readonly Row[] = [
  {
    name: 'all nodes are cordoned',
    release: 'one',
    change: cordonAll,
    cells: all(refuses('XV-801')),
    skipped: ['restart', 'pod without a node'],
    isInGate: true,
  },
  // The old pods would stay, but a rollout that can never finish is refused as well.
  {
    name: 'all nodes are cordoned',
    release: 'two',
    change: cordonAll,
    cells: all(refuses('XV-801')),
  },
  {
    name: 'all nodes get a taint',
    release: 'Raft',
    change: (stage) => taintNodes(stage, 'dedicated=batch:NoSchedule'),
    cells: all(refuses('XV-801')),
    skipped: ['rollback', 'pod without a node'],
  },
  {
    name: 'the nodes lose the label that the pod selects',
    release: 'one',
    prepare: needFastDisk,
    change: (stage) => labelNodes(stage, 'disk-'),
    cells: all(refuses('XV-801')),
    skipped: ['upgrade', 'pod without a node'],
  },
  {
    name: 'the only node in the zone of the volume is cordoned',
    release: 'one',
    nodes: 2,
    prepare: () => ({ persistence: { storageClass: 'fast-ssd' } }),
    change: cordonFirstPodsNode,
    cells: all(refuses('XV-801')),
    skipped: ['restart', 'pod without a node'],
  },
];

const references: readonly Row[] = [
  {
    name: 'the ServiceAccount of the release is deleted',
    release: 'one',
    change: async (stage) => {
      await remove(stage, 'serviceaccount/xerv');
      await untilRefused(stage, /service ?account/);
    },
    cells: { restart: refuses('XV-102', 'XV-202'), rollback: runs, upgrade: runs },
    skipped: ['restart', 'pod refused'],
  },
  {
    name: 'the ServiceAccount of the user is deleted',
    release: 'one',
    prepare: async ({ kubectl }) => {
      await kubectl('create', 'serviceaccount', 'mine');
      return { serviceAccount: { create: false, name: 'mine' } };
    },
    change: async (stage) => {
      await remove(stage, 'serviceaccount/mine');
      await untilRefused(stage, /service ?account/);
    },
    cells: all(refuses('XV-102', 'XV-202')),
    skipped: ['restart', 'pod refused'],
    needsOwner: true,
  },
  // The simulated nodes mount no ConfigMap, so they cannot show this harm.
  {
    name: 'the ConfigMap of the release is deleted',
    release: 'Raft',
    change: (stage) => remove(stage, 'configmap', '--selector=app.kubernetes.io/instance=xerv'),
    cells: { restart: refuses('XV-202'), rollback: runs, upgrade: runs },
  },
  {
    name: 'the Secret of the user is deleted',
    release: 'one',
    prepare: addApiKey,
    change: (stage) => remove(stage, 'secret/mine'),
    cells: all(refuses('XV-202')),
    skipped: ['restart', 'container cannot start'],
    needsOwner: true,
  },
  {
    name: 'the Secret of the user loses its key',
    release: 'Raft',
    prepare: addApiKey,
    change: ({ kubectl }) => kubectl('patch', 'secret/mine', '--patch={"data":{"api-key":null}}'),
    cells: all(refuses('XV-202')),
    skipped: ['rollback', 'container cannot start'],
    needsOwner: true,
  },
];

const removedRevision = {
  name: 'the revision of Istio is removed',
  prepare: addRevisions,
  change: (stage) => removeRevision(stage, 'old'),
  cells: all(refuses('XV-502')),
} satisfies Partial<Row>;

const mesh: readonly Row[] = [
  { ...removedRevision, release: 'one', skipped: ['rollback', 'proxy lost'] },
  // A pod without its proxy becomes ready, so even a rollout that starts it first loses the old pods.
  { ...removedRevision, release: 'two', skipped: ['restart', 'proxy lost'] },
  {
    name: 'the namespace disables the injection',
    release: 'one',
    prepare: addRevisions,
    change: async (stage) => {
      await labelNamespace(stage, 'istio-injection=disabled');
      await untilInjects(stage, 'old', false);
    },
    cells: all(refuses('XV-502')),
    skipped: ['restart', 'proxy lost'],
  },
];

const overwrite = ['--manual-changes=overwrite'];

/** A restart keeps manual changes, so it must judge the live template instead of helm's record. */
const templates: readonly Row[] = [
  {
    name: 'a template is broken by hand under OnDelete',
    release: 'Raft',
    change: async (stage) => {
      const strategy = { updateStrategy: { type: 'OnDelete', rollingUpdate: null } };
      await stage.kubectl('patch', 'statefulset/xerv', '-p', JSON.stringify({ spec: strategy }));
      await editTemplate(stage, 'statefulset/xerv', { spec: { nodeSelector: { disk: 'none' } } });
    },
    cells: { restart: refuses('XV-801'), rollback: refuses('XV-907'), upgrade: refuses('XV-907') },
    skipped: ['restart', 'pod without a node'],
  },
  {
    name: 'a template is broken by hand while the Deployment is paused',
    release: 'one',
    change: async (stage) => {
      await stage.kubectl('patch', 'deployment/xerv', '--patch={"spec":{"paused":true}}');
      await editTemplate(stage, 'deployment/xerv', { spec: { priorityClassName: 'none' } });
    },
    cells: { restart: refuses(), rollback: stalls, upgrade: stalls },
  },
  {
    name: 'a template is repaired by hand after the nodes got another label',
    release: 'one',
    prepare: needFastDisk,
    change: async (stage) => {
      await labelNodes(stage, 'disk=nvme');
      await editTemplate(stage, 'deployment/xerv', { spec: { nodeSelector: { disk: 'nvme' } } });
      await untilSettled(stage);
    },
    flags: overwrite,
    cells: { restart: runs, rollback: refuses('XV-801'), upgrade: refuses('XV-801') },
    skipped: ['rollback', 'pod without a node'],
  },
  {
    name: 'a template is moved by hand to the next revision of Istio',
    release: 'one',
    prepare: addRevisions,
    change: async (stage) => {
      const labels = { 'istio.io/rev': revisionOf(stage, 'new') };
      await editTemplate(stage, 'deployment/xerv', { metadata: { labels } });
      await untilSettled(stage);
      await removeRevision(stage, 'old');
    },
    flags: overwrite,
    cells: { restart: runs, rollback: refuses('XV-502'), upgrade: refuses('XV-502') },
    skipped: ['upgrade', 'proxy lost'],
  },
];

/** Changes that leave the running pods alone, and are fatal to the next one. */
export const doomedRows: readonly Row[] = [
  ...volumes,
  ...admission,
  ...nodes,
  ...references,
  ...mesh,
  ...templates,
];
