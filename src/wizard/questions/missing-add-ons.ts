import type { Finding } from '../../checks/types.ts';

export interface AddOn {
  readonly name: string;
  /** The check's message, as the `check` command prints it. */
  readonly reason: string;
  /** The text of the fix. */
  readonly text: string;
  /**
   * The command that installs the add-on. It is undefined if it would overwrite a part that already
   * exists.
   */
  readonly command: string | undefined;
}

/** Returns the add-ons that these checks ask for, each with the first fix of its first check. */
export function missingAddOns(failed: readonly Finding[]): readonly AddOn[] {
  const found = failed.flatMap(({ message: reason, addOn: name, remedies: [fix] = [] }) =>
    name && fix ? [{ name, reason, text: fix.text, command: fix.command }] : [],
  );
  return found.filter(
    ({ name }, index) => found.findIndex((addOn) => addOn.name === name) === index,
  );
}
