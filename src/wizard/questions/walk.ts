import type { WizardState } from '../state.ts';

/** One screen in a sequence. */
export interface Stop {
  /** False where only one answer is possible, or where it was given already. Its own answer changes nothing. */
  readonly isAsked: (state: WizardState) => boolean | Promise<boolean>;
  /** A resumed session has answered it: only Esc leads to it. */
  readonly isBehind?: boolean;
  /** @returns undefined where the user goes back */
  readonly ask: (state: WizardState) => Promise<WizardState | undefined>;
}

/** The result of the sequence, or the state with which the user returns to the last screen. */
export type Arrival<T> = { readonly end: T } | { readonly back: WizardState };

/**
 * Shows the screens in order. Esc returns to the previous one, with its answer preselected.
 * @returns undefined where the user goes back from the first screen
 */
export async function walk<T>(
  start: WizardState,
  stops: readonly Stop[],
  finish: (state: WizardState) => Promise<Arrival<T>>,
): Promise<T | undefined> {
  const asked: Stop[] = [];
  let state = start;
  let ahead = stops;
  let isResuming = true;
  for (;;) {
    const [stop, ...rest] = ahead;
    if (stop && !(await stop.isAsked(state))) {
      ahead = rest;
      continue;
    }
    isResuming &&= stop?.isBehind === true;
    const answered = stop && (isResuming ? state : await stop.ask(state));
    if (stop && answered) {
      asked.push(stop);
      ahead = rest;
      state = answered;
      continue;
    }
    if (!stop) {
      const arrival = await finish(state);
      if ('end' in arrival) return arrival.end;
      state = arrival.back;
    }
    state = { ...state, skipsToReview: false };
    // A change at the end may have made a screen unnecessary.
    let before = asked.pop();
    while (before && !(await before.isAsked(state))) before = asked.pop();
    if (!before) return undefined;
    ahead = stops.slice(stops.indexOf(before));
  }
}
