import { expect, test } from 'vitest';
import type { QuestionId } from '../../../../src/base/question-id.ts';
import { optionsOf } from '../../../../src/wizard/questions/ask-option.ts';
import { decisionFor, findQuestion } from '../../../../src/wizard/questions/path.ts';
import { type WizardState, withAnswers, withChoices } from '../../../../src/wizard/state.ts';
import { richCluster } from '../../../support/questions.ts';
import { followScript } from '../../../support/scripted-ui.ts';
import { stateWith } from '../../../support/wizard-state.ts';

const { ui } = followScript([]);

async function reasons(state: WizardState, id: QuestionId) {
  const options = await optionsOf(state, decisionFor(findQuestion(id)));
  return options.map(({ label, blocked }) => [label, blocked].filter(Boolean).join(': '));
}

test('the sizes of running volumes keep the current one, and say which would shrink', async () => {
  const state = withChoices(await stateWith(ui, {}), { intent: 'change' });
  const values = { replicaCount: 3, dispatch: { backend: 'raft' }, storage: { size: '20Gi' } };
  const newest = { revision: 1, status: 'deployed', values };
  const running = { ...state, cluster: { ...state.cluster, history: { newest } } as never };
  expect(await reasons(withAnswers(running, { 'storage-size': '10Gi' }), 'storage-size')).toEqual([
    '10Gi: volumes cannot shrink',
    '20Gi',
    '50Gi',
    '200Gi',
  ]);
});

test.each([
  [{}, '7: needs 7 nodes, and this cluster has 6'],
  [{ source: 'Karpenter' }, '7'],
])('members that need a node each, on six nodes with %o', async (more, last) => {
  const state = await stateWith(ui, { nodes: { ...richCluster.nodes, total: 6, ...more } });
  const raft = withChoices(state, { presets: ['production-raft'] });
  expect(await reasons(raft, 'replicas')).toEqual(['1', '3', '5', last]);
});
