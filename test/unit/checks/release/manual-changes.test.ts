import { expect, test } from 'vitest';
import { manualChangesCheck } from '../../../../src/checks/release/manual-changes.ts';
import { runCheck } from '../../../../src/checks/run.ts';
import { known, savedClusterReader } from '../../../../src/facts/reads.ts';
import { checkInput } from '../../../support/check-input.ts';
import { identified } from '../../../support/identified.ts';
import { printed } from '../../../support/printed.ts';

const container = 'spec.template.spec.containers[xerv]';
const changes = [
  { ...identified('Deployment/xerv'), path: 'spec.replicas', by: ['kubectl'], release: 3, live: 5 },
  {
    ...identified('Deployment/xerv'),
    path: `${container}.env[PROXY_PASSWORD].value`,
    by: ['kubectl-set'],
    release: 'old-secret',
    live: 'new-secret',
  },
];

const judge = (manualChanges: readonly object[]) =>
  runCheck(
    manualChangesCheck,
    checkInput({ live: {} }),
    savedClusterReader({ manualChanges: known(manualChanges) }),
  );

test('manual changes are listed without passwords, with a command for each choice', async () => {
  const [result] = await judge(changes);
  expect(printed(result)).toMatchObject({
    status: 'fail',
    evidence: [
      'Deployment/xerv: replicas is 5 (set by kubectl); the release has 3',
      'Deployment/xerv: env[PROXY_PASSWORD].value differs from the release (set by kubectl-set)',
    ],
    remedies: [
      { command: expect.stringContaining('--manual-changes keep') },
      { command: expect.stringContaining('--manual-changes overwrite') },
    ],
  });
});

test('a changed Secret first gets the advice to update the values, and no offer to keep it', async () => {
  const change = {
    ...identified('Secret/db'),
    path: 'data.url',
    by: [],
    release: 'b25l',
    live: 'dHdv',
  };
  const [result] = await judge([change]);
  expect(printed(result)?.remedies).toEqual([
    { text: expect.stringMatching(/Secret\/db, update your values.*old content back/) },
    {
      text: 'Or overwrite it:',
      standaloneText: 'overwrite it:',
      command: expect.stringContaining('--manual-changes overwrite'),
    },
  ]);
});

test('nothing stops an upgrade that overwrites no manual change', async () => {
  expect(await judge([])).toMatchObject([{ status: 'pass' }]);
});
