import { createHash } from 'node:crypto';
import { createReadStream, existsSync } from 'node:fs';
import { chown, mkdir, symlink, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { run, runOrThrow } from '../../../scripts/run.mjs';
import { servers } from '../../../src/base/backends.ts';
import { valuesSchema } from '../../../src/values/schema/index.ts';
import { ensureDebianProgram } from '../../support/debian-programs.ts';
import { ensureCrateServer } from './crate-server.ts';

/** Each pod has a container that does nothing but keep its network. */
export const pauseImage = 'pause:1';
export const proxyImage = valuesSchema.parse({}).auth.image;
/** The images of XERV, by the server in them. A second tag is there to upgrade to. */
export const xervImages = {
  /** The real one, and the chart's default. */
  crate: ['ghcr.io/ml-rust/xerv:0.1.0', 'ghcr.io/ml-rust/xerv:0.1.1'],
  /** A stand-in with the newer answers of XERV's repository, such as a pipeline's definition. */
  repository: ['ghcr.io/ml-rust/xerv:repository', 'ghcr.io/ml-rust/xerv:repository-next'],
  /** Exits at its start, with an error as its last line. */
  crash: ['ghcr.io/ml-rust/xerv:crash'],
  /** Does not start, like an image for another architecture. */
  foreign: ['ghcr.io/ml-rust/xerv:foreign'],
} as const;
/** The user of XERV's image. */
export const xervUser = 1000;

/** Programs of this machine that the images get, too. XERV's image has all but `socat`. */
const programs = 'sh cat chown curl df grep head ls mkdir rm sed sleep socat tar tee test'.split(
  ' ',
);

/** Unpacked from Debian's packages, so that no service starts on this machine. */
const serverPrograms = ['redis-server', 'nats-server'] as const;

const images = [
  // Like the official images, they start as root.
  { tags: Object.values(servers).map(({ image }) => image), config: { Env: ['PATH=/bin'] } },
  // The official image names its user, too, which `runAsNonRoot` cannot check.
  {
    tags: [proxyImage],
    config: { User: 'haproxy', StopSignal: 'SIGUSR1', Env: ['PATH=/bin'] },
  },
  { tags: [pauseImage], config: { Cmd: ['/bin/sleep', 'infinity'] } },
  // All images share one layer, so the PATH chooses the server.
  ...Object.entries(xervImages).map(([server, tags]) => ({
    tags,
    config: {
      Entrypoint: ['xerv'],
      Cmd: ['serve'],
      User: String(xervUser),
      WorkingDir: '/data',
      Env: [`PATH=/opt/${server}:/bin`, 'XERV_DATA_DIR=/data'],
    },
  })),
];

/**
 * Packs XERV, Redis, NATS, HAProxy and the pause image for `ctr images import`, in the format of
 * `docker save`.
 * @param directory an empty one
 * @returns the archive's path
 */
export async function packImages(directory: string): Promise<string> {
  const content = join(directory, 'content');
  await mkdir(content);
  const hash = createHash('sha256');
  await pipeline(createReadStream(await packLayer(directory, content)), hash);
  const rootfs = { type: 'layers', diff_ids: [`sha256:${hash.digest('hex')}`] };
  const architecture = process.arch === 'x64' ? 'amd64' : process.arch;
  const write = (name: string, json: object) =>
    writeFile(join(content, name), JSON.stringify(json));
  await Promise.all(
    images.map(({ config }, index) =>
      write(`${index}.json`, { os: 'linux', architecture, config, rootfs }),
    ),
  );
  await write(
    'manifest.json',
    images.map(({ tags }, index) => ({
      Config: `${index}.json`,
      RepoTags: tags,
      Layers: ['layer.tar'],
    })),
  );
  const archive = join(directory, 'images.tar');
  await runOrThrow('tar', ['-C', content, '-cf', archive, '.']);
  return archive;
}

async function packLayer(directory: string, content: string): Promise<string> {
  const bin = join(directory, 'root/bin');
  await mkdir(bin, { recursive: true });
  for (const program of programs) await symlink(`/usr/bin/${program}`, join(bin, program));
  await symlink('/usr/sbin/haproxy', join(bin, 'haproxy'));
  const ours = join(import.meta.dirname, '../image');
  await symlink(join(ours, 'xerv-answer'), join(bin, 'xerv-answer'));
  const xerv: Record<keyof typeof xervImages, string> = {
    crate: await ensureCrateServer(console.log),
    repository: join(ours, 'xerv'),
    crash: join(ours, 'xerv-crash'),
    foreign: join(ours, 'xerv-foreign'),
  };
  for (const [server, file] of Object.entries(xerv)) {
    const folder = join(directory, 'root/opt', server);
    await mkdir(folder, { recursive: true });
    await symlink(file, join(folder, 'xerv'));
  }
  for (const name of serverPrograms) await linkServerProgram(name, join(directory, 'root'));
  const data = join(directory, 'root/data');
  await mkdir(data);
  await chown(data, xervUser, xervUser);
  // Such as "libc.so.6 => /lib/x86_64-linux-gnu/libc.so.6 (0x00007f…)".
  const libraries = await runOrThrow('ldd', [
    xerv.crate,
    ...[...programs, 'haproxy'].map((program) => join(bin, program)),
  ]);
  const paths = [...libraries.matchAll(/(?<=\t.*)\/\S+/g)].map(([path]) => path);
  const layer = join(content, 'layer.tar');
  const fromRoot = ['-C', '/', ...new Set(paths.map((path) => path.slice(1)))];
  await runOrThrow('tar', ['-C', join(directory, 'root'), '-hcf', layer, '.', ...fromRoot]);
  return layer;
}

/** Its libraries may be in the cache folder, so they go to /usr/lib, where the loader looks, too. */
async function linkServerProgram(
  name: (typeof serverPrograms)[number],
  root: string,
): Promise<void> {
  const { path, env } = await ensureDebianProgram(name);
  const file = (await runOrThrow('which', [path])).trim();
  await symlink(file, join(root, 'bin', name));
  await mkdir(join(root, 'usr/lib'), { recursive: true });
  // ldd fails for a static program, which needs none.
  const { stdout } = await run('ldd', [file], { capture: true, env: { ...process.env, ...env } });
  for (const [library] of stdout.matchAll(/(?<==> )\/\S+/g)) {
    const link = join(root, 'usr/lib', basename(library));
    if (!existsSync(link)) await symlink(library, link);
  }
}
