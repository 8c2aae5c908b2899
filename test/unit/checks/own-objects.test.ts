import { expect, test } from 'vitest';
import { describeRemedy } from '../../../src/checks/describe-remedy.ts';
import type { CheckId, Finding } from '../../../src/checks/types.ts';
import type { ManifestObject } from '../../../src/cluster/objects/manifest.ts';
import { findingProblems } from '../../../src/plan/findings/finding-problems.ts';
import { withoutValueFixes } from '../../../src/plan/findings/without-values.ts';
import type { Tree } from '../../../src/values/tree.ts';
import { hpaValues } from '../../support/check-facts.ts';
import { type CheckSituation, runCheck, statusesOf } from '../../support/check-input.ts';
import { identified } from '../../support/identified.ts';
import { makeWorkload } from '../../support/workloads.ts';

const object = (apiVersion: string, kind: string, name: string, rest = {}, metadata = {}) => ({
  apiVersion,
  kind,
  metadata: { name, labels: {}, annotations: {}, ...metadata },
  ...rest,
});
const externalSecret = (name: string, target = {}) =>
  object('external-secrets.io/v1', 'ExternalSecret', name, { spec: { target } });
const certificate = object('cert-manager.io/v1', 'Certificate', 'api', {
  spec: { secretName: 'login' },
});
const ingress = (annotations = {}) =>
  object(
    'networking.k8s.io/v1',
    'Ingress',
    'xerv',
    { spec: { tls: [{ secretName: 'login' }] } },
    { annotations },
  );
const job = object('batch/v1', 'Job', 'prepare', {
  spec: { template: { spec: { containers: [{ args: ['kubectl create secret generic login'] }] } } },
});

const reading = (reference: Tree) =>
  makeWorkload({ pod: { containers: [{ name: 'xerv', ...reference }] } });
const needsSecret = {
  objects: [reading({ envFrom: [{ secretRef: { name: 'login' } }] })],
  answers: {},
};
const needsKey = {
  objects: [
    reading({ env: [{ name: 'A', valueFrom: { secretKeyRef: { name: 'login', key: 'a' } } }] }),
  ],
  answers: { '/secrets/login': { data: {} } },
};
const needsRedis = {
  values: { dispatch: { backend: 'redis', redis: { url: 'redis://queue-master:6379' } } },
  answers: {},
};
const wrongUrl = {
  values: { dispatch: { backend: 'redis', redis: { existingSecret: 'login' } } },
  answers: { '/secrets/login': { metadata: { name: 'login' }, data: { url: 'eA==' } } },
};
const noSecret = { secrets: { login: { exists: false, type: '', keys: [] } } };
const needsPullSecret = {
  objects: [makeWorkload()],
  values: { imagePullSecrets: [{ name: 'login' }] },
  facts: { ...noSecret, nodes: { total: 0, seen: [], complete: true } },
};
const needsClass = {
  objects: [object('v1', 'PersistentVolumeClaim', 'data', { spec: { storageClassName: 'fast' } })],
  answers: {
    '/storageclasses': { metadata: {}, items: [] },
    '/persistentvolumes': { metadata: {}, items: [] },
  },
};
const storageClass = (provisioner: string) =>
  object('storage.k8s.io/v1', 'StorageClass', 'fast', { provisioner });
const needsCollector = {
  values: { monitoring: { tracing: { enabled: true, endpoint: 'http://otel-collector:4317' } } },
  facts: { services: { 'xerv/otel-collector': { exists: false, ports: [], readyEndpoints: 0 } } },
};
const refused = (name: string, reason: string, message: string): CheckSituation => ({
  answers: {},
  facts: {
    quotas: [],
    dryRun: [
      { ...identified(name), outcome: 'refused', reason, message, warnings: [], elsewhere: false },
    ],
  },
});
const limitRange = object('v1', 'LimitRange', 'usual', {
  spec: { limits: [{ type: 'Container', defaultRequest: { cpu: '100m', memory: '1Gi' } }] },
});
const tightRange = object('v1', 'LimitRange', 'tight', {
  spec: { limits: [{ type: 'Container', min: { cpu: '64' } }] },
});
const quota = object('v1', 'ResourceQuota', 'team', { spec: { hard: { pods: 5 } } });
const namespace = { exists: true, terminating: false, conditions: [], labels: {} };

/** The check, what the release adds, the situation, and the results without and with the addition. */
type Row = readonly [CheckId, string, CheckSituation, readonly ManifestObject[], string, string];

// biome-ignore format: a table
const table: readonly Row[] = [
  ['XV-202', 'an ExternalSecret', needsSecret, [externalSecret('login')], 'fail', 'warn'],
  ['XV-202', 'its target', needsSecret, [externalSecret('a', { name: 'login' })], 'fail', 'warn'],
  ['XV-202', 'another target', needsSecret, [externalSecret('login', { name: 'a' })], 'fail', 'fail'],
  ['XV-202', 'a new key', needsKey, [externalSecret('login')], 'fail', 'warn'],
  ['XV-202', 'a SealedSecret', needsSecret, [object('bitnami.com/v1alpha1', 'SealedSecret', 'login')], 'fail', 'warn'],
  ['XV-202', 'a Certificate', needsSecret, [certificate], 'fail', 'warn'],
  ['XV-202', 'an Ingress with an issuer', needsSecret, [ingress({ 'cert-manager.io/issuer': 'a' })], 'fail', 'warn'],
  ['XV-202', 'an Ingress without one', needsSecret, [ingress()], 'fail', 'fail'],
  ['XV-202', 'a Service on OpenShift', needsSecret, [object('v1', 'Service', 'xerv', {}, { annotations: { 'service.beta.openshift.io/serving-cert-secret-name': 'login' } })], 'fail', 'warn'],
  ['XV-202', 'an unknown kind that names it', needsSecret, [object('secrets.hashicorp.com/v1beta1', 'VaultStaticSecret', 'a', { spec: { destination: { name: 'login' } } })], 'fail', 'warn'],
  ['XV-202', 'a kind that only reads it', needsSecret, [object('keda.sh/v1alpha1', 'TriggerAuthentication', 'login')], 'fail', 'fail'],
  ['XV-202', 'a Job', needsSecret, [job], 'fail', 'warn'],
  ['XV-201', 'an operator’s resource', needsRedis, [object('redis.redis.opstreelabs.in/v1beta2', 'RedisReplication', 'queue')], 'fail', 'warn'],
  ['XV-201', 'one of another name', needsRedis, [object('dragonflydb.io/v1alpha1', 'Dragonfly', 'cache')], 'fail', 'fail'],
  ['XV-201', 'one in another namespace', needsRedis, [object('dragonflydb.io/v1alpha1', 'Dragonfly', 'queue', {}, { namespace: 'other' })], 'fail', 'fail'],
  ['XV-201', 'an ExternalSecret of that name', needsRedis, [externalSecret('queue')], 'fail', 'fail'],
  ['XV-201', 'an ExternalSecret that rewrites the URL', wrongUrl, [externalSecret('login')], 'fail', 'warn'],
  ['XV-201', 'a URL that is still to come', { ...wrongUrl, answers: {} }, [externalSecret('login')], 'pass', 'skip'],
  ['XV-810', 'a pull secret', needsPullSecret, [externalSecret('login')], 'skip fail skip', 'skip warn skip'],
  ['XV-301', 'a StorageClass', needsClass, [storageClass('rancher.io/local-path')], 'fail', 'pass'],
  ['XV-301', 'one without its driver', needsClass, [storageClass('nfs.csi.k8s.io')], 'fail', 'fail'],
  ['XV-301', 'one with its driver', needsClass, [storageClass('nfs.csi.k8s.io'), object('storage.k8s.io/v1', 'CSIDriver', 'nfs.csi.k8s.io')], 'fail', 'pass'],
  ['XV-301', 'a PersistentVolume', needsClass, [object('v1', 'PersistentVolume', 'a', { spec: { storageClassName: 'fast' } })], 'fail', 'pass'],
  ['XV-612', 'a Service', needsCollector, [object('v1', 'Service', 'otel-collector')], 'warn', 'pass'],
  ['XV-702', 'an IngressClass', { objects: [ingress()], values: { ingress: { enabled: true, className: 'own' } }, facts: { ingressClasses: [] } }, [object('networking.k8s.io/v1', 'IngressClass', 'own', { spec: { controller: 'traefik.io/ingress-controller' } })], 'warn', 'pass'],
  ['XV-703', 'a Certificate', { objects: [ingress()], values: { ingress: { tls: [{ secretName: 'login' }] } }, facts: noSecret }, [certificate], 'warn', 'pass'],
  ['XV-704', 'a Gateway', { values: { httpRoute: { enabled: true, parentRefs: [{ name: 'own' }] } }, facts: { gateways: { served: true, gateways: [], classes: [{ name: 'eg', controller: 'envoy', accepted: true }] } } }, [object('gateway.networking.k8s.io/v1', 'Gateway', 'own', { spec: { gatewayClassName: 'eg', listeners: [{ name: 'http', port: 80, protocol: 'HTTP' }] } })], 'warn', 'pass'],
  ['XV-102', 'a PriorityClass', refused('Pod/xerv-*', 'admission', 'no PriorityClass with name high was found'), [object('scheduling.k8s.io/v1', 'PriorityClass', 'high')], 'fail', 'unknown'],
  ['XV-102', 'another PriorityClass', refused('Pod/xerv-*', 'admission', 'no PriorityClass with name high was found'), [object('scheduling.k8s.io/v1', 'PriorityClass', 'low')], 'fail', 'fail'],
  ['XV-102', 'a RuntimeClass', refused('Pod/xerv-*', 'admission', 'pod rejected: RuntimeClass "gvisor" not found'), [object('node.k8s.io/v1', 'RuntimeClass', 'gvisor')], 'fail', 'unknown'],
  ['XV-102', 'a ServiceAccount', refused('Pod/once', 'admission', 'serviceaccount "own" not found'), [object('v1', 'ServiceAccount', 'own')], 'fail', 'unknown'],
  ['XV-102', 'a Namespace', refused('ConfigMap/a', 'namespace-missing', 'namespaces "more" not found'), [object('v1', 'Namespace', 'more')], 'fail', 'unknown'],
  ['XV-102', 'a Role', refused('RoleBinding/a', 'not-served', 'rolebindings.rbac.authorization.k8s.io "reader" not found'), [object('rbac.authorization.k8s.io/v1', 'Role', 'reader')], 'fail', 'unknown'],
  ['XV-104', 'a higher quota', refused('Pod/xerv-*', 'quota', 'pods "a" is forbidden: exceeded quota: team, requested: pods=1'), [quota], 'fail', 'pass'],
  ['XV-803', 'a new LimitRange beside running pods', { objects: [makeWorkload()], live: {}, facts: { namespace, limitRanges: [] } }, [tightRange], 'pass', 'warn'],
  ['XV-802', 'a higher quota', { objects: [makeWorkload({ replicas: 3 })], facts: { namespace, limitRanges: [], quotas: [{ name: 'team', hard: { pods: '1' }, used: { pods: '0' }, scopes: [] }] } }, [quota], 'fail', 'pass'],
  ['XV-802', 'a lower quota', { objects: [makeWorkload({ replicas: 6 })], facts: { namespace, limitRanges: [], quotas: [{ name: 'team', hard: { pods: '9' }, used: { pods: '0' }, scopes: [] }] } }, [quota], 'pass', 'pass'],
  ['XV-404', 'a LimitRange with defaults', { objects: [makeWorkload({ requests: {} })], values: hpaValues(), facts: { namespace, limitRanges: [] } }, [limitRange], 'fail', 'pass'],
];

test.each(table)(
  '%s counts the release’s own objects: %s gives $4 without them, and $5 with them',
  async (id, _, situation, added, ...expected) => {
    const objects = [...(situation.objects ?? []), ...added];
    const results = [
      await statusesOf(id, situation),
      await statusesOf(id, { ...situation, objects }),
    ];
    expect(results.map((statuses) => statuses.join(' '))).toEqual(expected);
  },
);

test('a warning names the object that should create what is missing', async () => {
  const objects = [...needsSecret.objects, externalSecret('vault', { name: 'login' })];
  expect(await runCheck('XV-202', { ...needsSecret, objects })).toMatchObject([
    {
      message: 'Secret login does not exist yet. The release’s ExternalSecret vault may create it.',
      remedies: [
        {
          command: expect.stringContaining(
            '-n xerv describe externalsecret.external-secrets.io vault',
          ),
        },
      ],
    },
  ]);
});

test.each<[CheckId, CheckSituation]>([
  ['XV-201', needsRedis],
  ['XV-202', needsSecret],
  ['XV-301', needsClass],
  ['XV-810', needsPullSecret],
])(
  '%s shows how to continue if the object comes later, also in a rollback',
  async (check, situation) => {
    const checkResult = (await runCheck(check, situation)).find(({ status }) => status === 'fail');
    const flag = `--skip-check ${check}=later`;
    expect(checkResult?.remedies?.flatMap((one) => describeRemedy(one))).toContain(`  ${flag}`);
    expect(
      findingProblems([withoutValueFixes({ ...checkResult, check } as Finding)])[0]?.next,
    ).toContain(flag);
  },
);
