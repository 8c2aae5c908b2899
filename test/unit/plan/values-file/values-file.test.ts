import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { parseInvocation } from '../../../../src/cli/parse.ts';
import type { CommandContext } from '../../../../src/command-context.ts';
import { remarkText } from '../../../../src/plan/summary/remark.ts';
import { planValuesFile } from '../../../../src/plan/values-file/values-file.ts';
import type { Target } from '../../../../src/release/target.ts';
import { cmd } from '../../../../src/shell/command.ts';
import { parseValuesFile } from '../../../../src/values/file/values-file.ts';
import type { Tree } from '../../../../src/values/tree.ts';
import { native, pretendWindows } from '../../../support/platform.ts';

let workingDirectory: string;
beforeEach(() => {
  workingDirectory = mkdtempSync(join(tmpdir(), 'values-file-'));
});
afterEach(() => rmSync(workingDirectory, { recursive: true }));

const lab = { context: 'lab', identity: 'ca:1', namespace: 'xerv', release: 'xerv' } as Target;

async function plan(
  values: Tree,
  {
    args = '',
    given,
    live,
    target = lab,
  }: { args?: string; given?: [string, string]; live?: Tree; target?: Target } = {},
) {
  const { flags } = parseInvocation(['install', ...args.split(' ').filter(Boolean)], {});
  const context = {
    flags,
    workingDirectory,
    env: {},
    terminal: { interactive: false },
    stdin: Readable.from([]),
  } as never as CommandContext;
  const parsed = given && parseValuesFile(given[1], given[0], true);
  const topmostFile = parsed?.ok
    ? { path: given?.[0] ?? '', document: parsed.document }
    : undefined;
  return planValuesFile(context, target, { topmostFile }, values, {
    live,
    givenFiles: given ? [given[0]] : [],
  });
}

const write = (name: string, text = '') => writeFileSync(join(workingDirectory, name), text);

describe('the values file', () => {
  it('says how it is used', async () => {
    const { file } = await plan({ replicaCount: 3 });
    expect(file?.text).toMatch(
      /^# create-xerv-deploy: .* create-xerv-deploy install -f \.\/xerv-values\.yaml --context lab -n xerv\n/,
    );
  });

  it('has descriptions only if it is new, for the bundled chart, and made without -f', async () => {
    const isDescribed = async (options: Parameters<typeof plan>[1]) =>
      /# (All values|How many pods)/.test(
        (await plan({ replicaCount: 3 }, options)).file?.text ?? '',
      );
    expect(await isDescribed({})).toBe(true);
    expect(await isDescribed({ args: '--chart other' })).toBe(false);
    expect(await isDescribed({ given: ['mine.yaml', ''] })).toBe(false);
    write('xerv-values.yaml', 'replicaCount: 1\n');
    expect(await isDescribed({})).toBe(false);
  });

  it('names the edit that a command replaces', async () => {
    const before = await plan({ replicaCount: 3 });
    write('xerv-values.yaml', before.file?.text);
    const live = { replicaCount: 3 };
    expect((await plan({ replicaCount: 5 }, { live })).remarks).toEqual([]);
    write('xerv-values.yaml', before.file?.text.replace('Count: 3', 'Count: 7'));
    const { remarks } = await plan({ replicaCount: 5 }, { live });
    expect(remarks).toEqual([
      native('This replaces values in ./xerv-values.yaml that do not run: replicaCount.'),
    ]);
    const given = ['xerv-values.yaml', 'replicaCount: 7\n'] as [string, string];
    expect((await plan({ replicaCount: 7 }, { live, given })).remarks).toEqual([]);
  });

  it.each(['a: [', 'xerv: {replicaCount: 3}'])('stays as it is with %j', async (text) => {
    write('xerv-values.yaml', text);
    expect(await plan({ replicaCount: 5 })).toMatchObject({
      file: undefined,
      remarks: [expect.stringContaining('is not updated')],
    });
    const named = await plan({ replicaCount: 5 }, { args: '--values-out xerv-values.yaml' });
    expect(named.file?.text).toContain('\nreplicaCount: 5');
    expect(named.file?.keepsOld).not.toBe(false);
  });

  it.each(['/dev/null', 'NUL', 'nul'])('is discarded on Windows with %s', async (name) => {
    pretendWindows();
    const { file, editFiles } = await plan({ replicaCount: 5 }, { args: `--values-out ${name}` });
    expect([file?.path, editFiles]).toEqual(['/dev/null', []]);
  });

  it('names no path of this machine', async () => {
    const path = join(tmpdir(), 'elsewhere.yaml');
    const flags = {
      kubeconfig: ['/home/me/config'],
      chart: ['/home/me/chart'],
      'values-out': [path],
    };
    const target = { ...lab, flags, program: cmd`node /home/me/bin/create-xerv-deploy.js` };
    const { file } = await plan({}, { target, args: `--values-out ${path}` });
    expect(file?.text).toContain('create-xerv-deploy install -f elsewhere.yaml');
    expect(file?.text.replace(/https:\S+/, '')).not.toContain('/');
  });

  it('warns of a password in a comment, and copies it to no other file', async () => {
    const prose = '# Uses redis://cache:6379, ask ops@example.com first\n';
    const text = `${prose}# was redis://:hunter2@old\nreplicaCount: 3\n`;
    const copied = await plan({ replicaCount: 3 }, { given: ['mine.yaml', text] });
    expect(copied.file?.text).toContain(`${prose}# was redis://:[secret]@old\n`);
    write('xerv-values.yaml', text);
    const { file, remarks } = await plan({ replicaCount: 5 }, { live: { replicaCount: 3 } });
    expect(file?.text).toContain(text.replace('Count: 3', 'Count: 5'));
    expect(remarks).toEqual([expect.stringContaining('holds a password (line 8)')]);
  });

  it('of an uninstalled release gets a copy if a new install drops one of its values', async () => {
    write('xerv-values.yaml', (await plan({ auth: { enabled: true } })).file?.text);
    expect((await plan({ replicaCount: 3 })).file).toMatchObject({ keepsOld: true });
  });

  it('of another release stops a change, but only gets a note in a dry run', async () => {
    const { file } = await plan({}, { target: { ...lab, release: 'other' } });
    write('out.yaml', file?.text);
    const args = '--values-out out.yaml';
    expect((await plan({}, { args })).problems).toMatchObject([{ where: '--values-out' }]);
    const dry = await plan({}, { args: `${args} --dry-run` });
    expect({ problems: dry.problems, file: dry.file }).toEqual({ problems: [], file: undefined });
    expect(dry.remarks.join()).toContain('holds the values of another release: other');
  });

  it('belongs to one release of one cluster, and its name says which', async () => {
    const install = async (change: Partial<Target>) => {
      const { file, remarks, problems } = await plan({}, { target: { ...lab, ...change } });
      expect(problems).toEqual([]);
      write(file?.shown ?? '', file?.text);
      return [file?.shown, ...remarks.map(remarkText)];
    };
    const k3s = { context: 'default', identity: 'ca:2' };
    const namesake = { context: 'default', identity: 'ca:3' };
    const flows = {
      context: 'arn:aws:eks:eu:1:cluster/prod',
      identity: 'ca:4',
      namespace: 'flows',
    };
    expect(await install({})).toEqual([native('./xerv-values.yaml')]);
    expect(await install(k3s)).toEqual([
      native('./xerv-values-default.yaml'),
      native(
        './xerv-values.yaml holds the values of another cluster: lab. This release’s values go to ./xerv-values-default.yaml.',
      ),
    ]);
    const [third] = await install(namesake);
    expect(third).toMatch(/^\.\/xerv-values-default-[0-9a-f]{6}\.yaml$/);
    expect(await install(flows)).toContain(native('./xerv-values-prod-flows-xerv.yaml'));
    // Each finds its file again.
    expect(await install({})).toEqual([native('./xerv-values.yaml')]);
    expect(await install(k3s)).toEqual([native('./xerv-values-default.yaml')]);
    expect(await install(namesake)).toEqual([third]);
  });

  it('of an earlier release of this program is recognised, whoever wrote it', async () => {
    const server = 'https://10.0.0.1:6443';
    write(
      'kubeconfig',
      JSON.stringify({
        contexts: [{ name: 'admin@lab', context: { cluster: 'lab' } }],
        clusters: [{ name: 'lab', cluster: { server } }],
      }),
    );
    const user = { ...lab, context: 'user@lab', server };
    const admin = { ...user, uid: '0a86' };
    const pathFor = async (target: Target) =>
      (await plan({}, { target, args: `--kubeconfig ${join(workingDirectory, 'kubeconfig')}` }))
        .file?.shown;
    const writeOld = (name: string, cluster: string, context = 'admin@lab') =>
      write(
        name,
        `# create-xerv-deploy: values of this release.
#   context: ${context}
#   cluster: ${cluster}
#   namespace: xerv
#   release: xerv
`,
      );
    writeOld('xerv-values.yaml', '63d6', 'prod');
    expect(await pathFor(admin)).toBe(native('./xerv-values-user-lab.yaml'));
    // An admin's file has the uid, everybody else's the hash.
    for (const cluster of ['0a86', 'ca:1']) {
      writeOld('xerv-values-xerv-xerv.yaml', cluster);
      for (const target of [admin, user])
        expect(await pathFor(target), cluster).toBe(native('./xerv-values-xerv-xerv.yaml'));
    }
  });
});
