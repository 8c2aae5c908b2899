import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { parseFactsFile } from '../../../src/facts/facts-file.ts';
import { parsePlanFile } from '../../../src/plan/plan-file/store.ts';
import { openLab, raft } from '../../support/memory/lab.ts';
import { outputOf } from '../../support/memory/output-of.ts';
import { readReleased, releasedFile, releasesWith } from '../../support/released.ts';

const target = { context: 'production', namespace: 'flows' };

test.each(releasesWith('facts.json'))('the facts file of %s still opens', async (version) => {
  const text = await readFile(releasedFile('facts.json', version), 'utf8');
  expect(parseFactsFile(text, 'facts.json')).toMatchObject({ target });
});

test.each(releasesWith('plan.json'))('the plan of %s still opens', async (version) => {
  const text = await readFile(releasedFile('plan.json', version), 'utf8');
  expect(parsePlanFile(text, 'plan.json').binding).toMatchObject({ target });
});

test.each(releasesWith('kept-claim.json'))(
  'a PVC that %s has kept names its XERV',
  async (version) => {
    const lab = await openLab();
    lab.api.put({
      kind: 'PersistentVolumeClaim',
      metadata: {
        namespace: 'xerv',
        ...(await readReleased<{ name: string }>('kept-claim.json', version)),
      },
      spec: { storageClassName: 'standard', resources: { requests: { storage: '10Gi' } } },
      status: { phase: 'Bound' },
    });

    expect(await outputOf(lab, `${raft} --xerv-version 0.0.9 --yes`, 2)).toContain(
      'xerv:downgrade',
    );
    await outputOf(lab, `${raft} --xerv-version 0.1.0 --yes`);
  },
);
