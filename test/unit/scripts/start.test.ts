import { cp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { foldersWith } from '../../support/folders.ts';
import { runCommand } from '../../support/run-command.ts';

const root = join(import.meta.dirname, '../../..');

/** These replace the build and the control plane. Node plays kubectl and helm, and the program prints its last argument's file. */
const standIns = {
  'scripts/setup.mjs': `
    export const root = process.cwd();
    export const say = () => {};
    export const setUp = () => ({ kubectl: process.execPath, helm4: process.execPath });`,
  'scripts/playground.mjs': `
    export const bringUpPlayground = () => ({ KUBECONFIG: 'playground' });
    export const stopPlayground = () => 0;`,
  'bin/create-xerv-deploy.js': `process.stdout.write(require('fs').readFileSync(process.argv.at(-1)));`,
};

async function makeClone(): Promise<string> {
  const { workingDirectory: clone } = await foldersWith(...Object.keys(standIns));
  for (const [path, text] of Object.entries(standIns)) await writeFile(join(clone, path), text);
  for (const path of ['scripts/start.mjs', 'scripts/run.mjs'])
    await cp(join(root, path), join(clone, path));
  return clone;
}

test.each(['install', 'kubectl'])(
  'npm start -- %s finds a relative path in the user’s folder',
  async (command) => {
    const clone = await makeClone();
    const { workingDirectory: folder } = await foldersWith();
    await writeFile(join(folder, 'login.yaml'), 'ingress: {}');
    const argument = command === 'kubectl' ? join(clone, 'bin/create-xerv-deploy.js') : '-f';

    // npm runs a script in the clone, and passes the user's folder in INIT_CWD.
    const result = await runCommand(
      process.execPath,
      ['scripts/start.mjs', command, argument, 'login.yaml'],
      { cwd: clone, env: { INIT_CWD: folder } },
    );
    expect(result).toEqual({ code: 0, stdout: 'ingress: {}', stderr: '' });
  },
);

test.each([0, 4, 130])(
  'a first run with exit code %i ends with how to stop the playground',
  async (code) => {
    const clone = await makeClone();
    await writeFile(join(clone, 'bin/create-xerv-deploy.js'), `process.exit(${code});`);

    const result = await runCommand(process.execPath, ['scripts/start.mjs'], { cwd: clone });
    expect(result.code).toBe(code);
    expect(result.stdout).toMatch(/The playground still runs\. To stop it: npm start -- stop\n$/);
  },
);

test('npm start -- helm runs helm on the playground, whatever cluster the user’s variables name', async () => {
  const script =
    'process.env.KUBECONFIG + Object.keys(process.env).filter((name) => /^HELM_KUBE/.test(name))';
  const result = await runCommand(process.execPath, ['scripts/start.mjs', 'helm', '-p', script], {
    cwd: await makeClone(),
    env: {
      KUBECONFIG: 'prod',
      HELM_KUBEAPISERVER: 'https://prod.invalid',
      HELM_KUBECONTEXT: 'prod',
    },
  });
  expect(result).toEqual({ code: 0, stdout: 'playground\n', stderr: '' });
});
