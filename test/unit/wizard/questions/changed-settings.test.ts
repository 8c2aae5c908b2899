import { expect, test } from 'vitest';
import type { Choices } from '../../../../src/wizard/choices/choices.ts';
import { changeSetting } from '../../../../src/wizard/questions/settings.ts';
import { type WizardState, withChoices } from '../../../../src/wizard/state.ts';
import { followScript } from '../../../support/scripted-ui.ts';
import { stateWith } from '../../../support/wizard-state.ts';

const values = { dispatch: { backend: 'raft' }, replicaCount: 3 };
const history = { newest: { revision: 1, status: 'deployed', values, manifest: { objects: [] } } };

async function markedRows(choices: Partial<Choices>): Promise<readonly string[]> {
  let marked: string[] = [];
  const state = await stateWith(
    {
      ...followScript([]).ui,
      choose: async ({ options }) => {
        marked = options.filter(({ note }) => note === 'changed').map(({ label }) => label);
        return { kind: 'back' };
      },
    },
    {},
  );
  const cluster = { ...state.cluster, history } as unknown as WizardState['cluster'];
  await changeSetting(withChoices({ ...state, cluster }, { intent: 'change', ...choices }));
  return marked;
}

test.each<[string, Partial<Choices>, string[]]>([
  ['nothing', {}, []],
  ['an answer that the release has', { answers: { replicas: '3' } }, []],
  ['another answer', { answers: { replicas: '5' } }, ['Replicas']],
  ['a value by its path', { edits: { 'podLabels.team': '"a"' } }, ['Any value']],
  ['an untouched preset', { intent: 'install', presets: ['production-raft'] }, []],
  [
    'a changed preset',
    { intent: 'install', presets: ['production-raft'], answers: { 'require-api-key': 'true' } },
    ['Access'],
  ],
])('the list of settings marks what changes after %s', async (_, choices, marked) => {
  expect(await markedRows(choices)).toEqual(marked);
});
