import { expect, test } from 'vitest';
import { chartDefaults } from '../../../../src/values/chart-values.ts';
import { chooseRevision } from '../../../../src/wizard/home/choose-revision.ts';
import type { WizardState } from '../../../../src/wizard/state.ts';
import type { ChoiceScreen } from '../../../../src/wizard/ui.ts';

const replicas = (replicaCount: number) => ({ dispatch: { backend: 'raft' }, replicaCount });
const records: Readonly<Record<number, object>> = {
  1: { values: replicas(3) },
  2: { values: replicas(5) },
  3: { values: { ...replicas(5), podLabels: { team: 'blue' } } },
  4: { values: replicas(5), description: 'Rollback to 2' },
  5: { values: replicas(5), chartVersion: '0.4.0' },
  6: { values: replicas(7), chartVersion: '0.4.0' },
};

test('the list of revisions says when each was made, whether it ran, and what it changed', async () => {
  let shown: ChoiceScreen | undefined;
  const recordOf = (revision: number) => ({
    revision,
    updated: `2024-05-0${revision}T10:00:00Z`,
    description: '',
    chartVersion: '0.3.0',
    appVersion: '0.1.0',
    chartValues: chartDefaults,
    manifest: { objects: [] },
    ...records[revision],
  });
  const state = {
    context: { terminal: { interactive: true }, flags: { text: () => undefined } },
    cluster: {
      history: {
        newest: { namespace: 'xerv', name: 'xerv', ...recordOf(6) },
        ranRevisions: [6, 4, 2, 1],
        failedRevisions: [3],
        unwritableRevisions: [],
        revisions: [6, 5, 4, 3, 2, 1].map((revision) => ({
          revision,
          status: 'superseded',
        })),
      },
      session: {
        target: { context: 'lab' },
        releases: {
          revision: async ({ revision }: { revision: number }) => ({
            ok: true,
            value: recordOf(revision),
          }),
        },
      },
    },
    ui: {
      busy: (_: string, work: () => Promise<unknown>) => work(),
      choose: async (screen: ChoiceScreen) => {
        shown = screen;
        return { kind: 'chosen', value: '2' };
      },
    },
  } as unknown as WizardState;

  expect(await chooseRevision(state)).toBe(2);

  expect(shown?.selected).toBe('4');
  expect(shown?.options.map(({ label, hint }) => `${label}: ${hint}`)).toEqual([
    'Revision 5: 05 May 2024  ? unknown  chart 0.4.0',
    'Revision 4: 04 May 2024  ✓ ran      back to revision 2',
    'Revision 3: 03 May 2024  ✗ failed   podLabels.team: blue',
    'Revision 2: 02 May 2024  ✓ ran      5 replicas',
    'Revision 1: 01 May 2024  ✓ ran      the first install',
  ]);
});
