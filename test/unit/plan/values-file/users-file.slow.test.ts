// @module-tag slow

import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished } from 'vitest';
import { writeValuesFile } from '../../../../src/apply/steps/write-values.ts';
import { parseInvocation } from '../../../../src/cli/parse.ts';
import { createWrites } from '../../../../src/cluster/writes.ts';
import type { CommandContext } from '../../../../src/command-context.ts';
import { createCleanup } from '../../../../src/files/cleanup.ts';
import { planValuesFile } from '../../../../src/plan/values-file/values-file.ts';
import type { Target } from '../../../../src/release/target.ts';
import { printCommands } from '../../../../src/shell/print.ts';
import { parseDocument } from '../../../../src/values/file/parse-document.ts';
import { mergeTrees } from '../../../../src/values/merge.ts';
import {
  deleteNode,
  getNode,
  setNode,
  type Tree,
  type TreeNode,
} from '../../../../src/values/tree.ts';
import { onWindows } from '../../../support/platform.ts';

const target = { context: 'lab', identity: 'ca:1', namespace: 'xerv', release: 'xerv' } as Target;

interface Command {
  /** With `-f xerv-values.yaml`. */
  readonly isGiven?: boolean;
  /** It starts from the defaults. */
  readonly startsAnew?: boolean;
  /** It ends after the file is written, before helm has made a revision. */
  readonly fails?: boolean;
  readonly duringReview?: () => void;
}

/** A folder with a values file, and the values of the release's revisions. */
function openSite(env: Record<string, string> = {}) {
  const workingDirectory = mkdtempSync(join(tmpdir(), 'users-file-'));
  onTestFinished(() => rmSync(workingDirectory, { recursive: true }));
  const path = join(workingDirectory, 'xerv-values.yaml');
  const { flags } = parseInvocation(['status'], {});
  const context = {
    flags,
    workingDirectory,
    env,
    terminal: { interactive: false },
  } as CommandContext;
  const revisions: Tree[] = [];
  const text = () => readFileSync(path, 'utf8');
  const document = () => {
    const parsed = parseDocument(text(), path);
    if (!parsed.ok) throw new Error(`Not valid:\n${text()}`);
    return parsed.document;
  };
  return {
    workingDirectory,
    revisions,
    text,
    values: () => document().toTree(),
    files: () => readdirSync(workingDirectory),
    save: (content: string) => writeFileSync(path, content),
    edit: (values: Tree) => writeFileSync(path, document().with(values).toString()),
    /** @returns the warnings of its review */
    async run(values: Tree, { isGiven, startsAnew, fails, duringReview }: Command = {}) {
      const live = revisions.at(-1);
      const input = { topmostFile: undefined };
      const planned = await planValuesFile(context, target, input, values, {
        live,
        givenFiles: isGiven ? [path] : [],
        startsFromLive: live !== undefined && !startsAnew,
      });
      const deps = { cleanup: createCleanup(), writes: createWrites() };
      const change = { valuesFile: planned.file };
      duringReview?.();
      for await (const _ of writeValuesFile(deps, change));
      if (!fails && !isDeepStrictEqual(live, values)) revisions.push(values);
      return printCommands(planned.remarks.join('\n'));
    },
  };
}

describe('whatever the user wrote, and whichever command follows', () => {
  const paths = [['a'], ['b'], ['m', 'x'], ['m', 'y'], ['n', 'deep', 'k.io/z']];
  const value = fc.constantFrom<TreeNode | undefined>(undefined, 1, 2, 'text', null, [
    { b: 1, a: 2 },
  ]);
  const change = fc.record({ path: fc.constantFrom(...paths), value });
  const move = fc.record({
    kind: fc.constantFrom(
      ...(['edit', 'edit', 'comment', 'elsewhere', 'elsewhere', 'uninstall'] as const),
      ...(['upgrade', 'upgrade', 'upgrade -f', 'install', 'install -f'] as const),
      'nothing',
    ),
    change,
    fails: fc.constantFrom(false, false, false, true),
    pick: fc.nat(),
  });
  const changed = (tree: Tree, { path, value }: { path: string[]; value: TreeNode | undefined }) =>
    value === undefined ? deleteNode(tree, path) : setNode(tree, path, value);

  type Move = typeof move extends fc.Arbitrary<infer Value> ? Value : never;
  type CommandKind = Exclude<Move['kind'], 'edit' | 'comment' | 'uninstall' | 'elsewhere'>;

  /** A site, and what the test remembers about it. */
  interface Model {
    readonly site: ReturnType<typeof openSite>;
    readonly comments: string[];
  }

  async function play(model: Model, move: Move): Promise<void> {
    const { site, comments } = model;
    const { kind, change, pick } = move;
    if (kind === 'edit') site.edit({ ...changed(site.values(), change), last: 0 });
    else if (kind === 'comment') {
      comments.push(`# ${pick}: redis://cache:6379, ask ops@example.com or nats://u:pw@n`);
      site.save(`${site.text()}\n${comments.at(-1)}\n\n`);
    } else if (kind === 'uninstall') site.revisions.length = 0;
    else if (kind === 'elsewhere')
      site.revisions.push(changed(site.revisions.at(-1) ?? { last: 0 }, change));
    else await runCommand(model, kind, move);
  }

  async function runCommand({ site, comments }: Model, kind: CommandKind, { change, fails }: Move) {
    const file = site.values();
    const text = site.text();
    const live = site.revisions.at(-1);
    const base = live ?? { last: 0 };
    const values = {
      upgrade: changed(base, change),
      'upgrade -f': mergeTrees(base, file),
      install: changed({ last: 0 }, change),
      'install -f': file,
      nothing: base,
    }[kind];
    const isGiven = kind.endsWith('-f');
    await site.run(values, { isGiven, startsAnew: kind.startsWith('install'), fails });

    for (const comment of comments) expect(site.text()).toContain(comment);
    if (kind === 'install -f') return expect(site.text()).toBe(text);
    const isWhole = !isGiven && (kind === 'install' || !live);
    for (const path of paths) {
      const [wrote, was, wanted] = [file, live ?? file, values].map((tree) => getNode(tree, path));
      const stays = !isWhole && isDeepStrictEqual(was, wanted);
      expect(getNode(site.values(), path)).toEqual(stays ? wrote : wanted);
    }
  }

  it('stays in the file unless the command changes that value', async () => {
    const history = fc.array(move, { minLength: 4, maxLength: 12 });
    const property = fc.property(history, async (moves) => {
      const site = openSite();
      await site.run({ a: 1, m: { x: 1 }, last: 0 });
      const model: Model = { site, comments: [] };
      for (const next of moves) await play(model, next);
    });
    await fc.assert(property, { numRuns: Number(process.env.XERV_DEPLOY_FUZZ_RUNS ?? 25) });
  });
});

// The expected messages and commands have POSIX paths.
describe.skipIf(onWindows)('a values file beside its release', () => {
  it('keeps an edit, and gets no copy', async () => {
    const site = openSite();
    await site.run({ replicaCount: 3 });
    site.edit({ replicaCount: 3, podLabels: { team: 'a' } });
    await site.run({ replicaCount: 5 });
    expect(site.values()).toEqual({ replicaCount: 5, podLabels: { team: 'a' } });
    expect(await site.run(site.values(), { isGiven: true })).toBe('');
    expect(site.files()).toEqual(['xerv-values.yaml']);
  });

  it('keeps an edit that is saved while the review is open', async () => {
    const site = openSite();
    await site.run({ a: 1 });
    await site.run({ a: 2 }, { duringReview: () => site.edit({ a: 1, late: true }) });
    expect(site.values()).toEqual({ a: 2, late: true });
  });

  it('keeps an edit on the playground of npm start, in its folder', async () => {
    const playground = openSite();
    const site = openSite({ XERV_PLAYGROUND: playground.workingDirectory });
    await site.run({ a: 1 });
    playground.edit({ a: 1, mine: 1 });
    await site.run({ a: 2 });
    expect([playground.values(), site.files()]).toEqual([{ a: 2, mine: 1 }, []]);
  });

  it('gets exactly the release’s values if --values-out names it', async () => {
    const site = openSite({ XERV_DEPLOY_VALUES_OUT: 'xerv-values.yaml' });
    await site.run({ a: 1 });
    site.revisions.push({ a: 2 });
    await site.run({ a: 2, b: 1 });
    expect([site.values(), site.files().length]).toEqual([{ a: 2, b: 1 }, 2]);
    site.edit({ a: 2, b: 1, mine: 1 });
    expect(await site.run({ a: 3 })).toBe(
      'This replaces values in ./xerv-values.yaml that do not run: mine.',
    );
    expect([site.values(), site.files().length]).toEqual([{ a: 3 }, 3]);
  });
});
