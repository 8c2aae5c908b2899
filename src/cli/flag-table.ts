import type { QuestionId } from '../base/question-id.ts';
import { questions } from '../questions/catalogue.ts';
import { type Question, sections, yesNo } from '../questions/question.ts';
import type { FlagGroup } from './command-table.ts';
import type { Flag } from './flag.ts';
import { changeFlags } from './flag-table/change.ts';
import { checkFlags } from './flag-table/check.ts';
import { readingFlags } from './flag-table/reading.ts';
import { screenFlags } from './flag-table/screen.ts';
import { targetFlags } from './flag-table/target.ts';
import { valuesFlags } from './flag-table/values.ts';

/**
 * All flags. A flag may be in two groups: it is parsed the same way, but may have more choices in
 * one.
 */
export const flagTable: readonly Flag[] = [
  ...targetFlags,
  ...valuesFlags,
  ...valuesFlags.filter(isFile).map((flag) => ({ ...flag, group: 'file' }) as const),
  ...valuesFlags.filter(isChart).map((flag) => ({ ...flag, group: 'chart' }) as const),
  ...changeFlags,
  ...checkFlags,
  ...checkFlags.filter(isSkip).map((flag) => ({ ...flag, group: 'skip-check' }) as const),
  ...targetFlags.filter(isRendered).map((flag) => ({ ...flag, group: 'render' }) as const),
  ...readingFlags,
  ...screenFlags,
  ...questions.map(toFlag),
];

type FixedFlags =
  | typeof targetFlags
  | typeof valuesFlags
  | typeof changeFlags
  | typeof checkFlags
  | typeof readingFlags
  | typeof screenFlags;

/** The flags that code reads by name. */
export type FlagName = FixedFlags[number]['name'] | QuestionId;

/** The only file flag of commands that take no values. */
function isFile({ name }: Flag): boolean {
  return name === 'values-out';
}

/** `show` reads a chart, but takes no values. */
function isChart({ name }: Flag): boolean {
  return name === 'chart' || name === 'chart-version';
}

/** A restart has a check, but keeps manual changes without a question. */
function isSkip({ name }: Flag): boolean {
  return name === 'skip-check';
}

/** Templates may use these even without a cluster. */
function isRendered({ name }: Flag): boolean {
  return name === 'namespace' || name === 'release';
}

function toFlag({ flag, section, placeholder, choices, help }: Question): Flag {
  const parts = { name: flag, group: 'questions', heading: sections[section], help } as const;
  if (choices === yesNo) return { ...parts, kind: 'boolean', hasOpposite: true };
  return { ...parts, kind: 'text', placeholder, ...(choices && { choices }) };
}

/** A flag as in help, without its value: `--alerts`, `--[no-]alerts`. */
export function flagText({ name, hasOpposite }: Flag): string {
  return `--${hasOpposite ? '[no-]' : ''}${name}`;
}

/** The flags of some groups, without duplicates. */
export function flagsOf(groups: readonly FlagGroup[]): readonly Flag[] {
  const byName = new Map<string, Flag>();
  for (const flag of flagTable) {
    if (groups.includes(flag.group)) byName.getOrInsert(flag.name, flag);
  }
  return [...byName.values()];
}
