/** The release that a values file belongs to, from the file's first lines. */
export interface FileTarget {
  readonly context: string;
  /** Identifies the cluster, whatever the context is called: see `readIdentity`. */
  readonly cluster: string;
  readonly namespace: string;
  readonly release: string;
}

const marker = 'create-xerv-deploy:';
const fields = ['context', 'cluster', 'namespace', 'release'] as const;

/**
 * The header of the values files that this program writes, without the `#`.
 * @param command installs the release with this file
 */
export function formatHeader(target: FileTarget, command: string): string {
  return [
    ` ${marker} values of this release. To use them: ${command}`,
    ...fields.map((field) => `   ${field}: ${target[field]}`),
  ].join('\n');
}

/** Reads the header; undefined if the file has none and so belongs to no release. */
export function parseHeader(text: string): FileTarget | undefined {
  const lines = text.split(/\r?\n/);
  const start = lines.findIndex((line) => line.startsWith('#') && line.includes(marker));
  if (start === -1) return undefined;
  const found = new Map(
    lines.slice(start + 1, start + 1 + fields.length).flatMap((line) => {
      const match = /^#\s+(\w+): (.*)$/.exec(line);
      return match ? [[match[1], match[2]] as const] : [];
    }),
  );
  const [context, cluster, namespace, release] = fields.map((field) => found.get(field));
  if (context === undefined || cluster === undefined || !namespace || !release) return undefined;
  return { context, cluster, namespace, release };
}

/** Removes this program's header from a comment. */
export function withoutHeader(comment: string): string {
  const lines = comment.split('\n');
  const start = lines.findIndex((line) => line.includes(marker));
  if (start === -1) return comment;
  return [...lines.slice(0, start), ...lines.slice(start + 1 + fields.length)].join('\n');
}
