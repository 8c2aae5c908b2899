import { expect, test } from 'vitest';
import { describeRefusedValues } from '../../../../src/checks/cluster/refused-values.ts';
import { toApiFailure } from '../../../../src/cluster/api/api-failure.ts';
import type { ManifestObject } from '../../../../src/cluster/objects/manifest.ts';
import { stackLayers } from '../../../../src/plan/input/stack-layers.ts';
import { parsePath, printPath } from '../../../../src/values/path.ts';
import { notePasswords } from '../../../../src/values/redact.ts';
import type { Tree } from '../../../../src/values/tree.ts';
import { checkInput, runCheck } from '../../../support/check-input.ts';
import { apiVersionOf, identified } from '../../../support/identified.ts';
import { namespace } from '../../../support/mesh-situations.ts';
import { expectNoSecret } from '../../../support/secrets.ts';

const mount = { name: 'mine', mountPath: '/mi.ne', subPath: '/a' };
const helper = {
  name: 'helper',
  image: 'helper',
  volumeMounts: [
    { name: 'a', subPath: 'a' },
    { name: 'B', subPath: '/b' },
  ],
  resources: { limits: { memory: '1GB' } },
};
const extraObject = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'mine' } };
const values: Tree = {
  extraVolumeMounts: [mount],
  extraVolumes: [{ name: 'a' }, { name: 'B' }],
  extraContainers: [helper],
  extraObjects: [extraObject],
  podLabels: { team: 'a b' },
  securityContext: { fsGroup: 2000, colour: 'red' },
  podSecurityContext: { privileged: false },
  runtimeClassName: 'nope',
  ingress: { hosts: ['192.0.2.10'] },
};

const template = {
  metadata: { labels: { team: 'a b' } },
  spec: {
    containers: [
      { name: 'xerv', volumeMounts: [{ name: 'tmp', mountPath: '/tmp' }, mount] },
      helper,
    ],
    volumes: [{ name: 'tmp' }, { name: 'a' }, { name: 'B' }],
  },
};
const object = (kind: string, name: string, spec: Tree, chart = 'xerv-0.9.0'): ManifestObject => ({
  apiVersion: apiVersionOf(kind),
  kind,
  metadata: { name, labels: { 'helm.sh/chart': chart }, annotations: {} },
  spec,
});
const objects = [
  object('Deployment', 'xerv', { template }),
  object('Deployment', 'other', { template }, 'other-1.0.0'),
  object('StatefulSet', 'raft', { template, volumeClaimTemplates: [{ metadata: {}, spec: {} }] }),
  object('Ingress', 'xerv', { rules: [{ host: '192.0.2.10' }] }),
  object('Service', 'xerv', { loadBalancerSourceRanges: ['all'] }),
  object('ConfigMap', 'mine', {}),
];

const answer = (name: string, reason: string, message: string) => ({
  ...identified(name),
  outcome: 'refused' as const,
  reason,
  message,
  warnings: [],
  elsewhere: false,
});
const invalid = (name: string, ...causes: [field: string, message: string][]) => ({
  ...answer(name, 'invalid', `${name.replace('/', ' "')}" is invalid: …`),
  causes: causes.map(([field, message]) => ({ field, message })),
});
const undeclared = (field: string) =>
  answer(
    'Deployment/xerv',
    'unknown-field',
    `failed to create typed patch object (xerv/xerv; apps/v1, Kind=Deployment): .spec.template.spec.${field}: field not declared in schema`,
  );
const undecoded = (reason: string, why: string) =>
  answer('Pod/xerv-*', reason, `Pod in version "v1" cannot be handled as a Pod: ${why}`);

const noVolume = ['containers[0].volumeMounts[1].name', 'Not found: "mine"'] as const;

test.each([
  {
    what: 'a workload and its pod',
    dryRun: [
      invalid('Deployment/xerv', [`spec.template.spec.${noVolume[0]}`, noVolume[1]]),
      invalid('Pod/xerv-*', [`spec.${noVolume[0]}`, noVolume[1]]),
    ],
    says: [/refuses extraVolumeMounts\[0\]\.name \(--set\): the pod has no valid volume/],
  },
  {
    what: 'mounts whose index Kubernetes leaves out',
    dryRun: [
      invalid(
        'Pod/xerv-*',
        ['spec.containers[0].volumeMounts.subPath', 'Invalid value: "/a": must be a relative path'],
        ['spec.containers[1].volumeMounts.subPath', 'Invalid value: "/b": must be a relative path'],
        ['spec.containers[1].volumeMounts.mountPropagation', 'Forbidden'],
      ),
    ],
    says: [
      /refuses extraVolumeMounts\[0\]\.subPath /,
      /\.volumeMounts\[1\]\.subPath /,
      /refuses extraContainers\[0\]\.volumeMounts /,
    ],
  },
  {
    what: 'a field that Kubernetes capitalises',
    dryRun: [invalid('Service/xerv', ['spec.LoadBalancerSourceRanges[0]', 'Invalid value: "all"'])],
    says: [/refuses service\.loadBalancerSourceRanges\[0\]/],
  },
  {
    what: 'an invalid volume, its mount, and a mount without a volume',
    dryRun: [
      invalid(
        'Pod/xerv-*',
        ['spec.volumes[2].name', 'Invalid value: "B": …'],
        ['spec.containers[1].volumeMounts[1].name', 'Not found: "B"'],
        [`spec.${noVolume[0]}`, noVolume[1]],
      ),
    ],
    says: [/refuses extraVolumes\[1\]\.name /, /refuses extraVolumeMounts\[0\]\.name /],
  },
  {
    what: 'a label',
    dryRun: [invalid('Deployment/xerv', ['spec.template.labels', 'Invalid value: "a b": …'])],
    says: [/refuses podLabels\.team /],
  },
  {
    what: 'a volume after the claim templates',
    dryRun: [invalid('StatefulSet/raft', ['spec.template.spec.volumes[3].name', 'Invalid value'])],
    says: [/refuses extraVolumes\[1\]\.name /],
  },
  {
    what: 'a key of the pod in the container, and a key of neither',
    dryRun: [
      undeclared('containers[name="xerv"].securityContext.colour'),
      undecoded(
        'unknown-field',
        'strict decoding error: unknown field "spec.containers[0].securityContext.colour", unknown field "spec.containers[0].securityContext.fsGroup"',
      ),
    ],
    says: [/securityContext\.colour .* no such field/, /fsGroup is a setting of the pod/],
    changes: [
      'securityContext.colour',
      'podSecurityContext.fsGroup=2000',
      'securityContext.fsGroup',
    ],
  },
  {
    what: 'a key of the container in the pod',
    dryRun: [undeclared('securityContext.privileged')],
    says: [/privileged is a setting of a container/],
    changes: ['securityContext.privileged=false', 'podSecurityContext.privileged'],
  },
  {
    what: 'a key in a list item',
    dryRun: [undeclared('containers[name="xerv"].volumeMounts[mountPath="/mi.ne"].mountPath')],
    says: [/refuses extraVolumeMounts\[0\]\.mountPath /],
  },
  {
    what: 'a wrong type',
    dryRun: [
      answer(
        'Deployment/xerv',
        'invalid',
        'failed to create typed patch object (xerv/xerv; apps/v1, Kind=Deployment): errors:\n  .spec.template.spec.containers[name="helper"].command: expected list, got &{sh}',
      ),
      undecoded('invalid', 'json: cannot unmarshal string into Go struct field'),
    ],
    says: [/refuses extraContainers\[0\]\.command /],
  },
  {
    what: 'a wrong amount',
    dryRun: [undecoded('invalid', 'quantities must match the regular expression')],
    says: [/refuses extraContainers\[0\]\.resources\.limits\.memory /],
  },
  {
    what: 'a missing class',
    dryRun: [answer('Pod/xerv-*', 'admission', 'pod rejected: RuntimeClass "nope" not found')],
    says: [/refuses runtimeClassName \(--set\): there is no RuntimeClass nope/],
    changes: ['runtimeClassName'],
  },
  {
    what: 'an IP address as the host',
    dryRun: [invalid('Ingress/xerv', ['spec.rules[0].host', 'Invalid value: "192.0.2.10": …'])],
    says: [/refuses ingress\.hosts\[0\] \(--set\): an IP address/],
    changes: ['ingress.hosts[0]="192.0.2.10.nip.io"', 'ingress.hosts=[]'],
  },
  {
    what: 'an extra object',
    dryRun: [invalid('ConfigMap/mine', ['data[a b]', 'Invalid value'])],
    says: [/refuses extraObjects\[0\]\.data\.a b /],
  },
  {
    what: 'a field without a value, beside one with a value',
    dryRun: [
      invalid('Deployment/xerv', ['spec.selector', 'Required'], ['spec.replicas', 'Invalid value']),
    ],
    says: [/refuses replicaCount\.$/, /^Deployment\/xerv: a field/],
  },
  {
    what: 'an object that the chart does not make',
    dryRun: [invalid('Deployment/other', ['spec.replicas', 'Invalid value'])],
    says: [/^Deployment\/other: a field/],
  },
  {
    what: 'a container that a webhook has put first',
    dryRun: [invalid('Pod/xerv-*', ['spec.containers[1].name', 'Invalid value: "Proxy": …'])],
    says: [/^Pod\/xerv-\*: a field/],
  },
])('XV-102 explains the refusal of $what', async ({ dryRun, says, changes = [] }) => {
  const results = await runCheck('XV-102', { values, objects, facts: { dryRun } });
  expect(results.map(({ message }) => message)).toEqual(
    says.map((pattern) => expect.stringMatching(pattern)),
  );
  const offered = results
    .flatMap(({ remedies = [] }) => remedies.flatMap((remedy) => remedy.changes ?? []))
    .map(
      ({ path, value }) =>
        printPath(path) + (value === undefined ? '' : `=${JSON.stringify(value)}`),
    );
  expect(offered).toEqual(changes);
});

test.each([
  { when: 'Linkerd injects', annotations: { 'linkerd.io/inject': 'enabled' }, says: 'A webhook' },
  { when: 'Istio injects', labels: { 'sidecar.istio.io/inject': 'true' }, says: 'A webhook' },
  {
    when: 'Vault injects',
    annotations: { 'vault.hashicorp.com/agent-inject': 'true' },
    says: 'A webhook',
  },
  {
    when: 'the namespace injects',
    ofNamespace: { 'istio-injection': 'enabled' },
    says: 'A webhook',
  },
  {
    when: 'the pod opts out',
    annotations: { 'linkerd.io/inject': 'disabled' },
    says: 'extraContainers[0]',
  },
])('XV-102 says $says about a container’s index if $when', async (row) => {
  const { labels = {}, annotations = {}, ofNamespace = {}, says } = row;
  const pod = { ...template, metadata: { labels, annotations } };
  const field = 'spec.containers[1].livenessProbe.successThreshold';
  const dryRun = [invalid('Pod/xerv-*', [field, 'Invalid value: 2: must be 1'])];
  const results = await runCheck('XV-102', {
    values,
    objects: [object('StatefulSet', 'xerv', { template: pod })],
    facts: { dryRun, namespace: namespace(ofNamespace) },
  });
  expect(results).toMatchObject([{ status: 'fail', message: expect.stringContaining(says) }]);
});

const limits = { memory: '128Mi' };
const request = 'spec.containers[0].resources.requests.memory';

test.each([
  {
    when: 'only the limit has changed',
    given: { ...values, resources: { limits } },
    field: request,
    says: 'With the change to resources.limits.memory (--set), the API server refuses resources.requests.memory.',
  },
  {
    when: 'the request has changed, too',
    given: { ...values, resources: { limits, requests: { memory: '3Gi' } } },
    field: request,
    says: 'The API server refuses resources.requests.memory (--set).',
  },
  {
    when: 'a changed item lacks a key',
    given: { ...values, extraContainers: [{ name: 'helper' }] },
    field: 'spec.containers[1].ports',
    says: 'The API server refuses extraContainers[0].ports (--set).',
  },
])('XV-102 names the changed value first if $when', async ({ given, field, says }) => {
  const dryRun = [invalid('Pod/xerv-*', [field, 'Invalid value'])];
  const results = await runCheck('XV-102', {
    values: given,
    live: values,
    objects,
    facts: { dryRun },
  });
  expect(results).toMatchObject([{ message: says }]);
});

test('in an install, a preset’s value does not count as the user’s change', () => {
  const requests = { memory: '3Gi' };
  const { layers } = stackLayers({
    presets: [{ name: 'large', values: { resources: { requests } } }],
    files: [{ path: 'mine.yaml', values: { resources: { limits } } }],
  });
  const input = { ...checkInput({ values: { resources: { requests, limits } }, objects }), layers };
  const { results } = describeRefusedValues(
    [invalid('Pod/xerv-*', [request, 'Invalid value'])],
    input,
    false,
  );
  expect(results[0]?.message).toMatch(
    /^With the change to resources\.limits\.memory \(mine\.yaml\)/,
  );
});

test('XV-102 prints no password about a container that a webhook may have added', async () => {
  notePasswords({ extraEnv: [{ name: 'DB_PASSWORD', value: 'Hunter2Hunter2' }] });
  const said = 'Invalid value: "Hunter2Hunter2 redis://:Hunter3@cache"';
  const body = JSON.stringify({ kind: 'Status', message: said });
  const { message } = toApiFailure({ status: 422, contentType: 'application/json', body });
  const dryRun = [{ ...invalid('Pod/xerv-*', ['spec.containers[1].args', message]), message }];
  const facts = { dryRun, namespace: namespace({ 'istio-injection': 'enabled' }) };
  const results = await runCheck('XV-102', { values, objects, facts });
  expect(JSON.stringify(results)).toMatch(/A webhook may.*Invalid value/);
  expectNoSecret(results, 'Hunter');
});

test.each([
  { resource: 'memory', request: '256Mi', limit: '512m', path: 'limits.memory', value: '512Mi' },
  { resource: 'cpu', request: '500', limit: '2', path: 'requests.cpu', value: '500m' },
])('XV-102 corrects the unit of $path, and spares the other amount', async (row) => {
  const { resource, request, limit, path, value } = row;
  const [result] = await refuseRequest(resource, request, limit);
  expect(result?.remedies).toEqual([
    { text: 'Write the unit.', changes: [{ path: parsePath(`resources.${path}`), value }] },
  ]);
});

test('XV-102 asks for no unit in a number of GPUs', async () => {
  const [result] = await refuseRequest('nvidia.com/gpu', '2', '1');
  expect(result?.remedies?.[0]?.text).toBe('Raise the nvidia.com/gpu limit to 2.');
});

function refuseRequest(resource: string, request: string, limit: string) {
  const resources = { requests: { [resource]: request }, limits: { [resource]: limit } };
  const spec = { template: { spec: { containers: [{ name: 'xerv', resources }] } } };
  const field = 'spec.template.spec.containers[0].resources.requests';
  const said = `must be less than or equal to ${resource} limit`;
  return runCheck('XV-102', {
    values: { resources },
    objects: [object('Deployment', 'xerv', spec)],
    facts: { dryRun: [invalid('Deployment/xerv', [field, said])] },
  });
}

const pasted = 'https://Hunter1:Hunter2@XERV.example.com:8443/ui?key=Hunter3';
const [rule, certificate] = ['spec.rules[0].host', 'spec.tls[0].hosts[0]'];

test.each([
  { given: { ingress: { hosts: [pasted] } }, fields: [rule], path: 'ingress.hosts[0]' },
  {
    given: { ingress: { hosts: [{ host: pasted }] } },
    fields: [rule],
    path: 'ingress.hosts[0].host',
  },
  {
    given: { ingress: { tls: [{ hosts: [pasted] }] } },
    fields: [certificate],
    path: 'ingress.tls[0].hosts[0]',
  },
  {
    // The chart copies the host into a TLS entry that has none.
    given: { ingress: { hosts: [pasted], tls: [{ secretName: 'tls' }] } },
    fields: [certificate, rule],
    path: 'ingress.hosts[0]',
  },
  {
    given: { httpRoute: { hostnames: [pasted] } },
    fields: ['spec.hostnames[0]'],
    path: 'httpRoute.hostnames[0]',
  },
])('XV-102 proposes the host of a URL in $path, refused at $fields', async (row) => {
  const results = await refuseHost(pasted, row.given, row.fields);
  expect(results).toMatchObject([
    {
      message: `The API server refuses ${row.path} (--set): it is a URL.`,
      remedies: [{ changes: [{ path: parsePath(row.path), value: 'xerv.example.com' }] }],
    },
  ]);
  expectNoSecret(results, 'Hunter');
});

test.each([
  { host: 'http://192.0.2.10/', proposal: '192.0.2.10.nip.io' },
  { host: 'https://not_a_host/', proposal: undefined },
  { host: 'Xerv.example.com', proposal: undefined },
])('XV-102 proposes no host for $host that Kubernetes would refuse', async ({ host, proposal }) => {
  const [result] = await refuseHost(host, { ingress: { hosts: [host] } }, [rule]);
  expect(result?.status).toBe('fail');
  expect(result?.remedies?.[0]?.changes?.[0]?.value).toBe(proposal);
});

test('XV-102 proposes no host for a URL in a value that is no host', async () => {
  const dryRun = [invalid('Pod/xerv-*', ['spec.nodeSelector[site]', 'Invalid value'])];
  const given = { nodeSelector: { site: 'https://example.com' } };
  const results = await runCheck('XV-102', { values: given, objects, facts: { dryRun } });
  expect(results).toMatchObject([{ remedies: [{ text: 'Correct that value.' }] }]);
});

function refuseHost(host: string, given: Tree, fields: readonly string[]) {
  const kind = 'httpRoute' in given ? 'HTTPRoute' : 'Ingress';
  const spec = { rules: [{ host }], tls: [{ hosts: [host] }], hostnames: [host] };
  const causes = fields.map((field): [string, string] => [field, `Invalid value: "${host}": …`]);
  return runCheck('XV-102', {
    values: given,
    objects: [object(kind, 'xerv', spec)],
    facts: { dryRun: [invalid(`${kind}/xerv`, ...causes)] },
  });
}
