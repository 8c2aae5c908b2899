// @module-tag slow
// "Update my files" on unusual files. Each one is either updated exactly, or left as it is.

import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  lstatSync,
  readFileSync,
  renameSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { foldersWith } from '../../../support/folders.ts';
import type { Lab } from '../../../support/memory/lab.ts';
import { outputOf } from '../../../support/memory/output-of.ts';
import {
  deployRepository,
  openRepository,
  stageAll,
  updateMyFiles,
} from '../../../support/memory/repository.ts';
import { read, save } from '../../../support/memory/team.ts';
import { expectNoSecret } from '../../../support/secrets.ts';

const here = '--context lab';
const gold = 'podLabels:\n  tier: gold\n';
const silver = 'podLabels:\n  tier: silver\n';
const toSilver = '--set podLabels.tier=silver';
const at = ({ directory }: Lab, name = 'prod.yaml') => join(directory, name);

interface Trap {
  readonly trap: string;
  readonly base?: string;
  readonly before?: string;
  readonly flags?: string;
  readonly hotfix?: string;
  /** Changes the folder after the hotfix. */
  readonly prepare?: (lab: Lab) => void;
  /** The new text of prod.yaml. Without it, the file must keep its bytes. */
  readonly after?: string;
  readonly says?: RegExp;
}

const inPlace = (trap: string, before: string): Trap => ({
  trap,
  before,
  after: before.replace('gold', 'silver'),
});

const printsLines = (why: string) => new RegExp(`prod.yaml ${why}.*\n +podLabels:\n +tier: silver`);

const traps: readonly Trap[] = [
  {
    trap: 'an alias that must not follow its anchor',
    before: 'podLabels: &all\n  tier: gold\npodAnnotations: *all\n',
    after: 'podLabels: &all\n  tier: silver\npodAnnotations:\n  tier: gold\n',
  },
  {
    trap: 'a merge key',
    before: 'podAnnotations: &all\n  tier: gold\npodLabels:\n  <<: *all\n',
    after: 'podAnnotations: &all\n  tier: gold\npodLabels:\n  <<: *all\n  tier: silver\n',
  },
  inPlace('a leading ---', `---\n${gold}`),
  {
    trap: 'several documents',
    before: `${gold}---\nreplicaCount: 1\n`,
    says: printsLines('cannot be edited in place'),
  },
  inPlace('a parent chart', 'other:\n  size: 1\nxerv:\n  podLabels:\n    tier: gold\n'),
  inPlace('JSON', '{\n  "podLabels": {\n    "tier": "gold"\n  }\n}\n'),
  inPlace('flow style without a final line break', 'podLabels: { tier: gold }'),
  {
    trap: 'CRLF',
    before: 'podLabels:\r\n  team: shop\r\n',
    after: 'podLabels:\r\n  team: shop\r\n  tier: silver\r\n',
  },
  inPlace('a byte order mark', `\uFEFF${gold}`),
  {
    trap: 'UTF-16',
    prepare: (lab) => writeFileSync(at(lab), `\uFEFF${gold}`, 'utf16le'),
    says: printsLines('has an unusual encoding'),
  },
  {
    trap: 'CR alone',
    before: gold.replaceAll('\n', '\r'),
    says: printsLines('has an unusual encoding'),
  },
  {
    trap: 'a list of an earlier file',
    base: 'extraEnv: [{name: A, value: a}]\n',
    hotfix: '--set extraEnv[0].value=b',
    after: `${gold}extraEnv:\n  - name: A\n    value: b\n`,
    says: /prod.yaml gets all of extraEnv/,
  },
  {
    trap: 'a removed value',
    before: `${gold}  debug: a\n`,
    hotfix: '--set podLabels.debug=null',
    after: gold,
  },
  {
    trap: 'a removed label of an earlier file',
    base: 'podLabels: {debug: a}\n',
    hotfix: '--set podLabels.debug=null',
    after: `${gold}  debug: null\n`,
  },
  {
    trap: 'an override that the earlier file makes needless',
    base: 'podLabels: {tier: silver}\n',
    before: `${gold}  team: shop\n`,
    after: 'podLabels:\n  team: shop\n',
    says: /prod.yaml leaves podLabels.tier to the earlier files/,
  },
  {
    trap: 'the earlier file’s tag',
    base: 'image: {tag: 0.1.1}\n',
    before: 'image: {tag: 0.1.2}\n',
    hotfix: '--set image.tag=0.1.1',
    after: 'image: {tag: 0.1.1}\n',
  },
  {
    trap: 'the value of a preset',
    flags: '--preset production-raft',
    hotfix: '--set resources.limits.memory=7Gi',
    after: `${gold}resources:\n  limits:\n    memory: 7Gi\n`,
  },
  {
    trap: 'a default that the hotfix spells out',
    hotfix: '--memory 256Mi:2Gi',
    after: `${gold}resources:\n  limits:\n    memory: 2Gi\n  requests:\n    memory: 256Mi\n`,
  },
  {
    trap: 'a read-only file',
    prepare: (lab) => chmodSync(at(lab), 0o444),
    says: printsLines('is read-only'),
  },
  {
    trap: 'a named pipe',
    prepare: (lab) => {
      renameSync(at(lab), at(lab, 'moved.yaml'));
      execFileSync('mkfifo', [at(lab)]);
    },
    says: printsLines('cannot be read'),
  },
  {
    trap: 'a file that SOPS has encrypted',
    prepare: (lab) =>
      writeFileSync(
        at(lab),
        'podLabels:\n  tier: ENC[AES256_GCM,data:Zm9v,type:str]\nsops:\n  mac: ENC[AES256_GCM,data:YmFy,type:str]\n  version: 3.9.0\n',
      ),
    says: printsLines('cannot be read'),
  },
  {
    trap: 'a template',
    prepare: (lab) => writeFileSync(at(lab), 'podLabels:\n  tier: {{ .Values.tier }}\n'),
    says: printsLines('cannot be read'),
  },
];

test.each(traps)('$trap', async (trap) => {
  const { base = 'replicaCount: 1\n', before = gold, hotfix = toSilver, after, says } = trap;
  const lab = await deployRepository({ 'base.yaml': base, 'prod.yaml': before }, trap.flags);
  await lab.hotfix(hotfix);
  trap.prepare?.(lab);
  const readBytes = () => (lstatSync(at(lab)).isFile() ? readFileSync(at(lab), 'hex') : 'a pipe');
  const bytes = readBytes();

  const keys = ['Compare my files', 'Update my files', 'y', 'esc'];
  const { screens } = await lab.wizard(({ title, options, ticked }) => {
    if (title?.startsWith('Which file')) return 'prod.yaml';
    if (ticked?.length === 0) return `space ${options?.[0]?.label}`;
    return ticked ? 'enter' : keys.shift();
  }, here);

  if (says) expect(screens.find(({ verb }) => verb)?.text).toMatch(says);
  expect(await read(lab, 'base.yaml')).toBe(base);
  if (after === undefined) return expect(readBytes()).toBe(bytes);
  expect(await read(lab, 'prod.yaml')).toBe(after);
  await lab.expectIdleJob();
});

describe('a link', () => {
  test('stays, and the diff names its target', async () => {
    const lab = await deployRepository({ 'prod.yaml': gold });
    await lab.hotfix(toSilver);
    renameSync(at(lab), at(lab, 'real.yaml'));
    symlinkSync('real.yaml', at(lab));

    const { review } = await updateMyFiles(lab, 'enter', 'y');

    expect(review?.text).toContain('prod.yaml, a link to real.yaml');
    expect(await read(lab, 'real.yaml')).toBe(silver);
  });

  test('out of the repository is as private as an ignored file', async () => {
    const secrets = 'extraEnv: [{name: LICENCE, value: hunter2}]\n';
    const lab = await deployRepository({ 'secrets.yaml': secrets, 'prod.yaml': gold });
    await lab.hotfix('--set extraEnv[1].name=REGION,extraEnv[1].value=north');
    const vault = join((await foldersWith()).workingDirectory, 'vault.yaml');
    renameSync(at(lab, 'secrets.yaml'), vault);
    symlinkSync(vault, at(lab, 'secrets.yaml'));

    await updateMyFiles(lab, 'enter', 'y');

    expectNoSecret(stageAll(lab), 'hunter2');
    await lab.expectIdleJob();
  });
});

test('a file that changes during the diff is not written', async () => {
  const lab = await deployRepository({ 'prod.yaml': gold });
  await lab.hotfix(toSilver);
  const keys = ['Compare my files', 'Update my files', 'enter', 'y'];

  const { last } = await lab.wizard(({ verb }) => {
    if (verb) writeFileSync(at(lab), `${gold}# newer\n`);
    return keys.shift();
  }, here);

  expect(JSON.stringify(last?.panel?.notes)).toContain('prod.yaml has changed meanwhile');
  expect(await read(lab, 'prod.yaml')).toBe(`${gold}# newer\n`);
});

test('the saved file gets the new name of a Secret, and no URL', async () => {
  const lab = await openRepository({});
  const url = (password: string) => `XERV_DEPLOY_REDIS_URL=redis://:${password}@cache:6379`;
  await outputOf(lab, `install --backend redis ${url('hunter2')} --yes`);
  await outputOf(lab, `upgrade ${url('hunter3')} --values-out /dev/null --yes`);

  await updateMyFiles(lab, 'enter', 'y');

  expectNoSecret(stageAll(lab), 'hunter2', 'hunter3');
  expect(await outputOf(lab, 'install -f xerv-values.yaml --yes')).toContain('Already up to date');
});

test('a piped file counts, so that base.yaml does not take its place', async () => {
  const lab = await openRepository({ 'base.yaml': gold });
  lab.pipe('podLabels: {team: shop}');
  await outputOf(lab, 'install -f base.yaml -f - --yes');
  await outputOf(lab, `upgrade ${toSilver} --yes`);

  const { review } = await updateMyFiles(lab, 'enter', 'y');

  expect(review?.text).toMatch(/A pipe .* is not here.*tier: silver/s);
  expect(await read(lab, 'base.yaml')).toBe(gold);
});

test('an ignored file shows only its masked changes', async () => {
  const secrets = (password: string) =>
    `# hunter1\nextraEnv: [{name: DB_PASSWORD, value: ${password}}]\n`;
  const lab = await deployRepository({ 'prod.yaml': gold, 'secrets.yaml': secrets('hunter2') });
  await lab.hotfix('--set extraEnv[0].value=hunter3');

  const { screens, stdout } = await updateMyFiles(lab, 'enter', 'y', 'esc');

  expectNoSecret([screens, stdout], 'hunter1', 'hunter2', 'hunter3');
  expect(stdout).toContain('Git ignores it, so change your job’s copy, too.');
  expect(await read(lab, 'secrets.yaml')).toBe(secrets('hunter3'));
});

test('files that are unlike the last deploy’s may be another release’s', async () => {
  const lab = await deployRepository({ 'prod.yaml': `${gold}  stage: prod\n` });
  await lab.hotfix(toSilver);
  await save(lab, 'prod.yaml', `${gold}  stage: staging\n`);

  const { review } = await updateMyFiles(lab, 'enter');

  expect(review?.text).toMatch(/^These files are not as last deployed: podLabels.stage\./);
});

test('a release without a tag gives the file its version, never an empty tag', async () => {
  const lab = await deployRepository({ 'base.yaml': gold, 'prod.yaml': gold });
  await save(lab, 'base.yaml', `${gold}image: {tag: 0.1.1}\n`);
  await outputOf(lab, lab.job);
  await outputOf(lab, 'rollback --yes');

  await updateMyFiles(lab, 'enter', 'y');

  expect(await read(lab, 'prod.yaml')).toBe(`${gold}image:\n  tag: 0.1.0\n`);
  expect(await outputOf(lab, lab.job)).toContain('no restarts');
});

test('in an environment’s folder, the shared file is the one above it', async () => {
  const lab = await deployRepository({
    'values.yaml': gold,
    'prod/values.yaml': 'replicaCount: 1\n',
  });
  lab.moveTo(at(lab, 'prod'));
  expect(await outputOf(lab, 'status')).not.toContain('differ');
});
