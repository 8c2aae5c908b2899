// An object that the program cannot read never counts as absent.

import { expect, test } from 'vitest';
import { describeUnreadableObjects } from '../../../src/checks/cluster/unreadable-objects.ts';
import { toObjects } from '../../../src/cluster/objects/manifest.ts';
import { checkInput, statusesOf } from '../../support/check-input.ts';
import { identified } from '../../support/identified.ts';
import { editRecord } from '../../support/memory/helm.ts';
import { openLab } from '../../support/memory/lab.ts';

test('an upgrade with an unreadable workload writes nothing, and names the field and its value', async () => {
  const lab = await openLab('install');
  const volumes = '[{"name":"a","projected":{"sources":[null]}}]';
  const { code, text, writes } = await lab.run(`upgrade --set-json extraVolumes=${volumes} --yes`);
  expect({ code, writes }).toEqual({ code: 3, writes: [] });
  expect(text).toMatch(/volumes\[\d\]\.projected\.sources\[0\] of Deployment\/xerv/);
  expect(text).toContain('Correct extraVolumes[0].projected.sources[0]');
});

test.for([
  ['refused', 0],
  ['accepted', 1],
  ['unknown', 1],
] as const)('an unreadable Service whose dry run is %s adds %i failures', ([outcome, count]) => {
  const objects = toObjects({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'a' },
    spec: 1,
  });
  const answer = {
    ...identified('Service/a'),
    outcome,
    reason: '',
    message: '',
    warnings: [],
    elsewhere: false,
  };
  expect(describeUnreadableObjects([answer], checkInput({ objects }))).toHaveLength(count);
});

test.for(['status', 'rollback --dry-run', 'upgrade --log-level error --yes', 'uninstall --yes'])(
  'an unreadable workload in helm’s record does not stop %s, which names it',
  async (line) => {
    const lab = await openLab('install', 'upgrade --log-level warn');
    for (const revision of [1, 2])
      editRecord(lab.api, revision, (record) => {
        record.manifest = record.manifest.replace(
          /^( +)containers:$/m,
          '$1tolerations: [null]\n$&',
        );
      });
    const { code, text } = await lab.run(line);
    expect(code, text).toBe(0);
    expect(text).toContain('Could not read spec.template.spec.tolerations[0] of Deployment/xerv');
  },
);

test('a check is unknown if it cannot read an object of the release', async () => {
  const objects = [
    { kind: 'Ingress', spec: {} },
    { kind: 'IngressClass', spec: { controller: 1 } },
  ].flatMap((one) =>
    toObjects({ apiVersion: 'networking.k8s.io/v1', metadata: { name: 'a' }, ...one }),
  );
  const values = { ingress: { enabled: true, className: 'a' } };
  expect(await statusesOf('XV-702', { values, objects, facts: { ingressClasses: [] } })).toEqual([
    'unknown',
  ]);
});
