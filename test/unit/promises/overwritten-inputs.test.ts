// A failed change has overwritten a Secret or ConfigMap that the old pods read at their start.

import { expect, test } from 'vitest';
import { runAsJob } from '../../support/memory/cancel.ts';
import { expectNoDanger, fileWith } from '../../support/memory/dangers.ts';
import { editRecord } from '../../support/memory/helm.ts';
import { type Lab, openLab, unpullable } from '../../support/memory/lab.ts';

const warningOf = (kind: string) =>
  `${kind} flow changed after the old pods started. They keep its old content only until they restart.`;

const withContent = (lab: Lab, kind: string, DSN: string) =>
  fileWith(lab, {
    extraEnvFrom: [{ [kind === 'Secret' ? 'secretRef' : 'configMapRef']: { name: 'flow' } }],
    extraObjects: [
      {
        apiVersion: 'v1',
        kind,
        metadata: { name: 'flow' },
        [kind === 'Secret' ? 'stringData' : 'data']: { DSN },
      },
    ],
  });

/** Installs XERV. The lab's containers have no start time and its objects no write times, so this adds them. */
async function openWith(kind: string): Promise<Lab> {
  const lab = await openLab();
  lab.env.XERV_DEPLOY_VALUES_OUT = '/dev/null';
  let first: string | undefined;
  lab.api.onRequest = () => {
    for (const { metadata, status } of lab.api.all('Pod'))
      for (const { state } of status.containerStatuses)
        if (state.running) state.running.startedAt = metadata.creationTimestamp;

    const flow = lab.api.find(kind, 'flow');
    first ??= flow?.data.DSN;
    if (flow && flow.data.DSN !== first)
      flow.metadata.managedFields = [
        {
          manager: 'helm',
          time: '2999-01-01T00:00:00Z',
          fieldsV1: { 'f:data': {}, 'f:metadata': {} },
        },
      ];
  };
  await expectNoDanger(lab, `install ${await withContent(lab, kind, 'the-right-one')}`);
  return lab;
}

test('a failure and status name the Secret, and advise no restart', async () => {
  const lab = await openWith('Secret');
  const file = await withContent(lab, 'Secret', 'a-wrong-one');

  const { code, outcome } = await runAsJob(lab, `upgrade ${file} ${unpullable} --yes`);
  expect([code, outcome.warnings]).toEqual([4, [warningOf('Secret')]]);

  const status = await lab.run('status');
  const home = await lab.wizard([]);
  for (const text of [status.text, JSON.stringify(home.last?.panel)]) {
    expect(text).toContain(warningOf('Secret'));
    expect(text).not.toContain('Restart the pods');
  }
});

test('the wizard’s failure names a ConfigMap', { tags: 'slow' }, async () => {
  const lab = await openWith('ConfigMap');
  const file = await withContent(lab, 'ConfigMap', 'a-wrong-one');
  const { last } = await lab.wizard(['Review my changes', 'y'], `${file} ${unpullable}`);
  expect(last?.text).toContain('The rollout failed');
  expect(last?.text).toContain(warningOf('ConfigMap'));
});

test.each([
  ['an automatic rollback has restored it', 'a-wrong-one', '--rollback-on-failure'],
  ['the change has left it alone', 'the-right-one', ''],
])('a failure does not name the Secret if %s', { tags: 'slow' }, async (_, content, flag) => {
  const lab = await openWith('Secret');
  const file = await withContent(lab, 'Secret', content);
  const { code, text } = await lab.run(`upgrade ${file} ${unpullable} ${flag} --yes`);
  expect(code, text).toBe(4);
  expect(text).not.toContain('old content');
});

test.for([
  ['its own', warningOf('Secret')],
  ['another', 'Restart the pods'],
] as const)(
  'if helm alone has failed, and %s Secret has changed',
  { tags: 'slow' },
  async ([whose, expected]) => {
    const lab = await openWith('Secret');
    editRecord(lab.api, 1, (record) => {
      record.info.status = 'failed';
      if (whose === 'another')
        record.manifest = record.manifest.replace(
          /(kind: Secret\n(?:.*\n)*? {2}name:) flow/,
          '$1 other',
        );
    });
    lab.api.patch('Secret', 'flow', { data: { DSN: btoa('rotated') } });
    expect((await lab.run('status')).text).toContain(expected);
  },
);
