import { isMap, parseDocument } from 'yaml';
import { mergeTrees } from '../merge.ts';
import { deleteNode, getNode, type Path, setNode, type Tree } from '../tree.ts';
import { helmYaml } from '../yaml.ts';
import { editText } from './edit-text.ts';
import { formatYaml, lineBreakOf, styleOf } from './format.ts';
import { endOf, findComments, lineStart, nextLine, startOf } from './source-text.ts';

/** The text of a values file, and its values. Immutable. */
export class ValuesDocument {
  readonly #text: string;
  readonly #values: Tree;

  /** What the text holds besides the values: see `ignoring`. */
  readonly #ignored: Tree;

  constructor(text: string, values: Tree, ignored: Tree = {}) {
    this.#ignored = ignored;
    this.#text = text;
    this.#values = values;
  }

  /** A new document with these values. */
  static of(values: Tree): ValuesDocument {
    return new ValuesDocument(formatYaml(values, styleOf('')), values);
  }

  toTree(): Tree {
    return this.#values;
  }

  /** The document with other values. Whatever stays the same keeps its text. */
  with(values: Tree): ValuesDocument {
    const edited = editText(this.#text, mergeTrees(this.#ignored, values));
    if (edited !== undefined) return new ValuesDocument(edited, values, this.#ignored);
    // Rare syntax, such as explicit keys (`? a`), is rewritten below its comments.
    const lines = [
      ...findComments(this.#text).map(([, , text]) => text.trimEnd()),
      formatYaml(values, styleOf(this.#text)),
    ];
    return new ValuesDocument(lines.join('\n').replaceAll('\n', lineBreakOf(this.#text)), values);
  }

  /** The same text, in which these keys are no values. An edit leaves them where they are. */
  ignoring(paths: readonly Path[]): ValuesDocument {
    const values = this.#values;
    const ignored = paths.reduce(
      (all, path) => setNode(all, path, getNode(values, path) ?? null),
      this.#ignored,
    );
    return new ValuesDocument(this.#text, paths.reduce(deleteNode, values), ignored);
  }

  /** A copy for another file: an edit removes the ignored keys, which may hold passwords. */
  copy(): ValuesDocument {
    return new ValuesDocument(this.#text, this.#values);
  }

  /** The map under a key, as a document of its own. */
  section(key: string): ValuesDocument {
    const text = this.#text;
    const values = this.#values[key] as Tree;
    const root = parseDocument(text, helmYaml).contents;
    const pair = isMap(root) ? root.items.find((one) => String(one.key) === key) : undefined;
    if (!pair || !isMap(pair.value) || pair.value.flow) return ValuesDocument.of(values);
    const column = startOf(pair.value) - lineStart(text, startOf(pair.value));
    const lines = text
      .slice(nextLine(text, endOf(pair.key)), nextLine(text, endOf(pair)))
      .replace(new RegExp(`^ {1,${column}}`, 'gm'), '');
    // Writes out the aliases of anchors in other sections.
    return new ValuesDocument(text.slice(0, lineStart(text, startOf(root))) + lines, values).with(
      values,
    );
  }

  toString(): string {
    return this.#text;
  }
}
