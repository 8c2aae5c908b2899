import { randomBytes } from 'node:crypto';
import type { Pod } from '../../cluster/objects/objects.ts';
import {
  authContainer,
  authContainerOf,
  xervContainer,
  xervContainerOf,
} from '../../cluster/objects/xerv-workloads.ts';
import { trialLabels } from '../../release/pods/trial-pods.ts';
import { getNode } from '../../values/tree.ts';

type PodSpec = Pod['spec'];
type Container = PodSpec['containers'][number];

/** What an upgrade tries in a short-lived pod before it stops a ready one. */
export interface Trial {
  /** The spec of the pods after the upgrade. */
  readonly spec: PodSpec;
  readonly hasNewImage: boolean;
  readonly hasNewProxyImage: boolean;
  readonly hasNewPipeline: boolean;
  /** The node of the first pod that would stop. Undefined if the upgrade changes where pods may run. */
  readonly nodeName: string | undefined;
}

/** How long a command waits for the trial's answer, in seconds. */
export const trialSeconds = 60;

export const validateContainer = 'validate';
const pipelineFile = '/etc/xerv-pipeline.yaml';

/**
 * XERV quotes a misplaced value, which may be a password. The script masks it, whether it is a
 * text or a number, before it reaches the pod's log and status.
 */
const validateScript = String.raw`output=$(NO_COLOR=1 xerv validate "$1" 2>&1)
code=$?
masked=$(printf %s "$output" | sed -E 's/(string|integer|floating point) [^a-z].*, expected/\1, expected/')
printf '%.2000s\n' "$masked" | tee /dev/termination-log
exit $code`;

/** A quota refuses a container that names no requests or limits. */
const resources = {
  requests: { cpu: '10m', memory: '32Mi' },
  limits: { cpu: '200m', memory: '64Mi' },
};

/** Returns the rules that choose a pod's node, apart from those about other pods. */
export function placementOf(spec: PodSpec): Readonly<Record<string, unknown>> {
  const nodeAffinity = getNode(spec, ['affinity', 'nodeAffinity']);
  return {
    nodeSelector: spec.nodeSelector,
    affinity: nodeAffinity && { nodeAffinity },
    tolerations: spec.tolerations,
  };
}

/** The pod copies only what decides whether a node can pull an image and start it. */
export function makeTrialPod(release: string, trial: Trial) {
  const { spec, nodeName, hasNewPipeline } = trial;
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name: `${release}-trial-${randomBytes(3).toString('hex')}`,
      labels: {
        ...trialLabels(release),
        'sidecar.istio.io/inject': 'false',
        'istio.io/dataplane-mode': 'none',
      },
      annotations: { 'linkerd.io/inject': 'disabled' },
    },
    spec: {
      // Even a pod with a nodeName needs tolerations: the node refuses it over a NoExecute taint.
      ...(nodeName ? { nodeName, tolerations: spec.tolerations } : placementOf(spec)),
      restartPolicy: 'Never',
      // The deadline ends the pod if the command is killed.
      activeDeadlineSeconds: 2 * trialSeconds,
      terminationGracePeriodSeconds: 1,
      serviceAccountName: spec.serviceAccountName,
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      imagePullSecrets: spec.imagePullSecrets,
      securityContext: spec.securityContext,
      runtimeClassName: spec.runtimeClassName,
      containers: makeContainers(trial),
      volumes: hasNewPipeline ? spec.volumes.filter(({ name }) => name === 'pipeline') : [],
    },
  };
}

function makeContainers({ spec, hasNewImage, hasNewProxyImage, hasNewPipeline }: Trial): object[] {
  const xerv = xervContainerOf(spec);
  const proxy = authContainerOf(spec);
  const containers: object[] = [];
  if (xerv && (hasNewImage || hasNewPipeline)) {
    // Raft's start script calls `xerv` by name. Other pods use the image's entry point.
    const command = xerv.command ? ['xerv'] : undefined;
    containers.push({ ...copyOf(xerv), name: xervContainer, command, args: ['--version'] });
  }
  if (xerv && hasNewPipeline)
    containers.push({
      ...copyOf(xerv),
      name: validateContainer,
      command: ['sh', '-c', validateScript, 'validate-pipeline', pipelineFile],
      volumeMounts: [
        { name: 'pipeline', mountPath: pipelineFile, subPath: 'pipeline.yaml', readOnly: true },
      ],
    });
  if (proxy && hasNewProxyImage)
    containers.push({ ...copyOf(proxy), name: authContainer, command: ['haproxy', '-v'] });
  return containers;
}

function copyOf({ image, imagePullPolicy, securityContext }: Container): object {
  // With this policy the pod's status says why a program did not start, so nobody needs its log.
  const terminationMessagePolicy = 'FallbackToLogsOnError';
  return { image, imagePullPolicy, securityContext, resources, terminationMessagePolicy };
}
