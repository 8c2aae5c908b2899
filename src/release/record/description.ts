// helm has one description for each revision. It holds helm's own message, or the user's text.

/** How helm's own messages begin. Source: helm, pkg/action. */
const ofHelm =
  /^(?:(?:Install|Upgrade|Uninstallation) complete$|Initial install underway$|Preparing upgrade$|Deletion in progress|(?:Release|Upgrade|Rollback) "[^"]*" failed)/;
const rollback = /^Rollback to (\d+)(?:, with manual changes)?(?:: ([\s\S]+))?$/;

function isReserved(text: string): boolean {
  const bare = text.replace(/^"+|"+$/g, '');
  return ofHelm.test(bare) || rollback.test(bare);
}

/** The user's text for an install or upgrade. Quotes tell it from a message of helm. */
export function toDescription(text: string): string {
  return isReserved(text) ? `"${text}"` : text;
}

/** Adds the user's text to the description of a rollback. */
export const describeRollback =
  (text: string) =>
  (description: string): string =>
    `${description}: ${text}`;

/** What the user wrote about a revision; undefined if only helm has described it. */
export function usersDescription(description: string): string | undefined {
  const [isRollback, , text] = rollback.exec(description) ?? [];
  if (isRollback) return text;
  if (description === '' || ofHelm.test(description)) return undefined;
  return isReserved(description) ? description.replace(/^"([\s\S]*)"$/, '$1') : description;
}

export const isFailedRollback = ({ description }: { readonly description: string }): boolean =>
  /^Rollback "[^"]*" failed/.test(description);

/** The revision that a record rolled back to. */
export function restoredRevision({ description }: { readonly description: string }) {
  const [, revision] = rollback.exec(description) ?? [];
  return revision === undefined ? undefined : Number(revision);
}
