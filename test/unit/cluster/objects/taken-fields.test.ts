import { expect, test } from 'vitest';
import { giveToHelm, pathsThatHelmPrunes } from '../../../../src/cluster/objects/taken-fields.ts';

const owns = (manager: string, spec: object) => ({
  manager,
  operation: 'Update',
  fieldsV1: { 'f:spec': spec },
});

test.each([
  ['kubectl-client-side-apply', 'f:paused', 'helm'],
  ['kubectl-edit', 'f:template', 'helm'],
  ['kubectl-edit', 'f:paused', 'kubectl-edit'],
  ['kube-controller-manager', 'f:paused', 'kube-controller-manager'],
])('a take-over gives %s’s field %s to %s', (manager, field, owner) => {
  expect(giveToHelm([owns(manager, { [field]: {} })])).toMatchObject([{ manager: owner }]);
});

test('helm prunes only what nobody else has a share in', () => {
  const entries = [
    owns('helm', {
      '.': {},
      'f:wanted': {},
      'f:dropped': {},
      'f:shared': { 'f:ours': {}, 'f:both': {} },
      'f:ports': { 'k:{"port":80}': {} },
    }),
    owns('kubectl-patch', { 'f:shared': { 'f:both': {} }, 'f:theirs': {} }),
  ];
  expect(pathsThatHelmPrunes(entries, { spec: { wanted: [], ports: [] } })).toEqual([
    ['spec', 'dropped'],
    ['spec', 'shared', 'ours'],
    ['spec', 'ports'],
  ]);
});
