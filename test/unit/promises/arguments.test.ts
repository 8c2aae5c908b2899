// A password in `args` or `command` may have any form, so no change shows an item that stays.

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { manualChangesCheck } from '../../../src/checks/release/manual-changes.ts';
import { compareObjects } from '../../../src/plan/compare/fields.ts';
import {
  describeTransition,
  describeValue,
  diffTrees,
  formatChange,
} from '../../../src/values/diff.ts';
import { compareValues } from '../../../src/values/edits.ts';
import type { Tree } from '../../../src/values/tree.ts';
import { openLab } from '../../support/memory/lab.ts';
import { expectNoSecret } from '../../support/secrets.ts';

const password = 'hunter22';
const proxy = (name: string, ...args: string[]) => ({ name, args: ['--auth', password, ...args] });
const probe = (verb: string) => ({ livenessProbe: { exec: { command: [password, verb] } } });
const script = `login ${password} && ping redis://:other@cache`;

const describeAll = (before: Tree, after: Tree): string[] =>
  [...diffTrees(before, after), ...compareValues(before, after)].flatMap((change) =>
    [formatChange, describeValue, describeTransition].map((describe) => describe(change)),
  );

test.each<[string, Tree, Tree]>([
  ['its neighbour changes', { args: [password, 'old'] }, { args: [password, 'new'] }],
  ['it shifts', { args: [password, 'old'] }, { args: ['new', password] }],
  ['the list grows', { args: [password] }, { args: ['new', password] }],
  ['it is partly masked', { args: [script] }, { args: [script, 'new'] }],
  ['it moves to command', { args: [password] }, { command: ['new', password] }],
  [
    'its list has flags under another key',
    { global: { extraArgs: ['-a', password, 'old'] } },
    { global: { extraArgs: ['-a', password, 'new'] } },
  ],
  [
    'it is a line with flags under another key',
    { script: [`redis-cli -a ${password}`, 'old'] },
    { script: [`redis-cli -a ${password}`, 'new'] },
  ],
  ['it belongs to a probe', probe('old'), probe('new')],
  [
    'its container is renamed',
    { extraContainers: [proxy('old')] },
    { extraContainers: [proxy('new')] },
  ],
  [
    'a container joins',
    { extraContainers: [proxy('a')] },
    { extraContainers: [{ name: 'new' }, proxy('a', 'new')] },
  ],
  ['its container moves', { extraContainers: [proxy('new')] }, { initContainers: [proxy('new')] }],
])('an item stays hidden if %s', (_, before, after) => {
  for (const shown of [describeAll(before, after), compareObjects(before, after)]) {
    expectNoSecret(JSON.stringify(shown), password);
    expect(JSON.stringify(shown)).toContain('new');
  }
});

test('a template with arguments stays hidden', () => {
  const job = (name: string) => ({ extraObjects: [`name: ${name}\nargs: [${password}]`] });

  expectNoSecret(describeAll(job('old'), job('new')), password);
});

test.each([
  { args: ['b', 'a'], line: 'args[0]: [hidden] → [hidden], args[1]: [hidden] → [hidden]' },
  { args: ['c', 'a'], line: 'args[0]: [hidden] → c, args[1]: b → [hidden]' },
  { args: ['a', 'a'], line: 'args[1]: b → [hidden]' },
  { args: ['a', 'c'], line: 'args[1]: b → c' },
])('a change from [a, b] to $args reads $line', ({ args, line }) => {
  expect(diffTrees({ args: ['a', 'b'] }, { args }).map(describeTransition)).toEqual([line]);
});

test('a manual change shows only the items that differ', async () => {
  const path = 'spec.template.spec.containers[xerv].args';
  const change = {
    object: 'Deployment/xerv',
    path,
    by: [],
    release: [password],
    live: [password, 'new'],
  };
  const input = { target: {}, manualChanges: 'overwrite', showsText: true };

  const result = await manualChangesCheck.run(input as never, { read: () => [change] } as never);

  expect(result).toMatchObject({
    message: expect.stringContaining('args is ["[hidden]","new"]'),
  });
  expectNoSecret(JSON.stringify(result), password);
});

test('no output of a command or of the wizard shows an item that stays', async () => {
  const { run, wizard, directory } = await openLab();
  await writeFile(join(directory, 'team.yaml'), `args: [--auth, ${password}, --log=info]`);
  await run('install -f team.yaml --no-require-api-key --yes');
  const flag = '--set args[2]=--log=debug';

  const { screens, pages } = await wizard(['Review my changes', 'd'], `--context lab ${flag}`);
  const texts = [screens[1]?.text ?? '', ...pages];
  for (const line of ['plan --reuse-values', 'upgrade --dry-run', 'upgrade --yes -o json'])
    texts.push((await run(`${line} ${flag}`, [])).text);

  for (const text of texts) expect(text).toContain('--log=debug');
  expectNoSecret(texts, password);
});
