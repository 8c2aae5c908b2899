import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parse, stringify } from 'yaml';
import { parseInvocation } from '../../../../src/cli/parse.ts';
import type { FilesNote } from '../../../../src/cluster/helm/storage/files-note.ts';
import { parseFilesNote } from '../../../../src/cluster/helm/storage/record.ts';
import type { CommandContext } from '../../../../src/command-context.ts';
import { formatLines } from '../../../../src/plain/line.ts';
import { createPalette } from '../../../../src/plain/palette.ts';
import { wrap } from '../../../../src/plain/wrap.ts';
import type { Draft } from '../../../../src/plan/draft.ts';
import { fileText, headerFor } from '../../../../src/plan/values-file/file-text.ts';
import { compareUserFiles, type FilesReport } from '../../../../src/plan/values-file/files-note.ts';
import { readWritten } from '../../../../src/plan/values-file/written-file.ts';
import type { Target } from '../../../../src/release/target.ts';
import { chartDefaults } from '../../../../src/values/chart-values.ts';
import { checksumsOf } from '../../../../src/values/file/drift.ts';
import { type Layer, userValues } from '../../../../src/values/layers.ts';
import { coalesce } from '../../../../src/values/merge.ts';
import { extractSecrets } from '../../../../src/values/secrets.ts';
import type { Tree } from '../../../../src/values/tree.ts';
import { printed } from '../../../support/printed.ts';

const target = { context: 'lab', identity: 'ca:1', namespace: 'xerv', release: 'xerv' } as Target;
const tag = (version: string): Tree => ({ image: { tag: version } });
const redis = (password: string): Tree => ({
  dispatch: { redis: { url: `redis://:${password}@redis:6379` } },
});
const team = { 'base.yaml': { replicaCount: 3 }, 'prod.yaml': tag('0.1.0') };
const both = Object.keys(team);

interface Command {
  readonly files?: readonly string[];
  readonly preset?: Tree;
  readonly flags?: Tree;
  readonly folder?: string;
  readonly stdin?: Tree;
  /** Whether the flags are answers in the wizard. */
  readonly isAnswered?: boolean;
}

function newFolder(files: Readonly<Record<string, Tree>>): string {
  const folder = mkdtempSync(join(tmpdir(), 'files-note-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, values] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), stringify(values));
  }
  return folder;
}

/** A folder with these files, and a release whose commands return their warnings. */
function openSite(files: Readonly<Record<string, Tree>> = team) {
  const home = newFolder(files);
  let live: { values: Tree; filesNote: FilesNote | undefined } | undefined;
  let secretCount = 0;
  let report: FilesReport | undefined;
  const run = async (command: Command, startsFromLive: boolean) => {
    const { files: paths = [], preset, flags = {}, folder = home, stdin = {} } = command;
    const context = {
      flags: parseInvocation(['status'], {}).flags,
      workingDirectory: folder,
      env: {},
    } as CommandContext;
    const read = (path: string) =>
      path === '-' ? stdin : parse(readFileSync(resolve(folder, path), 'utf8'));
    const given: Layer[] = [
      ...(preset ? [{ origin: { kind: 'preset', name: 'any' }, values: preset } as const] : []),
      ...paths.map((path): Layer => ({ origin: { kind: 'file', path }, values: read(path) })),
      { origin: { kind: 'flag', flag: '--any' }, values: flags },
    ];
    const below = startsFromLive ? (live?.values ?? {}) : {};
    const { layers, pending, movedPasswords } = extractSecrets(
      [{ origin: { kind: 'live', revision: 1 }, values: below }, ...given],
      (backend) => `xerv-${backend}-0000000${secretCount}`,
    );
    secretCount += 1;
    const values = userValues(layers);
    const draft = {
      session: { target },
      chart: { bundled: true },
      live,
      layers,
      values,
      chartDefaults,
      effective: coalesce(chartDefaults, values),
      secrets: pending,
      movedPasswords,
      overrides: { values: {} },
    } as unknown as Draft;
    const path = paths.at(-1) ?? '-';
    const { document } = await readWritten(context, resolve(folder, path));
    const input = { layers: given, topmostFile: document && { path, document } };
    report = await compareUserFiles(context, draft, {
      input,
      startsFromLive,
      layers: command.isAnswered ? [] : given,
    });
    live = { values, filesNote: report.filesNote };
    return report.leftBehind.join('\n');
  };
  return {
    home,
    note: () => live?.filesNote,
    merge: () => report?.merge,
    install: (command: Command) => run(command, false),
    upgrade: (command: Command) => run(command, true),
    save: (name: string, values: Tree) => writeFileSync(join(home, name), stringify(values)),
    saveWritten(values: Tree) {
      const header = headerFor(target, 'xerv-values.yaml', checksumsOf(values, 1));
      writeFileSync(
        join(home, 'xerv-values.yaml'),
        fileText(undefined, values, { header, isBundledChart: true }),
      );
    },
  };
}

async function installed(files: Readonly<Record<string, Tree>> = team) {
  const site = openSite(files);
  expect(await site.install({ files: Object.keys(files) })).toBe('');
  return site;
}

describe('a change without the user’s files', () => {
  it('names each value in the file that has it, and a new one in the last file', async () => {
    const site = await installed();
    const flags = { ...tag('0.1.1'), replicaCount: 5, podLabels: { team: 'shop' } };
    expect((await site.upgrade({ flags })).split('\n')).toEqual([
      'base.yaml lacks this change, so a later install with that file would undo it. Set these values in it:',
      '  replicaCount: 5',
      'prod.yaml lacks this change, so a later install with that file would undo it. Set these values in it:',
      '  image:',
      '    tag: 0.1.1',
      '  podLabels:',
      '    team: shop',
    ]);
  });

  it('prints YAML that can be copied from a narrow terminal', async () => {
    const site = await installed();
    const flags = {
      image: { repository: `registry.example.com/${'team/'.repeat(12)}xerv` },
      podAnnotations: {
        'service.beta.kubernetes.io/aws-load-balancer': 'internet-facing',
        note: 'many words '.repeat(12),
        lines: 'one\n\n  two\n',
        on: 'yes',
      },
      args: ['say: "a\\b"  '.repeat(20)],
      tolerations: [...'abcdef'].map((key) => ({ key: key.repeat(50), operator: 'Exists' })),
    };
    const text = await site.upgrade({ flags });
    const lines = formatLines(
      [{ text, sign: 'warning' }],
      createPalette({ colors: false, unicode: true }),
    );
    const shown = wrap(lines.join('\n'), 58);
    expect(shown).not.toMatch(/.{59}/);
    expect(parse(shown.split('it:\n')[1] ?? '', { version: '1.1' })).toEqual(flags);
  });

  it.each<Tree>([
    { extraEnv: [{ name: 'DB_PASS', value: 'hunter2' }] },
    { podAnnotations: { password: 'hunter2' } },
    { podAnnotations: { API_TOKEN: 'hunter2' } },
    { args: ['--password=hunter2'] },
  ])('names only the path of %j', async (flags) => {
    const site = await installed();
    expect(await site.upgrade({ flags })).toMatch(/it\. Update \S+, which may hold a password\.$/);
  });

  it('is silent if the files have the value, or if it is the default that they get', async () => {
    const site = await installed();
    site.save('prod.yaml', tag('0.1.1'));
    const flags = { ...tag('0.1.1'), service: { type: 'ClusterIP' } };
    expect(await site.upgrade({ flags })).toBe('');
  });

  it('names the files in a folder without them', async () => {
    const site = await installed();
    expect(await site.upgrade({ flags: tag('0.1.1'), folder: newFolder({}) })).toBe(
      'The release is deployed from base.yaml and prod.yaml. If this change is not there, a later install would undo it.',
    );
  });

  it('gives the lines to copy if there is neither a note nor a saved file', async () => {
    const site = openSite();
    await site.install({ flags: tag('0.1.0') });
    expect(await site.upgrade({ flags: tag('0.1.1') })).toMatch(
      /^Your values file, which is not here, .*\n.*\n +tag: 0\.1\.1$/,
    );
    expect(await site.install({ files: both })).toBe('');
  });

  it('never names the written file', async () => {
    const site = await installed();
    site.saveWritten({ replicaCount: 3, ...tag('0.1.1') });
    expect(await site.install({ files: ['xerv-values.yaml', 'base.yaml'] })).toBe('');
    expect(await site.upgrade({ flags: tag('0.1.2') })).toBe('');
  });
});

describe('a command with the user’s files', () => {
  it('ends the changes of several commands, also in another clone', async () => {
    const site = await installed();
    await site.upgrade({ flags: tag('0.1.1') });
    await site.upgrade({ preset: { podLabels: { a: 'b' }, image: { digest: '' } } });
    const folder = newFolder({ ...team, 'base.yaml': { replicaCount: 5 } });
    await site.install({ files: both, folder });
    expect(site.note()).toEqual({ files: both, changed: [] });
  });

  it('is silent once the file is up to date, and about later edits', async () => {
    const site = await installed();
    await site.upgrade({ flags: tag('0.1.1') });
    for (const version of ['0.1.1', '0.1.2']) {
      site.save('prod.yaml', tag(version));
      expect(await site.install({ files: both })).toBe('');
    }
  });

  it('names the values of its own flags once, except the image', async () => {
    const site = openSite();
    const command = { files: both, flags: { ...tag('0.1.1'), replicaCount: 5 } };
    expect(await site.install(command)).toMatch(/^base\.yaml .*\n +replicaCount: 5$/);
    expect(await site.install(command)).toBe('');
    expect(await site.install({ files: both, flags: { ...command.flags, ...tag('0.1.2') } })).toBe(
      '',
    );
  });

  it('is silent about a flag for a sidecar’s image, but not about an answer in the wizard', async () => {
    const sidecar = (image: string) => ({ extraContainers: [{ name: 'proxy', image }] });
    const site = await installed({ 'a.yaml': sidecar('proxy:1') });
    expect(await site.install({ files: ['a.yaml'], flags: sidecar('proxy:2') })).toBe('');
    expect(
      await site.install({ files: ['a.yaml'], flags: tag('0.1.1'), isAnswered: true }),
    ).toContain('tag: 0.1.1');
  });

  it('takes the preset of a first install for a part of the command', async () => {
    const site = openSite();
    const command = { files: both, preset: { podLabels: { a: 'preset' } } };
    expect(await site.install(command)).toBe('');
  });

  it('keeps the other files and changes in an upgrade with one file', async () => {
    const site = await installed();
    await site.upgrade({ flags: { ...tag('0.1.1'), replicaCount: 5 } });
    await site.upgrade({ files: ['prod.yaml'] });
    expect(site.note()).toEqual({ files: both, changed: ['replicaCount'] });
  });
});

describe('secrets', () => {
  const withSecrets = { ...team, 'secrets.yaml': redis('first-password') };

  it('are never printed, and stay apart from the other values', async () => {
    const site = await installed(withSecrets);
    const extraEnv = [{ name: 'API_TOKEN', value: 'hunter2' }];
    const flags = { ...redis('second-password'), extraEnv, podLabels: { a: 'b' } };
    const behind = await site.upgrade({ flags });
    expect(behind).toMatch(/^prod\.yaml .*\n {2}podLabels:\n {4}a: b\n/);
    expect(behind).toMatch(/secrets\.yaml .* Set dispatch\.redis\.url to the URL .*extraEnv/);
    const note = JSON.stringify(site.note());
    expect(behind + note).not.toMatch(/hunter2|-password/);
  });

  it('need no line in the files if they come with the command', async () => {
    expect(await openSite().install({ files: both, flags: redis('password') })).toBe('');
  });

  it('may be missing from a clone', async () => {
    const site = await installed(withSecrets);
    const folder = newFolder(team);
    expect(await site.upgrade({ flags: tag('0.1.1'), folder })).toMatch(/^prod\.yaml lacks/);
  });
});

describe('files that are merged into the release', () => {
  const debugging = {
    podAnnotations: { 'example.com/debug': 'true' },
    extraEnv: [{ name: 'DB_PASSWORD', value: 'hunter2' }],
  };

  it('list the paths that only the release holds, and show how to drop one', async () => {
    const site = await installed({ ...team, 'prod.yaml': debugging });
    site.save('prod.yaml', {});
    await site.upgrade({ files: both });
    expect(site.merge()?.onlyInRelease).toEqual(['podAnnotations.example\\.com/debug', 'extraEnv']);
    expect(printed(site.merge()?.warning ?? '')).toContain(
      "--set 'podAnnotations.example\\.com/debug=null'",
    );
    expect(JSON.stringify(site.merge())).not.toContain('hunter2');
  });

  it('show how to return to a default, which null would remove', async () => {
    const site = await installed();
    site.save('base.yaml', {});
    await site.upgrade({ files: both });
    expect(printed(site.merge()?.warning ?? '')).toContain('--set replicaCount=1');
    await site.upgrade({ files: both, flags: { replicaCount: 1 } });
    await site.upgrade({ files: both });
    expect(site.merge()?.onlyInRelease).toEqual([]);
  });

  it('do not list a dropped value, or a reference to a Secret of this program', async () => {
    const site = openSite();
    const pipeline = { existingSecret: 'xerv-pipeline-0123abcd' };
    const auth = { existingSecret: 'mine' };
    const flags = { ...redis('password'), ...debugging, pipeline, auth };
    await site.install({ files: both, flags });
    await site.upgrade({ files: both, flags: { extraEnv: null, podAnnotations: null } });
    expect(site.merge()?.onlyInRelease).toEqual(['auth.existingSecret']);
    await site.upgrade({ files: both });
    expect(site.merge()?.onlyInRelease).toEqual(['auth.existingSecret']);
  });

  it('only say that they merge if a file of the last deploy is missing', async () => {
    const site = await installed();
    await site.upgrade({ files: ['prod.yaml'] });
    expect(site.merge()).toEqual({ files: 'prod.yaml', onlyInRelease: [] });
  });

  it('are not those of an install, and a flag is not a file', async () => {
    const site = await installed();
    await site.install({ files: both });
    expect(site.merge()).toBeUndefined();
    await site.upgrade({ flags: tag('0.1.1') });
    expect(site.merge()).toBeUndefined();
  });
});

describe('the note', () => {
  it('has relative paths with slashes, and none of one machine or of a stream', async () => {
    const site = openSite({ 'base.yaml': {}, 'eu/a.yaml': {}, 'eu/envs/b.yaml': {} });
    const folder = join(site.home, 'eu');
    const outside = join(newFolder(team), 'prod.yaml');
    const inside = join(folder, 'envs', 'b.yaml');
    const files = [join('..', 'base.yaml'), './a.yaml', inside, outside, '-'];
    await site.install({ files, folder });
    expect(site.note()?.files).toEqual(['../base.yaml', 'a.yaml', 'envs/b.yaml']);
  });

  it.each([
    ['another shape', { files: 'a.yaml', changed: [] }],
    ['an absolute path', { files: ['/a.yaml'], changed: [] }],
    ['a drive', { files: ['C:/a.yaml'], changed: [] }],
    ['a control character', { files: ['\u001b[2Ja.yaml'], changed: [] }],
    ['too many files', { files: Array(33).fill('a.yaml'), changed: [] }],
    ['too much text', { files: [], changed: ['a'.repeat(70_000)] }],
  ])('is ignored with %s', (_, note) => {
    expect(parseFilesNote(JSON.stringify(note))).toBeUndefined();
  });
});
