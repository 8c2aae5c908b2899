import type { Problem } from '../../base/errors.ts';
import { counted } from '../../base/text.ts';
import { type Command, cmd, mapCalls } from '../../shell/command.ts';
import { aliasesTooLarge, expandsTooFar } from '../aliases.ts';
import { chartDefaults } from '../chart-values.ts';
import { mergeTrees } from '../merge.ts';
import {
  describeOtherFile,
  type OtherFile,
  recognizeOutput,
  recognizeWebPage,
} from '../other-file.ts';
import { findReferences } from '../references.ts';
import { describeTemplate, findPlaceholders, withoutPlaceholders } from '../template-file.ts';
import { getNode, hasNode, isTree, type Path, setNode, type Tree } from '../tree.ts';
import { findUnusedKeys } from '../unused-keys.ts';
import { ValuesDocument } from './document.ts';
import { findMergeConflict } from './merge-conflict.ts';
import { type ParsedDocument, parseDocument } from './parse-document.ts';

/** The heading in the default output of `helm get values`, with any warnings or pasted command above it. */
const helmHeading =
  /^(?:(?:WARNING: .*|[$#>] *helm .*|[ \t]*)\r?\n)*(?:USER-SUPPLIED|COMPUTED) VALUES:[ \t]*(?=\r?\n|$)/;

/** The key of this chart's values in the values of a parent chart. */
const chartKey = 'xerv';

/** The values of a parent chart that this chart reads, too. */
const sharedPaths: readonly Path[] = [
  ['global', 'imageRegistry'],
  ['global', 'imagePullSecrets'],
];

/** The facts about the user's shell that go into a command which makes a file usable. */
export interface ShellContext {
  readonly file: string;
  /** Turns a command that prints values into a command that gives them to this program. */
  readonly through: (line: Command) => Command;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** macOS and many container images lack `envsubst`. */
  readonly hasEnvsubst: boolean;
}

/**
 * Parses a values file. Also accepts the output of `helm get values`, the values of a parent chart,
 * and keys that only hold anchors.
 * @param name the file's name in messages
 * @param bundled whether the values are for the bundled chart
 */
export function parseValuesFile(
  text: string,
  name: string,
  bundled: boolean,
  { file, through, environment, hasEnvsubst }: ShellContext = {
    file: name,
    through: (line) => mapCalls(line, (call) => ({ ...call, output: 'FILE' })),
    environment: {},
    hasEnvsubst: false,
  },
): ParsedDocument {
  // Remove Markdown fences from pasted text, but keep the line numbers.
  const unfenced = /^```/.test(text) ? text.replace(/^```.*$/gm, '') : text;
  const content = unfenced.replace(helmHeading, (heading) => heading.replace(/[^\r\n]/g, ''));
  const unreadable = findUnreadable(content, name);
  if (unreadable) return { ok: false, problems: [unreadable] };

  const refuse = (otherFile: OtherFile, problems: readonly Problem[] = []): ParsedDocument => ({
    ok: false,
    problems: [describeOtherFile(name, otherFile, through), ...firstErrors(problems, name)],
  });
  const output =
    recognizeWebPage(content) ?? (bundled ? recognizeOutput(content, file) : undefined);
  if (output) return refuse(output);

  const parsed = parseDocuments(content, name);
  if (!parsed.ok) {
    const template = parseAsTemplate(content, name, parsed.problems);
    if (!template) return { ok: false, problems: firstErrors(parsed.problems, name) };
    const { placeholders, otherProblems } = template;
    return refuse(describeTemplate(placeholders, file, environment, hasEnvsubst), otherProblems);
  }

  const { document, warnings } = parsed;
  const values = document.toTree();
  if (hasNode(values, ['sops', 'mac']))
    return refuse({ what: 'is encrypted with sops.', print: cmd`sops -d ${file}` });
  const hasChartSection = bundled && isTree(values[chartKey]);
  if (hasChartSection && !isForParent(values))
    return refuse({
      what: `has values below ${chartKey}:, as for a parent chart, but also this chart’s values at the top level.`,
      print: cmd`yq .${chartKey} ${file}`,
    });

  const shared = sharedPaths.filter((path) => getNode(values, path));
  const forChart = hasChartSection ? chartSection(document, shared) : document;
  const unused = bundled ? findUnusedKeys(forChart.toTree(), content, name) : undefined;
  const used = forChart.ignoring(unused?.paths ?? []);

  const references = bundled ? findReferences(used.toTree(), file) : undefined;
  if (references && !references.isFreeText) return refuse(references);
  const placeholders = bundled ? findPlaceholders(used.toTree()) : [];
  if (placeholders.length > 0)
    return refuse(describeTemplate(placeholders, file, environment, hasEnvsubst));

  const notices = [...warnings, ...(unused?.notices ?? [])];
  if (references) {
    const { message, next } = describeOtherFile(name, references, through);
    notices.push({
      message: `${message} The release gets the reference itself. ${next}`,
      where: name,
    });
  }
  if (content.trim() === '') notices.push({ message: `${name} is empty.`, where: name });
  if (content !== unfenced)
    notices.push({
      message: `The heading of helm get values in ${name} is left out.`,
      where: name,
    });
  if (hasChartSection)
    notices.push({
      message: `${name} has the values of a parent chart: only those under ${chartKey}: are used${shared.map((path) => `, and ${path.join('.')}`).join('')}.`,
      where: name,
    });
  return { ok: true, document: used, warnings: notices };
}

/** These problems concern all documents together, and come first, because the next steps expand the aliases. */
const findUnreadable = (content: string, name: string): Problem | undefined =>
  findMergeConflict(content, name) ??
  (expandsTooFar(content) ? { ...aliasesTooLarge, where: name } : undefined);

/** A file that is not YAML can have several errors in each line, and they would push the first off the screen. */
const maxErrors = 10;

/** Keeps the first errors of syntax, and counts the others. */
function firstErrors(problems: readonly Problem[], name: string): readonly Problem[] {
  if (problems.length <= maxErrors) return problems;
  const others = {
    message: `${name} has ${counted(problems.length - maxErrors, 'more error')} of syntax.`,
    next: 'Check that you named the right file. If so, fix the first error: it may cause the others.',
    where: name,
  };
  return [...problems.slice(0, maxErrors), others];
}

/**
 * Parses an invalid text again without its placeholders.
 * @returns undefined if they cause none of the `problems`, so that the text is not a template
 */
function parseAsTemplate(
  content: string,
  name: string,
  problems: readonly Problem[],
): { placeholders: readonly string[]; otherProblems: readonly Problem[] } | undefined {
  const { found: placeholders, text } = withoutPlaceholders(content);
  if (placeholders.length === 0) return undefined;

  const result = parseDocuments(text, name);
  const otherProblems = result.ok ? [] : result.problems;
  return otherProblems.length < problems.length ? { placeholders, otherProblems } : undefined;
}

/** Merges several documents in their order, as helm 4 does. */
function parseDocuments(text: string, name: string): ParsedDocument {
  const whole = parseDocument(text, name);
  const texts = text.split(/^(?=---(?:\s|$))/m);
  if (whole.ok || texts.length === 1) return whole;
  let linesAbove = 0;
  const parts = texts.map((partText) => {
    const part = parseDocument(partText, name, linesAbove);
    linesAbove += partText.split('\n').length - 1;
    return part;
  });
  const problems = parts.flatMap((part) => (part.ok ? [] : part.problems));
  if (problems.length > 0) return { ok: false, problems };
  const valid = parts.filter((part) => part.ok);
  const nonEmpty = valid.filter(({ document }) => Object.keys(document.toTree()).length > 0);
  const values = nonEmpty.map(({ document }) => document.toTree()).reduce(mergeTrees, {});
  const [first, second] = nonEmpty;
  return {
    ok: true,
    document: first && !second ? first.document : ValuesDocument.of(values),
    warnings: valid.flatMap(({ warnings }) => warnings),
  };
}

/** Whether the file has no values of this chart next to the key `xerv`. */
function isForParent(values: Tree): boolean {
  const otherKeys = Object.keys(values).filter((key) => key !== chartKey && key !== 'global');
  return !otherKeys.some((key) => Object.hasOwn(chartDefaults, key));
}

/** Returns this chart's part of a parent's values. As in helm, the parent's global values win. */
function chartSection(parent: ValuesDocument, shared: readonly Path[]): ValuesDocument {
  return shared.reduce(
    (section, path) =>
      section.with(setNode(section.toTree(), path, getNode(parent.toTree(), path) ?? null)),
    parent.section(chartKey),
  );
}
