import { readRecords } from '../../plan/rollback/history.ts';
import { readStatus } from '../../release/status/status.ts';
import { isBareVersion, isTag, joinImage, splitImage } from '../../values/image-name.ts';
import { findQuestion } from '../questions/path.ts';
import type { Ending, UpToDate } from '../results.ts';
import { reviewPlan } from '../review-plan.ts';
import { currentValues, type WizardState, withAnswers } from '../state.ts';
import { type Option, takeOrAsk, type Ui } from '../ui.ts';
import { imageOf, versionOptions } from './version-options.ts';

const versionField: Option = { value: 'other', label: 'Another version…', isField: true };

/**
 * Asks for the version, and upgrades after a review.
 * @returns undefined if the user goes back
 */
export async function upgradeFlow(start: WizardState): Promise<Ending | UpToDate | undefined> {
  const { ui, context } = start;
  const planned = imageOf(currentValues(start).values);
  let state = start;
  let chosen: string | undefined;
  for (;;) {
    const { history, session } = state.cluster ?? {};
    if (!history || !session) return undefined;
    const [status, revisions] = await ui.busy('Reading the earlier revisions', () =>
      Promise.all([
        readStatus(session, session.target, context.signal),
        readRecords(session, history, context.signal),
      ]),
    );
    const options = versionOptions(planned, status, revisions);
    chosen = await askVersion(ui, options, planned, chosen);
    if (chosen === undefined) return undefined;
    const result = await reviewPlan(withImage(state, planned, chosen));
    if (result.kind !== 'back') return result;
    // The chosen version is dropped, but a failed attempt may have added a revision to the history.
    state = { ...start, cluster: result.state.cluster };
  }
}

/**
 * @param earlier the answer that the user comes back from
 * @returns the image, or undefined if the user goes back
 */
async function askVersion(
  ui: Ui,
  options: readonly Option[],
  planned: string,
  earlier: string | undefined,
): Promise<string | undefined> {
  const { repository } = splitImage(planned);
  const isListed = options.some(({ value }) => value === (earlier ?? planned));
  const typed = earlier === undefined || isListed ? '' : earlier.replace(`${repository}:`, '');
  let selected = isListed ? (earlier ?? planned) : versionField.value;
  for (;;) {
    const reply = await ui.choose({
      title: 'Which version?',
      options: [...options, { ...versionField, hint: typed || 'type it' }],
      selected,
    });
    if (reply.kind !== 'chosen') return undefined;
    if (reply.value !== versionField.value) return reply.value;
    selected = versionField.value;
    const answer = await takeOrAsk(ui, reply.typed, {
      title: 'Which version?',
      lines: [{ text: `Type a tag of ${repository}, or the name of another image.` }],
      value: typed,
      placeholder: '0.1.2',
      check: (text) => {
        const written = findQuestion('image').write(completeImage(text.trim(), repository));
        return written.ok ? undefined : { ...written.problem, message: 'That is not a version' };
      },
    });
    if (answer.kind === 'chosen') return completeImage(answer.value.trim(), repository);
  }
}

/** Puts the repository before a tag or a digest that comes alone. */
function completeImage(text: string, repository: string): string {
  if (/^sha(?:256|512):/.test(text)) return `${repository}@${text}`;
  if (isTag(text) || isBareVersion(text.replace(/@.*/, ''))) return `${repository}:${text}`;
  return text;
}

/** Sets the image. An unchanged image changes no value, so that its digest stays too. */
function withImage(state: WizardState, planned: string, image: string): WizardState {
  if (image === planned) return state;
  const { tag } = splitImage(image);
  const isOnlyTag = image === joinImage({ ...splitImage(planned), tag, digest: '' }) && tag !== '';
  return withAnswers(state, isOnlyTag ? { 'xerv-version': tag } : { image });
}
