import type { Problem } from '../base/errors.ts';
import { indented } from './indented.ts';
import type { Palette } from './palette.ts';

/**
 * Problems as lines: what happened, where and why, what to do next. A place that the message names is not
 * repeated.
 */
export function formatProblems(problems: readonly Problem[], palette: Palette): string[] {
  return problems.flatMap((problem) => {
    const isNamed = problem.where === undefined || problem.message.includes(problem.where);
    const where = isNamed ? '' : palette.faint(` (${problem.where})`);
    return [
      `${palette.bad(`${palette.signs.failed} Error:`)} ${problem.message}${where}`,
      ...detail(problem.why),
      ...detail(problem.next, palette),
    ];
  });
}

function detail(text: string | undefined, palette?: Palette): string[] {
  if (text === undefined) return [];
  return indented(text, 4).map((line) => (palette ? palette.strong(line) : line));
}
