import { expect, test } from 'vitest';
import { openLab } from '../../../support/memory/lab.ts';

test.each([
  {
    kind: 'ServiceAccount',
    name: 'xerv',
    flags: '--replicas 1',
    sets: ['serviceAccount.create=false', 'serviceAccount.name=xerv'],
  },
  {
    kind: 'PersistentVolumeClaim',
    name: 'xerv-data',
    flags: '--persistence',
    sets: ['persistence.existingClaim=xerv-data'],
  },
])('for the user’s own $kind, the values that use it come before its deletion', async (row) => {
  const { api, run } = await openLab();
  api.put({ kind: 'Namespace', metadata: { name: 'xerv' } });
  api.put({
    apiVersion: 'v1',
    kind: row.kind,
    metadata: { name: row.name },
    spec: { accessModes: ['ReadWriteOnce'] },
  });
  const { text } = await run(`install ${row.flags} --yes`);
  for (const set of row.sets) expect(text.split(' delete ')[0]).toContain(set);
  const fixed = await run(`install ${row.flags} --set ${row.sets.join()} --dry-run`);
  expect(fixed.code, fixed.text).toBe(0);
});
