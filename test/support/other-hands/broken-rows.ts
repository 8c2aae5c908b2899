import { addApiKey, create, editPort, patchSpec, remove, scale, scaleAs } from './hands.ts';
import { fails, type Row, warns } from './row.ts';
import type { Stage } from './stage.ts';

const noReplicas = fails(/\b(0|zero|no) (replicas|pods)|scaled to (0|zero)/i);

const scaledToZero = {
  name: 'the Deployment is scaled to zero',
  release: 'two',
  change: (stage) => scale(stage, 'deployment/xerv', 0),
  status: noReplicas,
} satisfies Row;

const replicas: readonly Row[] = [
  scaledToZero,
  // This editor may not read ScaledObjects, and one of them could excuse the zero.
  { ...scaledToZero, user: 'editor', status: warns(/scaled to zero.*cannot be read/s) },
  // An HPA never scales up from zero.
  {
    ...scaledToZero,
    name: 'the Deployment of an HPA is scaled to zero',
    prepare: () => ({ autoscaling: { enabled: true, minReplicas: 2, maxReplicas: 4 } }),
  },
  {
    ...scaledToZero,
    name: 'a nightly downscaler stops the pods',
    change: async (stage) => {
      await stage.kubectl('annotate', 'deployment/xerv', 'downscaler/original-replicas=2');
      await scaleAs(stage, 'kube-downscaler', 0);
    },
  },
  {
    name: 'the StatefulSet is scaled below the majority',
    release: 'Raft',
    change: (stage) => scale(stage, 'statefulset/xerv', 1),
    status: fails(/majority/),
  },
];

const addIngressClass = (stage: Stage) =>
  create(stage, {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'IngressClass',
    metadata: { name: stage.namespace },
    spec: { controller: 'traefik.io/ingress-controller' },
  });

const paths: readonly Row[] = [
  {
    name: 'the selector of the Service gets another label',
    release: 'two',
    change: (stage) => patchSpec(stage, 'service/xerv', { selector: { track: 'blue' } }),
    status: fails(/Service xerv.*select/s),
  },
  {
    name: 'the targetPort of the Service is changed',
    release: 'two',
    change: (stage) => editPort(stage, 'targetPort', 81),
    status: warns(/XV-907.*targetPort.*81/s),
    isInGate: true,
  },
  {
    name: 'the Service is deleted',
    release: 'two',
    change: (stage) => remove(stage, 'service/xerv'),
    status: fails(/Missing.*Service xerv/),
  },
  {
    name: 'a NetworkPolicy denies all ingress',
    release: 'two',
    change: (stage) =>
      create(stage, {
        apiVersion: 'networking.k8s.io/v1',
        kind: 'NetworkPolicy',
        metadata: { name: 'deny' },
        spec: { podSelector: {}, policyTypes: ['Ingress'] },
      }),
    status: warns(/XV-715.*NetworkPolicy deny/, {
      fillsIn: (command, { namespace }) => command.replace('NAMESPACE', namespace),
    }),
  },
  {
    name: 'the IngressClass is deleted',
    release: 'two',
    prepare: async (stage) => {
      await addIngressClass(stage);
      const hosts = [{ host: 'flows.test', paths: [{ path: '/', pathType: 'Prefix' }] }];
      return {
        ...(await addApiKey(stage)),
        ingress: { enabled: true, className: stage.namespace, hosts },
      };
    },
    change: (stage) => remove(stage, `ingressclass/${stage.namespace}`),
    status: warns(/XV-702.*no IngressClass/, { chooses: /^kubectl/, byHand: addIngressClass }),
  },
];

/** Changes after which XERV serves nobody, although no pod fails. */
export const brokenRows: readonly Row[] = [...replicas, ...paths];
