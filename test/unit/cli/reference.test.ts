import { readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { commandLinePage } from '../../../src/cli/reference.ts';

it('docs/command-line.md matches the tables (npm run generate)', async () => {
  const page = new URL('../../../docs/command-line.md', import.meta.url);
  expect(await readFile(page, 'utf8')).toBe(commandLinePage());
});

it('every link leads to a heading, and no two headings are the same', () => {
  const page = commandLinePage();
  const headings = [...page.matchAll(/^#+ (.*)$/gm)].map(([, title = '']) =>
    title.toLowerCase().replaceAll(' ', '-'),
  );
  const links = [...page.matchAll(/\]\(#([^)]*)\)/g)].map(([, anchor]) => anchor);
  expect(headings).toEqual([...new Set(headings)]);
  expect(headings).toEqual(expect.arrayContaining(links));
});

it('explains each flag once, and links every command to that place', () => {
  const page = commandLinePage();
  const rows = page.split('\n').filter((line) => line.startsWith('| `-'));
  expect(rows).toEqual([...new Set(rows)]);
  expect(page).toContain('Flags: [Where](#where), [`--skip-check`](#checks), [Consent](#consent)');
});
