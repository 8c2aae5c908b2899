import { expect, onTestFinished, test, vi } from 'vitest';
import { awaitAddOns } from '../../../../src/wizard/questions/add-ons.ts';
import { askOption } from '../../../../src/wizard/questions/ask-option.ts';
import * as checks from '../../../../src/wizard/questions/check-options.ts';
import { decisionOn, findQuestion } from '../../../../src/wizard/questions/path.ts';
import { withAnswers } from '../../../../src/wizard/state.ts';
import { followScript } from '../../../support/scripted-ui.ts';
import { stateWith } from '../../../support/wizard-state.ts';

test('the screen of a missing add-on says only once that it is missing', async () => {
  const { ui } = followScript([[/Not installed/, 'back']]);
  const choose = vi.spyOn(ui, 'choose');
  const state = await stateWith(ui, { keda: { served: false, controllers: [] } } as object);
  await awaitAddOns(state, { backend: 'redis', autoscaling: 'keda' });
  const texts = choose.mock.lastCall?.[0].lines?.map(({ text }) => text);
  expect(texts).toContain('Install KEDA.');
  expect(texts).not.toContain('KEDA is not installed.');
});

test('after "Install it later", only the same question stops for that add-on again', async () => {
  const later = [/Not installed: the Prometheus Operator/, 'Install it later'] as const;
  const { ui, seen } = followScript([later, later]);
  const start = await stateWith(ui, { apis: [] } as object);
  const monitor = { 'service-monitor': 'true' };
  expect(await awaitAddOns(start, monitor)).toBe(true);

  const state = withAnswers(start, monitor);
  expect(await awaitAddOns(state, { alerts: 'true' })).toBe(true);
  expect(seen).toHaveLength(1);
  expect(await awaitAddOns(state, monitor)).toBe(true);
  expect(seen).toHaveLength(2);
});

test('after "Install it later", the next questions do not repeat that the add-on is missing', async () => {
  const failed = { status: 'fail', category: 'scaling', title: 'KEDA' } as const;
  // The real checks of an option need helm.
  const checkOptions = vi.spyOn(checks, 'checkOptions').mockReturnValue(async () => [
    { ...failed, check: 'XV-405', message: 'KEDA is not installed.', addOn: 'KEDA' },
    { ...failed, check: 'XV-404', message: 'Another failure.' },
  ]);
  onTestFinished(() => checkOptions.mockRestore());
  const { ui } = followScript([[/minimum/, 'back']]);
  const choose = vi.spyOn(ui, 'choose');
  const start = await stateWith(ui, { keda: { served: false, controllers: [] } } as object);
  const state = withAnswers(start, { backend: 'redis', autoscaling: 'keda' });
  await askOption(state, decisionOn(findQuestion('min-replicas')));
  const advice = await choose.mock.lastCall?.[0].advise?.('0', state.context.signal);
  expect(advice?.lines.map(({ text }) => text)).toEqual(['Another failure. (XV-404)']);
  expect(advice?.actions?.map(({ label }) => label)).toEqual(['skip XV-404']);
});
