import { catalogue } from './catalogue.ts';
import { chartVersionCheck } from './cluster/versions.ts';
import type { Check } from './types.ts';

/** Every chart of XERV gets every check, except XV-904: a fork has its own version numbers. */
export function checksFor({ bundled }: { readonly bundled: boolean }): readonly Check[] {
  if (bundled) return catalogue;
  return catalogue
    .filter((check) => check !== chartVersionCheck)
    .map((check) => (check.anyChart || check.nextPod ? check : onlyWarning(check)));
}

/** A fork may use our values in another way, and a guess must not stop a change. A typed name is still needed. */
const onlyWarning = (check: Check): Check => ({
  ...check,
  run: async (input, cluster) =>
    [await check.run(input, cluster)]
      .flat()
      .map((result) => (result.status === 'fail' ? { ...result, status: 'warn' } : result)),
});
