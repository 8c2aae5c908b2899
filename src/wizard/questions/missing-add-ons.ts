import type { Finding } from '../../checks/types.ts';

export interface AddOn {
  readonly name: string;
  /** What the check found, as `check` says it. */
  readonly reason: string;
  readonly text: string;
  /** Absent where a part of the add-on exists, which an install would overwrite. */
  readonly command: string | undefined;
}

/** The add-ons that these checks ask for, each with the first fix of its first check. */
export function missingAddOns(failed: readonly Finding[]): readonly AddOn[] {
  const found = failed.flatMap(({ message: reason, addOn: name, remedies: [first] = [] }) =>
    name && first ? [{ name, reason, text: first.text, command: first.command }] : [],
  );
  return found.filter(({ name }, at) => found.findIndex((one) => one.name === name) === at);
}
