import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseFactsFile } from '../../../src/facts/facts-file.ts';
import { parsePlanFile } from '../../../src/plan/plan-file/store.ts';
import { releasedFiles, releases } from '../../support/released.ts';

test.each(releases)('the facts file and the plan of %s still open', async (version) => {
  const read = (name: string) => readFile(join(releasedFiles(version), name), 'utf8');
  const target = { context: 'production', namespace: 'flows' };

  expect(parseFactsFile(await read('facts.json'), 'facts.json')).toMatchObject({ target });
  expect(parsePlanFile(await read('plan.json'), 'plan.json').binding).toMatchObject({ target });
});
