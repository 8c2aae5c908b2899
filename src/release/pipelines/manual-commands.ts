import { type ManifestObject, workloadsOf } from '../../cluster/objects/manifest.ts';
import { requiresApiKey, xervContainer } from '../../cluster/objects/xerv-workloads.ts';
import { privateFolder } from '../../files/private-folder.ts';
import { type CommandTarget, kubectlCommand } from '../../shell/cluster-commands.ts';
import { printCommands } from '../../shell/print.ts';
import { ordinalOfPod } from '../pods/running-pods.ts';
import { localUrl, podAddressOf, xervPath } from '../pods/xerv-address.ts';
import type { AtRiskPipelines } from '../preview.ts';
import { type HeldPipeline, pipelinePath } from './held.ts';

/** The usual file of a saved pipeline. */
export const fileOf = ({ pod, pipeline }: { readonly pod: string; readonly pipeline: string }) =>
  `./${privateFolder}/${`${pod}-${pipeline}.yaml`.replace(/[^\w@.-]/g, '-')}`;

/** Does in a shell what `makePrivateFolder` does. */
const makeFolder = `mkdir -pm 700 ${privateFolder} && printf '\\n*\\n' >> ${privateFolder}/.gitignore`;

/** How to save a pipeline and deploy it again. Only JSON has this, for scripts that make the change with another tool. */
export function manualCommands(
  target: CommandTarget,
  { pod, pipeline, way }: Extract<HeldPipeline, { definition: string }>,
  wanted: readonly ManifestObject[],
): AtRiskPipelines['pipelines'][number] {
  const { name } = pod.metadata;
  const file = fileOf({ pod: name, pipeline });
  const path = `${xervPath(target.namespace, podAddressOf(pod))}${pipelinePath(pipeline)}`;

  const [main] = workloadsOf(wanted);
  const next = { ...pod, spec: main?.object.spec.template?.spec ?? pod.spec };
  // Only a StatefulSet's pods keep their names.
  const stays =
    main?.kind === 'StatefulSet' &&
    name === `${main.name}-${ordinalOfPod(pod)}` &&
    ordinalOfPod(pod) < (main.object.spec.replicas ?? Infinity);
  const service = `services/${main?.name ?? target.release}`;

  const raw = (verb: string, ...args: string[]) =>
    kubectlCommand({ ...target, namespace: '' }, verb, '--raw', ...args);
  const curl = (where: string, ...args: string[]) =>
    kubectlCommand(target, 'exec', '-i', where, '-c', xervContainer, '--', 'curl', '-fsS', ...args);
  // `--raw` cannot send an API key, and curl in the pod needs none. The change may turn it on or off.
  const isRaw = ({ spec }: typeof pod) => way === 'proxy' && !requiresApiKey(spec);

  const read = isRaw(pod) ? raw('get', path) : curl(name, localUrl(pod, pipelinePath(pipeline)));
  const address = stays ? podAddressOf(next) : `${service}:http`;
  const deploy = isRaw(next)
    ? raw('create', `${xervPath(target.namespace, address)}/pipelines`, '-f', file)
    : `${curl(stays ? name : service, '--data-binary', '@-', localUrl(next, '/pipelines'))} < ${file}`;
  // Pasted after the restart, a plain `>` would empty the only copy.
  const save = `${makeFolder} && ${read} > ${file}.new && mv ${file}.new ${file}`;

  return {
    pod: name,
    pipeline,
    path,
    file,
    save: printCommands(save),
    deploy: printCommands(deploy),
  };
}
