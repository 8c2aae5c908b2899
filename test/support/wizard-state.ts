import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { onTestFinished } from 'vitest';
import { readFlagValues } from '../../src/cli/flag-values.ts';
import { createApi } from '../../src/cluster/api/api.ts';
import { savedClusterReader } from '../../src/facts/reads.ts';
import { createCleanup } from '../../src/files/cleanup.ts';
import { readPresets } from '../../src/plan/input/preset-files.ts';
import type { ConnectedCluster, WizardState } from '../../src/wizard/state.ts';
import type { Ui } from '../../src/wizard/ui.ts';
import { contextOf, type richCluster } from './questions.ts';
import { packageRoot } from './terminal.ts';

export const presets = await readPresets(packageRoot);

/** It refuses every request, so the given facts stay. */
const api = createApi(
  {
    send: async () => ({
      answered: true,
      answer: { status: 403, contentType: 'application/json', body: '{"reason":"Forbidden"}' },
    }),
    close: async () => {},
  },
  1_000,
);

/** @param facts of the cluster; without them, the user continues without one */
export async function stateWith(ui: Ui, facts?: Partial<typeof richCluster>): Promise<WizardState> {
  const home = await mkdtemp(join(tmpdir(), 'xerv-questions-'));
  onTestFinished(() => rm(home, { recursive: true, force: true }));
  const known = contextOf({}, facts).facts;
  const target = { context: 'lab', namespace: 'xerv', release: 'xerv' };
  const cluster = {
    facts: known,
    reads: savedClusterReader(known),
    session: { target, api },
    keptData: [],
  };
  const context = {
    flags: readFlagValues(new Map()),
    invocation: { flags: readFlagValues(new Map()), typed: new Map(), fromEnvironment: new Set() },
    env: {},
    terminal: { draws: true },
    homeDirectory: home,
    workingDirectory: home,
    stdin: Object.assign(Readable.from([]), { isTTY: true }),
    stdout: { isTerminal: true },
    cleanup: createCleanup(),
    signal: new AbortController().signal,
  };
  return {
    context: context as never,
    given: { start: false, answers: [] },
    ended: [],
    fileNews: [],
    ui,
    presets,
    cluster: facts && (cluster as unknown as ConnectedCluster),
    choices: {
      intent: 'install',
      context: undefined,
      namespace: 'xerv',
      release: 'xerv',
      presets: [],
      files: [],
      resetValues: false,
      answers: {},
      edits: {},
      skips: {},
    },
    secrets: {},
    files: { layers: {} },
  };
}
