import { byCause } from '../checks/causes.ts';
import type { Finding, Remedy } from '../checks/types.ts';
import type { Line } from '../plain/line.ts';
import { maxOnScreen } from './rows.ts';
import { evidenceLines, messageLine, remedyLine, type WarningKey } from './warning-lines.ts';

/** What a key does about a finding. */
export interface Fix {
  /** May be a copy, in which the wizard has reordered the remedies. */
  readonly finding: Finding;
  /** A sentence that begins with a verb. */
  readonly text: string;
  /** The remedy of the finding that the sentence replaces. */
  readonly remedy?: Remedy | undefined;
}

/** The keys of a screen, some of which fix a finding. */
export type FixKeys = readonly (WarningKey & { readonly fix?: Fix })[];

/** Lays out a finding for the wizard: its message, what to do about it, and its evidence. */
export function findingOnScreen(finding: Finding, keys: FixKeys): readonly Line[] {
  const message = messageLine(finding, maxOnScreen);
  const advice = adviceLines(finding, keys);
  const evidence = evidenceLines(finding, maxOnScreen);

  // A failure's evidence may be long. It comes last, so that the screen's lower edge cannot hide the advice.
  if (finding.status === 'fail') return [message, ...advice, ...evidence.map(withBar)];

  // A warning's evidence is at most one line, which says what the message is about.
  const subject = evidence.map((line) => ({ ...line, text: finding.shortEvidence ?? line.text }));
  return [message, ...subject, ...advice];
}

/** Returns the finding's first remedy, unless a key carries it out, and a line for each key that fixes the finding. */
function adviceLines(finding: Finding, keys: FixKeys): readonly Line[] {
  const ownKeys = keys.flatMap(({ key, fix }) =>
    fix && isSameFinding(fix.finding, finding) ? [{ key, fix }] : [],
  );
  const keyLines = ownKeys.map(({ key, fix }) => ({ key, text: fix.text }));

  const reordered = ownKeys[0]?.fix.finding ?? finding;
  const firstRemedy = reordered.remedies?.[0];
  const hasKey = ownKeys.some(({ fix }) => fix.remedy === firstRemedy);
  return firstRemedy && !hasKey ? [remedyLine(firstRemedy), ...keyLines] : keyLines;
}

const isSameFinding = (one: Finding, other: Finding): boolean =>
  one.check === other.check && one.message === other.message;

/** Without colours, only the bar tells the evidence from the end of the advice. */
const withBar = (line: Line): Line => ({ ...line, text: line.text.replace(/^/gm, '│ ') });

/** Shows the first failed check in full, and only the message of the others, so that they fit on a screen. */
export function failuresOnScreen(findings: readonly Finding[], keys: FixKeys): readonly Line[] {
  const [first, ...others] = byCause(findings).filter(({ status }) => status === 'fail');
  return first ? [...findingOnScreen(first, keys), ...others.map((one) => messageLine(one))] : [];
}
