import { inParallel } from '../base/in-parallel.ts';
import { compareNames } from '../base/text.ts';
import type { Pod } from '../cluster/objects/objects.ts';
import type { Diagnosis } from '../release/events.ts';
import { adviseOwningVolume } from '../release/rollout/causes/container-values.ts';
import type { AdviceContext } from '../release/rollout/causes/possible-cause.ts';
import { isPodReady } from '../release/rollout/snapshot.ts';
import type { ReleaseWriter } from '../release/types.ts';

/** Whether XERV can write its data. The kind is `unknown` if the test could not run. */
export type VolumeProbe =
  | { readonly kind: 'writable' }
  | { readonly kind: 'unwritable'; readonly diagnosis: Diagnosis }
  | { readonly kind: 'unknown'; readonly why: string };

interface DataVolume {
  readonly pod: string;
  readonly node: string;
  readonly container: string;
  readonly path: string;
  readonly claim: string;
}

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
    .map(findDataVolume)
    .filter((data) => data !== undefined)
    .sort((a, b) => compareNames(a.pod, b.pod));
  // The map keeps the last member on each node, which has the newest volume.
  const newestByNode = new Map(volumes.map((volume) => [volume.node, volume]));
  const probes = await inParallel([...newestByNode.values()], parallelProbes, (volume) =>
    probePod(deps, context, volume, signal),
  );
  const unwritable = probes.findLast(({ kind }) => kind === 'unwritable');
  const unknown = probes.findLast(({ kind }) => kind === 'unknown');
  return unwritable ?? unknown ?? { kind: 'writable' };
}

async function probePod(
  { runInPod }: Pick<ReleaseWriter, 'runInPod'>,
  context: AdviceContext,
  { pod, container, path, claim }: DataVolume,
  signal: AbortSignal | undefined,
): Promise<VolumeProbe> {
  const command = ['test', '-w', path];
  const result = await runInPod(
    { namespace: context.target.namespace, pod, container, command, readOnly: true },
    signal,
  );
  if (!result.ran) return { kind: 'unknown', why: result.why };
  if (result.exitCode === 0) return { kind: 'writable' };
  if (result.exitCode !== 1)
    return {
      kind: 'unknown',
      why: `“${command.join(' ')}” ended with exit code ${result.exitCode}`,
    };
  return {
    kind: 'unwritable',
    diagnosis: {
      cause: 'unwritable-data',
      object: `Pod ${pod}`,
      message: `${pod} runs, but cannot write to its volume, so every new pipeline fails`,
      evidence: [`${command.join(' ')}: no permission, on the volume of PVC ${claim}`],
      next: adviseOwningVolume(context),
    },
  };
}

/** Returns where a pod writes its data, if that is on a PVC. */
function findDataVolume({ metadata, spec }: Pod): DataVolume | undefined {
  for (const { name, env, volumeMounts } of spec.containers) {
    const path = env.find((variable) => variable.name === 'XERV_DATA_DIR')?.value;
    const mount = volumeMounts.find(({ mountPath }) => mountPath === path);
    const volume = spec.volumes.find((candidate) => candidate.name === mount?.name);
    const claim = volume?.persistentVolumeClaim?.claimName;
    if (path && claim)
      return { pod: metadata.name, node: spec.nodeName ?? '', container: name, path, claim };
  }
  return undefined;
}
