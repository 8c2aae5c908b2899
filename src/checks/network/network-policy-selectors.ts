import { labelPairs } from '../../cluster/api/paths.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import type { namespaces } from '../../facts/reads/namespaces.ts';
import type { ValueOf } from '../../facts/reads.ts';
import { cmd } from '../../shell/command.ts';
import { isTree } from '../../values/tree.ts';
import { pass, warn } from '../results.ts';
import type { CheckResult, Remedy, ValueChange } from '../types.ts';

type Namespaces = ValueOf<typeof namespaces>;

/** Every namespace has this label, with its name. */
const nameLabel = 'kubernetes.io/metadata.name';

/** A namespaceSelector in one of the user's own rules. */
interface Selector {
  readonly path: readonly (string | number)[];
  readonly text: string;
  readonly labels: Readonly<Record<string, string>>;
}

/** Finds label selectors in the user's own rules that match no namespace. */
export function judgeSelectors(
  values: CheckInput['values'],
  namespaces: Namespaces,
): CheckResult | readonly CheckResult[] {
  const idle = selectorsOf(values).filter(
    ({ labels }) =>
      !Object.values(namespaces).some((own) =>
        Object.entries(labels).every(([key, value]) => own[key] === value),
      ),
  );
  if (idle.length === 0) return pass('Each of them does.');
  return idle.map((selector) =>
    warn(`No namespace has the label ${labelPairs(selector.labels).join(',')}.`, {
      evidence: [selector.text],
      remedies: remediesOf(selector, namespaces),
    }),
  );
}

function selectorsOf({ networkPolicy }: CheckInput['values']): Selector[] {
  const sides = [
    ['ingress', 'from'],
    ['egress', 'to'],
  ] as const;
  return sides.flatMap(([side, key]) =>
    networkPolicy[side].flatMap((rule, index) =>
      ((rule as Record<string, unknown[] | undefined>)[key] ?? []).flatMap((peer, place) => {
        const selector = isTree(peer) ? peer.namespaceSelector : undefined;
        const labels = isTree(selector) ? selector.matchLabels : undefined;
        // Selectors with matchExpressions are not checked.
        if (!isTree(labels) || Object.keys(labels).length === 0) return [];
        return [
          {
            path: ['networkPolicy', side, index, key, place, 'namespaceSelector', 'matchLabels'],
            text: `networkPolicy.${side}[${index}].${key}[${place}].namespaceSelector`,
            labels: Object.fromEntries(
              Object.entries(labels).map(([label, value]) => [label, String(value)]),
            ),
          },
        ];
      }),
    ),
  );
}

function remediesOf({ path, labels }: Selector, namespaces: Namespaces): readonly Remedy[] {
  const { name, ...rest } = labels;
  if (name === undefined || !Object.hasOwn(namespaces, name))
    return [{ text: 'List the labels.', command: cmd`kubectl get namespaces --show-labels` }];
  const change: ValueChange = { path, value: { ...rest, [nameLabel]: name } };
  return [
    {
      text: 'Select it by the label that every namespace has, kubernetes.io/metadata.name.',
      changes: [change],
    },
  ];
}
