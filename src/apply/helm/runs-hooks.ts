// A second run of helm would repeat a hook, so hooks decide what may follow an outage.

import { mayHaveHooks } from '../../cluster/helm/hooks.ts';
import type { Release } from '../../cluster/types.ts';
import type { ReleaseReader } from '../../release/types.ts';
import type { Attempt } from '../steps/step.ts';

/** Whether this command's helm may run hooks of a revision. */
export function mayRunHooksOf(
  { hookOptions }: Pick<ReleaseReader, 'hookOptions'>,
  record: Release | undefined,
): boolean {
  if (!record || hookOptions?.noHooks) return false;
  return record.hooks ? record.hooks.length > 0 : mayHaveHooks(record.values);
}

/** The same without helm's new record. With `lookup`, helm may render hooks that the plan did not see. */
export function mayRunHooks({ deps, change }: Attempt): boolean {
  if (change.action === 'restart' || deps.hookOptions?.noHooks) return false;
  if (change.action !== 'rollback') return mayHaveHooks(change.values, change.chart);
  return Boolean(change.hooks?.length) || mayHaveHooks(change.values);
}
