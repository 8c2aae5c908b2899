import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { version } from '../../package.json';
import { createDebugLog, type DebugLog, survivedCrashes } from '../cluster/debug-log.ts';
import type { CommandContext } from '../command-context.ts';
import { describeFileProblem } from '../files/file-problem.ts';
import { giveTo, makeFolder, ownerOfNew } from '../files/owner.ts';
import { stateDirectory } from '../files/state-directory.ts';
import { printOn } from '../plain/output.ts';
import { formatProblems } from '../plain/problems.ts';

type DebugLogContext = Pick<
  CommandContext,
  'env' | 'homeDirectory' | 'palette' | 'showOnStderr' | 'cleanup'
>;

/** The log of `--debug`. Its lines are not wrapped, so that each call can be searched for. */
export function openDebugLog(stream: { readonly write: (text: string) => unknown }): DebugLog {
  const print = printOn(stream);
  const { versions, platform, arch } = process;
  const startedAt = new Date(performance.timeOrigin).toISOString();
  print(
    `debug create-xerv-deploy ${version}, node ${versions.node}, ${platform} ${arch}, started ${startedAt}\n`,
  );
  survivedCrashes.subscribe((stack) => print(`debug ${stack}\n`));
  return createDebugLog(print);
}

/**
 * The wizard owns the screen, so its log replaces a file. The last line of the program names the file,
 * or says why it is incomplete: a full disk must not stop a change halfway.
 */
export function openDebugFile(outside: DebugLogContext): DebugLog {
  const { palette, showOnStderr, cleanup } = outside;
  const directory = stateDirectory({ ...outside, platform: process.platform });
  const path = join(directory, 'debug.log');
  let lastLines = [`Debug log: ${path}`];
  const attempt = (write: () => void) => {
    try {
      write();
    } catch (error) {
      lastLines = [...formatProblems([describeFileProblem('write', path, error)], palette)];
    }
  };
  attempt(() => {
    makeFolder(directory);
    writeFileSync(path, '', { mode: 0o600 });
    giveTo(ownerOfNew(path), path);
  });
  cleanup.add(() => showOnStderr(`${lastLines.join('\n')}\n`));
  return openDebugLog({ write: (text) => attempt(() => appendFileSync(path, text)) });
}
