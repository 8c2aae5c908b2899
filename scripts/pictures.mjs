// Takes the README's pictures from real runs on a new control plane: `npm run pictures`.
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startControlPlane } from '../test/cluster/control-plane/start.mjs';
import { openTerminal } from './pictures/terminal.mjs';
import { root, say, setUp } from './setup.mjs';

const tools = await setUp();
const directory = await mkdtemp(join(tmpdir(), 'xerv-pictures-'));
const controlPlane = await startControlPlane({
  programs: tools.programs,
  directory: join(directory, 'control-plane'),
  profile: 'playground',
  name: 'playground',
  nodes: { count: 6, zones: 3 },
});
try {
  const workingDirectory = join(directory, 'work');
  await mkdir(workingDirectory);
  const terminal = openTerminal([process.execPath, join(root, 'bin/create-xerv-deploy.js')], {
    directory: workingDirectory,
    env: {
      PATH: process.env.PATH ?? '',
      HOME: directory,
      XDG_STATE_HOME: join(directory, 'state'),
      KUBECONFIG: controlPlane.kubeconfig,
      XERV_DEPLOY_HELM: tools.helm4,
      XERV_DEPLOY_KUBECTL: tools.kubectl,
    },
  });
  const pictures = join(root, 'docs/pictures');
  await mkdir(pictures, { recursive: true });
  /**
   * @param {string} name
   * @param {string} title
   * @param {RegExp} pattern
   */
  const take = async (name, title, pattern) => {
    await writeFile(join(pictures, `${name}.svg`), await terminal.picture(pattern, title));
    say(`docs/pictures/${name}.svg`);
  };

  const [enter, up, down] = ['\r', '\u001b[A', '\u001b[B'];
  await terminal.picture(/How do you want to run XERV/, '');
  terminal.write(down);
  await terminal.picture(/❯ Production Raft/, '');
  terminal.write(enter);
  await terminal.picture(/❯ 5/, '');
  terminal.write(down);
  await take(
    'question',
    'A question of the wizard, with what a check says of the choice',
    /XV-801/,
  );
  terminal.write(up);
  await terminal.picture(/❯ 5/, '');
  terminal.write(enter);
  await terminal.picture(/Which StorageClass/, '');
  terminal.write(enter);
  await take(
    'review',
    'The review: the choices, what will change, and the checks',
    /y install.*↓ more/,
  );
  terminal.write('y');
  await take('rollout', 'The rollout, with every step and pod', /[1-4] of 5 pods are ready/);
  await terminal.picture(/XERV is running/, '');
  await terminal.ended;
} finally {
  await controlPlane.stop();
  await rm(directory, { recursive: true, force: true });
}
