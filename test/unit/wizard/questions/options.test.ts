import { expect, test } from 'vitest';
import type { QuestionId } from '../../../../src/base/question-id.ts';
import { optionsOf } from '../../../../src/wizard/questions/ask-option.ts';
import { decisionFor, findQuestion } from '../../../../src/wizard/questions/path.ts';
import { type WizardState, withChoices } from '../../../../src/wizard/state.ts';
import { richCluster } from '../../../support/questions.ts';
import { followScript } from '../../../support/scripted-ui.ts';
import { stateWith } from '../../../support/wizard-state.ts';

const { ui } = followScript([]);

async function reasons(state: WizardState, id: QuestionId) {
  const options = await optionsOf(state, decisionFor(findQuestion(id)));
  return options.map(({ label, blocked }) => [label, blocked].filter(Boolean).join(': '));
}

test.each([
  [{}, '7: needs 7 nodes, and this cluster has 6'],
  [{ source: 'Karpenter' }, '7'],
])('members that need a node each, on six nodes with %o', async (more, last) => {
  const state = await stateWith(ui, { nodes: { ...richCluster.nodes, total: 6, ...more } });
  const raft = withChoices(state, { presets: ['production-raft'] });
  expect(await reasons(raft, 'replicas')).toEqual(['1', '3', '5', last]);
});
