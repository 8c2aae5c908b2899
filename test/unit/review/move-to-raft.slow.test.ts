// @module-tag slow
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { openLab, raft } from '../../support/memory/lab.ts';

const here = '--context lab';
const single = 'install --persistence --persistence-size 50Gi --persistence-class fast';
const move = 'upgrade --backend raft --replicas 3';
const drain = 'a drain may stop them all';
const unused = 'Raft does not use';

async function open(install?: string) {
  const lab = await openLab();
  lab.api.put({ kind: 'StorageClass', metadata: { name: 'fast' }, provisioner: 'memory' });
  const run = async (line: string): Promise<string> => {
    const { code, text } = await lab.run(line);
    expect(code, text).toBe(0);
    return text.replace(/\s+/g, ' ');
  };
  if (install) await run(`${install} --yes`);
  return { ...lab, run };
}

describe('the wizard', () => {
  test.each([
    ['a failed check', '--replicas 3', ['enter', 'a', 'Raft']],
    ['the backend', '', ['Change settings', 'Backend', 'Raft', 'enter']],
    ['any value', '', ['Change settings', 'Any value', 'dispatch.backend=raft']],
    ['a flag', '--backend raft', ['enter']],
  ])('asks once for class and size on the way through %s', async (_, flags, keys) => {
    const { wizard } = await openLab('install');
    const { screens, last } = await wizard([...keys, 'enter', '200Gi'], `${here} ${flags}`.trim());
    expect(screens.at(-3)?.title).toMatch(/^Which StorageClass/);
    expect(last?.text).toContain('none → class standard (default), 200Gi');
  });

  test.each([['--backend raft --storage-class standard --set storage.size=20Gi', ['enter']]])(
    'asks for neither with %s',
    async (flags, keys) => {
      const { last } = await (await openLab('install')).wizard(keys, `${here} ${flags}`);
      expect(last?.text).toContain('Memory → Raft');
    },
  );
});

describe('the review', () => {
  test('shows the real volumes of the move, and of the way back', async () => {
    const { run } = await open(single);
    const text = await run(`${move} --yes --confirm=xerv:backend,data`);
    expect(text).toContain('class fast, 50Gi → class standard (default), 10Gi');
    expect(text).toContain('set storage.class to fast and storage.size to 50Gi');
    expect(text).toContain(drain);

    const later = await run('upgrade --replicas 5 --dry-run');
    expect(later).not.toContain(unused);
    expect(await run('rollback 1 --yes --confirm=xerv')).toMatch(/Volumes 10Gi → [^→]*50Gi/);

    // The members find their old volumes, whose class no value can change.
    expect(await run(`${move} --dry-run`)).not.toContain(unused);
  });

  test('is calm if Raft gets the same volumes, and a budget', async () => {
    const { run } = await open(single);
    const same = '--storage-class fast --storage-size 50Gi --set podDisruptionBudget.enabled=true';
    const text = await run(`${move} ${same} --dry-run`);
    expect(text).not.toContain(unused);
    expect(text).not.toContain(drain);
  });

  test('does not count on a budget that the move removes', async () => {
    const budget = '--set podDisruptionBudget.enabled';
    const { run } = await open(
      `install --backend redis --redis-bundled --replicas 3 ${budget}=true`,
    );
    expect(await run(`${move} ${budget}=false --dry-run`)).toContain(drain);
  });

  test('of a first install warns once of an unused size, but not of the default class', async () => {
    const { run, directory } = await open();
    writeFileSync(join(directory, 'own.yaml'), 'persistence: {size: 70Gi, storageClass: standard}');
    expect(await run(`${raft} -f own.yaml --dry-run`)).toContain(`${unused} persistence.size.`);
    const typed = await run(`${raft} --set persistence.size=70Gi --dry-run`);
    expect(typed.match(/No effect|Raft does not use/g)).toHaveLength(1);
  });
});
