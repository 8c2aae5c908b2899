import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { runOrThrow } from '../../../scripts/run.mjs';
import type { SharedCluster } from '../../support/cluster.ts';
import { eventually } from '../../support/cluster.ts';
import { ensureDebianProgram } from '../../support/debian-programs.ts';
import { proxyImage, xervImages } from './image.ts';
import type { Namespaces } from './namespaces.ts';
import { ctrOptions } from './node.ts';

/** Both serve the same images. containerd speaks plain HTTP to `localhost`. */
export const registries = { open: 'localhost:5000', private: 'localhost:5001' };
export const registryLogin = { username: 'puller', password: 'open-sesame' };
/** The registry reads only bcrypt, which Node.js cannot compute. */
const passwordHash = '$2b$04$wLLH0ib996qOcmhD970NIeiFg0eubF6ygTWElWYhhGDbwfVcrL8fO';

/** The images in the registries, and their sources. No node knows them by these names, so it must pull them. */
const published = {
  'xerv:0.1.0': xervImages.crate[0],
  'xerv:0.1.1': xervImages.crate[1],
  'haproxy:next': proxyImage,
};

/** Starts Debian's `docker-registry` in the nodes' network, and fills it from the first node. */
export async function startRegistries(namespaces: Namespaces): Promise<void> {
  const { directory, inNetwork, start } = namespaces;
  const { path } = await ensureDebianProgram('docker-registry');
  const htpasswd = { realm: 'test', path: join(directory, 'htpasswd') };
  await writeFile(htpasswd.path, `${registryLogin.username}:${passwordHash}\n`);
  for (const [name, host] of Object.entries(registries)) {
    const file = join(directory, `${name}-registry.json`);
    const settings = {
      version: '0.1',
      storage: { filesystem: { rootdirectory: join(directory, 'registry') } },
      http: { addr: host.replace('localhost', '127.0.0.1') },
      ...(name === 'private' && { auth: { htpasswd } }),
    };
    await writeFile(file, JSON.stringify(settings));
    start(`${name}-registry`, path, ['serve', file]);
  }
  const push = [...inNetwork, 'ctr', ...ctrOptions(directory, 1), 'images', 'push', '--plain-http'];
  const script = join(directory, 'push');
  await writeFile(script, `#!/bin/sh\nexec ${push.join(' ')} "$@"\n`, { mode: 0o755 });
  for (const [name, source] of Object.entries(published))
    await eventually(() => runOrThrow(script, [`${registries.open}/${name}`, source]), 60_000);
}

/** Pushes XERV's image under this name, with the script beside the cluster's kubectl. */
export async function pushXerv({ tools }: SharedCluster, image: string): Promise<void> {
  await runOrThrow(join(dirname(tools.kubectl), 'push'), [image, xervImages.crate[0]]);
}
