// A checkout of the same commit changes nothing, whichever system Git made it on.
import { scryptSync } from 'node:crypto';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parseInvocation } from '../../../../src/cli/parse.ts';
import type { CommandContext } from '../../../../src/command-context.ts';
import { plannedPipeline } from '../../../../src/commands/plan-pipeline.ts';
import { portablePath } from '../../../../src/files/stored-path.ts';
import { readSets } from '../../../../src/plan/input/sets.ts';
import { stackLayers } from '../../../../src/plan/input/stack-layers.ts';
import { wholeFolderDigest } from '../../../../src/plan/plan-file/fingerprint.ts';
import type { PlanFile } from '../../../../src/plan/plan-file/schema.ts';
import { describeEditedFile } from '../../../../src/release/pipelines/own.ts';
import { userValues } from '../../../../src/values/layers.ts';
import { withLiveLineEnds } from '../../../../src/values/live-line-ends.ts';
import type { Tree } from '../../../../src/values/tree.ts';
import { folderWith } from '../../../support/folders.ts';
import { printed } from '../../../support/printed.ts';

const pipeline = 'name: orders\nversion: "1"\n';
const withCrlf = (text: string) => text.replaceAll('\n', '\r\n');
const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: {} };

const fileWith = async (text: string) =>
  portablePath(join(await folderWith({ 'orders.yaml': text }), 'orders.yaml'));

const contextOf = (...args: string[]) =>
  ({ flags: parseInvocation(['install', ...args], {}).flags }) as CommandContext;

async function noticesFor(text: string) {
  const own = { secret: 's', name: 'orders', definition: pipeline, file: await fileWith(text) };
  return (await describeEditedFile(target, own)).map((notice) => printed(notice));
}

async function valuesOfSets(context: CommandContext, live: Tree): Promise<Tree> {
  const chosen = await readSets(context, []);
  return userValues(withLiveLineEnds(stackLayers(chosen).layers, live, chosen.setFiles));
}

describe.each([
  ['LF', pipeline],
  ['CRLF', withCrlf(pipeline)],
  ['CRLF and a byte order mark', `\ufeff${withCrlf(pipeline)}`],
])('a file with %s', (_form, text) => {
  const withNote = (value: string) => ({ extraEnv: [{ name: 'NOTE', value }] });

  test.each<[string, Tree, string]>([
    ['gives a new release LF', {}, pipeline],
    ['keeps a live value with LF', withNote(pipeline), pipeline],
    ['keeps a live value with CRLF', withNote(withCrlf(pipeline)), withCrlf(pipeline)],
    ['replaces other content', withNote('name: old\r\n'), pipeline],
  ])('in --set-file %s', async (_what, live, wanted) => {
    const file = `extraEnv[0].value=${await fileWith(text)}`;
    const context = contextOf('--set', 'extraEnv[0].name=NOTE', '--set-file', file);
    expect(await valuesOfSets(context, live)).toEqual(withNote(wanted));
  });

  test.each([
    ['LF', pipeline],
    ['CRLF', withCrlf(pipeline)],
  ])('fits a plan that was saved on Windows from %s', async (_ends, planned) => {
    const file = (await fileWith(text)).replaceAll('/', '\\');
    const hash = scryptSync(planned, 's', 32).toString('hex');
    const saved = { pipeline: { secret: 's', exists: false, file, hash } } as PlanFile;
    const [secret] = await plannedPipeline(contextOf(), saved);
    expect(secret?.pending).toMatchObject({ pipeline: { name: 'orders' } });
  });

  test('does not differ from the pipeline that runs', async () => {
    expect(await noticesFor(text)).toEqual([]);
  });
});

test('line ends that a flag spells out are a change', async () => {
  const context = contextOf('--set-json', 'podAnnotations.note="a\\nb"');
  const values = await valuesOfSets(context, { podAnnotations: { note: 'a\r\nb' } });
  expect(values).toEqual({ podAnnotations: { note: 'a\nb' } });
});

test('only a file with the same pipeline name is offered for a deploy', async () => {
  expect(await noticesFor('name: testing\n')).toEqual([]);
  expect(await noticesFor('items: [1]\n')).toEqual([]);
  expect(await noticesFor('name: orders\n')).toEqual([
    expect.stringMatching(/orders.yaml differs from the pipeline.*\n.* upgrade --pipeline /),
  ]);
});

test("for an older plan, a chart's folder has the same digest in every clone", async () => {
  const digestOf = async (text: string, head: string) => {
    const reference = await folderWith({ 'templates/a.yaml': text, '.git/HEAD': head });
    return wholeFolderDigest(reference);
  };
  const digest = await digestOf('a: 1\n', 'main');
  expect(await digestOf('a: 1\r\n', 'other')).toBe(digest);
  expect(await digestOf('a: 2\n', 'main')).not.toBe(digest);
});
