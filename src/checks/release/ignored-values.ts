import { findIgnoredValues } from '../../values/foreign-values.ts';
import { pass, warn } from '../results.ts';
import type { Check } from '../types.ts';

export const ignoredValuesCheck: Check = {
  id: 'XV-908',
  category: 'release',
  title: 'The global values take effect',
  why: 'The chart accepts any key under global, because other charts share these values. It reads only imageRegistry and imagePullSecrets.',
  fix: 'Use the chart’s own value that the check names. Ignore this if the value is meant for another chart.',
  reads: 'global',
  applies: ({ values }) => Object.keys(values.global).length > 0,
  run: ({ given }) => {
    const ignored = findIgnoredValues(given);
    if (ignored.length === 0) return pass('The chart reads them, or you have set its own values.');
    return ignored.map(({ message, next }) => warn(message, { remedies: [{ text: next }] }));
  },
};
