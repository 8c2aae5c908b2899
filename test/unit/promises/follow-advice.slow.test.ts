// @module-tag slow
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { mergeTrees } from '../../../src/values/merge.ts';
import type { Tree } from '../../../src/values/tree.ts';
import { openLab } from '../../support/memory/lab.ts';

const install = 'install -f values.yaml --yes';

async function withFile(values: Tree, ...history: string[]) {
  const lab = await openLab(...history);
  const save = (tree: Tree) => writeFile(join(lab.directory, 'values.yaml'), stringify(tree));
  await save(values);
  return { ...lab, save, podSpec: () => lab.api.find('Deployment', 'xerv')?.spec.template.spec };
}

/** Returns the first flags that the output offers after a check's id. */
const flagsAfter = (id: string, text: string) =>
  text.split(id)[1]?.match(/--set \S+(?: --set \S+)*/)?.[0];

describe('an image that the nodes lack, with the pull policy Never', () => {
  const local = (tag: string) => ({ image: { repository: 'xerv', tag, pullPolicy: 'Never' } });
  const sidecar = { name: 'side', image: 'side:dev', imagePullPolicy: 'Never' };
  const pushed = 'registry.example/mine:0.1.0';

  test.each([
    { name: 'the guide’s name', values: local('0.1.0'), history: [] },
    { name: 'another name', values: local('dev'), history: [] },
    { name: 'the default image', values: { image: { pullPolicy: 'Never' } }, history: [] },
    { name: 'a sidecar', values: { extraContainers: [sidecar] }, history: [] },
    { name: 'an upgrade', values: local('dev'), history: ['install'] },
    {
      name: 'a trial',
      values: { ...local('dev'), persistence: { enabled: true } },
      history: ['install --persistence'],
    },
  ])('the printed command works for $name', async ({ values, history }) => {
    const { run } = await withFile(values, ...history);
    const { text } = await run(install);
    expect(text).toContain('kind load docker-image');

    const command = /create-xerv-deploy ((?:upgrade|install) .*REPOSITORY.*)/.exec(text)?.[1] ?? '';
    const next = await run(
      `${command.replaceAll("'", '').replace(/REPOSITORY:\S+/, pushed)} --yes`,
    );
    expect(next.code, text + next.text).toBe(0);
  });

  test.each([
    { row: 'Build XERV’s image', keys: [pushed, 'enter'] },
    { row: 'Choose another image', keys: [pushed] },
  ])('"$row" lets the nodes pull', async ({ row, keys }) => {
    const { wizard, podSpec } = await withFile(local('0.1.0'));
    await wizard(['y', row, ...keys, 'y'], '--context lab -f values.yaml');
    expect(podSpec().containers[0]).toMatchObject({
      image: pushed,
      imagePullPolicy: 'IfNotPresent',
    });
  });
});

describe('several replicas on one volume', () => {
  const single = 'install --backend redis --redis-bundled --persistence';

  test.each(['--replicas 2', '--autoscaling hpa --skip-check XV-410=simulated'])(
    'the fix for %s keeps the volume',
    async (flags) => {
      const { run, podSpec } = await withFile({}, single);
      const { code, text } = await run(`upgrade ${flags} --yes`);
      expect(code, text).toBe(3);

      const kept = flags.replace(new RegExp(`${/leave out (\S+)/.exec(text)?.[1]} \\S+`), '');
      const fixed = await run(`upgrade ${kept} ${flagsAfter('XV-303', text)} --yes`);
      expect(fixed.code, fixed.text).toBe(0);
      expect(JSON.stringify(podSpec().volumes), text + fixed.text).toContain('xerv-data');
    },
  );

  test('no fix offers to share the volume', async () => {
    const { run } = await openLab();
    const { text } = await run(`${single.replace('install', 'check')} --replicas 2`);
    expect(text).toContain('Raft backend');
    expect(text).not.toContain('ReadWriteMany');
  });
});

test.each([
  { name: 'an install', history: [] },
  { name: 'an upgrade', history: ['install'] },
])('the edit that $name asks for has the flags that restore a default', async ({ history }) => {
  const values = { metrics: { serviceMonitor: { enabled: true } } };
  const { run, save } = await withFile(values, ...history);
  const refused = await run(install);
  const { code, text } = await run(`${install} ${flagsAfter('XV-601', refused.text)}`, []);
  expect([refused.code, code], refused.text).toEqual([3, 0]);

  const yaml = /Set these values in it:\n(( +).*\n(?:\2.*\n)*)/.exec(text)?.[1] ?? '';
  await save(mergeTrees(values, parse(yaml)));
  expect((await run(install)).code, text).toBe(0);
});
