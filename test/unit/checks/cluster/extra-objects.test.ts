import { expect, test } from 'vitest';
import { adviseOnImmutable } from '../../../../src/checks/cluster/extra-objects.ts';
import type { ManifestObject } from '../../../../src/cluster/objects/manifest.ts';
import { checkInput, runCheck } from '../../../support/check-input.ts';
import { apiVersionOf, identified } from '../../../support/identified.ts';
import { printed } from '../../../support/printed.ts';

const values = { extraObjects: ['{{ .Values.mine }}'] };
const ofChart = { 'helm.sh/chart': 'xerv-0.11.0' };
const object = (kind: string, labels = {}, spec = {}): ManifestObject => ({
  apiVersion: apiVersionOf(kind),
  kind,
  metadata: { name: 'mine', namespace: kind === 'Job' ? 'jobs' : 'xerv', labels, annotations: {} },
  spec,
});

function refuse(refused: ManifestObject) {
  const message = 'Invalid value: {"Spec": {"Volumes": null}}: field is immutable';
  const answer = {
    ...identified(`${refused.kind}/mine`, refused.metadata.namespace),
    outcome: 'refused' as const,
    reason: 'immutable',
    message,
    causes: [{ field: 'spec.template', message }],
    warnings: [],
    elsewhere: false,
  };
  return runCheck('XV-102', { values, objects: [refused], facts: { dryRun: [answer] } });
}

test.each([{}, ofChart])('a Job with the labels %j has three ways on', async (labels) => {
  expect(await refuse(object('Job', labels))).toMatchObject([
    {
      message: expect.stringContaining('Job mine'),
      evidence: ['spec.template: field is immutable'],
      remedies: [
        { text: expect.stringContaining('Rename') },
        { text: expect.stringContaining('helm.sh/hook') },
        { text: expect.stringContaining('finished'), command: 'kubectl -n jobs delete job mine' },
      ],
    },
  ]);
});

test('a rollback takes no values, so it starts with other advice', () => {
  const input = { ...checkInput({ values }), isRollback: true };
  const first = (kind: string) => printed(adviseOnImmutable(object(kind), input))[0];
  expect(first('Job')?.command).toBe('kubectl -n jobs delete job mine');
  expect(first('Service')?.text).toContain('Choose another revision');
});

test.each([
  { whose: 'an extra object', labels: {}, uninstalls: false },
  { whose: 'an object of the chart', labels: ofChart, uninstalls: true },
])('the advice for $whose names an uninstall: $uninstalls', async ({ labels, uninstalls }) => {
  const selecting = (app: string) =>
    object('Deployment', labels, { selector: { matchLabels: { app } } });
  const results = [
    ...(await refuse(object('Service', labels))),
    ...(await runCheck('XV-903', {
      values,
      objects: [selecting('new')],
      answers: { '/deployments/mine': selecting('old') },
    })),
  ];
  const advice = results.map(({ remedies }) => JSON.stringify(remedies));
  expect(advice.map((text) => text.includes('uninstall'))).toEqual([uninstalls, uninstalls]);
});

test('XV-903 offers no value of XERV’s volume for an extra PVC', async () => {
  const sized = (storage: string) =>
    object('PersistentVolumeClaim', {}, { resources: { requests: { storage } } });
  const claim = { name: 'mine', phase: 'Bound', storageClass: 'standard', size: '2Gi' };
  const [result] = await runCheck('XV-903', {
    values,
    objects: [sized('1Gi')],
    answers: { '/persistentvolumeclaims/mine': sized('2Gi') },
    facts: { claims: [{ ...claim, accessModes: [], zones: [], hosts: [] }] },
  });
  expect(result?.remedies).toEqual([{ text: expect.stringContaining('Set it back') }]);
});
