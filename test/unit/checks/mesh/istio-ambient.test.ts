import { describe, expect, test } from 'vitest';
import type { Tree } from '../../../../src/values/tree.ts';
import { runCheck } from '../../../support/check-input.ts';
import {
  ambientInstalled,
  ambientValues,
  object,
  onAmbient,
} from '../../../support/mesh-situations.ts';

describe('in ambient mode', () => {
  const withoutWaypoint = (values: Tree) => onAmbient(values, ambientInstalled);
  const behindWaypoint = (values: Tree) =>
    onAmbient(values, ambientInstalled, { 'istio.io/use-waypoint': 'shared' });

  test.each<[string, Tree]>([
    ['NetworkPolicy', { ...ambientValues(), networkPolicy: { enabled: true } }],
    ['AuthorizationPolicy', ambientValues({ authorizationPolicy: { enabled: true } })],
  ])('a waypoint is a risk beside the %s, and no fix', async (policy, values) => {
    expect(await runCheck('XV-503', behindWaypoint(values))).toMatchObject([
      {
        status: 'warn',
        message: `Behind waypoint shared, the ${policy} cannot tell callers apart.`,
      },
    ]);
    const [without] = await runCheck('XV-503', withoutWaypoint(values));
    expect(JSON.stringify(without?.remedies)).not.toMatch(/use-waypoint|istioctl/);
  });

  const withoutToken = { from: [{ source: { notRequestPrincipals: ['*'] } }] };
  test.each([
    ['warn', { action: 'DENY', rules: [withoutToken] }],
    ['warn', { rules: [{ to: [{ operation: { methods: ['GET'] } }] }] }],
    ['warn', { rules: [{ when: [{ key: 'request.headers[team]', values: ['a'] }] }] }],
    ['pass', { rules: [{ from: [{ source: { ipBlocks: ['10.0.0.1'] } }] }] }],
    ['pass', { targetRefs: [{ kind: 'Service', name: 'xerv' }], rules: [withoutToken] }],
  ])('XV-503 says %s of the policy %j', async (status, spec) => {
    const objects = [object('AuthorizationPolicy', spec, 'security.istio.io/v1')];
    const situation = { ...behindWaypoint(ambientValues()), objects };
    expect(await runCheck('XV-503', situation)).toMatchObject([{ status }]);
  });

  const toAdmin = { to: [{ operation: { paths: ['/admin'] } }] };
  const fromShop = { from: [{ source: { namespaces: ['shop'] } }] };
  test.each([
    ['may refuse every caller', [fromShop, toAdmin]],
    ['may refuse every caller', [{ when: [{ key: 'source.serviceAccount', values: ['a/b'] }] }]],
    ['may refuse every caller', [{ when: [{ key: 'connection.sni', values: ['a'] }] }]],
    ['may refuse every caller', [{ when: [{ key: 'experimental.envoy.a[b]', values: ['a'] }] }]],
    ['may refuse every caller', [{ from: [...fromShop.from, ...withoutToken.from] }]],
    [
      'does not work as written',
      [{ from: [{ source: { namespaces: ['shop'], notRequestPrincipals: ['*'] } }] }],
    ],
    [
      'does not work as written',
      [{ ...withoutToken, when: [{ key: 'source.namespace', values: ['shop'] }] }],
    ],
    ['may refuse every caller', [{ to: [{ operation: { paths: ['/admin'], ports: ['8080'] } }] }]],
    [
      'does not work as written',
      [{ ...fromShop, ...toAdmin }, { to: [{ operation: { ports: ['9090'] } }] }],
    ],
  ])('XV-503 says that a DENY policy %s with the rules %j', async (effect, rules) => {
    const objects = [
      object('AuthorizationPolicy', { action: 'DENY', rules }, 'security.istio.io/v1'),
    ];
    const [result] = await runCheck('XV-503', { ...behindWaypoint(ambientValues()), objects });
    expect(result?.message).toContain(effect);
    expect(result?.evidence?.join(' ')).toMatch(/1\.31\.6 and 1\.32\.2.*refuses every caller/);
  });
});
