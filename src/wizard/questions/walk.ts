import type { WizardState } from '../state.ts';

/** One screen in a sequence. */
export interface Stop {
  /**
   * Returns false if only one answer is possible, or if the answer is already given. The stop's own
   * answer must not change the result, so that Esc can return to the stop.
   */
  readonly isAsked: (state: WizardState) => boolean | Promise<boolean>;
  /**
   * Whether the stop was answered before the walk began, as in a resumed session. The walk starts
   * after such stops, and only Esc leads to them.
   */
  readonly isBehind?: boolean;
  /** Whether an earlier screen has answered the stop, so that only Esc leads to it. */
  readonly isSettled?: (state: WizardState) => boolean;
  /** @returns undefined if the user goes back */
  readonly ask: (state: WizardState) => Promise<WizardState | undefined>;
  /** Returns the state with which the walk continues if the stop is not asked. */
  readonly skip?: (state: WizardState) => Promise<WizardState>;
}

/** The result of the sequence, or the state with which the user returns to the last screen. */
export type Arrival<T> = { readonly end: T } | { readonly back: WizardState };

/** Ends a sequence with the state after its last screen. */
export const arrive = async (state: WizardState): Promise<Arrival<WizardState>> => ({ end: state });

/**
 * Shows the screens in order. Esc returns to the previous screen, with its answer preselected.
 * @returns undefined if the user goes back from the first screen
 */
export async function walk<T>(
  start: WizardState,
  stops: readonly Stop[],
  finish: (state: WizardState) => Promise<Arrival<T>>,
): Promise<T | undefined> {
  const passedStops: Stop[] = [];
  let state = start;
  let ahead = stops;
  let isResuming = true;
  let previous: Stop | undefined;

  for (;;) {
    const [stop, ...laterStops] = ahead;
    if (stop && !(await isOnPath(stop, state, isResuming))) {
      state = (await stop.skip?.(state)) ?? state;
      ahead = laterStops;
      continue;
    }

    const isSettled = stop !== previous && stop?.isSettled?.(state) === true;
    isResuming &&= isSettled || stop?.isBehind === true;
    const answered = stop && (isResuming || isSettled ? state : await stop.ask(state));
    if (stop && answered) {
      passedStops.push(stop);
      ahead = laterStops;
      state = answered;
      if (!isResuming) await state.remember?.(state);
      continue;
    }

    if (!stop) {
      const arrival = await finish(state);
      if ('end' in arrival) return arrival.end;
      state = arrival.back;
    }

    state = { ...state, skipsToReview: false };
    const index = await findLastAsked(passedStops, state);
    previous = passedStops[index];
    if (!previous) return undefined;
    passedStops.splice(index);
    ahead = stops.slice(stops.indexOf(previous));
  }
}

/** Whether the walk asks the stop, or passes it so that Esc can return to it. */
function isOnPath(stop: Stop, state: WizardState, isResuming: boolean): boolean | Promise<boolean> {
  // Esc also leads to the screens that the user answered before skipping to the review.
  return stop.isAsked(isResuming && stop.isBehind ? { ...state, skipsToReview: false } : state);
}

/**
 * Returns the index of the stop that Esc leads to, or -1. An edit on the review may have made an
 * earlier screen unnecessary, so Esc skips that screen.
 */
async function findLastAsked(stops: readonly Stop[], state: WizardState): Promise<number> {
  for (const stop of stops.toReversed())
    if (await stop.isAsked(state)) return stops.lastIndexOf(stop);
  return -1;
}
