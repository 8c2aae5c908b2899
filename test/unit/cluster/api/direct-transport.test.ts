import { writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { createDirectTransport } from '../../../../src/cluster/api/direct-transport.ts';
import { createExec } from '../../../../src/cluster/process/exec.ts';
import { stopTimers } from '../../../support/clock.ts';
import { makeTestDirectory } from '../../../support/raw-chart.ts';

/** Sends a request through a kubectl that runs this script. */
async function send(script: string, timeoutMilliseconds: number, onShown = () => {}) {
  const kubectl = join(await makeTestDirectory(), 'kubectl');
  await writeFile(kubectl, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const shown: string[] = [];
  const result = await createDirectTransport({
    kubectl,
    access: {
      kubeconfig: undefined,
      context: undefined,
      server: undefined,
      impersonateUser: undefined,
      impersonateGroups: [],
      requestTimeoutMilliseconds: timeoutMilliseconds,
    },
    environment: { PATH: process.env.PATH ?? '' },
    exec: createExec(),
    onStderrLine: (line) => {
      shown.push(line);
      onShown();
    },
    pathPrefix: '',
  }).send({ method: 'GET', path: '/version', timeoutMilliseconds });
  return { result, shown };
}

describe.skipIf(process.platform === 'win32')('a kubectl for each request', () => {
  test('has a time limit', async () => {
    expect((await send('exec sleep 30', 100)).result).toMatchObject({
      failure: { kind: 'timeout' },
    });
  });

  test('waits longer for a login', async () => {
    const pass = stopTimers();
    const token = join(await makeTestDirectory(), 'token');
    const logInLate = () => {
      pass(3_000);
      writeFileSync(token, '');
    };
    const login = `echo "Enter ABC" >&2; until [ -e '${token}' ]; do sleep 0.05; done`;
    expect(await send(login, 2_000, logInLate)).toMatchObject({
      result: { answered: true },
      shown: ['Enter ABC'],
    });
  });

  test('shows nothing of its log, which can hold a password', async () => {
    const prefix = 'I0101 10:00:00.000000 1 request.go:1]';
    const log = [
      `${prefix} "Request Body" body=<\n\thunter2\n >`,
      `${prefix} Response Body: first line\nhunter2`,
      'error: unexpected EOF',
    ].join('\n');
    expect(await send(`echo '${log}' >&2; exit 1`, 30_000)).toEqual({
      result: { answered: false, failure: { kind: 'unreachable', message: 'unexpected EOF' } },
      shown: [],
    });
  });
});
