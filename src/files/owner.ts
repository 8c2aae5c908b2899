// A file that we write must stay with the people who could use it before.

import { fchownSync, lchownSync, mkdirSync, type Stats, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

export type Owner = Pick<Stats, 'uid' | 'gid'>;

/** Under sudo, whatever is new in the caller's own folder belongs to the caller, and not to root. */
export function ownerOfNew(path: string): Owner | undefined {
  const { SUDO_UID } = process.env;
  const folder = SUDO_UID ? statSync(dirname(path)) : undefined;
  return folder && String(folder.uid) === SUDO_UID ? folder : undefined;
}

/**
 * Only root may give a file away, but every member of a group may give it to that group.
 * @param file a descriptor or a path. It follows no link, which another user could have put there
 */
export function giveTo(owner: Owner | undefined, file: number | string): void {
  if (!owner) return;
  for (const uid of [owner.uid, -1])
    try {
      if (typeof file === 'number') fchownSync(file, uid, owner.gid);
      else lchownSync(file, uid, owner.gid);
      return;
    } catch {}
}

/** Creates a folder and its missing parents, for their owner alone. */
export function makeFolder(path: string): void {
  const folder = resolve(path);
  const first = mkdirSync(folder, { recursive: true, mode: 0o700 });
  if (first === undefined) return;
  const owner = ownerOfNew(first);
  for (let made = folder; owner && made.length >= first.length; made = dirname(made))
    giveTo(owner, made);
}
