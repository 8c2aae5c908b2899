// @module-tag slow
import { expect, test } from 'vitest';
import { openLab } from '../../support/memory/lab.ts';

const row = /^ {2}API key +create-xerv-deploy api-key --context lab -n xerv$/gm;
const keyed = '--require-api-key --ingress-host xerv.example.com';

test.each([
  [1, [], `install ${keyed}`],
  [0, [], 'install --no-require-api-key'],
  [1, ['install --no-require-api-key'], 'upgrade --require-api-key'],
  [0, [`install ${keyed}`], 'upgrade --log-level debug'],
])('the row appears %i times after %j and %s', async (count, history, line) => {
  const { run } = await openLab(...history);
  const { code, text } = await run(`${line} --confirm=xerv`);
  expect(code, text).toBe(0);
  expect(text.match(row) ?? []).toHaveLength(count);
});

test('a key of the user’s own gets no row', async () => {
  const { api, run } = await openLab();
  const data = { 'api-key': Buffer.from('k'.repeat(40)).toString('base64') };
  api.put({ kind: 'Secret', metadata: { namespace: 'xerv', name: 'own' }, type: 'Opaque', data });
  const { code, text } = await run('install --api-key-secret own --yes');
  expect(code, text).toBe(0);
  expect(text).not.toMatch(row);
});

test('a replaced key keeps its own sentence, and gets no row beside it', async () => {
  const { run } = await openLab(`install ${keyed}`);
  const { stdout } = await run('upgrade --new-api-key --confirm=xerv -o json');
  const { next } = JSON.parse(stdout.trim().split('\n').at(-1) ?? '') as { next: string[] };
  expect(next.filter((line) => /API key/.test(line))).toEqual([
    expect.stringContaining('Print the new API key'),
  ]);
});
