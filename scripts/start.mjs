// `npm start`: tries the program on a real Kubernetes API of its own, without containers.
//
//   npm start                    opens the wizard on the playground; without a terminal it installs
//                                the preset production-raft there
//   npm start -s -- ARGS         runs the program with ARGS there; -s hides npm's banner
//   npm start -s -- kubectl ARGS runs kubectl with ARGS on the playground
//   npm start -s -- helm ARGS    runs helm with ARGS on the playground
//   npm start -- stop            stops the playground
import { join } from 'node:path';
import { bringUpPlayground, stopPlayground } from './playground.mjs';
import { run } from './run.mjs';
import { root, say, setUp } from './setup.mjs';

const args = process.argv.slice(2);
const program = join(root, 'bin/create-xerv-deploy.js');

const unpullable = 'ghcr.io/unpullable/xerv:1.0';

const stepsAfterTour = `
  Open the wizard    npm start
  Status             npm start -s -- status
  See a failure      npm start -s -- upgrade --image ${unpullable}`;

// Only the wizard knows which release it has changed or removed, so it prints the commands for that.
const stepsAfterWizard = `
  See a failure      npm start, then upgrade to ${unpullable}`;

const playgroundSteps = `
  See a check fail   npm start -s -- check --preset linkerd
  Use kubectl        npm start -s -- kubectl get pods -A
  Use helm           npm start -s -- helm list -A`;

const stillRuns = `
The playground still runs. To stop it: npm start -- stop`;

if (args[0] === 'stop') {
  process.exitCode = await stopPlayground();
} else {
  process.exitCode = await runOnPlayground(await setUp());
}

/** @param {Awaited<ReturnType<typeof setUp>>} tools */
async function runOnPlayground(tools) {
  // Variables such as HELM_KUBEAPISERVER would lead helm to the user's own cluster.
  const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith('HELM_KUBE'));
  const env = { ...Object.fromEntries(inherited), ...(await bringUpPlayground(tools, say)) };
  // npm runs this script in the clone, but a relative path starts where the user typed it.
  const cwd = process.env.INIT_CWD ?? process.cwd();
  if (args[0] === 'kubectl') return (await run(tools.kubectl, args.slice(1), { cwd, env })).code;
  if (args[0] === 'helm') return (await run(tools.helm4, args.slice(1), { cwd, env })).code;

  const firstRun = args.length === 0;
  const isInteractive = process.stdin.isTTY && process.stdout.isTTY;
  const isTour = firstRun && !isInteractive;
  const command = isTour ? ['install', '--preset', 'production-raft', '--yes'] : args;
  say(['create-xerv-deploy', ...command].join(' '));
  // The program gets Ctrl+C, too, and decides what it means: in an editor, it ends nothing.
  process.on('SIGINT', () => {});
  const { code } = await run(process.execPath, [program, ...command], {
    cwd,
    // On the tour, the program leaves out its own list of next commands.
    env: { ...env, ...(isTour && { XERV_PLAYGROUND_TOUR: '1' }) },
  });
  if (firstRun && code === 0)
    console.log((isTour ? stepsAfterTour : stepsAfterWizard) + playgroundSteps);
  if (firstRun) console.log(stillRuns);
  return code;
}
