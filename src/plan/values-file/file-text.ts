import { basename, isAbsolute } from 'node:path';
import { ownCommand } from '../../cli/own-command.ts';
import { formatIdentity } from '../../cluster/kubeconfig/identity.ts';
import { portablePath } from '../../files/stored-path.ts';
import type { Target } from '../../release/target.ts';
import { ValuesDocument } from '../../values/file/document.ts';
import {
  type Checksums,
  formatHeader,
  withHeader,
  withoutHeaders,
} from '../../values/file/header.ts';
import { findComments, maskComments } from '../../values/file/source-text.ts';
import type { Tree } from '../../values/tree.ts';

/** Users commit the file, so the header's command must be the same on every machine and system. */
export function headerFor(target: Target, shown: string, checksums?: Checksums): string {
  const name = isAbsolute(shown) ? basename(shown) : portablePath(shown);
  const file = shown === '-' ? 'FILE' : name;
  const { kubeconfig = [], chart = [], 'values-out': out = [], ...otherFlags } = target.flags ?? {};
  const flags = {
    ...otherFlags,
    kubeconfig: kubeconfig.filter((path) => !isAbsolute(path)).map(portablePath),
    chart: chart.map((path) => (isAbsolute(path) ? 'CHART' : portablePath(path))),
    'values-out': out.map((path) => (isAbsolute(path) ? file : portablePath(path))),
  };
  return formatHeader(
    { ...target, cluster: formatIdentity(target) },
    ownCommand({ ...target, flags, program: undefined }, 'install', '-f', file),
    checksums,
  );
}

/**
 * Returns the text of a new file.
 * @param base a file whose comments the new file gets, with their passwords masked
 * @param header replaces the header of the base. Without a header, the file belongs to no release
 */
export function fileText(base: ValuesDocument | undefined, values: Tree, header?: string): string {
  const document = base?.copy().with(values) ?? ValuesDocument.of(values);
  const text = maskComments(document.toString());
  // Users append lines to a release's file, and YAML allows none after `{}`.
  return withHeader(header !== undefined && text.trim() === '{}' ? '' : text, header);
}

export function losesComments(before: string, after: string): boolean {
  const commentsOf = (text: string) =>
    findComments(withoutHeaders(text)).map(([, , comment]) => comment.trimEnd());
  const kept = commentsOf(after);
  return commentsOf(before).some((comment) => !kept.includes(comment));
}

/** Names the lines whose comments hold a password. */
export function describePasswordComments(shown: string, text: string): string[] {
  const masked = maskComments(text).split('\n');
  const lines = text
    .split('\n')
    .flatMap((line, index) => (line === masked[index] ? [] : [index + 1]));
  return lines.length === 0
    ? []
    : [`A comment in ${shown} holds a password (line ${lines.join(', ')}). Remove it.`];
}
