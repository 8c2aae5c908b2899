import { expect, test } from 'vitest';
import { parseManifest } from '../../../../src/cluster/objects/manifest.ts';
import { printPath } from '../../../../src/values/path.ts';
import type { Tree } from '../../../../src/values/tree.ts';
import { runCheck } from '../../../support/check-input.ts';
import { identified } from '../../../support/identified.ts';

const resources = { requests: { cpu: 1.5 }, limits: { cpu: '1' } };
const fitting = { name: 'xerv', resources: { requests: { cpu: '1000m' }, limits: { cpu: 1 } } };
const helper = { name: 'helper', image: 'helper', resources };

const workload = (containers: readonly Tree[], annotations: Tree = {}): Tree => ({
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name: 'xerv', labels: { 'helm.sh/chart': 'xerv-0.11.0' } },
  spec: { template: { metadata: { annotations }, spec: { containers } } },
});
const job = (name: string): Tree => ({ ...workload([helper]), kind: 'Job', metadata: { name } });

const hook: Tree = {
  ...job('seed'),
  metadata: { name: 'seed', annotations: { 'helm.sh/hook': 'pre-upgrade' } },
};

const cause = {
  field: 'spec.containers[0].resources.requests',
  message: 'Invalid value: "1500m": must be less than or equal to cpu limit of 1',
};
const dryRun = [
  {
    ...identified('Pod/xerv-*'),
    outcome: 'refused' as const,
    reason: 'invalid',
    message: 'Pod "xerv-a" is invalid: …',
    causes: [cause],
    warnings: [],
    elsewhere: false,
  },
];

test.each<{ of: string; values: Tree; items: Tree[]; says: string; fix?: string }>([
  {
    of: 'XERV, with the default limit',
    values: { resources: { requests: resources.requests } },
    items: [workload([{ name: 'xerv', resources }])],
    says: 'resources.requests.cpu (--set): 1.5 is above the limit of 1 in resources.limits.cpu (the chart’s default).',
    fix: 'resources.limits.cpu=1.5',
  },
  {
    of: 'XERV, with the default request',
    values: { resources: { limits: resources.limits } },
    items: [workload([{ name: 'xerv', resources }])],
    says: 'in resources.limits.cpu (--set).',
    fix: 'resources.requests.cpu=1',
  },
  {
    of: 'a sidecar that a webhook has moved',
    values: { extraContainers: [helper] },
    items: [workload([fitting, helper], { 'linkerd.io/inject': 'enabled' })],
    says: 'in extraContainers[0].resources.limits.cpu (--set).',
    fix: 'extraContainers[0].resources.limits.cpu=1.5',
  },
  {
    of: 'a container that a webhook has added',
    values: {},
    items: [workload([fitting], { 'linkerd.io/inject': 'enabled' })],
    says: 'A webhook may have added',
  },
  {
    of: 'a Job whose name is a template',
    values: { extraObjects: [job('{{ .Release.Name }}-seed'), job('{{ .Release.Name }}')] },
    items: [job('xerv-seed'), job('xerv')],
    says: 'refuses extraObjects[1]',
    fix: 'extraObjects[1].spec.template.spec.containers[0].resources.limits.cpu=1.5',
  },
  {
    of: 'a Job that is given as text',
    values: { extraObjects: [JSON.stringify(job('xerv')), job('{{ .Release.Name }}-seed')] },
    items: [job('xerv'), job('xerv-seed')],
    says: 'a field of Pod xerv-a is invalid',
  },
  {
    of: 'a Job that helm has put before a hook',
    values: { extraObjects: [hook, job('{{ .Release.Name }}')] },
    items: [job('xerv'), hook],
    says: 'a field of Pod xerv-a is invalid',
  },
])('XV-102 explains a request above the limit of $of', async ({ values, items, says, fix }) => {
  const objects = parseManifest(JSON.stringify({ kind: 'List', items }));
  const results = await runCheck('XV-102', { values, objects, facts: { dryRun } });
  expect(results).toMatchObject([{ message: expect.stringContaining(says) }]);
  const [change] = results[0]?.remedies?.[0]?.changes ?? [];
  expect(change && `${printPath(change.path)}=${change.value}`).toBe(fix);
});
