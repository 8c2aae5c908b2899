import { adviceForKeys } from '../cli/own-command.ts';
import type { Line } from '../plain/line.ts';
import { type Diagnosis, rejectedPipeline, uncordon } from '../release/events.ts';
import { describeCopies } from '../release/file-copies.ts';
import { isAboutImage } from '../release/rollout/causes/image.ts';
import {
  describeValues,
  withFirstChanges,
  withoutRepeatedFiles,
} from '../release/rollout/name-values.ts';
import { unpack } from '../shell/command.ts';
import { evidenceLines, rowsLeftBy } from './evidence.ts';
import { isChangeable, isOutOfMemory } from './repairs.ts';
import type { Failure } from './results.ts';

/**
 * Says why a change has failed, and whether XERV still serves.
 * @param editorProblem takes the place of the evidence, which the user has already seen
 * @param menuRows the rows of the menu, if both must fit on a small screen
 */
export function failureLines(
  { event }: Failure,
  editorProblem: string | undefined,
  menuRows?: number,
): readonly Line[] {
  const { message, state, diagnoses } = event;
  const [mainDiagnosis] = diagnoses;
  const summary: Line[] = [
    { text: message, sign: 'failed' },
    // Whether XERV is still up matters most, so it comes before the evidence.
    { text: state, tone: 'strong' },
    ...describeCopies(event).map((text) => ({ text })),
  ];

  const linesWith = (maxChanges: number): Line[] => {
    const advice = adviceLines(event, maxChanges);
    if (editorProblem) return [...summary, { text: editorProblem, sign: 'failed' }, ...advice];
    const rows = menuRows && rowsLeftBy([...summary, ...advice], menuRows);
    return [...summary, ...(mainDiagnosis ? evidenceLines(mainDiagnosis, rows) : []), ...advice];
  };

  // The log gives way to the menu first, and then the list of changes.
  let maxChanges = Math.max(0, ...diagnoses.map(({ changes = [] }) => changes.length));
  while (menuRows && maxChanges > 1 && rowsLeftBy(linesWith(maxChanges), menuRows) < 0)
    maxChanges -= 1;
  return linesWith(maxChanges);
}

function adviceLines({ diagnoses, problems }: Failure['event'], maxChanges: number): Line[] {
  const advice = diagnoses
    .map((diagnosis) => withFirstChanges(diagnosis, maxChanges, 'the details'))
    .map(withoutRepeatedFiles)
    .flatMap(manualAdvice);
  return [
    ...diagnoses.slice(1).map(({ message }): Line => ({ text: message, sign: 'failed' })),
    ...advice.map((text) => ({ text })),
    ...problems.flatMap(({ why, next }): Line[] => [
      ...(why ? [{ text: why, tone: 'faint' as const }] : []),
      ...(next ? [{ text: adviceForKeys(next) }] : []),
    ]),
  ];
}

/** The advice that no option of the menu carries out. */
function manualAdvice(diagnosis: Diagnosis): string[] {
  if (diagnosis[uncordon]) return [diagnosis[uncordon]];
  const definition = diagnosis[rejectedPipeline];
  if (definition) return [`Correct ${definition}, then try again.`];
  const values = describeValues(diagnosis);
  if (isAboutImage(diagnosis) || isOutOfMemory(diagnosis))
    return isChangeable(diagnosis) ? values : [adviceForKeys(diagnosis.next)];
  // The advice begins with the values. The options stand for its commands.
  const hasNoCommand = (line: string) => unpack(line).calls.length === 0;
  return values.length > 0 ? diagnosis.next.split('\n').filter(hasNoCommand) : [];
}
