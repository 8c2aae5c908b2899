import type { Answers } from '../base/question-id.ts';
import { asClause } from '../base/text.ts';
import { manualChangesCheck } from '../checks/release/manual-changes.ts';
import { cordons } from '../checks/shared/cordons.ts';
import {
  type Finding,
  type Remedy,
  standaloneText,
  subjects,
  unnumbered,
} from '../checks/types.ts';
import type { ManualChoice } from '../facts/check-input.ts';
import { recordedReason } from '../plan/finding-problems.ts';
import { readRecords } from '../plan/rollback/history.ts';
import { overlap } from '../values/path.ts';
import { noteFix } from './change-of-mind.ts';
import { toEdits } from './edits.ts';
import { replicasOf } from './fitting-replicas.ts';
import {
  isScripted,
  type WizardState,
  withAnswers,
  withChoices,
  withEdits,
  writtenPaths,
} from './state.ts';
import type { KeyAction } from './ui.ts';

interface Chosen {
  /** The answers of the highlighted option, which no fix may revert. */
  readonly answers?: Answers;
  /** The user's choice about manual changes, if there is one yet. */
  readonly choice?: ManualChoice | undefined;
}

/** Returns the first fix of a check that changes values. */
export function fixOf({ remedies = [] }: Finding): Remedy | undefined {
  return remedies.find(({ changes }) => changes && changes.length > 0);
}

/** A cordon is no fault of the values, so no key and no cursor suggests changing them. */
export const withoutFixesForCordons = (
  state: WizardState,
  failed: readonly Finding[],
): readonly Finding[] =>
  failed.map((finding) =>
    finding[subjects]?.includes(cordons) && !isScripted(state)
      ? { ...finding, remedies: (finding.remedies ?? []).slice(0, 1) }
      : finding,
  );

/** Whether a key does what the first fix of a check says, so that the screen need not describe it. */
export function isFixedByKey(finding: Finding | undefined, actions: readonly KeyAction[]): boolean {
  const needsManualFix =
    finding?.addOn !== undefined || finding?.remedies?.[0]?.command !== undefined;
  return actions.some(({ id }) => id === 'keep' || (id === 'fix' && !needsManualFix));
}

/**
 * The keys for the first failed check: `f` fixes it, `s` skips it. Manual changes are kept with `k`
 * or overwritten with `o`.
 */
export function actionsFor(
  failed: readonly Finding[],
  { answers = {}, choice }: Chosen = {},
): readonly KeyAction[] {
  const [finding] = failed;
  if (!finding) return [];
  if (finding.check === manualChangesCheck.id && !choice) return manualActions;
  const fix = fixOf(finding);
  return [
    ...(fix && !revertsAnswer(fix, answers) ? [{ id: 'fix', key: 'f', label: labelOf(fix) }] : []),
    { id: 'skip', key: 's', label: `skip ${finding.check}` },
  ];
}

/** Gives each warning with a fix a key. Its id is the warning's position in the list. */
export function warningKeys(state: WizardState, warnings: readonly Finding[]): KeyAction[] {
  // These letters also work with Ctrl, beside the field for a typed name. Users would read `n` as no.
  const letters = isScripted(state) ? [] : [...'gptx'];
  // Piped answers have only `f`, and only for the warning of a KEDA that never scales.
  const mayTakeF = ({ check }: Finding) => check === 'XV-210' || !isScripted(state);
  const first = warnings.find((warning) => fixOf(warning) && mayTakeF(warning));
  return warnings.flatMap((warning, index) => {
    const fix = fixOf(warning);
    const key = fix && (warning === first ? 'f' : letters.shift());
    return fix && key ? [{ id: String(index), key, label: labelOf(fix) }] : [];
  });
}

/** Piped answers choose a fix by its number, so their list keeps the warnings that the review omits. */
export function listedWarnings(
  state: WizardState,
  warnings: readonly Finding[],
  shown: readonly Finding[],
): Finding[] {
  if (!isScripted(state)) return warnings.filter((warning) => shown.includes(warning));
  const numbered = warnings.filter((warning) => !warning[unnumbered]);
  // Scripts count on the last fix of XV-303. The first would scale their release down unseen.
  return numbered.map((warning) =>
    warning.check === 'XV-303'
      ? { ...warning, remedies: (warning.remedies ?? []).slice(-1) }
      : warning,
  );
}

/**
 * Says why the user cannot agree yet. Returns undefined if no check failed.
 * @param actions the keys of the screen that help
 */
export function whyNotYet(
  failed: readonly Finding[],
  actions: readonly KeyAction[],
): string | undefined {
  if (failed.length === 0) return undefined;
  const isManual = actions.some(({ id }) => id === 'keep');
  const count = failed.length === 1 ? '1 check failed' : `${failed.length} checks failed`;
  const why = isManual ? 'this would overwrite manual changes' : count;
  const keys = new Intl.ListFormat('en', { type: 'disjunction' }).format(
    actions.map(({ key, label }) => `${key} to ${label}`),
  );
  return `Not yet: ${why}.${keys === '' ? '' : ` Press ${keys}.`}`;
}

const manualActions: readonly KeyAction[] = [
  { id: 'keep', key: 'k', label: 'keep the manual changes' },
  { id: 'overwrite', key: 'o', label: 'overwrite them' },
];

/**
 * Fixes or skips the first failed check.
 * @param makesRevision whether helm's record can keep the reason for a skip
 * @returns undefined if the user goes back
 */
export async function act(
  state: WizardState,
  id: string,
  [finding]: readonly Finding[],
  makesRevision = true,
): Promise<WizardState | undefined> {
  if (!finding) return undefined;
  if (id === 'keep' || id === 'overwrite') return { ...state, manualChanges: id };

  if (id === 'fix') {
    const fix = fixOf(finding);
    const replicas = fix && replicasOf(fix);
    // Unlike an edit, the answer of a fix goes when the user changes the backend.
    const answered = replicas && withAnswers(state, { replicas: String(replicas) });
    const edits = toEdits((fix?.changes ?? []).map(({ path, value }) => [path, value]));
    const fixed = answered
      ? withChoices(answered, { fixed: ['replicas'] })
      : withEdits(state, edits);
    return noteFix(state, fixed, finding, Object.keys(edits));
  }

  const earlier = isScripted(state) ? undefined : await findEarlierSkip(state, finding);
  const reply = await state.ui.type({
    title: `Why skip ${finding.check}?`,
    lines: [
      { text: finding.message, sign: 'failed' },
      ...(makesRevision
        ? [{ text: 'The reason is kept in the command and in helm’s record.' }]
        : []),
      ...(earlier
        ? [
            {
              text: `Revision ${earlier.revision} skipped it for this reason. Enter uses it again.`,
            },
          ]
        : []),
    ],
    ...(earlier && { value: earlier.reason }),
    check: (text) => (text.trim() === '' ? { message: 'Give a reason.' } : undefined),
  });
  if (reply.kind !== 'chosen') return undefined;

  const skips = { ...state.choices.skips, [finding.check]: reply.value.trim() };
  return withChoices(state, { skips });
}

/** Searches all revisions, because a rollback records no skips. */
async function findEarlierSkip({ ui, cluster, context }: WizardState, { check }: Finding) {
  const { session, history } = cluster ?? {};
  if (!session || !history) return undefined;
  const revisions = await ui.busy('Reading the earlier revisions', () =>
    readRecords(session, history, context.signal),
  );
  for (const { revision, record } of revisions.toReversed()) {
    const reason = record && recordedReason(record.description, check);
    if (reason) return { revision, reason };
  }
  return undefined;
}

function revertsAnswer({ changes = [] }: Remedy, answers: Answers): boolean {
  const written = writtenPaths(answers);
  return changes.some(({ path }) => written.some((writtenPath) => overlap(path, writtenPath)));
}

const labelOf = (fix: Remedy): string => asClause(fix[standaloneText] ?? fix.text);
