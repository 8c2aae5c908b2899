import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { parseInvocation } from '../../../../src/cli/parse.ts';
import type { CommandContext } from '../../../../src/command-context.ts';
import { remarkText } from '../../../../src/plan/summary/remark.ts';
import { findCompleteFiles, isStream } from '../../../../src/plan/values-file/given-files.ts';
import { planKeptValues } from '../../../../src/plan/values-file/kept-values.ts';
import { planValuesFile } from '../../../../src/plan/values-file/values-file.ts';
import type { Target } from '../../../../src/release/target.ts';
import { findCredentials } from '../../../../src/values/credentials.ts';
import { ValuesDocument } from '../../../../src/values/file/document.ts';
import { type Layer, userValues } from '../../../../src/values/layers.ts';
import { maskValues } from '../../../../src/values/masked-manifest.ts';
import type { Tree, TreeNode } from '../../../../src/values/tree.ts';
import { printed } from '../../../support/printed.ts';
import { expectNoSecret } from '../../../support/secrets.ts';

let workingDirectory: string;
beforeEach(() => {
  workingDirectory = mkdtempSync(join(tmpdir(), 'passwords-'));
});
afterEach(() => rmSync(workingDirectory, { recursive: true }));

const target = { context: 'lab', identity: 'ca:1', namespace: 'xerv', release: 'xerv' } as Target;
const token = { name: 'API_TOKEN', value: 'hunter2' };
const password: Tree = { extraEnv: [token] };
const base: Tree = { replicaCount: 3 };
const savedFile = 'xerv-values.yaml';

const contextOf = (...args: string[]) =>
  ({
    flags: parseInvocation(['install', ...args], {}).flags,
    workingDirectory,
    env: {},
  }) as never as CommandContext;
const write = (name: string, values: Tree) =>
  writeFileSync(join(workingDirectory, name), ValuesDocument.of(values).toString());

/** Plans a command with these files. With `live`, it is an upgrade that keeps the live values. */
async function plan(
  files: Record<string, Tree>,
  { live, set = {}, args = [] }: { live?: Tree; set?: Tree; args?: string[] } = {},
) {
  const given = Object.entries(files);
  for (const [path, values] of given) if (!isStream(path)) write(path, values);
  const layers: Layer[] = [
    { origin: { kind: 'live', revision: 1 }, values: live ?? {} },
    ...given.map(([path, values]): Layer => ({ origin: { kind: 'file', path }, values })),
    { origin: { kind: 'flag', flag: '--set' }, values: set },
  ];
  const values = userValues(layers);
  const [path, top = {}] = given.at(-1) ?? [];
  const topmostFile = path ? { path, document: ValuesDocument.of(top) } : undefined;
  const input = { layers, topmostFile };
  const context = contextOf(...args);
  const planned = await planValuesFile(context, target, input, values, {
    completeFiles: await findCompleteFiles(context, { layers, values, movedPasswords: [] }, input),
    live,
  });
  if (planned.remarks.length > 0) expectNoSecret(planned.remarks, 'hunter2');
  return { ...planned, text: printed(planned.remarks.map(remarkText).join('\n')) };
}

describe('an object in extraObjects', () => {
  it.each<TreeNode>([
    { kind: 'Secret', data: { login: 'hunter2' } },
    { kind: 'Secret', stringData: { login: 'hunter2' } },
    { kind: 'Secret', stringData: '{{ dict "login" "hunter2" | toJson }}' },
    { kind: 'List', items: [{ kind: 'Secret', stringData: { login: 'hunter2' } }] },
    { kind: 'SecretList', items: [{ stringData: { login: 'hunter2' } }] },
    'kind: Secret\nmetadata:\n  name: {{ .Release.Name }}\ndata:\n  a: {{ b64enc "hunter2" }}',
    "stringData: {a: hunter2}\nkind: 'Secret'",
    '{"kind": "Secret", "data": {"a": "hunter2"}}',
    'kind: ConfigMap\n---\nkind: List\nitems:\n- kind: Secret\n  data:\n    a: hunter2',
    'kind: Pod\nname: {{ .Release.Name }}-a\nenv:\n- name: API_TOKEN\n  value: hunter2',
  ])('holds a password: %j', async (object) => {
    const values = { extraObjects: [object] };
    expect(findCredentials(values)).toHaveLength(1);
    expectNoSecret(maskValues(values), 'hunter2');
    expect((await plan({ 'mine.yaml': values })).file).toBeUndefined();
  });

  it.each<TreeNode>([
    { kind: 'ConfigMap', data: { a: 'b' } },
    { kind: 'Secret', metadata: { name: 'token' }, data: {} },
    { kind: 'ExternalSecret', spec: { data: [{ secretKey: 'a' }] } },
    'kind: Secret\nmetadata: {name: a}\ndata: {}',
    'kind: SealedSecret\nspec:\n  encryptedData: {a: b}',
    'kind: Gateway\nmetadata: {}\ncertificateRefs:\n- kind: Secret\n---\nkind: ConfigMap\ndata: {a: b}',
  ])('holds no password: %j', (object) => {
    expect(findCredentials({ extraObjects: [object] })).toEqual([]);
  });
});

describe('a password that the values file lacks', () => {
  it('stays out of a new file, which gets the other values', async () => {
    const { file, text } = await plan({}, { set: { ...password, a: 1 } });
    expect(file?.text).toContain('\na: 1\n');
    expectNoSecret(file?.text, 'hunter2');
    expect(text).toContain('does not get extraEnv, because it may hold a password');
    expect(text).not.toContain('out of date');
  });

  it('leaves an existing file as it is', async () => {
    write(savedFile, base);
    const { file, text } = await plan({}, { live: base, set: password });
    expect(file).toBeUndefined();
    expect(text).toContain('does not get extraEnv');
  });

  it('does not keep a change of another value out of the file', async () => {
    write(savedFile, base);
    const { file } = await plan({}, { live: { ...base, ...password }, set: { a: 1 } });
    expect(file?.text).toContain('\na: 1\n');
    expectNoSecret(file?.text, 'hunter2');
  });

  it('stays out of a file that --values-out names', async () => {
    const { file, text } = await plan(
      { 'b.yaml': password },
      { args: ['--values-out', savedFile] },
    );
    expect([file, text]).toEqual([undefined, expect.stringContaining('is not written')]);
  });

  it('sends the kept values of an uninstall to the private folder', async () => {
    write(savedFile, password);
    const claims = [{ name: 'data-xerv-0', owner: 'stateful-set', volume: { kind: 'known' } }];
    const release = { revision: 2, values: { ...base, ...password } };
    const kept = await planKeptValues(contextOf(), {
      target,
      release,
      claims,
      secrets: [],
    } as never);
    expect(kept.toWrite).toMatchObject({
      isPrivate: true,
      path: expect.stringContaining('xerv-private'),
    });
  });
});

describe('a password that the values file holds', () => {
  it.each<[string, Tree, boolean]>([
    ['stays', base, true],
    ['moves in its list', { extraEnv: [{ name: 'A', value: '1' }, token] }, true],
    ['changes', { extraEnv: [{ ...token, value: 'hunter22' }] }, false],
  ])('gets a warning if it %s', async (_, set, isWritten) => {
    write(savedFile, password);
    const { file, text } = await plan({}, { live: password, set });
    expect(file !== undefined).toBe(isWritten);
    expect(text).toMatch(/xerv-values.yaml holds a password: extraEnv/);
  });

  it('does not return if the user takes it out during the review', async () => {
    write(savedFile, password);
    const set = { extraEnv: [token, { name: 'A', value: '1' }] };
    const { file } = await plan({}, { live: password, set });
    expect(file?.revise?.('replicaCount: 3\n')?.text).toBe('replicaCount: 3\n');
  });
});
