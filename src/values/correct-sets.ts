import { maskExpression } from './mask.ts';
import { parsePath, printPath } from './path.ts';
import { schemaAt } from './schema/look-up.ts';
import { applySets, type SetExpression, type SetKind } from './set.ts';
import type { Tree } from './tree.ts';
import { suggestPath, validateValues } from './validate.ts';

/** Every attempt validates all values, so longer input gets no correction. */
const maxAssignments = 40;
const maxExpressionLength = 2_000;

interface Assignment {
  readonly kind: SetKind;
  readonly key: string;
  readonly value: string;
}

/** Matches a key below one of the maps whose keys often contain dots. */
const dottedKey = /(?<=(?:annotations|labels|nodeSelector|limits|requests|Attributes)\.).*/i;

/** Each correction undoes a common mistake. Of those that help equally, the first wins. */
const corrections: readonly ((given: Assignment) => Partial<Assignment>)[] = [
  // The path is written as in a template or a parent chart, or with an index as a key.
  ({ key }) => ({ key: key.replace(/^(?:\.?Values|xerv)?\./, '') }),
  ({ key }) => ({ key: key.replace(/\.(\d+)(?=\.|$)/g, '[$1]') }),
  ({ key }) => ({
    key: key.replace(dottedKey, (name) => name.replace(/["']/g, '').replace(/\\*\./g, '\\.')),
  }),
  ({ key }) => ({ key: withKnownName(key) }),
  // The flag gives the value the wrong type.
  () => ({ kind: 'set' }),
  () => ({ kind: 'set-json' }),
  () => ({ kind: 'set-string' }),
  ({ value }) => ({
    value: value.replace(/^(?:yes|on)$/i, 'true').replace(/^(?:no|off)$/i, 'false'),
  }),
  // A list lacks its braces, or a text has unescaped commas or braces.
  ({ value }) =>
    /^$|[{"]|^\[\]$/.test(value)
      ? {}
      : { value: `{${value.replace(/^\[(.*)\]$/, '$1').replaceAll(', ', ',')}}` },
  ({ value }) => ({ value: value.replace(/^\{|(?<!\\),/g, '\\$&') }),
  ({ key, value }) => {
    const [isSecrets, firstIndex = 0] = /^imagePullSecrets(?:\[(\d+)\])?$/.exec(key) ?? [];
    if (!isSecrets || !/^\{?[\w.,-]+\}?$/.test(value)) return {};
    const names = value.replace(/[{}]/g, '').split(',');
    return parseAssignment(
      names
        .map((name, index) => `imagePullSecrets[${Number(firstIndex) + index}].name=${name}`)
        .join(','),
    );
  },
  ({ key, value }) =>
    /^image(?:\.repository)?$/.test(key)
      ? {
          key: 'image.repository',
          value: value.replace(/(?<!@\w+):([\w.-]+(?:@[\w:]+)?)$/, ',image.tag=$1'),
        }
      : {},
];

/**
 * Corrects common mistakes in `--set` and its variants.
 * @param base all layers below, merged
 * @returns undefined unless the corrections make all values valid
 */
export function correctSets(
  base: Tree,
  sets: readonly SetExpression[],
): readonly SetExpression[] | undefined {
  const isPrintable = ({ expression }: SetExpression) =>
    expression.length <= maxExpressionLength && maskExpression(expression) === expression;
  const countProblems = (candidate: readonly SetExpression[]): number => {
    const { values, problems } = applySets(base, candidate, () => '');
    return problems.length + validateValues(values).length;
  };
  if (!sets.every(isPrintable) || countProblems(sets) === 0) return undefined;
  const given = sets.flatMap(splitAssignments);
  if (given.length > maxAssignments) return undefined;
  let best = { sets: given, problems: countProblems(given) };
  for (const [index, set] of given.entries()) {
    if (set.kind === 'set-file' || countProblems([set]) === 0) continue;
    const correctedOnce = variantsOf(set);
    for (const variant of [...correctedOnce, ...correctedOnce.flatMap(variantsOf)]) {
      const candidate = best.sets.with(index, variant);
      const problems = countProblems(candidate);
      if (problems < best.problems) best = { sets: candidate, problems };
    }
  }
  return best.problems === 0 ? best.sets : undefined;
}

function splitAssignments({ kind, expression }: SetExpression): SetExpression[] {
  // A comma inside braces starts no assignment.
  const parts = expression.split(/(?<!\\|\{[^}]*),(?=\s*[\w.\\/[\]-]+=)/);
  return kind === 'set-json' || kind === 'set-literal'
    ? [{ kind, expression }]
    : parts.map((part) => ({ kind, expression: part }));
}

/** Reads `key=value`, and also `key: value` as in YAML. */
function parseAssignment(expression: string): Partial<Assignment> {
  const [, key, value = ''] = /^([^=:]+)[=:](.*)$/s.exec(expression) ?? [];
  return key === undefined ? {} : { key: key.trim(), value: value.trim() };
}

function variantsOf({ kind, expression }: SetExpression): SetExpression[] {
  const { key, value = '' } = parseAssignment(expression);
  if (key === undefined) return [];
  const given = { kind, key, value };
  const variants = corrections
    .map((correct) => ({ ...given, ...correct(given) }))
    .map((variant) => ({ kind: variant.kind, expression: `${variant.key}=${variant.value}` }));
  return [...new Map(variants.map((variant) => [JSON.stringify(variant), variant])).values()];
}

/** Replaces the first unknown key of a path with the one that the user probably meant. */
function withKnownName(key: string): string {
  const path = parsePath(key) ?? [];
  const index = path.findIndex((_, end) => !schemaAt(path.slice(0, end + 1)));
  const unknown = path[index];
  const meant = typeof unknown === 'string' && suggestPath(path.slice(0, index), unknown);
  return meant ? printPath([...meant, ...path.slice(index + 1)]) : key;
}
