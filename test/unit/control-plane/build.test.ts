import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, readFile, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { cacheDirectory } from '../../../scripts/cache.mjs';
import { withLock } from '../../../scripts/control-plane/lock.mjs';
import { ensureFolder } from '../../../scripts/programs/cached-folder.mjs';
import { compile } from '../../../scripts/programs/compile.mjs';
import { ensureGo, findGo } from '../../../scripts/programs/go.mjs';
import { run } from '../../../scripts/run.mjs';
import { onWindows } from '../../support/platform.ts';

let directory: string;
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'xerv-build-'));
});
afterAll(() => rm(directory, { recursive: true, force: true }));

describe.skipIf(process.platform === 'win32')('the Go toolchain', () => {
  const fakeGo = async (version: string, toolchain: string) => {
    const file = join(directory, `go-${version}-${toolchain}`);
    await writeFile(file, `#!/bin/sh\nprintf 'go${version}\\n${toolchain}\\n'\n`, { mode: 0o755 });
    return file;
  };

  test.for([
    ['1.26.8', 'local', 'new enough'],
    ['1.22.1', 'auto', 'able to fetch a newer one'],
  ] as const)('is found: %s, toolchain %s, is %s', async ([version, toolchain]) => {
    const path = await fakeGo(version, toolchain);
    expect(await findGo([join(directory, 'none'), path])).toBe(path);
  });

  test.for([
    ['1.20.14', 'auto'],
    ['1.25.9', 'local'],
  ] as const)('is not found: %s, toolchain %s, is too old', async ([version, toolchain]) => {
    expect(await findGo([await fakeGo(version, toolchain)])).toBeUndefined();
  });
});

// With an empty cache, Go compiles its own runtime first.
describe('compiling', { tags: 'slow', timeout: 300_000 }, () => {
  const compileModule = async (name: string, inner: string) => {
    const module = join(directory, name);
    await mkdir(join(module, 'inner'), { recursive: true });
    await writeFile(join(module, 'go.mod'), `module ${name}\n\ngo 1.21\n`);
    await writeFile(join(module, 'inner/inner.go'), `package inner\n${inner}\n`);
    const main = `package main\nimport "${name}/inner"\nfunc main() { println(inner.Answer) }\n`;
    await writeFile(join(module, 'main.go'), main);
    const texts: string[] = [];
    const file = join(module, onWindows ? 'program.exe' : 'program');
    const showProgress = (text: string) => texts.push(text);
    const go = await ensureGo({ cacheDirectory: cacheDirectory(), log: console.log });
    await compile({ go, module, output: file, name, log: showProgress, showProgress });
    return { texts, file };
  };

  test('reports progress', async () => {
    // Go has compiled nothing of this name before.
    const name = `example${process.pid}${Date.now()}`;
    const { texts, file } = await compileModule(name, 'const Answer = 42');
    expect(texts.at(-2)).toBe(`Compiling ${name}: 99 %, about 1 min left`);
    expect(texts.at(-1)).toMatch(new RegExp(`^Compiled ${name} in [1-5] min\\.$`));
    expect((await run(file, [], { capture: true })).stderr).toBe('42\n');
  });

  test('fails with Go’s own error', async () => {
    await expect(compileModule('broken', 'const Answer = ')).rejects.toThrow(
      /^go build failed \(1\):\n# broken\/inner\ninner[\\/]inner.go:3:1: syntax error/,
    );
  });
});

describe('a lock', () => {
  test('has one holder at a time', async () => {
    const file = join(directory, 'one.lock');
    let inside = 0;
    let max = 0;
    const work = async () => {
      inside += 1;
      max = Math.max(max, inside);
      await sleep(20);
      inside -= 1;
    };
    await Promise.all([1, 2, 3].map(() => withLock(file, work)));
    expect(max).toBe(1);
    expect(existsSync(file)).toBe(false);
  });

  test('is taken over from a process that is gone', async () => {
    const file = join(directory, 'dead.lock');
    const { stdout } = await run(process.execPath, ['-p', 'process.pid'], { capture: true });
    await writeFile(file, stdout.trim());
    expect(await withLock(file, async () => 'done')).toBe('done');
  });
});

describe('a folder of the cache', () => {
  test('is filled once', async () => {
    const parent = join(directory, 'once');
    let fills = 0;
    const fill = async (folder: string) => {
      fills += 1;
      await sleep(20);
      await writeFile(join(folder, 'content'), 'whole');
    };
    const folders = await Promise.all([1, 2, 3].map(() => ensureFolder(parent, 'abc', fill)));
    expect(new Set(folders).size).toBe(1);
    expect(fills).toBe(1);
    expect(await readFile(join(parent, 'abc', 'content'), 'utf8')).toBe('whole');
  });

  test('does not exist if filling it failed', async () => {
    const parent = join(directory, 'failed');
    const filling = ensureFolder(parent, 'abc', async () => {
      throw new Error('no room');
    });
    await expect(filling).rejects.toThrow('no room');
    expect(await readdir(parent)).toEqual([]);
  });

  test('is removed after long disuse, when another one is created', async () => {
    const parent = join(directory, 'old');
    const fill = async () => {};
    await ensureFolder(parent, 'old', fill);
    await ensureFolder(parent, 'recent', fill);
    const longAgo = new Date(Date.now() - 8 * 24 * 60 * 60 * 1000);
    await utimes(join(parent, 'old'), longAgo, longAgo);
    await ensureFolder(parent, 'new', fill);
    expect((await readdir(parent)).sort()).toEqual(['new', 'recent']);
  });
});
