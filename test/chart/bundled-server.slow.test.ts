// @module-tag slow
import { describe, expect, test } from 'vitest';
import { getNode } from '../../src/values/tree.ts';
import { isAllowed, type NetworkPolicy, type Pod } from '../support/network-policy.ts';
import { render, renderNotes } from '../support/render.ts';

const on = { enabled: true };
const options = { namespace: 'team' };

describe.each([
  ['redis', 6379, 6379],
  ['nats', 4222, 8222],
])('a bundled %s', (backend, port, kedaPort) => {
  const name = `xerv-bundled-${backend}`;
  const dispatch = { backend, [backend]: { bundled: on } };
  const keda = { ...on, triggers: { natsJetstream: { consumer: 'workers' } } };

  test('renders the same each time, and the notes say how to create its Secret', async () => {
    const [first, again] = await Promise.all([
      render({ dispatch }),
      render({ dispatch }, { helm: 'helm3' }),
    ]);
    expect(again.objects).toEqual(first.objects);
    expect(first.find('Secret')).toBeUndefined();
    expect(first.workload.metadata.name).toBe('xerv');
    expect(await renderNotes({ dispatch })).toContain(`create secret generic ${name} `);
  });

  test.each(['istio', 'linkerd'])(
    'stays outside %s, and only XERV and KEDA reach it',
    async (provider) => {
      const values = { dispatch, keda, networkPolicy: on, serviceMesh: { ...on, provider } };
      const rendering = await render(values, options);
      const metadata = getNode(rendering.get('Deployment', name), ['spec', 'template', 'metadata']);
      expect(metadata).toMatchObject({
        labels: { 'app.kubernetes.io/name': name, 'sidecar.istio.io/inject': 'false' },
        annotations: { 'linkerd.io/inject': 'disabled' },
      });
      expect(rendering.get('Service', name).metadata.labels).toMatchObject({
        'istio.io/use-waypoint': 'none',
      });
      const server = { ...options, ...(metadata as object) };
      const xerv = { ...rendering.podTemplate.metadata, ...options };
      const policies = rendering.objects.filter(
        ({ kind }) => kind === 'NetworkPolicy',
      ) as unknown as NetworkPolicy[];
      const reaches = (from: Pod, to: number) =>
        isAllowed(policies, { direction: 'out', pod: from, peer: server, port: to }) &&
        isAllowed(policies, { direction: 'in', pod: server, peer: from, port: to });
      expect(reaches(xerv, port)).toBe(true);
      expect(reaches({ namespace: 'keda' }, kedaPort)).toBe(true);
      expect(reaches(options, port)).toBe(false);
      expect(JSON.stringify(rendering.get('ScaledObject'))).toContain(
        `"${name}.team.svc.cluster.local:${kedaPort}"`,
      );
    },
  );
});

test('XERV, Redis and KEDA read the password from the Secret that the values name', async () => {
  const redis = { existingSecret: 'unused', bundled: { ...on, existingSecret: 'mine' } };
  const rendering = await render({ dispatch: { backend: 'redis', redis }, keda: on });
  const secretKeyRef = { name: 'mine', key: 'password' };
  expect(rendering.environment.BUNDLED_PASSWORD).toMatchObject({ valueFrom: { secretKeyRef } });
  expect(rendering.get('Deployment', 'xerv-bundled-redis').spec).toMatchObject({
    template: { spec: { containers: [{ env: [{ valueFrom: { secretKeyRef } }] }] } },
  });
  expect(rendering.get('TriggerAuthentication').spec).toEqual({
    secretTargetRef: [{ parameter: 'password', ...secretKeyRef }],
  });
  expect(rendering.find('Secret')).toBeUndefined();
  expect(rendering.text).not.toContain('unused');
});
