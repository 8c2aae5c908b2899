import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, onTestFinished, test } from 'vitest';
import { openApi } from '../../../../src/cluster/api/connection.ts';
import { createExec } from '../../../../src/cluster/process/exec.ts';
import type { Api } from '../../../../src/cluster/types.ts';
import { makeTestDirectory } from '../../../support/raw-chart.ts';
import { writeFakeKubectl, writeFakeProxy } from '../fake-kubectl.ts';

const limit = 2_000;
const megabytes = 5;

/**
 * The same answers from both kinds of kubectl. The file `sent` marks the end of the large one, and
 * the file `cut` breaks the connection.
 */
const kubectls = {
  'the proxy': (directory: string) =>
    writeFakeProxy(
      directory,
      `const sent = () => require('node:fs').writeFileSync('${directory}/sent', '');
      if (request.url === '/large') response.end(require('node:fs').readFileSync('${directory}/log'), sent);
      else if (request.url === '/empty') response.end();
      else if (request.url === '/refused') response.writeHead(403).end('no');
      else response.write('first\\n');
      if (request.url === '/cut') setInterval(() => require('node:fs').existsSync('${directory}/cut') && response.destroy(), 50);`,
    ),
  'one kubectl per request': (directory: string) =>
    writeFakeKubectl(
      directory,
      `case $3 in
        /large) cat '${directory}/log' && touch '${directory}/sent' ;;
        /refused) printf 'I0101 00:00:00.000000 1 a.go:1] "Response"\\nError from server (Forbidden): no\\n' >&2; exit 1 ;;
        /cut) echo first; until [ -e '${directory}/cut' ]; do sleep 0.05; done; exit 1 ;;
        /open) echo first; exec sleep 60 ;;
      esac`,
    ),
};

async function readAll(lines: ReturnType<Api['lines']>) {
  const read: string[] = [];
  for (let next = await lines.next(); ; next = await lines.next()) {
    if (next.done) return { read, failure: next.value };
    read.push(next.value);
  }
}

describe.skipIf(process.platform === 'win32').each(Object.entries(kubectls))(
  'lines through %s',
  (name, writeKubectl) => {
    async function connect(requestTimeoutMilliseconds = 30_000) {
      const directory = await makeTestDirectory();
      const api = openApi(
        {
          kubeconfig: undefined,
          context: undefined,
          server: undefined,
          impersonateUser: undefined,
          impersonateGroups: [],
          requestTimeoutMilliseconds,
        },
        {
          kubectl: await writeKubectl(directory),
          exec: createExec(),
          env: { PATH: process.env.PATH },
          ...(name !== 'the proxy' && { temporaryDirectory: join(directory, 'missing') }),
        },
      );
      const done = new AbortController();
      onTestFinished(() => {
        done.abort();
        return api.close();
      });
      return {
        directory,
        lines: (path: string) => api.lines(path, AbortSignal.any([done.signal])),
      };
    }

    test('a slow reader applies backpressure, and only a silent sender times out', {
      tags: 'slow',
    }, async () => {
      const { directory, lines } = await connect(limit);
      const line = `${'ü'.repeat(499)}.`;
      await writeFile(join(directory, 'log'), `${`${line}\n`.repeat(megabytes * 1000)}last`);
      const large = lines('/large');
      expect((await large.next()).value).toBe(line);
      const [silent] = await Promise.all([readAll(lines('/open')), sleep(limit + 200)]);
      expect(silent).toMatchObject({ read: ['first'], failure: { kind: 'timeout' } });
      expect(existsSync(join(directory, 'sent'))).toBe(false);
      const { read, failure } = await readAll(large);
      expect([read.length, [...new Set(read)], failure]).toEqual([
        megabytes * 1000,
        [line, 'last'],
        undefined,
      ]);
    });

    test('a refusal and a broken connection are failures, but an empty answer is not', async () => {
      const { directory, lines } = await connect();
      expect(await readAll(lines('/empty'))).toEqual({ read: [], failure: undefined });
      expect(await readAll(lines('/refused'))).toMatchObject({ failure: { kind: 'forbidden' } });
      const broken = lines('/cut');
      expect((await broken.next()).value).toBe('first');
      await writeFile(join(directory, 'cut'), '');
      expect(await readAll(broken)).toMatchObject({
        read: [],
        failure: { message: expect.stringContaining('cut off') },
      });
    });

    test('open responses do not block new ones', async () => {
      const { lines } = await connect();
      for (let count = 0; count < 20; count += 1)
        expect((await lines('/open').next()).value).toBe('first');
    });
  },
);
