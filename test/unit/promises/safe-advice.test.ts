import { describe, expect, test } from 'vitest';
import type { Tree } from '../../../src/values/tree.ts';
import { openCrd, serviceObject } from '../../support/add-ons.ts';
import { runCheck } from '../../support/check-input.ts';
import { openLabWithAddOns } from '../../support/memory/add-on-lab.ts';
import { openLab, raft } from '../../support/memory/lab.ts';
import { ambientValues, object, onAmbient, works } from '../../support/mesh-situations.ts';

const redis = 'install --backend redis --redis-bundled';

describe('in ambient mode', () => {
  const waypoint = { 'istio.io/use-waypoint': 'shared' };

  test.each<[string, Tree]>([
    ['NetworkPolicy', { ...ambientValues(), networkPolicy: { enabled: true } }],
    ['AuthorizationPolicy', ambientValues({ authorizationPolicy: { enabled: true } })],
  ])('a waypoint is a risk beside the %s, and no fix', async (policy, values) => {
    expect(await runCheck('XV-503', onAmbient(values, works, waypoint))).toMatchObject([
      {
        status: 'warn',
        message: `Behind waypoint shared, the ${policy} cannot tell callers apart.`,
      },
    ]);
    const [without] = await runCheck('XV-503', onAmbient(values, works));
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
    const situation = { ...onAmbient(ambientValues(), works, waypoint), objects };
    expect(await runCheck('XV-503', situation)).toMatchObject([{ status }]);
  });
});

describe('another autoscaler', () => {
  test.each([
    ['Off', 0],
    ['Recreate', 3],
  ])('that is a VPA in mode %s lets --vpa exit with %i', async (updateMode, exitCode) => {
    const { api, run } = await openLabWithAddOns();
    api.put(openCrd('autoscaling.k8s.io', 'VerticalPodAutoscaler'));
    api.put({
      kind: 'VerticalPodAutoscaler',
      metadata: { name: 'sizing', namespace: 'xerv' },
      spec: { targetRef: { kind: 'Deployment', name: 'xerv' }, updatePolicy: { updateMode } },
    });
    const { code, text } = await run(
      `${redis} --vpa initial --skip-check XV-416=unneeded --dry-run`,
    );
    expect([code, text.includes('XV-422')], text).toEqual([exitCode, exitCode !== 0]);
  });

  test.each([
    [raft, 'StatefulSet', ['extra scales StatefulSet/xerv, whose raft members are fixed.']],
    [`${redis} --autoscaling hpa`, 'Deployment', ['extra scales Deployment/xerv already']],
    [`${redis} --autoscaling hpa`, 'StatefulSet', []],
  ])('in extraObjects at most warns: %s, on a %s', async (install, kind, warnings) => {
    const extra = {
      apiVersion: 'autoscaling/v2',
      kind: 'HorizontalPodAutoscaler',
      metadata: { name: 'extra', labels: { 'helm.sh/chart': 'xerv-1.0.0' } },
      spec: { scaleTargetRef: { kind, name: 'xerv' }, maxReplicas: 5 },
    };
    const { run } = install === raft ? await openLab() : await openLabWithAddOns();
    const { code, text } = await run(
      `${install} --dry-run --set-json extraObjects=${JSON.stringify([extra])}`,
    );
    expect(code, text).toBe(0);
    expect(text.split('\n').filter((line) => line.includes('XV-422'))).toEqual(
      warnings.map((warning) => expect.stringContaining(warning)),
    );
  });
});

const withSentinel = {
  ...serviceObject('xerv', 'cache', 6379),
  spec: { ports: [{ port: 6379 }, { port: 26379 }] },
};

test.each([
  ['--redis-url redis+sentinel://cache:26379/main', true],
  ['--set dispatch.redis.url=redis+sentinel://cache:26379/main', true],
  ['--redis-url redis://10.0.0.9:26379', true],
  ['--redis-url redis://cache', true],
  ['--redis-url redis://primary', false],
])('for %s, the program says that XERV needs the primary: %s', async (flag, isTold) => {
  const { api, run } = await openLab();
  api.put(serviceObject('xerv', 'primary', 6379));
  api.put(withSentinel);
  const { text } = await run(`install --backend redis ${flag} --dry-run`);
  expect(text.includes('always leads to the primary'), text).toBe(isTold);
});

test.each([
  ['', false],
  ['--plain', true],
])('the wizard "%s" offers a Service with Sentinel: %s', async (flag, isOffered) => {
  const { api, wizard } = await openLab();
  api.put(withSentinel);
  const { last } = await wizard(['Custom', 'Redis'], `--context lab -n xerv ${flag}`);
  expect(last?.title).toBe('Where is Redis?');
  expect(JSON.stringify(last?.options).includes('cache.xerv.svc')).toBe(isOffered);
});

test('the refusal of a schedule with zero replicas explains its window', async () => {
  const cron = [{ timezone: 'UTC', start: '@daily', end: '@weekly', desiredReplicas: 0 }];
  const { run } = await openLab();
  const { text } = await run(
    `install --set-json keda.triggers.cron=${JSON.stringify(cron)} --dry-run`,
  );
  expect(text).toContain('A window is when XERV runs.');
});

test.each([
  ['--mesh istio --istio-revision canary', '20 requests per second'],
  ['--service-monitor', 'TargetDown'],
])('the review of an install with %s names the limit: %s', async (flags, limit) => {
  const { run } = await openLabWithAddOns();
  const reviewOf = async (more: string) =>
    (await run(`install --dry-run ${more}`)).text.replace(/\s+/g, ' ');
  expect(await reviewOf(flags)).toContain(limit);
  expect(await reviewOf('')).not.toContain(limit);
});

test('a reference in extraEnv does not excuse one in the backend’s URL', async () => {
  const { run } = await openLab();
  const variable = 'extraEnv[0].name=CACHE,extraEnv[0].value=redis://:$(A)@cache';
  expect(await run(`install --yes --set ${variable}`)).toMatchObject({ code: 0 });
  const both = await run(`upgrade --yes --set ${variable},dispatch.redis.url=redis://:$(A)@cache`);
  expect(both).toMatchObject({ code: 2, text: expect.stringContaining('password') });
});
