import { readdir } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { openLab } from '../../support/memory/lab.ts';

test.each([
  { line: 'install --context prod-eu', says: /no context "prod-eu"/ },
  { line: 'install -f absent.yaml', says: /Cannot read absent\.yaml/ },
  { line: 'install -f .', says: /^\s+It is a directory/m },
  { line: 'install --backend reddis', says: /cannot be "reddis"\. Did you mean redis\?/ },
  {
    line: 'install --set replicasCount=3',
    says: /Unknown value replicasCount\. Did you mean replicaCount\?/,
  },
  { line: 'install --set replicaCount=three', says: /replicaCount must be a number/ },
  { line: `install --release ${'x'.repeat(54)}`, says: /54 characters; the maximum is 53/ },
  { line: 'install --backend redis', says: /dispatch\.redis/ },
  { line: 'install --no-require-api-key --api-key-secret=mine', says: /Leave out one/ },
  { line: 'uninstall --delete-data', says: /--delete-data needs --confirm=xerv;/ },
  {
    line: 'uninstall --delete-data --confirm=xerv:repair',
    says: /needs --confirm=xerv:repair,data;/,
  },
  {
    line: 'upgrade --confirm=shop:date',
    says: /does not name the release.*unknown danger: "date".*data/s,
  },
  { line: 'upgrade --confirm=xerv:data:backend', says: /unknown danger: "data:backend"/ },
  { line: 'upgrade --confirm=xerv:a,b,c,d,e,f,g', says: /dangers: "a", .*"e" and 2 more\./ },
  { line: 'uninstall --delete-data --confirm=other', says: /does not name the release/ },
  { line: 'upgrade --replicas 3', says: /Nothing is installed/, code: 3 },
  { line: 'uninstall', says: /Nothing is installed/, code: 3 },
])('$line is refused, and changes nothing', async ({ line, says, code = 2 }) => {
  const { run, directory } = await openLab();
  const stderr = expect.stringMatching(says);
  expect(await run(`${line} --yes`)).toMatchObject({ code, stderr, writes: [] });
  expect(await readdir(directory)).toEqual(['home']);
});
