import { adviceForKeys } from '../cli/own-command.ts';
import type { Line } from '../plain/line.ts';
import type { Plan } from '../plan/plan.ts';
import { changeLines, changeScreen } from './change-review.ts';
import { failuresOnScreen } from './finding-on-screen.ts';
import { installLines, installScreen, type ScreenOptions } from './install-review.ts';
import { blank } from './rows.ts';
import { placeWarnings } from './warning-lines.ts';
import { warningsOf } from './warnings.ts';

/** Returns the review as the wizard's screen. An outage and the failed checks come first. */
export function reviewScreen(plan: Plan, options: ScreenOptions = {}): Line[] {
  const { keys = [] } = options;
  const failures = failuresOnScreen(plan.findings, keys);
  // Warnings name commands, but the wizard's user presses keys instead.
  const { above, below } = placeWarnings(
    warningsOf(plan).map((warning) => ({ ...warning, text: adviceForKeys(warning.text) })),
    keys,
  );
  return [
    ...above,
    ...failures,
    ...(failures.length > 0 ? [blank] : []),
    ...(plan.change.live ? changeScreen(plan, below, keys) : installScreen(plan, below, options)),
  ];
}

/** Returns the whole review, for commands. */
export function reviewLines(plan: Plan): readonly Line[] {
  const { above, below } = placeWarnings(warningsOf(plan));
  return [...above, ...(plan.change.live ? changeLines(plan, below) : installLines(plan, below))];
}
