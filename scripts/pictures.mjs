// Records the README's animations from real runs on a new control plane: `npm run pictures`.
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startControlPlane } from './control-plane/start.mjs';
import { openTerminal } from './pictures/terminal.mjs';
import { root, say, setUp } from './setup.mjs';

const enter = '\r';
const up = '\u001b[A';
const down = '\u001b[B';

/** @typedef {readonly [screen: RegExp, seconds: number, keys: string]} Scene */

/** @type {readonly Scene[]} */
const install = [
  [/❯ Evaluation[\s\S]*Access[\s\S]*esc quit/, 2.5, down],
  [/❯ Production Raft/, 2, enter],
  [/❯ 5 /, 1.2, up],
  [/❯ 3/, 1, enter],
  [/Which StorageClass/, 1.5, enter],
  [/❯ 50Gi/, 1.2, enter],
  [/◆ Mesh/, 2, enter],
  [/◆ Observability/, 2, enter],
  [/◆ Access/, 2, enter],
  [/\by install/, 5, 'y'],
];

/** @type {readonly Scene[]} */
const upgrade = [
  [/xerv runs XERV[\s\S]*❯ Upgrade/, 4, enter],
  [/Type a tag/, 2, '0.1.1'],
  [/0\.1\.1/, 1, enter],
  [/\by upgrade/, 5, 'y'],
];

/** The second one upgrades what the first one installs. */
const pictures = [
  {
    file: 'docs/pictures/wizard.svg',
    title: 'The wizard installs XERV: a preset, the questions, the review and the rollout',
    scenes: install,
    end: /XERV is running/,
  },
  {
    file: 'docs/pictures/upgrade.svg',
    title: 'The wizard upgrades XERV: the running release, the version, the review and the rollout',
    scenes: upgrade,
    end: /Upgraded to 0\.1\.1[\s\S]*esc quit/,
  },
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
  const options = {
    directory: workingDirectory,
    env: {
      PATH: [directory, process.env.PATH].join(delimiter),
      HOME: directory,
      XDG_STATE_HOME: join(directory, 'state'),
      KUBECONFIG: controlPlane.kubeconfig,
      XERV_DEPLOY_HELM: tools.helm4,
      XERV_DEPLOY_KUBECTL: tools.kubectl,
    },
  };
  for (const { file, title, scenes, end } of pictures) {
    const terminal = openTerminal([process.execPath, program], options);
    for (const [screen, seconds, keys] of scenes) {
      await terminal.waitFor(screen);
      // The checks of a screen finish after it is drawn.
      await sleep(1500);
      terminal.record(seconds);
      terminal.write(keys);
    }
    await recordRollout(terminal, end);
    await sleep(1000);
    await terminal.waitFor(end);
    terminal.record(5);
    await writeFile(join(root, file), terminal.toSvg(title));
    say(file);
    if (!terminal.hasEnded()) terminal.write('\u0003');
  }
} finally {
  await controlPlane.stop();
  await rm(directory, { recursive: true, force: true });
}

/**
 * Records a frame for each change, apart from clocks and spinners.
 * @param {ReturnType<typeof openTerminal>} terminal
 * @param {RegExp} end the screen after the rollout
 */
async function recordRollout(terminal, end) {
  let last = '';
  while (!terminal.hasEnded() && !end.test(terminal.screen())) {
    const text = terminal.screen().replaceAll(/[\d\s\u2800-\u28ff]/g, '');
    if (text !== '' && text !== last) terminal.record(0.7);
    last = text;
    await sleep(200);
  }
}
