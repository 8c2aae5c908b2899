import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, normalize } from 'node:path';
import { expect, test } from 'vitest';
import { backupGuide, deletedClaimGuide } from '../../../src/base/repository.ts';

const filesIn = (folder: string, ending: RegExp): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => ending.test(name))
    .map((name) => join(folder, name));

const pages = [
  ...readdirSync('.').filter((name) => name.endsWith('.md')),
  ...['docs', 'charts', 'companions', 'scripts', '.github'].flatMap((folder) =>
    filesIn(folder, /\.md$/),
  ),
];
const read = (file: string): string => readFileSync(file, 'utf8').replaceAll('\r\n', '\n');
const fencedBlock = /^ *```(\w*)\n([\s\S]*?)^ *```/gm;

/** The lines that a reader pastes. In a `console` block, the lines without a prompt are output. */
function commandsIn(page: string): string[] {
  return [...page.matchAll(fencedBlock)].flatMap(([, language = '', block = '']) => {
    if (language === 'console') return block.match(/^ *\$ (?:.*\\\n)*.*/gm) ?? [];
    return ['sh', 'bash', 'shell', 'zsh'].includes(language) ? block.split('\n') : [];
  });
}

/** zsh knows no comments at its prompt, so it passes their words as arguments. */
const hasComment = (command: string): boolean =>
  /(?:^|\s)#/.test(command.replace(/'[^']*'|"[^"]*"/g, "''"));

test('a comment is found after a command, but not in quotes or in output', () => {
  const page =
    "```console\n$ ls   # lists\n# output\n$ echo 'a # b' c#d\n```\n```sh\n# first\n```\n";
  expect(commandsIn(page).filter(hasComment)).toEqual(['$ ls   # lists', '# first']);
});

// docs/command-line.md has the examples of the help.
test.each(pages)('no command in %s has a comment', (page) => {
  expect(commandsIn(read(page)).filter(hasComment)).toEqual([]);
});

test('no command in the chart’s notes has a comment', () => {
  const lines = filesIn('charts/xerv/templates', /notes/i).flatMap((file) =>
    read(file).split('\n'),
  );
  const commands = lines.filter((line) => /\b(?:kubectl|helm|curl|create-xerv-deploy) /.test(line));
  expect(commands).not.toEqual([]);
  expect(commands.filter(hasComment)).toEqual([]);
});

/** The anchors that GitHub gives the headings of a page. */
const anchorsOf = (page: string): string[] =>
  [
    ...read(page)
      .replace(fencedBlock, '')
      .matchAll(/^#+ (.*)/gm),
  ].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );

function leadsSomewhere(from: string, link: string): boolean {
  const [path, anchor] = link.split('#');
  const file = path ? normalize(join(dirname(from), path)) : from;
  return existsSync(file) && (!anchor || anchorsOf(file).includes(anchor));
}

test.each(pages)('every link of %s within the repository leads somewhere', (page) => {
  const links = [
    ...read(page)
      .replace(fencedBlock, '')
      .matchAll(/\]\((?!\w+:)([^)\s]+)\)/g),
  ];
  expect(links.map(([, link = '']) => link).filter((link) => !leadsSomewhere(page, link))).toEqual(
    [],
  );
});

test.each([backupGuide, deletedClaimGuide])('the manual has what releases print: %s', (guide) => {
  expect(leadsSomewhere('README.md', guide.replace(/.*\/blob\/main\//, ''))).toBe(true);
});

test('the index names every page', () => {
  const index = read('docs/README.md');
  const others = readdirSync('docs').filter((name) => name.endsWith('.md') && name !== 'README.md');
  expect(others.filter((name) => !index.includes(`](${name})`))).toEqual([]);
});
