import { cmd, pack } from '../shell/command.ts';
import type { OtherFile } from './other-file.ts';
import { printPath } from './path.ts';
import { isFreeText } from './template-file.ts';
import { leaves, type Tree } from './tree.ts';

/** A kind of reference that a tool replaces before helm gets the values. */
interface Reference {
  readonly tool: string;
  readonly pattern: RegExp;
  readonly use: (file: string) => Omit<OtherFile, 'what'>;
}

const references: readonly Reference[] = [
  {
    tool: 'vals',
    pattern: /\b(?:secret)?ref\+[a-z\d]+:\/\//,
    use: (file) => ({ print: cmd`vals eval -f ${file}` }),
  },
  {
    tool: 'sops',
    pattern: /^ENC\[AES256_GCM,/,
    use: () => ({ next: 'Decrypt the file that it came from: this one lacks the key sops.' }),
  },
  {
    tool: 'argocd-vault-plugin',
    pattern: /<path:[^\s#>]+#[^>]+>/,
    use: () => ({ next: 'Put the value there, or name a Secret that holds it.' }),
  },
  {
    tool: 'Flux',
    // The pattern matches only a whole value, because shell scripts use the same syntax.
    pattern: /^\$\{\w+:?[=-][^}]*\}$/,
    use: (file) => ({ print: pack([{ program: 'flux', args: ['envsubst'], input: file }]) }),
  },
];

/**
 * Describes the references that no tool has resolved.
 * `isFreeText` is true if all of them are in free text, where a program in the pod may resolve them.
 */
export function findReferences(
  values: Tree,
  file: string,
): (OtherFile & { readonly isFreeText: boolean }) | undefined {
  const found = [...leaves(values)].flatMap(({ path, node }) => {
    const reference =
      typeof node === 'string' && references.find(({ pattern }) => pattern.test(node));
    return reference ? { ...reference, path, isFreeText: isFreeText(path) } : [];
  });
  const reported = found.find((reference) => !reference.isFreeText) ?? found[0];
  return (
    reported && {
      what: `has a reference for ${reported.tool} at ${printPath(reported.path)}.`,
      ...reported.use(file),
      isFreeText: reported.isFreeText,
    }
  );
}
