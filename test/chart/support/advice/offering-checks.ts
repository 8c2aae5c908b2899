import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const folder = join(import.meta.dirname, '../../../../src/checks');

/** Where a top-level declaration begins, or a check in a list. */
const start =
  /^(?=(?:export )?(?:async )?(?:function|const|interface|type) | {2}\{\n {4}id: 'XV-)/m;

/** A remedy's `changes`, written out or as a shorthand after its text. */
const offer = /\bchanges: (?!Rollouts|readonly )|\btext\b[^;]*[,{]\s+changes\s*[,}]/;

interface Declaration {
  readonly file: string;
  readonly name: string | undefined;
  readonly isExported: boolean;
  readonly code: string;
}

function readDeclarations(): readonly Declaration[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts'))
    .flatMap((file) =>
      readFileSync(join(folder, file), 'utf8')
        .replace(/\/\*\*.*?\*\/|^ *\/\/[^\n]*/gms, '')
        .split(start)
        .map((code) => ({
          file,
          name: /^(?:export )?(?:async )?(?:function|const) (\w+)/.exec(code)?.[1],
          isExported: code.startsWith('export '),
          code,
        })),
    );
}

/** The checks whose source reaches a remedy with `changes`, directly or through helpers. */
export function findOfferingChecks(): readonly string[] {
  const all = readDeclarations();
  const importsOf = (file: string) => all.find((one) => one.file === file)?.code ?? '';
  const uses = (user: Declaration, { name, file, isExported }: Declaration) => {
    const word = new RegExp(`(?<![\\w'-]|\\w\\.)${name}\\b`);
    const isVisible = file === user.file || (isExported && word.test(importsOf(user.file)));
    return name !== undefined && isVisible && word.test(user.code);
  };
  const offering = new Set(all.filter(({ code }) => offer.test(code)));
  // The loop also visits what it adds.
  for (const used of offering) for (const user of all) if (uses(user, used)) offering.add(user);
  return [...offering].flatMap(({ code }) => /\bid: '(XV-\d+)'/.exec(code)?.[1] ?? []).sort();
}
