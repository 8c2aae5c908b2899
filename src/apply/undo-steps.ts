// Undoes what the steps before helm have written, and says what remains.

import type { ServerName } from '../base/backends.ts';
import { environmentVariable } from '../base/environment-variable.ts';
import type { QuestionId } from '../base/question-id.ts';
import type { PlannedSecret } from '../values/secrets.ts';
import { deleteUnusedSecrets, type SecretFates } from './delete-secrets.ts';
import { restoreStatefulSets } from './steps/replace-stateful-set.ts';
import type { Attempt } from './steps/step.ts';

export interface UndoResult {
  /** The names of the new Secrets, grouped by what became of them. */
  readonly secrets: SecretFates;
  /** One sentence for each removed StatefulSet, which says whether it is back. */
  readonly statefulSets: readonly string[];
}

/**
 * Creates the removed StatefulSets again, and deletes the new Secrets that nothing uses.
 * @param firstRevision the oldest revision whose pods may have started with the new Secrets
 */
export async function undoSteps(
  attempt: Attempt,
  firstRevision = (attempt.change.live?.revision ?? 0) + 1,
): Promise<UndoResult> {
  const { deps, change, reservation, progress } = attempt;
  const statefulSets = await restoreStatefulSets(attempt);
  const candidates = progress.podsNeedCreatedSecrets ? [] : progress.createdSecrets;
  const secrets = await deleteUnusedSecrets(deps, change.target, candidates, {
    ignoredReservations: [reservation],
    firstRevision,
  });
  return { secrets, statefulSets };
}

/** Describes what remains of a change that has made no new revision. */
export function describeUnapplied(attempt: Attempt, { secrets, statefulSets }: UndoResult): string {
  const { deps, change, progress } = attempt;
  const sentences = [describeRevision(attempt)];
  if (deps.writes.any()) sentences.push(deps.writes.describe());
  sentences.push(...describeSecrets(secrets), ...statefulSets);
  if (progress.createdNamespace)
    sentences.push(`Namespace ${change.target.namespace} was created and stays.`);
  if (change.valuesFile && progress.wroteValuesFile) {
    const removedInputs = change.secrets.filter(
      ({ name, pending }) => !pending.isGenerated && secrets.removed.includes(name),
    );
    sentences.push(
      `${change.valuesFile.shown} contains the new values, but they are not applied.`,
      ...removedInputs.map(askForInputAgain),
    );
  }
  return sentences.join(' ');
}

function describeRevision({ deps, change: { target, live } }: Attempt): string {
  if (!live) return `No release ${target.release} was created.`;
  return `Release ${target.release} is ${deps.writes.any() ? 'still' : 'unchanged'} at revision ${live.revision}.`;
}

/** The values file holds only the name of the removed Secret, so the user must give its content again. */
function askForInputAgain({ pending: { backend } }: PlannedSecret): string {
  if (backend === 'pipeline') return 'The pipeline is not in it: pass --pipeline FILE again.';
  // The API key is generated, so the user never gives it.
  const name: QuestionId = `${backend as ServerName}-url`;
  return `The URL of ${backend} with its password is not in it: set ${environmentVariable({ name })} again.`;
}

export function describeSecrets({ removed, used, reserved, left }: SecretFates): string[] {
  return [
    ...removed.map((name) => `The new Secret ${name} was removed.`),
    ...used.map((name) => `The release uses the new Secret ${name}, so it stays.`),
    ...reserved.map((name) => `Another command needs the new Secret ${name}, so it stays.`),
    ...(left.length > 0 ? [`Secrets left behind: ${left.join(', ')}.`] : []),
  ];
}
