// Takes the README's pictures from real runs on a new control plane: `npm run pictures`.
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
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

  /** A screen takes keys a moment after it is drawn. @param {string} key */
  const press = (key) => sleep(200).then(() => terminal.write(key));
  const [enter, tab, down] = ['\r', '\t', '\u001b[B'];
  await take(
    'start',
    'The first screen: presets, and the answers that they fill in',
    /❯ Evaluation[\s\S]*Access[\s\S]*esc quit/,
  );
  await press(down);
  for (const screen of [/❯ Production Raft/, /◆ Backend/, /❯ 5 /, /Which StorageClass/, /❯ 50Gi/]) {
    await terminal.picture(screen, '');
    await press(enter);
  }
  await take(
    'question',
    'A question of the wizard, between the other topics and their answers',
    /◆ Mesh[\s\S]*tab review/,
  );
  await press(tab);
  await take(
    'review',
    'The review: the choices, what will change, and the checks',
    /y install.*↓ more/,
  );
  await press('y');
  await take('rollout', 'The rollout, with every step and pod', /[1-4] of 5 pods are ready/);
  await terminal.picture(/XERV is running/, '');
  await terminal.ended;
} finally {
  await controlPlane.stop();
  await rm(directory, { recursive: true, force: true });
}
