import { secretMask } from '../../base/url-credentials.ts';
import { typedCommand } from '../../cli/own-command.ts';
import type { CheckInput, ManualChoice } from '../../facts/check-input.ts';
import { type ManualChange, manualChanges } from '../../facts/reads/change.ts';
import { maskNode, recognisedOrSuspected } from '../../values/mask.ts';
import { isSecretName } from '../../values/secret-name.ts';
import { findSharedArguments, hideArguments } from '../../values/shared-arguments.ts';
import type { TreeNode } from '../../values/tree.ts';
import { fail, pass, warn } from '../results.ts';
import type { Check, CheckResult } from '../types.ts';

export const manualChangesCheck: Check = {
  id: 'XV-907',
  category: 'release',
  title: 'No manual change is overwritten without consent',
  why: 'helm sets every field of the chart again. A quick fix with kubectl, such as another image or more replicas, would be gone without notice.',
  fix: 'Choose --manual-changes keep or --manual-changes overwrite.',
  reads:
    'the live objects and who set their fields; helm’s release record; the API server’s answer to a dry run',
  anyChart: true,
  stopsHelm: true,
  applies: ({ live }) => live !== undefined,
  run: async (input, cluster) => {
    const changes = await cluster.read(manualChanges);
    return changes.length === 0
      ? pass('Nothing that was changed by hand is overwritten.')
      : checkManualChanges(changes, input);
  },
};

function checkManualChanges(
  changes: readonly ManualChange[],
  { target, manualChanges: choice }: CheckInput,
): CheckResult {
  const [one, them] = changes.length === 1 ? [true, 'it'] : [false, 'them'];
  const evidence = changes.map(describeManualChange);
  const choose = (answer: ManualChoice) => typedCommand(target, { 'manual-changes': [answer] });
  const skips = target.typed?.().flags.get('skip-check') ?? [];

  switch (choice) {
    case 'overwrite':
      return warn(`This overwrites what was changed by hand:\n${evidence.join('\n')}`);
    case 'keep':
      return fail(
        `${one ? 'A manual change' : `${changes.length} manual changes`} cannot be kept: the chart has no value for ${them}.`,
        {
          evidence,
          remedies: [
            {
              text: `Overwrite ${them}, and keep the others:`,
              command: typedCommand(target, {
                'skip-check': [...skips, `${manualChangesCheck.id}=cannot be kept`],
              }),
            },
          ],
        },
      );
    default:
      return fail(
        `${one ? 'A field was' : `${changes.length} fields were`} changed by hand, and this would overwrite ${them}.`,
        {
          evidence,
          remedies: [
            {
              text: `Keep ${them}, as values of the release:`,
              command: choose('keep'),
            },
            { text: `Or overwrite ${them}:`, command: choose('overwrite') },
          ],
        },
      );
  }
}

/** Such as `Deployment/xerv: replicas is 5; the release has 3 (set with kubectl)`. */
export function describeManualChange({ object, path, by, release, live }: ManualChange): string {
  const name = path.replace(/^(?:spec\.template\.)?spec\.(?:containers\[xerv\]\.)?/, '');
  const key = path.split('.').at(-1);
  const shared = findSharedArguments(release, live, key);
  const show = (value: TreeNode | undefined) => {
    if (value === undefined) return 'not set';
    const masked = hideArguments(maskField(path, value), value, key, shared);
    return typeof masked === 'string' ? masked : JSON.stringify(masked);
  };
  const who = by.length > 0 ? ` (set by ${by.join(', ')})` : '';
  return `${object}: ${name} is ${show(live)}${who}; the release has ${release === undefined ? 'none' : show(release)}`;
}

/** The value of a field, masked if it may be a secret. */
export function maskField(path: string, value: TreeNode, test = recognisedOrSuspected): TreeNode {
  const entries = [...path.matchAll(/\[([^\]]+)\]/g)].map(([, name = '']) => name);
  if (path.endsWith('].value') && test.isVariable(entries.at(-1) ?? '', value)) return secretMask;
  return entries.some(isSecretName)
    ? secretMask
    : maskNode(value, /([\w-]+)$/.exec(path)?.[1], test);
}
