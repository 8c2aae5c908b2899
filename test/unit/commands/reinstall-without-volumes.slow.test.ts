// @module-tag slow
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { cacheLab } from '../../support/cached-lab.ts';
import { type Lab, openLab, unpullable } from '../../support/memory/lab.ts';
import { pipeline } from '../../support/pipeline.ts';

const here = '--context lab';
const file = 'xerv-values.yaml';
const adviceIn = (text: string): string | undefined =>
  /Install again.*: create-xerv-deploy (.*)/.exec(text)?.[1];

/** The name of a pipeline's Secret has a random part. */
const podOf = ({ api }: Lab): string =>
  JSON.stringify(api.find('Deployment', 'xerv')?.spec.template.spec, null, 1).replace(
    /-pipeline-\w+/g,
    '',
  );

const openInstalled = cacheLab(async (flags: string) => {
  const lab = await openLab();
  await writeFile(join(lab.directory, 'orders.yaml'), pipeline);
  expect(await lab.run(`install --memory 2Gi ${flags} --yes`)).toMatchObject({ code: 0 });
  return lab;
});

async function uninstalled(flags: string, prepare?: (lab: Lab) => Promise<unknown>) {
  const lab = await openInstalled(flags);
  const before = podOf(lab);
  await prepare?.(lab);
  const { text } = await lab.run('uninstall --yes');
  return { ...lab, before, advice: adviceIn(text) };
}

describe.each([
  { flags: '', keys: ['enter', 'y'] },
  { flags: '--pipeline orders.yaml', keys: ['enter', 'enter', 'y'] },
])('after an uninstall without volumes, with flags $flags', ({ flags, keys }) => {
  test('the printed command installs the same pod', async () => {
    const lab = await uninstalled(flags);
    expect(await lab.run(`${lab.advice} --yes`)).toMatchObject({ code: 0 });
    expect(podOf(lab)).toEqual(lab.before);
  });

  test('the wizard’s first row installs the same pod', async () => {
    const lab = await uninstalled(flags);
    const { screens, code } = await lab.wizard(keys, here);
    expect(screens[0]?.options?.[0]?.label).toBe(`Install ./${file}`);
    expect(code).toBe(0);
    expect(podOf(lab)).toEqual(lab.before);
  });
});

test('the uninstall asks for a values file if the saved one is outdated', async () => {
  const { advice } = await uninstalled('--pipeline orders.yaml', ({ run }) =>
    run('upgrade --memory 3Gi --values-out /dev/null --yes'),
  );
  expect(advice).toMatch(/^install -f FILE --pipeline \.\/orders\.yaml /);
});

test('the uninstall prints no command if it has neither values nor a pipeline', async () => {
  const { advice } = await uninstalled('', ({ directory }) => rm(join(directory, file)));
  expect(advice).toBeUndefined();
});

test('the uninstall does not advise the values of a failed install', async () => {
  const { run } = await openLab();
  expect(await run(`install ${unpullable} --yes`)).toMatchObject({ code: 4 });
  expect(await run('uninstall --yes')).toMatchObject({
    code: 0,
    text: expect.not.stringContaining(file),
  });
});

test('the review of a preset says in sentences what becomes of the file', async () => {
  const { wizard, directory } = await uninstalled('');
  const old = await readFile(join(directory, file), 'utf8');
  const { last } = await wizard(['Evaluation', 'y'], here);
  expect(last?.text).toMatch(
    /This drops resources.*\. A backup goes to \.\/xerv-values\.yaml\.1\./,
  );
  expect(await readFile(join(directory, `${file}.1`), 'utf8')).toBe(old);
});
