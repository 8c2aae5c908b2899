import pMap from 'p-map';
import { compareNames } from '../base/text.ts';
import type { Pod } from '../cluster/objects/objects.ts';
import { xervContainer } from '../cluster/objects/xerv-workloads.ts';
import type { Diagnosis } from '../release/events.ts';
import {
  adviseWritableData,
  type DataMount,
  findDataMount,
} from '../release/rollout/causes/data-mount.ts';
import type { AdviceContext } from '../release/rollout/causes/possible-cause.ts';
import { isPodReady } from '../release/rollout/snapshot.ts';
import type { ReleaseWriter } from '../release/types.ts';

/** Whether XERV can write its data. The kind is `unknown` if the test could not run. */
export type VolumeProbe =
  | { readonly kind: 'writable' }
  | { readonly kind: 'unwritable'; readonly diagnosis: Diagnosis }
  | { readonly kind: 'unknown'; readonly why: string };

/** Each probe starts a kubectl. */
const parallelProbes = 5;

/**
 * Tests whether XERV can write to its volume. It becomes ready even if it cannot, and fails later when
 * someone deploys a pipeline. It asks one pod on each node, because local volumes differ between nodes.
 */
export async function probeVolume(
  deps: Pick<ReleaseWriter, 'runInPod'>,
  context: AdviceContext,
  pods: readonly Pod[],
  signal?: AbortSignal,
): Promise<VolumeProbe> {
  const volumes = pods
    .filter(isPodReady)
    .sort((a, b) => compareNames(a.metadata.name, b.metadata.name))
    .flatMap((pod) => findDataMount(pod, context) ?? [])
    // XERV can always write to an emptyDir that the chart mounts.
    .filter(({ volume, usersMount }) => usersMount || !volume.emptyDir);
  // The map keeps the last member on each node, which has the newest volume.
  const newestByNode = new Map(volumes.map((volume) => [volume.pod.spec.nodeName, volume]));
  const probes = await pMap(
    [...newestByNode.values()],
    (volume) => probePod(deps, context, volume, signal),
    { concurrency: parallelProbes },
  );
  const unwritable = probes.findLast(({ kind }) => kind === 'unwritable');
  const unknown = probes.findLast(({ kind }) => kind === 'unknown');
  return unwritable ?? unknown ?? { kind: 'writable' };
}

async function probePod(
  { runInPod }: Pick<ReleaseWriter, 'runInPod'>,
  context: AdviceContext,
  data: DataMount,
  signal: AbortSignal | undefined,
): Promise<VolumeProbe> {
  const { path, volume } = data;
  const pod = data.pod.metadata.name;
  // The pod itself shows this, so it also holds for a user who may not run commands there.
  if (data.isReadOnly)
    return diagnoseUnwritable(
      data,
      `volume ${volume.name} is mounted read-only at ${path}`,
      context,
    );

  const command = ['test', '-w', path];
  const result = await runInPod(
    { namespace: context.target.namespace, pod, container: xervContainer, command, readOnly: true },
    signal,
  );
  if (!result.ran) return { kind: 'unknown', why: result.why };
  if (result.exitCode === 0) return { kind: 'writable' };
  if (result.exitCode !== 1)
    return {
      kind: 'unknown',
      why: `“${command.join(' ')}” ended with exit code ${result.exitCode}`,
    };

  const claim = volume.persistentVolumeClaim?.claimName;
  const place = claim ? `the volume of PVC ${claim}` : `volume ${volume.name}`;
  return diagnoseUnwritable(data, `${command.join(' ')}: no permission, on ${place}`, context);
}

function diagnoseUnwritable(
  data: DataMount,
  evidence: string,
  context: AdviceContext,
): VolumeProbe {
  const { name } = data.pod.metadata;
  const place = data.usersMount ? data.path : 'its volume';
  return {
    kind: 'unwritable',
    diagnosis: {
      cause: 'unwritable-data',
      object: `Pod ${name}`,
      message: `${name} runs, but cannot write to ${place}, so every new pipeline fails`,
      evidence: [evidence],
      ...adviseWritableData(data, context),
    },
  };
}
