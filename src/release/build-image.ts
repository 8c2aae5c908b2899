import { xervCrate } from '../base/xerv-crate.ts';
import { ownCommand } from '../cli/own-command.ts';
import { isLocalContext, type LocalCluster, localClusterOf } from '../cluster/local-clusters.ts';
import type { CommandTarget } from '../shell/cluster-commands.ts';
import { type Command, chain, cmd, inTurn, mapCalls } from '../shell/command.ts';
import { detectShell } from '../shell/dialects.ts';
import { printCommands } from '../shell/print.ts';

/** Not `latest`: the kubelet would try to pull that, although the node has the image. */
export const localImage = `xerv:${xervCrate.version}`;

const loadCommand = ({ context }: CommandTarget, image: string): Command | undefined =>
  localClusterOf(context)?.load?.(image);

const sharesImages = (context: string): boolean =>
  isLocalContext(context) && !localClusterOf(context)?.load;

/** Node.js and Kubernetes have different names for these architectures. */
const kubernetesNames: Readonly<Record<string, string>> = { x64: 'amd64', ppc64: 'ppc64le' };

/** Docker builds for this machine unless the flag names another platform. */
function platformFlag(architecture: string | undefined): string[] {
  const own = kubernetesNames[process.arch] ?? process.arch;
  return architecture && architecture !== own ? ['--platform', `linux/${architecture}`] : [];
}

/** A pipe, because Windows PowerShell would write a file as UTF-16. */
const pipeDockerfile = (target: CommandTarget, build: Command): Command =>
  chain(ownCommand(target, 'dockerfile'), '|', build);

/**
 * Builds XERV's image and brings it to the nodes.
 * @param architecture of the nodes, if known
 */
export function buildCommands(
  target: CommandTarget,
  image: string,
  architecture: string | undefined,
): Command {
  const build = cmd`docker build ${platformFlag(architecture)} -t ${image} -`;
  const piped = pipeDockerfile(target, build);
  if (sharesImages(target.context)) return piped;
  return inTurn(piped, loadCommand(target, image) ?? cmd`docker push ${image}`);
}

/** Lines for what {@link buildCommands} cannot know about the cluster. */
export function buildNotes(
  target: CommandTarget,
  image: string,
  architecture: string | undefined,
): string[] {
  const local = localClusterOf(target.context);
  if (local) return nerdctlBuild(local, target, image);
  return [
    ...(architecture
      ? []
      : ['For nodes of another architecture, build with --platform linux/ARCH.']),
    'On kind, k3d or minikube, replace the push with one of these:',
    ...anyLoadCommands(image),
  ];
}

function nerdctlBuild(
  { onContainerd }: LocalCluster,
  target: CommandTarget,
  image: string,
): string[] {
  if (!onContainerd?.nerdctl) return [];
  // Unlike Docker, nerdctl needs a folder as the build context. The Dockerfile copies nothing from it.
  const build = (...source: string[]): Command =>
    cmd`${onContainerd.nerdctl} --namespace k8s.io build -t ${image} ${source}`;
  // Rancher Desktop's nerdctl.exe takes even `-f -` for the path of a file.
  const commands =
    process.platform === 'win32'
      ? [cmd`mkdir ${buildFolder}`, saveDockerfile(target), build(buildFolder)]
      : [pipeDockerfile(target, build('-f', '-', '.'))];
  return [
    'If the cluster runs on containerd, replace the build with this:',
    ...commands.map((command) => `  ${command}`),
  ];
}

const buildFolder = 'xerv-image';

/** Writes the Dockerfile on Windows. cmd.exe does that for PowerShell, whose own `>` may write UTF-16. */
function saveDockerfile(target: CommandTarget): Command {
  const print = ownCommand(target, 'dockerfile');
  const shell = detectShell(process.env, 'win32');
  // Git Bash would turn `/c` into a path.
  if (shell === 'posix')
    return mapCalls(print, (call) => ({ ...call, output: `${buildFolder}/Dockerfile` }));
  return cmd`cmd /c ${`${printCommands(print, shell)} > ${buildFolder}\\Dockerfile`}`;
}

const anyLoadCommands = (image: string): string[] => [
  `  ${cmd`kind load docker-image ${image}`}`,
  `  ${cmd`k3d image import ${image}`}`,
  `  ${cmd`minikube image load ${image}`}`,
];

/** Lines on how to bring an image from this machine to the nodes, without a registry. */
export function adviseLoad(target: CommandTarget, image: string): string[] {
  const local = localClusterOf(target.context);
  if (!local)
    return ['On kind, k3d or minikube, load the image into the nodes:', ...anyLoadCommands(image)];
  if (!local.load)
    return [`Build or pull ${image} in the cluster’s Docker engine.`, ...containerdNote(local)];
  const withPodman = isPodmanName(image) ? podmanCommands(local, image) : [];
  return [
    `Load the image into the nodes: ${local.load(image)}`,
    ...(withPodman.length > 0 ? ['With podman, load it from a file:', ...withPodman] : []),
  ];
}

/** podman puts `localhost/` before a name that has no registry. */
export const isPodmanName = (image: string): boolean => image.startsWith('localhost/');

function containerdNote({ onContainerd }: LocalCluster): string[] {
  if (!onContainerd) return [];
  const step = onContainerd.nerdctl
    ? 'build or pull the image with nerdctl, in containerd’s namespace k8s.io'
    : 'push the image to a registry instead';
  return [`If the cluster runs on containerd, ${step}.`];
}

function podmanCommands({ loadFile }: LocalCluster, image: string): string[] {
  const file = 'xerv-image.tar';
  return loadFile ? [`  ${cmd`podman save -o ${file} ${image}`}`, `  ${loadFile(file)}`] : [];
}

/** Lines on why a node may lack {@link localImage} although the user has built it. */
export function localImageNotes({ context }: CommandTarget): string[] {
  const local = localClusterOf(context);
  // With nerdctl, the build's own notes cover containerd.
  if (!local || local.onContainerd?.nerdctl) return [];
  if (!local.load) return containerdNote(local);

  const fullName = `docker.io/library/${localImage}`;
  const renamed = `podman calls the image localhost/${localImage}. With podman,`;
  const commands = podmanCommands(local, fullName);
  return commands.length > 0
    ? [`${renamed} build it as ${fullName}, and load it from a file:`, ...commands]
    : [`${renamed} build and load it as ${fullName}.`];
}

/**
 * All steps from having no image to a release that runs one.
 * @param useImage makes the command that gives the release the image
 */
export function adviseBuild(
  target: CommandTarget,
  architecture: string | undefined,
  useImage: (image: string) => Command,
): string {
  // Docker and --image both refuse the placeholder, so pasting it unchanged does no harm.
  const image = isLocalContext(target.context) ? localImage : `REPOSITORY:${xervCrate.version}`;
  const commands = inTurn(buildCommands(target, image, architecture), useImage(image));
  return [
    describeSteps(target),
    ...commands.split('\n').map((command) => `  ${command}`),
    ...buildNotes(target, image, architecture),
  ].join('\n');
}

function describeSteps(target: CommandTarget): string {
  if (sharesImages(target.context))
    return 'Build XERV’s image in the cluster’s Docker engine, and use it:';
  if (isLocalContext(target.context))
    return 'Build XERV’s image, load it into the cluster, and use it:';
  return 'Build XERV’s image, push it to a REPOSITORY of yours, and use it:';
}
