import * as z from 'zod/mini';
import { DeployError } from '../base/errors.ts';
import { exitCodes } from '../base/exit-codes.ts';
import type { Cleanup } from '../files/cleanup.ts';
import { type ReadOptions, readTextFile } from '../files/read-text.ts';
import { parseVersionedJson } from '../files/versioned-json.ts';
import { type WriteResult, writeFileAtomically } from '../files/write-file.ts';
import { printCommands } from '../shell/print.ts';
import { withoutLookedUp } from '../values/looked-up.ts';
import { type ClusterReader, type Fact, known, type Read, unreadReasons } from './reads.ts';

/** The content of a facts file. A new version means that older files no longer work. */
export interface SavedFacts {
  readonly version: 1;
  /** RFC 3339. */
  readonly takenAt: string;
  readonly target: {
    readonly context: string;
    readonly server: string;
    readonly identity: string;
    readonly namespace: string;
    readonly release: string;
  };
  /** By the name of the read. */
  readonly facts: Readonly<Record<string, Fact<unknown>>>;
}

/** A cluster with thousands of namespaces needs a few MB. */
const maximumBytes = 64 * 1024 * 1024;

const fileSchema = z.strictObject({
  version: z.literal(1),
  takenAt: z.string(),
  target: z.strictObject({
    context: z.string(),
    server: z.string(),
    identity: z.string(),
    namespace: z.string(),
    release: z.string(),
  }),
  // Each read parses its own entry when it is asked for: other releases have other reads.
  facts: z.record(
    z.string(),
    z.discriminatedUnion('state', [
      z.strictObject({ state: z.literal('known'), value: z.unknown() }),
      z.strictObject({
        state: z.literal('unknown'),
        reason: z.enum(unreadReasons),
        detail: z.string(),
      }),
    ]),
  ),
});

/**
 * Reads what a facts file is to hold. The schemas reject unknown fields and have none for values of
 * Secrets, so no secret can get into the file.
 * @throws if an answer does not match its schema, which is a bug
 */
export async function factsOf(
  cluster: ClusterReader,
  reads: readonly Read<unknown>[],
): Promise<SavedFacts['facts']> {
  const facts = await Promise.all(
    reads.map(async (what) => {
      const fact = await cluster.fact(what);
      return [
        what.name,
        fact.state === 'known' ? known(z.parse(what.schema, fact.value)) : fact,
      ] as const;
    }),
  );
  return Object.fromEntries(facts.sort(([one], [other]) => (one < other ? -1 : 1)));
}

/**
 * Parses the content of a facts file.
 * @param path for the error message
 * @throws DeployError (usage) if it is not a facts file, or one of another version
 */
export function parseFactsFile(text: string, path: string): SavedFacts {
  return parseVersionedJson(text, fileSchema, (why) => notAFactsFile(path, why));
}

/**
 * Saves facts in a file that only this user can read.
 * @throws DeployError (failure) if it cannot write the file
 */
export function writeFactsFile(
  path: string,
  saved: SavedFacts,
  cleanup: Cleanup,
): Promise<WriteResult> {
  return writeFileAtomically(
    path,
    `${printCommands(JSON.stringify(withoutLookedUp(saved), null, 2))}\n`,
    {
      mode: 0o600,
      backup: false,
      cleanup,
    },
  );
}

/**
 * Reads a facts file, or standard input for `-`.
 * @throws DeployError (usage) if it cannot read the file, or if it is not a facts file
 */
export async function readFactsFile(
  path: string,
  { stdin }: Pick<ReadOptions, 'stdin'>,
): Promise<SavedFacts> {
  return parseFactsFile(await readTextFile(path, { stdin, maximumBytes }), path);
}

function notAFactsFile(path: string, why: string): DeployError {
  return new DeployError(exitCodes.usage, {
    message: `${path} is not a snapshot of a cluster's facts.`,
    why,
    next: 'Create one with check --facts-out FILE.',
    where: path,
  });
}
