import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { writeEgress } from '../../../scripts/control-plane/files.mjs';
import {
  endProcesses,
  findOwnProcesses,
  isAlive,
} from '../../../scripts/control-plane/processes.mjs';
import { LAYOUT, ROLES } from '../../../scripts/control-plane/roles.mjs';
import { createGateway } from '../../../scripts/control-plane/simulation/network.mjs';
import { makeTestDirectory } from '../../support/raw-chart.ts';

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

describe.skipIf(process.platform === 'win32')('a recorded process id', () => {
  /** A process that waits, and shows this command line. */
  async function start(argv0: string): Promise<number> {
    const child = spawn('cat', [], { argv0 });
    onTestFinished(() => void child.kill());
    // spawn can return before Linux shows the command line. Once cat answers, it is there.
    child.stdin.write('\n');
    await once(child.stdout, 'data');
    return child.pid ?? Number.NaN;
  }

  test('is ended only if it is a role of this control plane', async () => {
    const strangers = await Promise.all(
      [
        '/bin/kubectl --kubeconfig=/my cache/play/kubeconfigs/admin.yaml',
        'tail -f /my cache/play/logs/etcd.log',
        '/bin/etcd --data-dir=/my cache/play-2/etcd',
      ].map(start),
    );
    const own = await Promise.all(
      [
        '/my cache/etcd --data-dir=/my cache/play/etcd',
        'node /clone/simulation/main.mjs /my cache/play 1234',
      ].map(start),
    );
    await endProcesses([...strangers, ...own], '/my cache/play');
    await expect
      .poll(() => [...strangers, ...own].filter(isAlive), { timeout: 15_000 })
      .toEqual(strangers);
  });

  test.runIf(process.platform === 'linux')('is checked on a Linux without ps', async () => {
    const own = await start('/cache/etcd --data-dir=/cache/play/etcd');
    vi.stubEnv('PATH', await makeTestDirectory());
    expect(await findOwnProcesses([own], '/cache/play')).toEqual([own]);
  });

  test('is checked on Windows, too', async () => {
    const own = await start('cat');
    const stranger = await start('cat');
    const hidden = await start('cat');
    const listing = [
      String.raw`${own} "C:\my cache\etcd.exe" "--data-dir=C:\my cache\play\etcd"`,
      String.raw`${stranger} notepad.exe "C:\my cache\play\logs\etcd.log"`,
      `${hidden} `,
    ].join('\r\n');
    const folder = await makeTestDirectory();
    await writeFile(join(folder, 'powershell'), `#!/bin/sh\nprintf %s '${listing}'`, {
      mode: 0o755,
    });
    vi.stubEnv('PATH', folder);
    vi.spyOn(process, 'platform', 'get').mockReturnValue('win32');
    expect(await findOwnProcesses([own, stranger, hidden], 'C:\\my cache\\play')).toEqual([own]);
  });
});

describe('a request for a pod', () => {
  test('goes to the simulation, on a port that every system can open', async () => {
    const directory = await makeTestDirectory();
    const place = { directory, ports: { etcd: 1, etcdPeer: 2, apiserver: 3, kubelet: 4 } };
    await writeEgress(place);
    const file = LAYOUT.egress(directory);
    expect(ROLES['kube-apiserver']?.(place)).toContain(`--egress-selector-config-file=${file}`);
    expect(JSON.parse(await readFile(file, 'utf8')).egressSelections).toMatchObject([
      { name: 'cluster', connection: { transport: { tcp: { url: 'https://127.0.0.1:4' } } } },
    ]);
  });

  // Neither end is a socket, so even a broken gateway sends nothing.
  test('is never forwarded to an unknown address', async () => {
    const dial = vi.fn(() => new PassThrough());
    const client = new PassThrough();
    createGateway(new Map(), dial)({ url: '10.244.0.7:8080' }, client);
    expect(dial).not.toHaveBeenCalled();
    expect(await text(client)).toContain('502 Bad Gateway');
  });
});
