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
  moveToNewClaims,
  remove,
  requireLabel,
  restrictPods,
  runOwn,
  setQuota,
  taintNodes,
  untilRefused,
} from './hands.ts';
import { addRevisions, removeRevision, revisionOf, untilInjects } from './istio.ts';
import { untilSettled } from './observe.ts';
import { all, fails, type Row, refuses, runs, stalls, warns } from './row.ts';

const deletedClaims = {
  name: 'the PVCs are being deleted',
  change: (stage) => remove(stage, 'pvc', '--all'),
  cells: all(refuses('XV-312')),
} satisfies Partial<Row>;

const savesData = (workload: string) =>
  fails(/PVCs? .* being deleted/, { byHand: (stage) => moveToNewClaims(stage, workload) });

const volumes: readonly Row[] = [
  {
    ...deletedClaims,
    release: 'one',
    status: savesData('deployment/xerv'),
    skipped: ['restart', 'volume lost'],
    isInGate: true,
  },
  {
    ...deletedClaims,
    release: 'one',
    user: 'editor',
    status: savesData('deployment/xerv'),
    skipped: ['upgrade', 'volume lost'],
  },
  {
    ...deletedClaims,
    release: 'Raft',
    status: savesData('statefulset/xerv'),
    skipped: ['rollback', 'volume lost'],
  },
];

const podSecurity = {
  name: 'Pod Security forbids a plain sidecar',
  release: 'one',
  prepare: () => ({ extraContainers: [{ name: 'shipper', image: 'shipper:1.0.0' }] }),
  change: async (stage) => {
    await restrictPods(stage);
    await untilRefused(stage, /PodSecurity/);
  },
  status: warns(/XV-103.*shipper/s, {
    byHand: (stage) => labelNamespace(stage, 'pod-security.kubernetes.io/enforce-'),
  }),
  cells: all(refuses('XV-103')),
} satisfies Row;

const deadWebhook = {
  name: 'a webhook for pods has no backend',
  release: 'one',
  change: async (stage) => {
    await leaveWebhook(stage, 'Fail');
    await untilRefused(stage, /failed calling webhook/);
  },
  status: warns(/XV-10[27].*webhook/is, {
    byHand: (stage) => remove(stage, `validatingwebhookconfiguration/${stage.namespace}`),
  }),
  cells: all(refuses('XV-107')),
  skipped: ['restart', 'pod refused'],
} satisfies Row;

const admission: readonly Row[] = [
  { ...podSecurity, skipped: ['rollback', 'pod refused'] },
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
    status: warns(/XV-803.*200Mi/s, { byHand: (stage) => remove(stage, 'limitrange/team') }),
    cells: all(refuses('XV-803')),
    skipped: ['restart', 'pod refused'],
  },
  {
    name: 'a quota allows fewer pods than run',
    release: 'Raft',
    change: (stage) => setQuota(stage, { pods: '2' }),
    status: warns(/XV-(104|802).*team/s, { byHand: (stage) => setQuota(stage, { pods: '3' }) }),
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
    status: warns(/XV-(104|802).*team/s, {
      byHand: (stage) => remove(stage, 'resourcequota/team'),
    }),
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
    status: warns(/XV-102.*Name your team/s, { byHand: (stage) => requireLabel(stage, 'Warn') }),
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
    status: warns(/XV-[12]02.*PriorityClass/s, { byHand: addPriorityClass }),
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
    status: warns(/XV-[12]02.*RuntimeClass/s, { byHand: addRuntimeClass }),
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
    status: warns(/XV-801.*cordon/s),
    cells: all(refuses('XV-801')),
    skipped: ['restart', 'pod without a node'],
    isInGate: true,
  },
  // The old pods would stay, but a rollout that can never finish is refused as well.
  {
    name: 'all nodes are cordoned',
    release: 'two',
    change: cordonAll,
    status: warns(/XV-801.*cordon/s),
    cells: all(refuses('XV-801')),
  },
  {
    name: 'all nodes get a taint',
    release: 'Raft',
    change: (stage) => taintNodes(stage, 'dedicated=batch:NoSchedule'),
    status: warns(/XV-801.*taint/s, { byHand: (stage) => taintNodes(stage, 'dedicated-') }),
    cells: all(refuses('XV-801')),
    skipped: ['rollback', 'pod without a node'],
  },
  {
    name: 'the nodes lose the label that the pod selects',
    release: 'one',
    prepare: needFastDisk,
    change: (stage) => labelNodes(stage, 'disk-'),
    status: warns(/XV-801.*disk=fast/s, {
      byHand: (stage) => labelNodes(stage, 'disk=fast'),
    }),
    cells: all(refuses('XV-801')),
    skipped: ['upgrade', 'pod without a node'],
  },
  {
    name: 'the only node in the zone of the volume is cordoned',
    release: 'one',
    nodes: 2,
    prepare: () => ({ persistence: { storageClass: 'fast-ssd' } }),
    change: cordonFirstPodsNode,
    status: warns(/XV-801.*cordon/s),
    cells: all(refuses('XV-801')),
    skipped: ['restart', 'pod without a node'],
  },
];

/** The pods may hold another key than the new Secret, so `status` then advises a restart. */
const restoresApiKey = warns(/Secret mine or its key api-key was deleted/, {
  byHand: async (stage) => {
    await remove(stage, 'secret/mine');
    await addApiKey(stage);
    await runOwn(stage, 'restart');
  },
});

const references: readonly Row[] = [
  {
    name: 'the ServiceAccount of the release is deleted',
    release: 'one',
    change: async (stage) => {
      await remove(stage, 'serviceaccount/xerv');
      await untilRefused(stage, /service ?account/);
    },
    status: fails(/Missing.*ServiceAccount xerv/),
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
    status: warns(/XV-[12]02.*mine/s, {
      byHand: ({ kubectl }) => kubectl('create', 'serviceaccount', 'mine'),
    }),
    cells: all(refuses('XV-102', 'XV-202')),
    skipped: ['restart', 'pod refused'],
    needsOwner: true,
  },
  // The simulated nodes mount no ConfigMap, so they cannot show this harm.
  {
    name: 'the ConfigMap of the release is deleted',
    release: 'Raft',
    change: (stage) => remove(stage, 'configmap', '--selector=app.kubernetes.io/instance=xerv'),
    status: fails(/Missing.*ConfigMap xerv/),
    cells: { restart: refuses('XV-202'), rollback: runs, upgrade: runs },
  },
  {
    name: 'the Secret of the user is deleted',
    release: 'one',
    prepare: addApiKey,
    change: (stage) => remove(stage, 'secret/mine'),
    status: restoresApiKey,
    cells: all(refuses('XV-202')),
    skipped: ['restart', 'container cannot start'],
    needsOwner: true,
  },
  {
    name: 'the Secret of the user loses its key',
    release: 'Raft',
    prepare: addApiKey,
    change: ({ kubectl }) => kubectl('patch', 'secret/mine', '--patch={"data":{"api-key":null}}'),
    status: restoresApiKey,
    cells: all(refuses('XV-202')),
    skipped: ['rollback', 'container cannot start'],
    needsOwner: true,
  },
];

const removedRevision = {
  name: 'the revision of Istio is removed',
  prepare: addRevisions,
  change: (stage) => removeRevision(stage, 'old'),
  // The advice may name the revision of another row, which ends with that row.
  status: warns(/XV-502.*no revision \S+-old/, {
    fillsIn: (command, stage) => command.replace(/(?<=revision=)\S+/, revisionOf(stage, 'new')),
  }),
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
    status: warns(/XV-502.*istio-injection/s),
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
    status: warns([/XV-801/, /XV-907.*nodeSelector/s, /3 pods run .* older settings/], {
      // Once the template is repaired, no pod is old.
      chooses: /^(?!.* restart\b)/,
    }),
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
    status: warns([], {
      headline: /paused/,
      byHand: async (stage) => {
        await editTemplate(stage, 'deployment/xerv', { spec: { priorityClassName: null } });
        await stage.kubectl('rollout', 'resume', 'deployment/xerv');
      },
    }),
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
    status: warns(/XV-907.*nvme/s),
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
    status: warns(/XV-907.*-new/s),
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
