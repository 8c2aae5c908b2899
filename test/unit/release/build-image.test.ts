import { expect, onTestFinished, test, vi } from 'vitest';
import { ownCommand } from '../../../src/cli/own-command.ts';
import { adviseBuild, buildNotes, localImageNotes } from '../../../src/release/build-image.ts';
import { printCommands } from '../../../src/shell/print.ts';
import { printed } from '../../support/printed.ts';

const ownArchitecture = process.arch === 'x64' ? 'amd64' : process.arch;

function adviceFor(context: string, architecture: string | undefined): string {
  const target = { context, namespace: 'shop', release: 'xerv', flags: undefined };
  return printed(
    adviseBuild(target, architecture, (image) => ownCommand(target, 'upgrade', '--image', image)),
  );
}

const commandsFor = (context: string, architecture = ownArchitecture): string[] =>
  adviceFor(context, architecture).match(/(?<=^ {2}).*/gm) ?? [];

function runOn(platform: string, env: Record<string, string> = {}): void {
  vi.stubGlobal('process', { ...process, platform, env });
  onTestFinished(() => void vi.unstubAllGlobals());
}

// nerdctl refuses `-` as the build context.
const withNerdctl = (program: string): string =>
  `create-xerv-deploy dockerfile | ${program} --namespace k8s.io build -t xerv:0.1.0 -f - .`;

test.each([
  ['orbstack', []],
  ['docker-desktop', []],
  ['rancher-desktop', [withNerdctl('nerdctl')]],
  ['colima', [withNerdctl('colima nerdctl -p default --')]],
  ['colima-work', [withNerdctl('colima nerdctl -p work --')]],
])('%s needs neither a push nor a load', (context, onContainerd) => {
  runOn('darwin');
  expect(commandsFor(context)).toEqual([
    'create-xerv-deploy dockerfile | docker build -t xerv:0.1.0 -',
    `create-xerv-deploy upgrade --image xerv:0.1.0 --context ${context} -n shop`,
    ...onContainerd,
  ]);
});

test.each([
  ['PowerShell', '', 'cmd /c "create-xerv-deploy dockerfile > xerv-image\\Dockerfile"'],
  ['Git Bash', 'MINGW64', 'create-xerv-deploy dockerfile > xerv-image/Dockerfile'],
])('on Windows, nerdctl builds a folder: %s', (shell, MSYSTEM, write) => {
  runOn('win32', { MSYSTEM });
  const target = { context: 'rancher-desktop', namespace: '', release: 'xerv', flags: undefined };

  const [, ...commands] = buildNotes(target, 'xerv', undefined).map((line) =>
    printCommands(line, shell === 'Git Bash' ? 'posix' : 'windows-powershell').trim(),
  );

  expect(commands).toEqual([
    'mkdir xerv-image',
    write,
    'nerdctl --namespace k8s.io build -t xerv xerv-image',
  ]);
});

test('names the platform only if the nodes differ from this machine, or may differ', () => {
  expect(commandsFor('lab', 's390x')[0]).toContain('docker build --platform linux/s390x -t');
  expect(adviceFor('lab', ownArchitecture)).not.toContain('--platform');
  expect(adviceFor('lab', undefined)).toContain('build with --platform linux/ARCH.');
});

test('the steps to build an image use a registry, and mention the local alternatives', () => {
  expect(commandsFor('lab')).toEqual([
    'create-xerv-deploy dockerfile | docker build -t REPOSITORY:0.1.0 -',
    'docker push REPOSITORY:0.1.0',
    'create-xerv-deploy upgrade --image REPOSITORY:0.1.0 --context lab -n shop',
    'kind load docker-image REPOSITORY:0.1.0',
    'k3d image import REPOSITORY:0.1.0',
    'minikube image load REPOSITORY:0.1.0',
  ]);
});

test.each([
  ['kind-my-dev', 'kind load docker-image xerv:0.1.0 --name my-dev'],
  ['k3d-my-dev', 'k3d image import xerv:0.1.0 -c my-dev'],
  ['minikube', 'minikube image load xerv:0.1.0 -p minikube'],
])('%s needs no registry and no placeholder', (context, load) => {
  expect(commandsFor(context)).toEqual([
    'create-xerv-deploy dockerfile | docker build -t xerv:0.1.0 -',
    load,
    `create-xerv-deploy upgrade --image xerv:0.1.0 --context ${context} -n shop`,
  ]);
});

test.each([
  ['kind-dev', /podman save .*kind load image-archive \S+ --name dev/s],
  ['minikube', /podman save -o (\S+) .*minikube image load \1 -p minikube/s],
  ['orbstack', /registry/],
  ['colima', /^$/],
  ['docker-desktop', /^$/],
])('a node of %s that lacks the built image gets advice for that cluster', (context, advice) => {
  const target = { context, namespace: 'shop', release: 'xerv', flags: undefined };
  expect(printed(localImageNotes(target).join('\n'))).toMatch(advice);
});
