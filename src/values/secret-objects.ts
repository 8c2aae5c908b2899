// Recognises the data of a Kubernetes Secret among the user's own objects.
import { getNode, type Path, type Tree } from './tree.ts';

const dataFields: readonly unknown[] = ['data', 'stringData'];

/** Whether a path of the values leads into the data of a Secret in `extraObjects`. */
export function isSecretData(values: Tree, path: Path): boolean {
  if (path[0] !== 'extraObjects') return false;
  return path.some(
    (step, index) => dataFields.includes(step) && mayBeSecret(values, path.slice(0, index)),
  );
}

function mayBeSecret(values: Tree, object: Path): boolean {
  const kind = getNode(values, [...object, 'kind']);
  if (typeof kind === 'string') return kind === 'Secret' || kind.includes('{{');
  // The kind is missing when only one field is set, and in the items of a SecretList.
  return object.at(-2) === 'extraObjects' || object.at(-2) === 'items';
}

const secretKind = /kind[\\"']*\s*:[\s\\"']*(?:Secret(?:List)?\b|\{\{)/;
const filledData = /(?:(?<!meta)data|stringData)[\\"']*\s*:(?!\s*(?:\{\s*\}|$))/;

/**
 * Whether a text in YAML or JSON defines a Secret with data. A template is YAML only after helm has
 * filled it in, so this function searches the text instead of parsing it.
 */
export function definesSecretData(text: string): boolean {
  return text
    .split(/^---/m)
    .some((document) => secretKind.test(document) && filledData.test(document));
}

/** An assignment of `--set` or its variants to the data of an object, up to its `=`. */
export const dataAssignment = /(extraObjects\[[^=,]*)\.(?:data|stringData)\b[^=,]*=/;
