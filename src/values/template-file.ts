import { unique } from '../base/text.ts';
import { cmd, pack } from '../shell/command.ts';
import { detectShell } from '../shell/dialects.ts';
import { fromHelmfile, type OtherFile } from './other-file.ts';
import { leaves, type Path, type Tree } from './tree.ts';

/** `${TAG}`, as envsubst and CI systems replace it. */
const variable = /\$\{[A-Za-z_]\w*\}/;
/** `{{ tag }}` and `{% if … %}` of helm, helmfile, Ansible and Jinja. Prometheus fills in `{{ $labels… }}`. */
const template = /\{\{(?!-? *\$).*?\}\}|\{%.*?%\}/;
/** Other placeholders, as a whole value, host or tag. */
const token = /(?<=^|[:/])(?:__[A-Z]\w*__|<[\w -]+>|#\{[\w.]+\}#|%[A-Z]\w*%|\$[A-Z][A-Z\d_]*)$/;

/** Values that hold scripts, texts that other programs fill in, and NATS accounts such as `$G`. */
const freeText =
  /^(?:account|extra.*|initContainers|command|args|lifecycle|.*Probe|.*[aA]nnotations)$/;

/** The placeholders in values that nobody has filled in. */
export function findPlaceholders(values: Tree): readonly string[] {
  return unique(
    [...leaves(values)].flatMap(({ path, node }) =>
      typeof node === 'string' ? placeholdersAt(path, node) : [],
    ),
  );
}

export const isFreeText = (path: Path): boolean => path.some((step) => freeText.test(String(step)));

function placeholdersAt(path: Path, text: string): readonly string[] {
  if (isFreeText(path)) return new RegExp(`^${variable.source}$`).test(text) ? [text] : [];
  const known = new RegExp([variable, template, token].map(({ source }) => source).join('|'), 'g');
  return text.match(known) ?? [];
}

/**
 * Replaces each placeholder with a word of the same length, so that a template can be parsed as
 * YAML.
 */
export function withoutPlaceholders(text: string): {
  readonly text: string;
  readonly found: readonly string[];
} {
  const found: string[] = [];
  const replaced = text
    // A tag on a line of its own is a condition or a loop, so it becomes a comment.
    .replace(
      /^([ \t]*)(\{\{.*\}\}|\{%.*%\})(?=[ \t]*\r?$)/gm,
      (_, indent: string, line: string) => {
        found.push(line);
        return `${indent}#${' '.repeat(line.length - 1)}`;
      },
    )
    .replace(new RegExp(`${variable.source}|${template.source}`, 'g'), (placeholder) => {
      found.push(placeholder);
      return 'x'.repeat(placeholder.length);
    });
  return { text: replaced, found: unique(found) };
}

/** Says that a file is a template, and how to fill it in. */
export function describeTemplate(
  placeholders: readonly string[],
  file: string,
  environment: Readonly<Record<string, string | undefined>>,
  hasEnvsubst: boolean,
): OtherFile {
  const more = placeholders.length > 3 ? ` and ${placeholders.length - 3} more` : '';
  const what = `is a template that nobody has filled in: it holds ${placeholders.slice(0, 3).join(', ')}${more}.`;

  // Windows has envsubst and sed only in Git Bash.
  const hasTools = process.platform !== 'win32' || detectShell(environment, 'win32') === 'posix';
  const names = placeholders.map((placeholder) => /^\$\{?(\w+)\}?$/.exec(placeholder)?.[1]);
  if (hasTools && hasEnvsubst && names.every((name) => name !== undefined)) {
    const missing = names.filter((name) => !environment[name]).map((name) => [name, 'VALUE']);
    const shellFormat = names.map((name) => `\${${name}}`).join(' ');
    return {
      what,
      print: pack([
        {
          program: 'envsubst',
          args: [shellFormat],
          variables: Object.fromEntries(missing),
          input: file,
        },
      ]),
    };
  }

  if (file.endsWith('.gotmpl')) return { what, next: fromHelmfile };
  // A condition or loop needs the tool itself.
  if (
    placeholders.some((placeholder) =>
      /^\{%|^\{\{-? *(?:if|else|end|range|with|define|include)\b/.test(placeholder),
    )
  )
    return { what, next: 'Fill it in with the tool that it was written for, and use the result.' };
  if (!hasTools)
    return { what, next: 'Replace each placeholder with its value, and run this again.' };

  // The longest placeholder goes first, because $TAG would also match the start of $TAG_2.
  const sorted = placeholders.toSorted((a, b) => b.length - a.length);
  return { what, print: cmd`sed ${sorted.flatMap(replacement)} ${file}` };
}

function replacement(placeholder: string): string[] {
  const delimiter = ['|', '#', '~'].find((character) => !placeholder.includes(character)) ?? ',';
  const pattern = placeholder.replace(/[.*[\]^$\\]/g, '\\$&');
  return ['-e', ['s', pattern, 'VALUE', 'g'].join(delimiter)];
}
