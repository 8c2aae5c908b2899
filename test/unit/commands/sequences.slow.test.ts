// @module-tag slow
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openLab, unpullable } from '../../support/memory/lab.ts';
import { lockRecord } from '../../support/memory/others.ts';
import { expectNoSecret } from '../../support/secrets.ts';

// What a command decides from the files and revisions that earlier commands have left.

async function open(...history: string[]) {
  const lab = await openLab(...history);
  return {
    ...lab,
    write: (name: string, text: string) => writeFile(join(lab.directory, name), text),
    run: async (line: string, exitCode = 0) => {
      const { code, text } = await lab.run(line);
      expect(code, `${line}\n${text}`).toBe(exitCode);
      return text;
    },
  };
}

test('the user’s files list the hotfix that they undo after a saved plan and a failure', async () => {
  const { run, write } = await open();
  await write('prod.yaml', 'podLabels: {tier: old}\n');
  const files = '--preset evaluation -f prod.yaml';
  await run(`plan ${files} --out plan.json`);
  expect(await run('install --plan plan.json --yes')).not.toContain('lacks this change');
  expect(await run('upgrade --set podLabels.tier=new --yes')).toMatch(
    /XERV is running.*prod\.yaml lacks.*\n( +)podLabels:\n\1 {2}tier: new/s,
  );

  const undoes = 'undoes a hotfix: podLabels.tier: new → old';
  const confirmed = `install ${files} --confirm=xerv:hotfix`;
  expect(await run(`${confirmed} ${unpullable} --atomic`, 4)).toContain(undoes);
  // The fix for a failed deploy may repeat what that deploy was allowed to do.
  expect(await run(`install ${files} --yes`)).toContain('podLabels.tier: new → old');
  expect(await run('rollback --dry-run')).toContain('prod.yaml will lack this change: podLabels');
});

test('a failure after a repair does not claim that nothing was changed', async () => {
  const { api, run } = await open('install --no-require-api-key', 'upgrade --log-level warn');
  lockRecord(api);
  api.refuse(/^POST secrets\/xerv-api-key/);
  expect(await run('upgrade --require-api-key --confirm=xerv:repair', 4)).toMatch(
    /Changed so far: .*helm’s record/,
  );
});

test('helm-style command lines behave as they do in helm', async () => {
  const { run, write, directory } = await open();
  const line = 'shop xerv/xerv --yes';
  const labels = async () => JSON.parse(await run('get values shop -o json')).podLabels;
  expect(await run(`upgrade ${line}`, 3)).toContain('Nothing is installed');
  await run('uninstall shop --ignore-not-found --yes');
  await run(`upgrade -i ${line} --create-namespace --wait --set podLabels.a=x`);

  await run(`install ${line} --set podLabels.a=x`);
  await run(`upgrade --install ${line}`);
  const inUse = await run(`install ${line} --set podLabels.b=y`, 3);
  expect(await labels()).toEqual({ a: 'x' });
  await run(`${/create-xerv-deploy (.*)/.exec(inUse)?.[1]} --reset-values --yes`);
  expect(await labels()).toEqual({ b: 'y' });
  await run(`upgrade ${line} --set podLabels.c=z --reuse-values`);
  expect(await labels()).toEqual({ b: 'y', c: 'z' });
  await run('rollback shop 0 --yes');
  expect(await labels()).toEqual({ b: 'y' });

  await mkdir(join(directory, 'web'));
  await write('web/Chart.yaml', 'apiVersion: v2\nname: web\nversion: 1.0.0\n');
  expect(await run(`install web ${join(directory, 'web')} --yes`, 2)).toContain(
    "web is not XERV's chart",
  );
});

test('the review says that XERV cannot log in to a new bundled NATS', async () => {
  const { run } = await open();
  const nats = '--backend nats --nats-bundled';
  expect(await run(`install ${nats} --dry-run`)).toContain(
    'stays idle until XERV supports its login',
  );
  await run('install --preset evaluation --yes');
  expect(await run(`upgrade ${nats} --confirm=xerv:backend`)).toContain('requires a login');
  expect(await run('upgrade --log-level warn --dry-run')).not.toContain('requires a login');
});

test.each(['token', 'sig'])('no fix of check -o json repeats the %s of a URL', async (name) => {
  const { run, write } = await open();
  const endpoint = `grpc://otel.example.com:4317?${name}=hunter2hunter2`;
  await write('own.yaml', JSON.stringify({ monitoring: { tracing: { enabled: true, endpoint } } }));
  const text = await run('check -f own.yaml -o json');
  expect(text).toContain('Use a scheme');
  expectNoSecret(text, 'hunter2');
});

test('an incomplete item of --set gets the advice on lists, and an unknown key does not', async () => {
  const { run } = await open();
  const advice = 'To change an item in the list';
  expect(await run('render --set extraEnv[0].value=x', 2)).toContain(advice);
  const unknown = await run('render --set ingress.hosts[0].host=a,ingress.hosts[0].bogus=1', 2);
  expect(unknown).toContain('Unknown value ingress.hosts[0].bogus');
  expect(unknown).not.toContain(advice);
});
