// At a terminal, a first install ends with three commands at most, so that its verdict stays in sight.

import type { OutcomeEvent } from '../outcome.ts';

/** Puts the short list in the place of the full one, below all other advice. */
export function withFirstSteps(event: OutcomeEvent, place: 'inCommand' | 'inWizard'): OutcomeEvent {
  const steps = event.brief?.firstSteps;
  if (!steps) return event;
  const advice = event.next.filter((line) => !steps.all.includes(line));
  return { ...event, next: [...advice, ...steps[place]] };
}
