// @module-tag slow
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { installFromCondaForge } from '../../../scripts/programs/conda-forge.mjs';
import { ensurePrograms } from '../../../scripts/programs/programs.mjs';
import { fakeGo, laptopWith, serveOfficialArchives } from '../../support/laptop.ts';

/**
 * A client that has every package except `lacking`. It installs the file bin/NAME of each package,
 * and a file that nobody asked for.
 */
const client = (lacking: string) => `#!/bin/sh
case "$*" in *${lacking}=*) echo '${lacking} does not exist' >&2; exit 1;; esac
[ "$1" = --version ] && exit
while [ "$1" != --prefix ]; do shift; done
mkdir -p "$2/bin"
for package; do
  case "$package" in
    kubernetes-server=*) names='kube-apiserver kube-controller-manager kube-scheduler';;
    kubernetes-client=*) names=kubectl;;
    kubernetes-helm=*) names=helm;;
    *=*) names=\${package%=*};;
    *) names=;;
  esac
  for name in $names; do
    printf '#!/bin/sh\\necho "%s"\\n' "$CONDA_PKGS_DIRS" > "$2/bin/$name"; chmod +x "$2/bin/$name"
  done
done
echo more > "$2/bin/more"
`;

describe.skipIf(process.platform === 'win32')('installing from conda-forge', () => {
  const install = async (lacking: string, afterwards = '') => {
    const directory = await mkdtemp(join(tmpdir(), 'xerv-conda-'));
    onTestFinished(() => rm(directory, { recursive: true }));
    const path = join(directory, 'micromamba');
    await writeFile(path, client(lacking) + afterwards, { mode: 0o755 });
    const folder = join(directory, 'programs');
    await mkdir(folder);
    const packages = ['etcd', 'helm'].map((name) => ({
      spec: `${name}=1`,
      files: [`bin/${name}`],
    }));
    return { folder, ...(await installFromCondaForge(path, packages, folder)) };
  };

  test('keeps the wanted files only', async () => {
    const { folder, missing } = await install('nothing');
    expect(missing).toEqual([]);
    expect((await readdir(folder)).sort()).toEqual(['etcd', 'helm']);
  });

  test('finds a program in bin or Library/bin, as packages for Windows differ', async () => {
    const move = 'mkdir -p "$2/Library/bin"; mv "$2/bin/helm" "$2/Library/bin"';
    const { folder } = await install('nothing', move);
    expect((await readdir(folder)).sort()).toEqual(['etcd', 'helm']);
  });

  test("leaves the user's package cache alone", async () => {
    const { folder } = await install('nothing');
    expect(await readFile(join(folder, 'etcd'), 'utf8')).toContain(
      `"${join(folder, 'downloads')}"`,
    );
  });

  const machineWith = async (micromamba: string) => {
    const options = await laptopWith({ micromamba, go: fakeGo });
    for (const { answer } of Object.values(await serveOfficialArchives()))
      answer.mockImplementation((response) => response.writeHead(404).end());
    return options;
  };

  test.each([
    { fault: 'is missing', micromamba: client('etcd') },
    { fault: 'cannot start', micromamba: `${client('nothing')}printf '\\177ELF' > "$2/bin/etcd"` },
  ])('compiles only the program that $fault', async ({ micromamba }) => {
    const options = await machineWith(micromamba);
    const folder = await ensurePrograms('playground', options);
    expect(await readFile(join(folder, 'etcd'), 'utf8')).toBe('go.etcd.io/etcd/server/v3\n');
    expect(await readdir(folder)).toHaveLength(6);
    expect(options.log).toHaveBeenLastCalledWith(expect.stringContaining('Compiled etcd in'));
  });

  test.each(['\u007fELF', ''])('replaces a cached program that holds only %j', async (content) => {
    const options = await machineWith(client('nothing'));
    const server = join(await ensurePrograms('playground', options), 'kube-apiserver');
    await ensurePrograms('playground', options);
    expect(options.log).toHaveBeenCalledOnce();

    await writeFile(server, content);
    await ensurePrograms('playground', options);

    expect(await readFile(server, 'utf8')).toContain('#!/bin/sh');
  });

  test('names what conda-forge lacks, and installs the rest', async () => {
    const { folder, missing, reason } = await install('etcd');
    expect(missing.map(({ spec }) => spec)).toEqual(['etcd=1']);
    expect(reason).toBe('etcd does not exist');
    expect(await readdir(folder)).toEqual(['helm']);
  });
});
