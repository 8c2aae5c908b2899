import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { onTestFinished, vi } from 'vitest';
import { runOrThrow } from '../../scripts/run.mjs';
import { foldersWith } from './folders.ts';

export type Answer = (response: ServerResponse, archive: Buffer) => unknown;
type Files = Readonly<Record<string, string | Buffer>>;

export const script = (lines: string): string => `#!/bin/sh\n${lines}\n`;

/** A Go that writes the packages of a build into the file that it would make for etcd. */
export const fakeGo = script(`[ "$1" = env ] && echo go1.26.0
[ "$1" = build ] || exit 0
while [ "\${1#-o=}" = "$1" ]; do shift; done
folder=\${1#-o=}; shift
echo "$@" >> "$folder/server"`);

async function folderOf(files: Files): Promise<string> {
  const { workingDirectory: folder } = await foldersWith();
  for (const [path, content] of Object.entries(files)) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), content, { mode: 0o755 });
  }
  return folder;
}

/**
 * Hides conda clients, proxies and the set-up's switches until the test ends, and puts these programs on the PATH.
 * @returns options for the set-up, with an empty cache
 */
export async function laptopWith(programs: Files = {}) {
  const hidden = script('exit 127');
  const folder = await folderOf({ micromamba: hidden, mamba: hidden, conda: hidden, ...programs });
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv('PATH', `${folder}:${process.env.PATH}`);
  for (const name of Object.keys(process.env))
    if (/_proxy$|^(MAMBA|CONDA)_EXE$|^XERV_(REQUIRE_ARCHIVES|DEPLOY_TEST_QUICK)$/i.test(name))
      vi.stubEnv(name, undefined);
  return { cacheDirectory: join(folder, 'my cache'), log: vi.fn(), showProgress: vi.fn() };
}

/** Serves the files as an archive, and sets XERV_DEPLOY_NAME_URL and the checksum's variable. */
export async function serveArchive(name: string, files: Files, hash = 'SHA256') {
  const folder = await folderOf(files);
  await runOrThrow('tar', ['-czf', 'archive', ...Object.keys(files)], { cwd: folder });
  const archive = await readFile(join(folder, 'archive'));
  const answer = vi.fn<Answer>((response) => response.end(archive));
  const server = createServer((_, response) => answer(response, archive)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  vi.stubEnv(`XERV_DEPLOY_${name}_URL`, `http://${host}/archive`);
  vi.stubEnv(`XERV_DEPLOY_${name}_${hash}`, createHash(hash).update(archive).digest('hex'));
  return { answer, host };
}

/** Serves archives with the makers' layouts. Each program prints the name of its archive. */
export async function serveOfficialArchives() {
  const system = `${process.platform}-${process.arch === 'x64' ? 'amd64' : 'arm64'}`;
  const serve = (name: string, folder: string, files: readonly string[], hash?: string) => {
    const entries = files.map((file) => [`${folder}/${file}`, script(`echo ${name}`)]);
    return serveArchive(name, Object.fromEntries(entries), hash);
  };
  const servers = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'];
  return {
    kubernetes: await (process.platform === 'darwin'
      ? serve('KUBERNETES', 'kubernetes/client/bin', ['kubectl'], 'SHA512')
      : serve('KUBERNETES', 'kubernetes/server/bin', [...servers, 'kubectl'], 'SHA512')),
    etcd: await serve('ETCD', `etcd-v3.6.4-${system}`, ['etcd', 'etcdctl']),
    helm4: await serve('HELM4', system, ['helm', 'LICENSE']),
    helm3: await serve('HELM3', system, ['helm', 'LICENSE']),
  };
}
