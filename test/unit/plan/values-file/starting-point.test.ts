import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { withoutHeaders } from '../../../../src/values/file/header.ts';
import { type Lab, openLab } from '../../../support/memory/lab.ts';

const usual = 'xerv-values.yaml';
const onProd = '--context prod --confirm=xerv';
const stagingHost = 'staging.example.test';
const ownHost = '--ingress-host www.example.test';
const belongs = 'belongs to xerv in namespace xerv on lab.';
const keepsHost = `${stagingHost} is the host of xerv in namespace xerv on lab`;

/** Installs staging, and opens an empty cluster for production in the same folder. */
async function openBoth() {
  const staging = await openLab();
  await staging.run(
    `install --preset evaluation --ingress-host ${stagingHost} --require-api-key --yes`,
  );
  const production = await openLab();
  production.moveTo(staging.directory);
  const read = (name: string) => readFile(join(staging.directory, name), 'utf8');
  const write = (name: string, text: string) => writeFile(join(staging.directory, name), text);
  return { staging, production, read, write, saved: await read(usual) };
}

async function succeed(lab: Lab, line: string): Promise<string> {
  const { code, text } = await lab.run(line);
  expect(code, text).toBe(0);
  return text;
}

async function homeOf(lab: Lab): Promise<string> {
  const { last } = await lab.wizard(['wait'], '--context prod -n xerv --release xerv');
  expect(last?.panel).toBeDefined();
  return last?.panel?.notes.map(({ text }) => text).join('\n') ?? '';
}

describe('production starts from staging’s values', () => {
  const same = (text: string) => text;

  test.each([
    { kind: 'the written file', name: usual, edit: same, isOthers: true, reminds: false },
    { kind: 'a copy', name: 'prod.yaml', edit: same, isOthers: true, reminds: true },
    {
      kind: 'a copy with a name like ours',
      name: 'xerv-values-live.yaml',
      edit: same,
      isOthers: true,
      reminds: true,
    },
    {
      kind: 'a copy without its header',
      name: 'prod.yaml',
      edit: withoutHeaders,
      isOthers: false,
      reminds: true,
    },
  ])('in $kind', async ({ name, edit, isOthers, reminds }) => {
    const { production, read, write, saved } = await openBoth();
    await write(name, edit(saved));

    const planned = await succeed(production, `plan -f ${name} --context prod`);
    const installed = await succeed(production, `install -f ${name} ${ownHost} ${onProd}`);
    const changed = await succeed(production, `upgrade --log-level debug ${onProd}`);

    const whose = `${name} ${belongs} If it is a copy for this release, delete its header. This release’s own file is ./xerv-values-prod.yaml.`;
    for (const text of [planned, installed]) expect(text.includes(whose), text).toBe(isOthers);
    expect(planned.includes(keepsHost)).toBe(isOthers);
    expect(installed).not.toContain(keepsHost);
    for (const text of [installed, changed]) expect(text.includes(`${name} lacks`)).toBe(reminds);
    expect(/Changed without|files differ/.test(await homeOf(production))).toBe(reminds);
    expect(await read(usual)).toBe(saved);
    expect(await read('xerv-values-prod.yaml')).toMatch(/www\.example\.test/);

    production.moveTo((await openLab()).directory);
    const elsewhere = await succeed(production, `upgrade --log-level warn ${onProd}`);
    expect(elsewhere.includes('The release is deployed from')).toBe(reminds);
  });

  test('two clusters can share the file on purpose', async () => {
    const { staging, production, read, write } = await openBoth();
    await succeed(production, `install -f ${usual} ${onProd}`);
    await write(usual, `${await read(usual)}podLabels: {team: shop}\n`);

    const first = await succeed(staging, `install -f ${usual} --yes`);
    const second = await succeed(production, `install -f ${usual} ${onProd}`);

    expect(first).not.toContain('belongs to');
    expect(second).toContain(belongs);
    expect(second).not.toMatch(/is the host of|lacks/);
    expect(await read('xerv-values-prod.yaml')).toContain('team: shop');
  });

  test('the next edit goes to production’s own file', async () => {
    const { production } = await openBoth();

    const text = await succeed(production, `install -f ${usual} ${onProd}`);

    expect(text).toMatch(/After an edit .* -f \.\/xerv-values-prod\.yaml/);
  });

  test('a file on top of it gets the reminders', async () => {
    const { production, write } = await openBoth();
    await write('prod.yaml', 'podLabels: {team: shop}\n');

    const text = await succeed(production, `install -f ${usual} -f prod.yaml ${ownHost} ${onProd}`);

    expect(text).toContain('prod.yaml lacks this change');
    expect(text).not.toContain(`${usual} lacks`);
    expect(await homeOf(production)).toContain('Changed without prod.yaml: ingress.hosts');
  });

  test('a note of 0.20.0 that names the file is dropped', async () => {
    const { production, write, saved } = await openBoth();
    // Without its header, the file is noted as 0.20.0 noted it.
    await write(usual, withoutHeaders(saved));
    await succeed(production, `install -f ${usual} ${ownHost} ${onProd} --values-out /dev/null`);
    await write(usual, saved);

    expect(await homeOf(production)).not.toContain('Changed without');
    const { last } = await production.wizard([], '--context prod -n xerv --log-level debug');
    expect(last?.text).not.toContain('lacks');
    expect(await succeed(production, `upgrade --log-level debug ${onProd}`)).not.toContain('lacks');
    production.moveTo((await openLab()).directory);
    expect(await homeOf(production)).not.toContain('Changed without');
  });
});

describe('staging’s host', () => {
  test.each([
    ['edited in a copy', '-f prod.yaml'],
    ['not served', `-f ${usual} --set ingress.enabled=false`],
  ])('gets no warning if it is %s', async (_, given) => {
    const { production, write, saved } = await openBoth();
    await write('prod.yaml', saved.replace(`- ${stagingHost}`, '- www.example.test'));

    const text = await succeed(production, `plan ${given} --context prod`);

    expect(text).toContain(belongs);
    expect(text).not.toContain('is the host of');
  });

  test.each(['install', 'upgrade'])('gets a warning if a later %s returns to it', async (verb) => {
    const { production } = await openBoth();
    await succeed(production, `install -f ${usual} ${ownHost} ${onProd}`);

    expect(await succeed(production, `${verb} -f ${usual} ${onProd}`)).toContain(keepsHost);
  });

  test('has a key in the wizard’s review', async () => {
    const { production } = await openBoth();

    const { screens } = await production.wizard(
      ['o', 'www.example.test'],
      `-f ${usual} --context prod`,
    );

    const [before, question, after] = screens;
    expect(before?.text).toContain(keepsHost);
    expect(question).toMatchObject({ title: 'Which host name?', value: stagingHost });
    expect(after?.text).toContain('www.example.test');
    expect(after?.text).not.toMatch(/is the host of|lacks/);
  });
});

test.each([`-f ${usual}`, ''])(
  'with two contexts for one cluster, the wizard names the header’s: "%s"',
  async (line) => {
    const lab = await openLab();
    await lab.run('install --preset evaluation --context prod --release shop --confirm=shop');

    const { screens } = await lab.wizard(
      (screen) => (screen.title === 'Which release do you mean?' ? undefined : 'enter'),
      line,
    );

    expect(screens.at(-1)?.cursor).toBe('shop in namespace xerv on prod');
  },
);
