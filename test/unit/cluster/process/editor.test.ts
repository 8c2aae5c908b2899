import childProcess from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { runEditor } from '../../../../src/cluster/process/editor.ts';

/** A folder with a values file, and with editors that record their name and arguments, and add a line. */
function openFolder(editors = ['vi', 'nano', 'code', 'subl', 'my editor']) {
  const folder = mkdtempSync(join(tmpdir(), 'editor-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, `-my $(false) "values"; it's.yaml`);
  writeFileSync(path, 'replicaCount: 1\n');
  const add = (name: string, script: string) =>
    writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  for (const name of editors)
    add(
      name,
      `printf '%s\\n' '${name}' "$@" > '${folder}/call'; for f in '${folder}'/*.yaml; do echo >> "$f"; done`,
    );

  return {
    folder,
    add,
    edit: (env: Record<string, string | undefined>, signal = new AbortController().signal) =>
      runEditor({ path, line: 7 }, { PATH: folder, ...env }, signal),
    call: () => readFileSync(join(folder, 'call'), 'utf8').replace(path, 'FILE').trim().split('\n'),
  };
}

describe.skipIf(process.platform === 'win32')("the user's editor", () => {
  test.each([
    { env: { VISUAL: 'nano', EDITOR: 'vi' }, call: ['nano', '+7', 'FILE'] },
    { env: { VISUAL: ' ', EDITOR: 'nano' }, call: ['nano', '+7', 'FILE'] },
    { env: { VISUAL: 'nano', EDITOR: 'subl', TERM: 'dumb' }, call: ['subl', 'FILE:7'] },
    { env: { EDITOR: 'code --wait' }, call: ['code', '--wait', '--goto', 'FILE:7'] },
    { env: { EDITOR: `"my editor" -c 'a b'` }, call: ['my editor', '-c', 'a b', 'FILE'] },
    { env: { EDITOR: 'LANG=C vi' }, call: ['vi', 'FILE'] },
    { env: {}, call: ['vi', '+7', 'FILE'] },
  ])('$env runs $call', async ({ env, call }) => {
    const place = openFolder();
    expect(await place.edit(env)).toEqual({});
    expect(place.call()).toEqual(call);
  });

  test('Windows is not asked to hide its window', async () => {
    const spawn = vi.spyOn(childProcess, 'spawn');
    syncBuiltinESMExports();
    onTestFinished(() => {
      spawn.mockRestore();
      syncBuiltinESMExports();
    });
    await openFolder().edit({});
    expect(spawn).toHaveBeenLastCalledWith(
      expect.anything(),
      expect.anything(),
      expect.objectContaining({ windowsHide: false }),
    );
  });

  test("Debian's editor gets the line if it links to a known one", async () => {
    const { folder, edit, call } = openFolder(['vi', 'vim.basic']);
    symlinkSync('vim.basic', join(folder, 'editor'));
    await edit({});
    expect(call()).toEqual(['vim.basic', '+7', 'FILE']);
  });

  test.each([
    { env: {}, problem: 'No editor was found. Set EDITOR' },
    { env: { VISUAL: 'vmi 2>/dev/null' }, problem: 'was not found. Set VISUAL' },
    { env: { EDITOR: 'fails' }, problem: '"fails" exited with 1. The file has not changed.' },
    {
      env: { EDITOR: 'returns' },
      problem: 'The file has not changed. Save it, then choose Try again.',
    },
    { env: { EDITOR: 'dies' }, problem: '"dies" was interrupted.' },
  ])('$env reports $problem', async ({ env, problem }) => {
    const { add, edit } = openFolder([]);
    add('fails', 'exit 1');
    add('returns', 'exit 0');
    add('dies', 'kill $$');
    expect((await edit(env)).problem).toContain(problem);
  });

  test('a saved edit counts, although the editor then fails', async () => {
    const { add, edit } = openFolder();
    add('saves', 'echo "replicaCount: 2" > "$1"; exit 1');
    expect(await edit({ EDITOR: 'saves' })).toEqual({});
  });

  test('ends with the program', async () => {
    const { add, edit } = openFolder();
    add('waits', 'exec /bin/sleep 600');
    await expect(edit({ EDITOR: 'waits' }, AbortSignal.timeout(50))).rejects.toThrow(/aborted/);
  });
});
