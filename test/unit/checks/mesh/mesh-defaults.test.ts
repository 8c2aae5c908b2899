import { expect, test } from 'vitest';
import type { CheckId, CheckResult } from '../../../../src/checks/types.ts';
import { bareObject } from '../../../support/check-facts.ts';
import { type CheckSituation, fix, runCheck, statusesOf } from '../../../support/check-input.ts';
import { identified } from '../../../support/identified.ts';
import {
  down,
  istio,
  linkerd,
  mesh,
  namespace,
  noLinkerd,
  revision,
} from '../../../support/mesh-situations.ts';

const noSidecar = { path: ['podLabels', 'sidecar.istio.io/inject'], value: 'false' };
const noAmbient = { path: ['podLabels', 'istio.io/dataplane-mode'], value: 'none' };
const noProxy = { path: ['podAnnotations', 'linkerd.io/inject'], value: 'disabled' };
const injects = { 'istio-injection': 'enabled' };
const restricted = { 'pod-security.kubernetes.io/enforce': 'restricted' };
const changesOf = (results: readonly CheckResult[]) =>
  results.flatMap(({ remedies = [] }) => remedies.flatMap(({ changes = [] }) => changes));

const resources = { requests: { cpu: '100m' }, limits: { cpu: '500m' } };
const objects = [
  {
    ...bareObject('Deployment', {
      template: {
        metadata: { labels: { app: 'xerv' } },
        spec: { containers: [{ name: 'xerv', resources }] },
      },
    }),
    apiVersion: 'apps/v1',
  },
];
const injector = (name: string, reachable: boolean) => ({
  configuration: 'istio-sidecar-injector',
  name: `${name}.sidecar-injector.istio.io`,
  mutating: true,
  failurePolicy: 'Fail',
  sideEffects: 'None',
  service: 'istio-system/istiod',
  reachable,
  resources: ['/pods'],
  matchesNamespace: true,
  objectSelector: 'sidecar.istio.io/inject notin (false)',
  caBundle: true,
});
const atMost = (type: string, cpu: string) => [
  {
    name: 'small',
    limits: [
      { type, min: {}, max: { cpu }, default: {}, defaultRequest: {}, maxLimitRequestRatio: {} },
    ],
  },
];
const situation = (labels: Record<string, string>, facts: object = {}, values = {}) =>
  ({
    values,
    objects,
    facts: {
      namespace: namespace(labels),
      istio: istio(),
      linkerd: noLinkerd,
      webhooks: [],
      ...facts,
    },
  }) as CheckSituation;
const limitRanges = atMost('Container', '1');
const byLinkerd = { linkerd: linkerd({ injectsNamespace: true }) };
const stopped = { istio: istio({ revisions: [revision('default', down)], ambient: true }) };
const refused = {
  ...identified('Pod/xerv'),
  outcome: 'refused',
  reason: 'pod-security',
  message: 'non-default capabilities (container "istio-init" must not include "NET_ADMIN")',
  warnings: [],
  elsewhere: false,
};

test.each([
  [
    'XV-541',
    'istio-injection=enabled',
    situation({ ...injects, ...restricted }, { istio: istio({ injectsNamespace: 'default' }) }),
    noSidecar,
  ],
  [
    'XV-541',
    'istio-injection',
    situation({ ...injects, ...restricted }, {}, mesh('istio')),
    noSidecar,
  ],
  ['XV-541', 'linkerd.io/inject', situation(restricted, byLinkerd, mesh('linkerd')), noProxy],
  ['XV-501', 'istio-injection', situation(injects, stopped, mesh('istio')), noSidecar],
  ['XV-502', 'istio-injection', situation(injects, stopped, mesh('istio')), noSidecar],
  [
    'XV-501',
    'dataplane-mode=ambient',
    situation({ 'istio.io/dataplane-mode': 'ambient' }, stopped, mesh('istio')),
    noAmbient,
  ],
  [
    'XV-803',
    'istio.io/rev=canary',
    situation({ 'istio.io/rev': 'canary' }, { limitRanges }),
    noSidecar,
  ],
  [
    'XV-803',
    'webhook auto.',
    situation({}, { limitRanges, webhooks: [injector('auto', true)] }),
    noSidecar,
  ],
  ['XV-803', 'linkerd.io/inject', situation({}, { limitRanges, ...byLinkerd }), noProxy],
  [
    'XV-107',
    'istio-injection',
    situation(injects, { webhooks: [injector('namespace', false)] }),
    noSidecar,
  ],
  ['XV-103', 'istio-injection', situation(injects, { dryRun: [refused] }), noSidecar],
] as [CheckId, string, CheckSituation, object][])(
  '%s names %s as the cause, and opts out',
  async (id, cause, given, optOut) => {
    const results = await runCheck(id, given);
    expect(results[0]?.message).toContain(cause);
    expect(changesOf(results)).toContainEqual(optOut);
  },
);

test('the opt-out ends the finding', async () => {
  const facts = { istio: istio({ injectsNamespace: 'default' }) };
  const given = situation({ ...injects, ...restricted }, facts, mesh('istio'));
  const [found] = await runCheck('XV-541', given);
  expect(await statusesOf('XV-541', { ...given, values: fix(found, mesh('istio')) })).toEqual([]);
});

test('offers no opt-out where the pods fail without the sidecar, too', async () => {
  const given = situation(injects, { limitRanges: atMost('Container', '200m') });
  expect(changesOf(await runCheck('XV-803', given))).not.toContainEqual(noSidecar);
});

test('warns if an opt-out overrides the chosen mesh', async () => {
  const values = mesh('istio', {}, { podLabels: { 'sidecar.istio.io/inject': 'false' } });
  const results = await runCheck('XV-540', situation({}, {}, values));
  expect(changesOf(results)).toEqual([{ path: noSidecar.path, value: undefined }]);
});
