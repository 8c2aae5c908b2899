// @module-tag slow

import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished } from 'vitest';
import {
  recordValuesAsApplied,
  writeValuesFile,
} from '../../../../src/apply/steps/write-values.ts';
import { parseInvocation } from '../../../../src/cli/parse.ts';
import { createWrites } from '../../../../src/cluster/writes.ts';
import type { CommandContext } from '../../../../src/command-context.ts';
import { createCleanup } from '../../../../src/files/cleanup.ts';
import { comparedReleaseOf, compareSavedFile } from '../../../../src/plan/values-file/edits.ts';
import { readContent } from '../../../../src/plan/values-file/saved-file.ts';
import { planValuesFile } from '../../../../src/plan/values-file/values-file.ts';
import type { Target } from '../../../../src/release/target.ts';
import { printCommands } from '../../../../src/shell/print.ts';
import { withEdits } from '../../../../src/values/file/drift.ts';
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
  /** It ends after the file is written, before helm has made a revision. */
  readonly fails?: boolean;
  /** helm makes a revision even for the same values. */
  readonly hasNewChart?: boolean;
  readonly duringReview?: () => void;
}

/** A folder with a values file, and helm's record of the last three revisions. */
function openSite(env: Record<string, string> = {}) {
  const workingDirectory = mkdtempSync(join(tmpdir(), 'users-file-'));
  onTestFinished(() => rmSync(workingDirectory, { recursive: true }));
  const path = join(workingDirectory, 'xerv-values.yaml');
  const { flags } = parseInvocation(['status'], {});
  const { signal } = new AbortController();
  const context = { flags, workingDirectory, env, signal } as CommandContext;
  const revisions: Tree[] = [];
  const record = (revision: number) =>
    revision > revisions.length - 3 && revisions[revision - 1]
      ? { revision, values: revisions[revision - 1], status: 'deployed' }
      : undefined;
  const newest = () => record(revisions.length);
  const releases = {
    revision: async ({ revision }: { revision: number }) => ({ ok: true, value: record(revision) }),
    history: async () => ({ ok: true, value: newest() && { newest: newest() } }),
  } as never;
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
    compare: () => compareSavedFile(context, { target, releases }),
    /** @returns the warnings of its review */
    async run(values: Tree, { isGiven, fails, hasNewChart, duringReview }: Command = {}) {
      const live = newest() && comparedReleaseOf(releases, newest() as never, signal);
      const given = isGiven ? (await readContent(context, path)).document : undefined;
      const topmostFile = given && { path: './xerv-values.yaml', document: given };
      const planned = await planValuesFile(context, target, { topmostFile }, values, { live });
      const deps = { cleanup: createCleanup(), writes: createWrites() };
      const change = { valuesFile: planned.file };
      duringReview?.();
      for await (const _ of writeValuesFile(deps, change));
      if (!fails && (hasNewChart || !isDeepStrictEqual(live?.values, values))) {
        const made = { revision: revisions.push(values) };
        await recordValuesAsApplied({ deps, change, progress: { createdRevision: made } });
      }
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
      ...(['rollback', 'nothing', 'apply my edits'] as const),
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
    /** The file's value at each path when it last agreed with the release. */
    readonly ran: Map<string[], TreeNode | undefined>;
  }

  /** A command that has run: the file and the release before it, and its values. */
  interface Run {
    readonly kind: CommandKind;
    readonly file: Tree;
    readonly live: Tree | undefined;
    readonly values: Tree;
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

  async function runCommand(model: Model, kind: CommandKind, { change, fails, pick }: Move) {
    const { site, comments } = model;
    const file = site.values();
    const text = site.text();
    const live = site.revisions.at(-1);
    const { edits = [] } = (await site.compare()) ?? {};
    const base = live ?? { last: 0 };
    const values = {
      upgrade: changed(base, change),
      'upgrade -f': mergeTrees(base, file),
      install: changed({ last: 0 }, change),
      'install -f': file,
      rollback: site.revisions[pick % site.revisions.length] ?? base,
      nothing: base,
      'apply my edits': live ? withEdits(live, edits) : file,
    }[kind];
    const isGiven = kind.endsWith('-f') || kind === 'apply my edits';
    await site.run(values, { isGiven, fails });
    for (const path of paths) expectPath(model, { kind, file, live, values }, path);
    for (const comment of comments) expect(site.text()).toContain(comment);
    if (isDeepStrictEqual(live, values)) return expect(site.text()).toBe(text);
    if (live) noteAgreement(model, file, live);
    if (!fails || (!live && !isGiven)) noteAgreement(model, site.values(), values);
  }

  function expectPath({ site, ran }: Model, run: Run, path: string[]): void {
    const { kind, file, live, values } = run;
    const [wrote, was, wanted] = [file, live, values].map((tree) => getNode(tree, path));
    const isEdited = !isDeepStrictEqual(wrote, ran.get(path));
    // Without a release, an install replaces the values that an earlier release had.
    const unedited = isEdited ? undefined : wrote;
    const before = live ? was : unedited;
    expect(getNode(site.values(), path)).toEqual(
      isDeepStrictEqual(before, wanted) ? wrote : wanted,
    );
    if (!live || isDeepStrictEqual(wrote, was)) return;
    if (kind === 'apply my edits') expect(wanted).toEqual(isEdited ? wrote : was);
  }

  function noteAgreement({ ran }: Model, file: Tree, release: Tree): void {
    for (const path of paths)
      if (isDeepStrictEqual(getNode(file, path), getNode(release, path)))
        ran.set(path, getNode(file, path));
  }

  it('stays in the file unless the command changes that value', async () => {
    const history = fc.array(move, { minLength: 4, maxLength: 12 });
    const property = fc.property(history, async (moves) => {
      const site = openSite();
      await site.run({ a: 1, m: { x: 1 }, last: 0 });
      const ran = new Map(paths.map((path) => [path, getNode(site.values(), path)]));
      const model: Model = { site, comments: [], ran };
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

  it('stays as it is after a revision with the same values', async () => {
    const site = openSite();
    await site.run({ replicaCount: 3 });
    const before = site.text();
    await site.run({ replicaCount: 3 }, { hasNewChart: true });
    expect([site.revisions.length, site.text()]).toEqual([2, before]);
  });

  it('distinguishes edits from newer changes after helm has pruned its revision', async () => {
    const site = openSite();
    await site.run({ replicaCount: 3 });
    for (const replicaCount of [4, 5, 6, 7]) site.revisions.push({ replicaCount });
    site.edit({ replicaCount: 3, team: 'a' });
    expect(await site.compare()).toMatchObject({
      edits: [{ path: ['team'] }],
      newer: [{ path: ['replicaCount'] }],
    });
    await site.run(site.values(), { isGiven: true });
    expect(site.text()).toContain('applied: revision 6,');
  });

  it('without checksums, as up to 0.4.0, is compared with the revisions', async () => {
    const site = openSite();
    await site.run({ replicaCount: 3 });
    site.save(`${site.text().replace(/.*applied: .*\n/, '')}team: a\n`);
    site.revisions.push({ replicaCount: 5 });
    expect(await site.compare()).toMatchObject({
      edits: [{ path: ['team'] }],
      newer: [{ path: ['replicaCount'] }],
    });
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
    expect([site.values(), site.files().length]).toEqual([{ a: 2, b: 1 }, 1]);
    site.edit({ a: 2, b: 1, mine: 1 });
    expect(await site.run({ a: 3 })).toBe(
      'This replaces values in ./xerv-values.yaml that do not run: mine.',
    );
    expect([site.values(), site.files().length]).toEqual([{ a: 3 }, 2]);
  });
});
