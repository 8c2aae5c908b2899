import type { CommandName, GivenFlags } from '../../shell/typed-command.ts';
import { setKinds } from '../../values/set.ts';
import type { FlagValues } from '../flag-values.ts';

/** The flags that give values as helm knows them. A preset is a values file. */
export const givingValues = ['values', 'preset', ...setKinds];

/** Gives the value flags of a line with NAME and CHART the meaning that they have in helm. */
export function readValuesAsHelm(typed: Map<string, readonly (string | boolean)[]>): void {
  const files = typed.get('values')?.flatMap((list) => String(list).split(','));
  if (files) typed.set('values', files);
  if (typed.get('reset-values')?.at(-1) === true) typed.delete('reuse-values');
}

/**
 * Whether such a line keeps the live values only because it gives none. A printed command then says
 * `--reuse-values`, or a `--set` that it adds would replace them.
 */
export function impliesReuse(
  command: CommandName,
  given: ReadonlyMap<string, readonly (string | boolean)[]>,
): boolean {
  return (
    command !== 'install' &&
    given.get('reset-values')?.at(-1) !== true &&
    !['facts', ...givingValues].some((name) => given.has(name))
  );
}

/** Whether `--reuse-values` is only implied, so that advice to add a `--set` must name it. */
export function isReuseImplied({
  typed,
  flags,
}: {
  readonly typed: GivenFlags;
  readonly flags: FlagValues;
}): boolean {
  return typed.get('reuse-values')?.at(-1) === true && !flags.isOn('reuse-values');
}
