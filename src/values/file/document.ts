import { isMap, parseDocument } from 'yaml';
import { mergeTrees } from '../merge.ts';
import { deleteNode, getNode, type Path, setNode, type Tree } from '../tree.ts';
import { helmYaml } from '../yaml.ts';
import { isDescription } from './descriptions.ts';
import { editText } from './edit-text.ts';
import { formatYaml, lineBreakOf, styleOf } from './format.ts';
import { endOf, findComments, lineStart, nextLine, startOf } from './source-text.ts';

/** The text of a values file, and its values. Immutable. */
export class ValuesDocument {
  readonly #text: string;
  readonly #values: Tree;

  /** The keys that stand in the text but do not count as values. See `ignoring`. */
  readonly #ignored: Tree;

  constructor(text: string, values: Tree, ignored: Tree = {}) {
    this.#ignored = ignored;
    this.#text = text;
    this.#values = values;
  }

  static of(values: Tree): ValuesDocument {
    return new ValuesDocument(formatYaml(values, styleOf('')), values);
  }

  toTree(): Tree {
    return this.#values;
  }

  /** Returns a document with these values. Each unchanged value keeps its text. */
  with(values: Tree): ValuesDocument {
    const edited = editText(this.#text, mergeTrees(this.#ignored, values));
    if (edited !== undefined) return new ValuesDocument(edited, values, this.#ignored);
    // Rare syntax, such as explicit keys (`? a`), cannot be edited in place.
    // We rewrite such a file, with the user's comments at the top.
    const lines = [
      ...findComments(this.#text)
        .map(([, , text]) => text.trimEnd())
        .filter((comment) => !isDescription(comment)),
      formatYaml(values, styleOf(this.#text)),
    ];
    return new ValuesDocument(lines.join('\n').replaceAll('\n', lineBreakOf(this.#text)), values);
  }

  /** Returns a document in which these keys do not count as values. Edits leave them in the text. */
  ignoring(paths: readonly Path[]): ValuesDocument {
    const values = this.#values;
    const ignored = paths.reduce(
      (tree, path) => setNode(tree, path, getNode(values, path) ?? null),
      this.#ignored,
    );
    return new ValuesDocument(this.#text, paths.reduce(deleteNode, values), ignored);
  }

  /** Returns a copy for another file. Editing it removes the ignored keys, which may hold passwords. */
  copy(): ValuesDocument {
    return new ValuesDocument(this.#text, this.#values);
  }

  /** Returns the map under a key as a document of its own. */
  section(key: string): ValuesDocument {
    const text = this.#text;
    const values = this.#values[key] as Tree;
    const root = parseDocument(text, helmYaml).contents;
    const pair = isMap(root) ? root.items.find((item) => String(item.key) === key) : undefined;
    if (!pair || !isMap(pair.value) || pair.value.flow) return ValuesDocument.of(values);
    const column = startOf(pair.value) - lineStart(text, startOf(pair.value));
    const lines = text
      .slice(nextLine(text, endOf(pair.key)), nextLine(text, endOf(pair)))
      .replace(new RegExp(`^ {1,${column}}`, 'gm'), '');
    const preamble = text.slice(0, lineStart(text, startOf(root)));
    // `with` replaces each alias whose anchor was in another section by its value.
    return new ValuesDocument(preamble + lines, values).with(values);
  }

  toString(): string {
    return this.#text;
  }
}
