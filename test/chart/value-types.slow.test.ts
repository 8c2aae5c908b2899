// @module-tag slow
import { describe, expect, test } from 'vitest';
import { describeValues, leavesOf } from '../../src/values/schema/describe.ts';
import { render } from '../support/render.ts';

const leaves = leavesOf(describeValues().flatMap(({ values }) => values)).map(({ path }) => path);
const sections = [...new Set(leaves.map((path) => path.split('.')[0] ?? ''))];
const backends = [
  ['memory', {}],
  ['raft', {}],
  ['redis', { url: 'redis://redis:6379' }],
  ['nats', { url: 'nats://nats:4222' }],
] as const;

const nulls = (paths: readonly string[]) => ['--set', paths.map((path) => `${path}=null`).join()];

test.concurrent('numbers of a million and more stay numbers', async () => {
  const rendering = await render('executor: { nodeTimeoutMs: 3600000 }');
  expect(rendering.variables.XERV_NODE_TIMEOUT_MS).toBe('3600000');
  expect(rendering.text).not.toMatch(/\de\+\d/);
});

test.concurrent('large numbers stay numbers in Kubernetes fields, too', async () => {
  const values = { revisionHistoryLimit: 1_000_000, terminationGracePeriodSeconds: 2_000_000 };
  const rendering = await render(values);
  expect(rendering.workload.spec.revisionHistoryLimit).toBe(1_000_000);
  expect(rendering.podTemplate.spec.terminationGracePeriodSeconds).toBe(2_000_000);
  expect(rendering.text).not.toMatch(/\de\+\d/);
});

test.concurrent('--set key=null removes a default', async () => {
  const args = nulls(['resources.limits.cpu', 'podSecurityContext.runAsUser', 'executor']);
  const rendering = await render({}, { args });
  expect(rendering.container.resources).toEqual({
    requests: { cpu: '100m', memory: '256Mi' },
    limits: { memory: '1Gi' },
  });
  expect(rendering.podTemplate.spec.securityContext).not.toHaveProperty('runAsUser');
  expect(rendering.variables).not.toHaveProperty('XERV_NODE_TIMEOUT_MS');
});

describe.each(backends)('%s', (backend, server) => {
  const dispatch = backend === 'memory' ? { backend } : { backend, [backend]: server };

  test.concurrent('every value may be null at once', async () => {
    const kept = ['dispatch.backend', `dispatch.${backend}.url`];
    const args = nulls(leaves.filter((path) => !kept.includes(path)));
    const rendering = await render({ dispatch }, { args });
    expect(rendering.variables.XERV_DISPATCH_BACKEND).toBe(backend);
    expect(rendering.workload.spec.replicas).toBe(1);
  });

  test.concurrent('every section but dispatch may be null at once', async () => {
    const args = nulls(sections.filter((path) => path !== 'dispatch'));
    const rendering = await render({ dispatch }, { args });
    expect(rendering.variables.XERV_DISPATCH_BACKEND).toBe(backend);
  });
});

test.concurrent('without the dispatch section, the backend is memory', async () => {
  const rendering = await render({}, { args: nulls(['dispatch']) });
  expect(rendering.variables.XERV_DISPATCH_BACKEND).toBe('memory');
});
