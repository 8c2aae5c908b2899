import type { Problem } from '../../base/errors.ts';
import type { Command } from '../../shell/command.ts';
import { chartDefaults } from '../../values/chart-values.ts';
import { userValues } from '../../values/layers.ts';
import { parsePath, printPath } from '../../values/path.ts';
import { applySets } from '../../values/set.ts';
import { getNode, isTree, leaves, type Tree } from '../../values/tree.ts';
import { listOfValues, validateValues } from '../../values/validate.ts';
import { editsIn } from '../choices/edits.ts';
import { currentValues, type WizardState, withEdits } from '../state.ts';

/** Asks for any value of the chart, in the syntax of `--set`. */
export async function askAnyValue(state: WizardState): Promise<WizardState | undefined> {
  const { given } = currentValues(state);
  const { program } = state.context.invocation;
  const reply = await state.ui.type({
    title: 'Set a value',
    lines: [
      { label: 'A value', text: 'image.pullPolicy=Always' },
      { label: 'A list', text: 'service.loadBalancerSourceRanges={10.0.0.0/8,192.0.2.7/32}' },
      { text: listOfValues(program), tone: 'faint' },
      { text: '' },
    ],
    complete: completePath,
    check: (text) => findProblem(given, text.trim(), program),
  });
  if (reply.kind !== 'chosen') return undefined;
  return withEdits(state, editsIn(parseExpression(given, reply.value.trim()).layers));
}

const parseExpression = (given: Tree, expression: string) =>
  applySets(given, [{ kind: 'set', expression }], () => '');

function findProblem(
  given: Tree,
  expression: string,
  program: Command | undefined,
): Problem | undefined {
  if (!expression.includes('=')) return { message: 'Write PATH=VALUE.' };
  const { layers, problems } = parseExpression(given, expression);
  const values = userValues(layers);
  const [problem] = [...problems, ...validateValues(values, program)];
  const [name = ''] = expression.split('=');
  const isList = Array.isArray(getNode(chartDefaults, parsePath(name) ?? []));
  return problem && isList && !Array.isArray(getNode(values, parsePath(name) ?? []))
    ? { ...problem, next: `Write a list in braces: ${name}={ONE,TWO}` }
    : problem;
}

/**
 * Completes a text by one key of a path. If no path begins with the text, returns the paths that
 * contain it.
 */
export function completePath(text: string): readonly string[] {
  if (text.includes('=')) return [];
  const typed = text.trim().toLowerCase();
  const paths = [...leaves(chartDefaults)].map(
    ({ path, node }) => `${printPath(path)}${isTree(node) ? '.' : '='}`,
  );
  const continued = paths
    .filter((path) => path.toLowerCase().startsWith(typed))
    .map((path) => path.slice(0, path.indexOf('.', typed.length) + 1 || undefined));
  if (continued.length > 0) return [...new Set(continued)].sort();
  return paths.filter((path) => path.toLowerCase().includes(typed));
}
