// Two branches that change the release conflict in the header's `applied:` line. Either side is safe to keep.

import { describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { type Lab, openLab } from '../../support/memory/lab.ts';
import { outputOf } from '../../support/memory/output-of.ts';
import { labelsOf, read, save } from '../../support/memory/team.ts';

const file = 'xerv-values.yaml';
const job = `install -f ${file} --yes`;
const set = (pairs: string) => `upgrade --yes --set ${pairs.replace(/\w+=/g, 'podLabels.$&')}`;
const elsewhere = (line: string) => `${line} --values-out /dev/null`;
const appliedLine = /^# +applied:.*$/m;

async function runAll(lab: Lab, lines: readonly string[]): Promise<string> {
  for (const line of lines) await outputOf(lab, line);
  return read(lab, file);
}

describe.each([
  { side: 'earlier', index: 0 },
  { side: 'later', index: 1 },
])('with the $side side of a conflict', ({ index }) => {
  /** Runs each branch's commands on its own copy of the file, and merges the labels as Git would. */
  async function merge(...branches: [string[], string[]]): Promise<Lab> {
    const lab = await openLab();
    const base = await runAll(lab, ['install --set podLabels.a=old,podLabels.b=old --yes']);
    const texts = await Array.fromAsync(branches, async (lines) => {
      await save(lab, file, base);
      return runAll(lab, lines);
    });

    const [old, first, second] = [base, ...texts].map((text) => parse(text).podLabels);
    const names = Object.keys({ ...first, ...second });
    const podLabels = Object.fromEntries(
      names.map((name) => [name, (first[name] === old[name] ? second : first)[name]]),
    );
    const lines = texts.map((text) => appliedLine.exec(text)?.[0] ?? '');
    expect(lines[0]).not.toBe(lines[1]);
    const header = base.slice(0, base.search(appliedLine)) + lines[index];
    await save(lab, file, `${header}\n\n${stringify({ ...parse(base), podLabels })}`);
    return lab;
  }

  async function expectGuarded(lab: Lab): Promise<void> {
    expect(await outputOf(lab, job, 2)).toMatch(/undoes a hotfix|rollback has undone/);
  }

  test('the file matches the release, and a change keeps all its values', async () => {
    const lab = await merge([set('a=new')], [set('b=new')]);
    expect(await outputOf(lab, 'status')).not.toMatch(/differ|podLabels/);
    expect(await outputOf(lab, set('c=new'))).not.toMatch(/ ! |backup|podLabels\.[ab]/);
    expect(parse(await read(lab, file)).podLabels).toEqual({ a: 'new', b: 'new', c: 'new' });
    expect(await outputOf(lab, job)).toContain('Already up to date');
  });

  describe('a job', { tags: 'slow' }, () => {
    test('deploys an edit and a deleted line', async () => {
      const lab = await merge([set('a=new')], [set('b=new')]);
      await outputOf(lab, elsewhere(job));
      await save(lab, file, (await read(lab, file)).replace(/a: new\n +b: new/, 'b: old'));
      await outputOf(lab, job);
      expect(labelsOf(lab)).toEqual({ b: 'old' });
    });

    test.each(['a=old', 'b=old', 'a=hot'])(
      'keeps the hotfix %s, also after another change has renewed the header',
      async (hotfix) => {
        const lab = await merge([set('a=new')], [set('b=new')]);
        await outputOf(lab, elsewhere(set(hotfix)));
        await expectGuarded(lab);
        await outputOf(lab, set('c=new'));
        await expectGuarded(lab);
      },
    );

    // The second branch changes no line for these values, so Git keeps the first branch's.
    test.each([
      { first: [set('a=bad')], second: ['rollback --yes'] },
      { first: [set('a=bad'), job], second: [set('a=old'), set('b=new')] },
      { first: [set('c=bad')], second: [set('c=null'), set('b=new')] },
      { first: [set('a=null')], second: [set('a=old')] },
    ])('does not repeat $first after $second', async ({ first, second }) => {
      const lab = await merge(first, second);
      const running = labelsOf(lab);
      await expectGuarded(lab);
      expect(labelsOf(lab)).toEqual(running);
    });

    test('loses no value that has moved to a file which it forgets', async () => {
      const lab = await merge([set('b=new')], [set('a=null')]);
      await save(lab, 'more.yaml', 'podLabels: {a: old}');
      await outputOf(lab, elsewhere(`${job} -f more.yaml --confirm=xerv:hotfix`));
      expect(await outputOf(lab, job, 2)).toContain('The last deploy used more.yaml');
    });
  });
});

test('a doubt in the header does not stop a deleted line', { tags: 'slow' }, async () => {
  const lab = await openLab();
  const install = 'install --set podLabels.a=old,podLabels.b=old --yes';
  const text = await runAll(lab, [install, elsewhere(set('a=hot')), set('a=old')]);
  await save(lab, file, text.replace(/ +a: old\n/, ''));
  await outputOf(lab, job);
  expect(labelsOf(lab)).toEqual({ b: 'old' });
});
