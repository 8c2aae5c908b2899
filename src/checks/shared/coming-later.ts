import { groupOf } from '../../cluster/api/resources.ts';
import { findMaker, type OwnObjects, type Wanted } from '../../facts/own-objects.ts';
import { cmd } from '../../shell/command.ts';
import { orIf, warn } from '../results.ts';
import type { CheckId, CheckResult, Remedy } from '../types.ts';

/**
 * A warning instead of a failure, if an object of the release may create what is missing.
 * @param message says what is missing so far
 */
export function awaited(
  input: OwnObjects,
  wanted: Wanted,
  message = `${wanted.kind} ${wanted.name} does not exist yet.`,
  verb: 'create' | 'change' = 'create',
): CheckResult | undefined {
  const maker = findMaker(input, wanted);
  if (!maker) return undefined;
  const { apiVersion, kind, metadata } = maker;
  const resource = [kind.toLowerCase(), groupOf(apiVersion)].filter(Boolean).join('.');
  return warn(`${message} The release’s ${kind} ${metadata.name} may ${verb} it.`, {
    remedies: [
      {
        text: 'If that does not happen, see why:',
        command: cmd`kubectl -n ${metadata.namespace || input.target.namespace} describe ${resource} ${metadata.name}`,
      },
    ],
  });
}

/** The fix if something outside the release creates what is missing. */
export const skipIfLater = (id: CheckId): Remedy => ({
  ...orIf('something else creates it later, skip this check.'),
  flags: `--skip-check ${id}=later`,
});
