// Records the README's animation from a real run on a new control plane: `npm run pictures`.
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startControlPlane } from './control-plane/start.mjs';
import { openTerminal } from './pictures/terminal.mjs';
import { root, say, setUp } from './setup.mjs';

const picture = 'docs/pictures/wizard.svg';
const [enter, up, down] = ['\r', '\u001b[A', '\u001b[B'];

/** @type {readonly [screen: RegExp, seconds: number, key: string][]} */
const scenes = [
  [/❯ Evaluation[\s\S]*Access[\s\S]*esc quit/, 2.5, down],
  [/❯ Production Raft/, 2, enter],
  [/◆ Backend/, 2, enter],
  [/❯ 5 /, 1.2, up],
  [/❯ 3/, 1, enter],
  [/Which StorageClass/, 1.5, enter],
  [/❯ 50Gi/, 1.2, enter],
  [/◆ Mesh/, 2, enter],
  [/◆ Observability/, 2, enter],
  [/◆ Access/, 2, enter],
  [/y install/, 5, 'y'],
];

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
  // On the PATH, the program prints its name instead of this machine's folders.
  const program = join(directory, 'create-xerv-deploy');
  await symlink(join(root, 'bin/create-xerv-deploy.js'), program);
  const terminal = openTerminal([process.execPath, program], {
    directory: workingDirectory,
    env: {
      PATH: [directory, process.env.PATH].join(delimiter),
      HOME: directory,
      XDG_STATE_HOME: join(directory, 'state'),
      KUBECONFIG: controlPlane.kubeconfig,
      XERV_DEPLOY_HELM: tools.helm4,
      XERV_DEPLOY_KUBECTL: tools.kubectl,
    },
  });
  for (const [screen, seconds, key] of scenes) {
    await terminal.waitFor(screen);
    // The checks of a screen finish after it is drawn.
    await sleep(1500);
    terminal.record(seconds);
    terminal.write(key);
  }
  await recordRollout(terminal);
  await terminal.waitFor(/XERV is running/);
  terminal.record(5);
  const title = 'The wizard installs XERV: a preset, the questions, the review and the rollout';
  await writeFile(join(root, picture), terminal.toSvg(title));
  say(picture);
} finally {
  await controlPlane.stop();
  await rm(directory, { recursive: true, force: true });
}

/**
 * Records a frame for each change, apart from clocks and spinners.
 * @param {ReturnType<typeof openTerminal>} terminal
 */
async function recordRollout(terminal) {
  let last = '';
  while (!terminal.hasEnded()) {
    const text = terminal.screen().replaceAll(/[\d\s\u2800-\u28ff]/g, '');
    if (text !== '' && text !== last) terminal.record(0.7);
    last = text;
    await sleep(200);
  }
}
