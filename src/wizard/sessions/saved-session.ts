import { mkdir, readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod/mini';
import { hasPassword } from '../../base/url-credentials.ts';
import type { CommandContext } from '../../command-context.ts';
import { stateDirectory } from '../../files/state-directory.ts';
import { writeFileAtomically } from '../../files/write-file.ts';
import { findCredentials } from '../../values/credentials.ts';
import { isSecretName } from '../../values/mask.ts';
import { parsePath } from '../../values/path.ts';
import { setNode, type TreeNode } from '../../values/tree.ts';
import type { Choices } from '../choices.ts';

/** All wizards share one file, so the wizard that saves last wins. */
const fileName = 'session.json';
/** Releases 0.1.0 and 0.2.0 wrote a file for each process, such as session-4711-mxskjr0k.json. */
const anyFileName = /^session(-[\w-]+)?\.json$/;

/** After a month the cluster has changed too much to continue. */
const lifetimeMilliseconds = 30 * 24 * 60 * 60 * 1000;

const texts = z.record(z.string(), z.string());

const fileSchema = z.object({
  /** Milliseconds since the epoch. */
  savedAt: z.number(),
  session: z.object({
    /** The version changes when this program can no longer read older sessions. */
    version: z.literal(1),
    /**
     * The user's choices. The key is named `draft` because release 0.1.0 saved them under that
     * name.
     */
    draft: z.object({
      intent: z._default(z.enum(['install', 'change', 'uninstall']), 'install'),
      context: z.optional(z.string()),
      namespace: z.string(),
      release: z.string(),
      presets: z.array(z.string()),
      files: z.array(z.string()),
      pipeline: z.optional(z.union([z.string(), z.literal(false)])),
      resetValues: z.boolean(),
      answers: texts,
      edits: texts,
      skips: texts,
    }),
  }),
});

/** Returns the newest saved session that fits, and ignores expired and unreadable sessions. */
export async function readSession(
  context: CommandContext,
  fits: (choices: Choices) => boolean,
): Promise<Choices | undefined> {
  const files = await Promise.all((await listFiles(context)).map(readFileIfValid));
  return files
    .flatMap((file) => (file && file.savedAt > Date.now() - lifetimeMilliseconds ? file : []))
    .sort((a, b) => b.savedAt - a.savedAt)
    .map(({ session }) => ({ context: undefined, ...session.draft }))
    .find(fits);
}

/** Saves a session without its secrets. If that fails, the wizard continues without a saved session. */
export async function saveSession(context: CommandContext, choices: Choices): Promise<void> {
  const directory = directoryOf(context);
  const session = { version: 1, draft: withoutSecrets(choices) };
  const text = `${JSON.stringify({ savedAt: Date.now(), session })}\n`;
  const options = { mode: 0o600, backup: false, cleanup: context.cleanup };
  try {
    await mkdir(directory, { recursive: true, mode: 0o700 });
    await writeFileAtomically(join(directory, fileName), text, options);
  } catch {}
}

/** Deletes the saved session. If that fails, the next wizard offers it again, which is harmless. */
export async function forgetSession(context: CommandContext): Promise<void> {
  const paths = await listFiles(context);
  await Promise.all(paths.map((path) => rm(path, { force: true }).catch(() => {})));
}

function directoryOf(context: CommandContext): string {
  return stateDirectory({ ...context, platform: process.platform });
}

async function listFiles(context: CommandContext): Promise<string[]> {
  const directory = directoryOf(context);
  const names = await readdir(directory).catch(() => []);
  return names.filter((name) => anyFileName.test(name)).map((name) => join(directory, name));
}

async function readFileIfValid(path: string) {
  try {
    return z.parse(fileSchema, JSON.parse(await readFile(path, 'utf8')));
  } catch {
    return undefined;
  }
}

function withoutSecrets(choices: Choices): Choices {
  return {
    ...choices,
    // A resumed session could not read standard input again.
    files: choices.files.filter((path) => path !== '-'),
    answers: Object.fromEntries(
      Object.entries(choices.answers).filter(([, answer]) => !hasPassword(answer)),
    ),
    edits: harmlessEdits(choices.edits),
  };
}

/**
 * Drops the edits that hold a secret. A list with a secret goes as a whole, because the rest of it
 * would install an empty password.
 */
function harmlessEdits(edits: Choices['edits']): Choices['edits'] {
  const listOf = (name: string) => name.replace(/\[\d+\].*/, '');
  const entries = Object.entries(edits);
  const secretLists = entries
    .filter((edit) => !isHarmless(edit, edits))
    .map(([name]) => listOf(name));
  return Object.fromEntries(entries.filter(([name]) => !secretLists.includes(listOf(name))));
}

function isHarmless([name, json]: readonly [string, string], edits: Choices['edits']): boolean {
  const path = parsePath(name);
  if (!path || hasPassword(json)) return false;
  const node = JSON.parse(json) as TreeNode;
  if (typeof node === 'string' && node !== '' && isSecretName(String(path.at(-1)))) return false;
  // The name of an environment variable is a separate edit. If that edit is missing, the name comes
  // from a file and may be the name of a secret.
  if (/env\[\d+\]\.value$/i.test(name)) {
    const variable = edits[name.replace(/value$/, 'name')];
    return variable !== undefined && !isSecretName(String(JSON.parse(variable)));
  }
  return findCredentials(setNode({}, path, node)).length === 0;
}
