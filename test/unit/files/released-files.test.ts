import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { parseFactsFile } from '../../../src/facts/facts-file.ts';
import { parsePlanFile } from '../../../src/plan/plan-file/store.ts';
import { releasedFile, releasesWith } from '../../support/released.ts';

const target = { context: 'production', namespace: 'flows' };

test.each(releasesWith('facts.json'))('the facts file of %s still opens', async (version) => {
  const text = await readFile(releasedFile('facts.json', version), 'utf8');
  expect(parseFactsFile(text, 'facts.json')).toMatchObject({ target });
});

test.each(releasesWith('plan.json'))('the plan of %s still opens', async (version) => {
  const text = await readFile(releasedFile('plan.json', version), 'utf8');
  expect(parsePlanFile(text, 'plan.json').binding).toMatchObject({ target });
});
