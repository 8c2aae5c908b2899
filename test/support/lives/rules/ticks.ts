import { catalogue } from '../../../../src/checks/catalogue.ts';
import { paragraphsOf } from '../paragraphs.ts';
import { isRefused } from '../screen.ts';
import type { Rule } from './view.ts';

const badNews = /\bwarn(ed|ings?)\b|\bXV-\d+|\bnot yet\b|\bfailed\b/i;

export const tickMeansGoodNews: Rule = ({ whole, columns }) =>
  paragraphsOf(whole.body, columns)
    .filter(({ sign, text }) => sign === '✓' && badNews.test(text))
    .map(({ text }) => `a tick before bad news: ${text}`);

/** A title says what holds if the check passes, so it is the opposite of the warning. */
export const noTitleOfACheck: Rule = ({ whole, columns }) =>
  paragraphsOf(whole.body, columns).flatMap(({ text }) =>
    catalogue
      .filter(({ title }) => text.includes(title))
      .map(({ title }) => `the title of a check: ${title}`),
  );

export const refusalIsNoAllClear: Rule = ({ whole, columns }) =>
  isRefused(whole)
    ? paragraphsOf(whole.body, columns)
        .filter(({ sign, text }) => sign === '✓' || text.includes('Nothing else changes'))
        .map(({ text }) => `an all-clear on a refused review: ${text}`)
    : [];
