import { basename } from 'node:path';
import type { Line } from '../../plain/line.ts';
import type { SessionOffer } from '../sessions/offer.ts';
import { hasChoices } from '../sessions/resume.ts';
import { isScripted, type WizardState } from '../state.ts';
import { canSwitchContext, contextKey } from '../switch-context.ts';
import { type ChoiceScreen, detailsKey, type KeyAction, type Reply } from '../ui.ts';
import { firstChoice, menuOptions } from './entries.ts';
import {
  type ConnectedState,
  type ReleaseOverview,
  readOverview,
  watchOverview,
} from './overview.ts';
import { describeRelease, hasMovedOn, healthSigns, panelOf } from './panel.ts';

export const discardKey: KeyAction = { id: 'discard', key: 'x', label: 'discard' };
const refreshKey: KeyAction = { id: 'refresh', key: 'r', label: 'refresh' };

export const hasDraft = (state: WizardState): boolean =>
  hasChoices(state) || state.choices.resetValues;

/** The overview on the screen. */
interface Shown {
  readonly overview: ReleaseOverview;
  /** Whether the overview comes from an earlier round and has not been read again yet. */
  readonly isStale: boolean;
}

interface Opening extends Shown {
  readonly selected: string | undefined;
  readonly offers: readonly SessionOffer[];
  readonly news: readonly Line[];
}

/**
 * Shows the home screen, and keeps it current until the user replies.
 * @returns the reply, and the overview that was on the screen at that moment
 */
export async function showHome(
  state: ConnectedState,
  opening: Opening,
): Promise<{ readonly reply: Reply; readonly shown: Shown }> {
  const { ui, context } = state;
  const offers = hasDraft(state) ? [] : opening.offers;
  // The repair of a failing release comes before an unfinished change.
  const isHealthy = opening.overview.status.health === 'healthy';
  const unfinished = offers.find(({ isOfTarget }) => isOfTarget && isHealthy);
  const local = {
    hasDraft: hasDraft(state),
    folder: basename(context.workingDirectory),
    isScripted: isScripted(state),
  };
  const selected =
    opening.selected ?? unfinished?.option.value ?? firstChoice({ ...opening.overview, ...local });

  const contextKeys = canSwitchContext(state) ? [contextKey] : [];
  const screenOf = (overview: ReleaseOverview, news: readonly Line[]): ChoiceScreen => ({
    title: describeRelease(overview.status),
    sign: healthSigns[overview.status.health],
    panel: panelOf(overview, news),
    options: [...offers.map(({ option }) => option), ...menuOptions({ ...overview, ...local })],
    actions: [
      ...contextKeys,
      detailsKey,
      // Only numbered lines need this key, because a drawn screen refreshes itself.
      ...(context.terminal.draws ? [] : [refreshKey]),
      ...(local.hasDraft && !overview.unrecorded ? [discardKey] : []),
    ],
    backLabel: 'quit',
    selected,
  });

  let shown: Shown = opening;
  const live: ChoiceScreen['live'] = async (show, closed) => {
    const signal = AbortSignal.any([closed, context.signal]);
    const report = (overview: ReleaseOverview) => {
      if (signal.aborted) return;
      shown = { overview, isStale: false };
      const isOutdated = hasMovedOn(opening.overview.status, overview.status);
      show(screenOf(overview, isOutdated ? [] : opening.news));
    };
    try {
      if (opening.isStale) report(await readOverview(state, signal));
      await watchOverview(state, report, signal);
    } catch (error) {
      const text = `This screen no longer updates: ${error}`;
      show(screenOf(shown.overview, [{ text, sign: 'failed' }]));
    }
  };

  const reply = await ui.choose({ ...screenOf(opening.overview, opening.news), live });
  return { reply, shown };
}
