import type { Problem } from '../../base/errors.ts';
import { adviceForKeys } from '../../cli/own-command.ts';
import type { Line } from '../../plain/line.ts';
import { countRows } from '../../plain/measure.ts';
import type { Diagnosis } from '../../release/events.ts';
import { describeCopies } from '../../release/file-copies.ts';
import { isAboutImage } from '../../release/rollout/causes/image.ts';
import {
  describeValues,
  withFirstChanges,
  withoutRepeatedFiles,
} from '../../release/rollout/name-values.ts';
import { unpack } from '../../shell/command.ts';
import { outcomeWithNotices } from '../kept-notices.ts';
import type { Failure } from '../results.ts';
import { evidenceLines, firstLines } from './evidence.ts';
import { isChangeable, isOutOfMemory } from './rollout-fixes.ts';

/**
 * Says why a change has failed, and whether XERV still serves. Each fix comes before its evidence.
 * @param editorProblem takes the place of the evidence, which the user has already seen
 * @param rows the rows that the menu leaves
 */
export function failureLines(
  failure: Failure,
  editorProblem: string | undefined,
  rows = Infinity,
): readonly Line[] {
  const event = outcomeWithNotices(failure);
  const { message, state, warnings = [], diagnoses, problems } = event;
  const [mainDiagnosis, ...otherDiagnoses] = diagnoses;
  const isHeadline = (problem: Problem) => message.includes(problem.message);
  const mainProblems = problems.filter(isHeadline);
  const otherProblems = problems.filter((problem) => !isHeadline(problem));

  const linesWith = (maxChanges: number, evidenceRows: number): Line[] => {
    const once = onlyOnce();
    const adviceFor = (diagnosis: Diagnosis) =>
      manualAdvice(withoutRepeatedFiles(withFirstChanges(diagnosis, maxChanges, 'the details')))
        .filter(once)
        .map((text) => ({ text }));
    const fixFor = ({ next }: Problem) =>
      next && once(next) ? [{ text: adviceForKeys(next) }] : [];
    const reasonFor = ({ why }: Problem) =>
      why && once(why) ? firstLines(why.split('\n'), evidenceRows) : [];
    const evidence = mainDiagnosis ? evidenceLines(mainDiagnosis, evidenceRows) : [];
    return [
      failed(message),
      // Whether XERV is still up matters most.
      { text: state, tone: 'strong' },
      ...warnings.map((text): Line => ({ text, sign: 'warning' })),
      ...describeCopies(event).map((text) => ({ text })),
      ...(mainDiagnosis ? adviceFor(mainDiagnosis) : []),
      ...mainProblems.flatMap(fixFor),
      ...(editorProblem ? [failed(editorProblem)] : evidence),
      ...mainProblems.flatMap(reasonFor),
      ...otherDiagnoses.flatMap((one) => [failed(one.message), ...adviceFor(one)]),
      ...otherProblems.flatMap((one) => [failed(one.message), ...fixFor(one), ...reasonFor(one)]),
    ];
  };

  // The evidence gives way to the menu first, and then the list of changes.
  let maxChanges = Math.max(0, ...diagnoses.map(({ changes = [] }) => changes.length));
  let evidenceRows = rows;
  const overflows = () => countRows(linesWith(maxChanges, evidenceRows)) > rows;
  while (evidenceRows > 0 && overflows()) evidenceRows -= 1;
  while (maxChanges > 1 && overflows()) maxChanges -= 1;
  return linesWith(maxChanges, evidenceRows);
}

const failed = (text: string): Line => ({ text, sign: 'failed' });

/** Returns a filter that passes each text only the first time. */
function onlyOnce(): (text: string) => boolean {
  const seen = new Set<string>();
  return (text) => !seen.has(text) && Boolean(seen.add(text));
}

/** The advice that no option of the menu carries out. */
function manualAdvice(diagnosis: Diagnosis): string[] {
  if (diagnosis.uncordon) return [diagnosis.uncordon];
  if (diagnosis.manualFix) return [diagnosis.manualFix];
  if (diagnosis.isPulling) return [diagnosis.next];
  if (diagnosis.crashedEarlier) return [adviceForKeys(diagnosis.next)];
  const definition = diagnosis.rejectedPipeline;
  if (definition) return [`Correct ${definition}, then try again.`];
  const values = describeValues(diagnosis);
  if (diagnosis.imageLoad) return [...diagnosis.imageLoad.map(adviceForKeys), ...values];
  if (isAboutImage(diagnosis) || isOutOfMemory(diagnosis))
    return isChangeable(diagnosis) ? values : [adviceForKeys(diagnosis.next)];
  // The advice begins with the values. The options stand for its commands.
  const hasNoCommand = (line: string) => unpack(line).calls.length === 0;
  return values.length > 0 ? diagnosis.next.split('\n').filter(hasNoCommand) : [];
}
