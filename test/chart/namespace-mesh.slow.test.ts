// @module-tag slow
import { expect, test } from 'vitest';
import { parseManifest } from '../../src/cluster/objects/manifest.ts';
import type { Tree } from '../../src/values/tree.ts';
import { type CheckSituation, fix, type KnownFacts, runCheck } from '../support/check-input.ts';
import {
  controller,
  istio,
  linkerd,
  mesh,
  namespace,
  object,
  peers,
  revision,
} from '../support/mesh-situations.ts';
import { render } from '../support/render.ts';

const exposed = { service: { type: 'LoadBalancer' }, networkPolicy: { enabled: true } };
const strictIstio = istio({
  injectsNamespace: 'default',
  ambient: true,
  peers: peers('STRICT'),
  revisions: [revision('default', { controller: controller('istiod', 1, 'mesh') })],
});
const sidecar = { istio: strictIstio, namespace: namespace({ 'istio-injection': 'enabled' }) };
const ambient = {
  istio: strictIstio,
  namespace: namespace({ 'istio.io/dataplane-mode': 'ambient' }),
};

/** Returns the results of XV-505 and XV-710 that do not pass. */
async function complaints({ values, ...rest }: CheckSituation) {
  const all = { ...exposed, ...values };
  const situation = { ...rest, values: all, objects: parseManifest((await render(all)).text) };
  const results = [
    ...(await runCheck('XV-505', situation)),
    ...(await runCheck('XV-710', situation)),
  ];
  return results.filter(({ status }) => status !== 'pass');
}

test.each<[string, KnownFacts, string[]]>([
  ['Istio’s sidecar', sidecar, ['warn', 'warn']],
  ['ambient mode', ambient, ['warn', 'warn']],
  ['Linkerd', { namespace: namespace(), linkerd: linkerd({ injectsNamespace: true }) }, ['warn']],
])(
  'if the namespace brings %s, the fixes work together and add no mTLS',
  async (_, facts, statuses) => {
    const results = await complaints({ facts });
    expect(results.map(({ status }) => status)).toEqual(statuses);

    const values = results.reduce<Tree>((before, result) => fix(result, before), exposed);
    expect(await complaints({ facts, values })).toEqual([]);
    expect((await render(values)).text).not.toMatch(/mode: (STRICT|ISTIO_MUTUAL)/);
  },
);

const optOut = { 'sidecar.istio.io/inject': 'false' };
const exception = object('PeerAuthentication', {
  selector: { matchLabels: { 'app.kubernetes.io/name': 'xerv' } },
  portLevelMtls: { 8080: { mode: 'PERMISSIVE' } },
});

test.each<[string, CheckSituation]>([
  ['the namespace is unreadable', { unknown: ['namespace'] }],
  ['the pods opt out by label', { values: { podLabels: optOut } }],
  ['the pods opt out by annotation', { values: { podAnnotations: optOut } }],
  ['no injector serves the label', { facts: { ...sidecar, istio: istio() } }],
  ['Istio has no ambient mode', { facts: { ...ambient, istio: istio() } }],
  [
    'the team has opened the ports itself',
    {
      values: { networkPolicy: { enabled: true, egress: [{ ports: [{ port: 15012 }] }] } },
      answers: { peerauthentications: { metadata: {}, items: [exception] } },
    },
  ],
])('nothing warns of the namespace’s mesh if %s', async (_, situation) => {
  expect(await complaints({ facts: sidecar, ...situation })).toEqual([]);
});

test.each<[string, boolean, CheckSituation]>([
  ['a selected mesh', true, { values: mesh('linkerd') }],
  ['the namespace’s mesh', true, { facts: sidecar }],
  ['one pod', false, { facts: sidecar, values: { replicaCount: 1 } }],
  ['no mesh', false, {}],
])('with %s, XV-210 mentions session affinity: %s', async (_, expected, situation) => {
  const values = { dispatch: { backend: 'redis' }, replicaCount: 3, ...situation.values };
  const [result] = await runCheck('XV-210', { ...situation, values });
  expect(result?.message.includes('ignores session affinity')).toBe(expected);
});
