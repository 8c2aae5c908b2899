/** What other people do to a cluster. Each function may run twice, and waits until its change is in force. */
import type { Tree } from '../../../src/values/tree.ts';
import { deployment, podRule, webhookObject } from '../add-ons.ts';
import { eventually } from '../cluster.ts';
import { apply } from '../pods.ts';
import { addQuota, poolLabel } from '../verdicts/room.ts';
import { listPods, observe, untilSettled } from './observe.ts';
import type { Stage } from './stage.ts';

const admission = 'admissionregistration.k8s.io/v1';

export const create = ({ cluster, namespace }: Stage, ...objects: readonly object[]) =>
  apply(cluster, namespace, ...objects);

export const remove = ({ kubectl }: Stage, ...objects: string[]) =>
  kubectl('delete', ...objects, '--ignore-not-found', '--wait=false');

const onlyHere = ({ namespace }: Stage) => ({
  matchLabels: { 'kubernetes.io/metadata.name': namespace },
});

/** Admission works from caches. This waits until it refuses a copy of a running pod. */
export async function untilRefused(stage: Stage, reason: RegExp): Promise<void> {
  const [pod] = await listPods(stage);
  const body = { metadata: { name: 'copy', labels: pod?.metadata.labels }, spec: pod?.spec };
  const path = `/api/v1/namespaces/${stage.namespace}/pods?dryRun=All`;
  await eventually(async () => {
    const { message = 'The pod is still admitted.' } = (
      await stage.client.send('POST', path, { body })
    ).body;
    if (!reason.test(message)) throw new Error(message);
    return true;
  });
}

export const setQuota = ({ client, namespace }: Stage, hard: Tree) =>
  addQuota(client, namespace, hard);

export const limitMemory = (stage: Stage, memory: string) =>
  create(stage, {
    apiVersion: 'v1',
    kind: 'LimitRange',
    metadata: { name: 'team' },
    spec: { limits: [{ type: 'Container', max: { memory } }] },
  });

export const labelNamespace = ({ kubectl, namespace }: Stage, label: string) =>
  kubectl('label', 'namespace', namespace, label, '--overwrite');

export const restrictPods = (stage: Stage) =>
  labelNamespace(stage, 'pod-security.kubernetes.io/enforce=restricted');

export const taintNodes = ({ kubectl, nodes }: Stage, taint: string) =>
  kubectl('taint', 'nodes', nodes, taint, '--overwrite');

export const labelNodes = ({ kubectl, nodes }: Stage, label: string) =>
  kubectl('label', 'nodes', nodes, label, '--overwrite');

export async function cordonFirstPodsNode(stage: Stage): Promise<void> {
  await stage.kubectl('uncordon', stage.nodes);
  const [pod] = await listPods(stage);
  await stage.kubectl('cordon', pod?.spec.nodeName ?? '');
}

/** Starts a pod of the default priority on the row's only node. It may be preempted, and then waits. */
export async function occupyNode(stage: Stage, cpu: number): Promise<void> {
  const { namespace, kubectl } = stage;
  const containers = [{ name: 'main', image: 'batch:1', resources: { requests: { cpu } } }];
  const batch = deployment({ namespace, name: 'batch', image: '', containers });
  Object.assign(batch.spec.template.spec, { nodeSelector: { [poolLabel]: namespace } });
  await create(stage, batch);
  await kubectl('rollout', 'status', 'deployment/batch', '--timeout=120s');
}

/** @returns the values that use it */
export async function addPriorityClass({ kubectl, namespace }: Stage): Promise<Tree> {
  await kubectl('create', 'priorityclass', namespace, '--value=1000');
  return { priorityClassName: namespace };
}

/** @returns the values that use it */
export async function addRuntimeClass(stage: Stage): Promise<Tree> {
  const metadata = { name: stage.namespace };
  await create(stage, {
    apiVersion: 'node.k8s.io/v1',
    kind: 'RuntimeClass',
    metadata,
    handler: 'runsc',
  });
  return { runtimeClassName: stage.namespace };
}

export const addSecret = ({ kubectl }: Stage, name: string, key: string) =>
  kubectl('create', 'secret', 'generic', name, `--from-literal=${key}=${'k'.repeat(48)}`);

/** The simulated nodes read this Secret when they start a container, unlike most others. */
export async function addApiKey(stage: Stage): Promise<Tree> {
  await addSecret(stage, 'mine', 'api-key');
  return { auth: { enabled: true, existingSecret: 'mine' } };
}

/** Adds a ValidatingAdmissionPolicy that wants the label `team` on every pod. */
export function requireLabel(stage: Stage, action: 'Deny' | 'Warn'): Promise<void> {
  const metadata = { name: stage.namespace };
  const validation = { expression: "'team' in object.metadata.labels", message: 'Name your team.' };
  return create(
    stage,
    {
      apiVersion: admission,
      kind: 'ValidatingAdmissionPolicy',
      metadata,
      spec: {
        matchConstraints: { resourceRules: [podRule], namespaceSelector: onlyHere(stage) },
        validations: [validation],
      },
    },
    {
      apiVersion: admission,
      kind: 'ValidatingAdmissionPolicyBinding',
      metadata,
      spec: { policyName: metadata.name, validationActions: [action] },
    },
  );
}

/** Adds a webhook for pods whose Service does not exist. */
export function leaveWebhook(stage: Stage, failurePolicy: 'Fail' | 'Ignore'): Promise<void> {
  const { namespace } = stage;
  return create(
    stage,
    webhookObject('Validating', {
      name: namespace,
      clientConfig: { service: { namespace, name: 'policy' } },
      namespaceSelector: onlyHere(stage),
      failurePolicy,
    }),
  );
}

export const editTemplate = ({ kubectl }: Stage, workload: string, template: Tree) =>
  kubectl('patch', workload, '--patch', JSON.stringify({ spec: { template } }));

export const patchSpec = ({ kubectl }: Stage, object: string, spec: Tree) =>
  kubectl('patch', object, '--type=merge', '--patch', JSON.stringify({ spec }));

/** Changes a field of the main Service's first port. */
export function editPort({ kubectl }: Stage, field: string, value: number) {
  const patch = [{ op: 'replace', path: `/spec/ports/0/${field}`, value }];
  return kubectl('patch', 'service/xerv', '--type=json', '--patch', JSON.stringify(patch));
}

export async function scale(stage: Stage, workload: string, replicas: number): Promise<void> {
  await stage.kubectl('scale', workload, `--replicas=${replicas}`);
  await untilSettled(stage);
}

/** Writes replicas as the controller of that name does. */
export async function scaleAs(stage: Stage, manager: string, replicas: number): Promise<void> {
  const flags = ['--subresource=scale', `--field-manager=${manager}`];
  await stage.kubectl(
    'patch',
    'deployment/xerv',
    ...flags,
    '-p',
    JSON.stringify({ spec: { replicas } }),
  );
  await untilSettled(stage);
}

export async function setEnv(stage: Stage, variable: string): Promise<void> {
  await stage.kubectl('set', 'env', 'deployment/xerv', '--containers=xerv', variable);
  await untilSettled(stage);
}

/** Runs the program as the row's user. @throws if it fails */
export async function runOwn({ run }: Stage, ...args: string[]): Promise<void> {
  const { code, stdout, stderr } = await run([...args, '--yes']);
  if (code !== 0) throw new Error(`${args.join(' ')} exited with ${code}: ${stdout}${stderr}`);
}

/** Follows "When a PVC is being deleted" in docs/volumes.md. @throws if XERV ends on other volumes */
export async function moveToNewClaims(stage: Stage, workload: string): Promise<void> {
  const { kubectl } = stage;
  const { ready, volumes } = await observe(stage);
  await scale(stage, workload, 0);
  await kubectl('wait', 'pvc', '--all', '--for=delete', '--timeout=120s');
  await kubectl('patch', 'pv', ...volumes, '--patch=spec: {claimRef: {uid: null}}');
  await kubectl('scale', workload, `--replicas=${ready.length}`);
  await runOwn(stage, 'upgrade', '--reuse-values');
  const now = await observe(stage);
  if (now.volumes.join() !== volumes.join())
    throw new Error(`XERV moved from ${volumes} to ${now.volumes}.`);
}
