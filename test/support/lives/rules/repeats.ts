import { paragraphsOf, sentencesOf } from '../paragraphs.ts';
import { isRefused, nameToType } from '../screen.ts';
import type { Rule } from './view.ts';

/** Two options may be ruled out for the same reason, and each must say so. */
export const noSentenceTwice: Rule = ({ shown, whole, columns }) =>
  [shown, whole].flatMap(({ body, options }) =>
    paragraphsOf(body, columns)
      .filter(({ label }) => !options.some((option) => option.label === label))
      .flatMap(({ text }) => sentencesOf(text))
      .filter((sentence, index, all) => all.indexOf(sentence) < index)
      .map((sentence) => `a sentence stands twice: ${sentence}`),
  );

export const nothingChangesIntoItself: Rule = ({ whole, columns }) =>
  paragraphsOf(whole.body, columns)
    .filter(({ text }) => /(?:^|: )(.+) → \1(?: \(.*\))?$/.test(text))
    .map(({ text }) => `a value changes into itself: ${text}`);

/** The reason is the sentence above the field, or a warning that is in sight. */
export const typedNameHasItsReason: Rule = ({ shown, columns }) => {
  if (!nameToType(shown)) return [];
  const all = paragraphsOf(shown.body, columns);
  const above = all[all.findIndex(({ text }) => text.startsWith('Type ')) - 1];
  const isReason = above?.sign === '' && above.label === '' && /[.…:]$/.test(above.text);
  const hasWarning = all.some(({ sign, text }) => sign === '!' && sentencesOf(text).length > 0);
  return isReason || hasWarning ? [] : ['no reason for the typed name is in sight'];
};

export const reviewChangesSomething: Rule = ({ whole, columns }) => {
  if (!/^(Change|Upgrade) /.test(whole.title) || whole.kind !== 'review' || isRefused(whole))
    return [];
  const changes = paragraphsOf(whole.body, columns).filter(
    ({ label, text, indent }) =>
      indent === 1 && label !== '' && label !== 'To undo' && text !== 'no restarts',
  );
  return changes.length === 0 ? ['the review asks for consent, but changes nothing'] : [];
};
