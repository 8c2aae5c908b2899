import { setTimeout as sleep } from 'node:timers/promises';
import type { Tools } from '../../scripts/tools.mjs';
import { runCommand } from './run-command.ts';

/** What it takes to run kubectl as an administrator. */
interface Access {
  readonly tools: Pick<Tools, 'kubectl'>;
  readonly kubeconfigs: { readonly admin: string };
}

/** On a namespace, this label binds the policy. As an annotation, it names the label that pods need. */
const marker = 'test.xerv.io/demands-label';
const demandedLabel = `namespaceObject.metadata.annotations['${marker}']`;
const policyName = 'demand-label';

const policy = [
  {
    kind: 'ValidatingAdmissionPolicy',
    spec: {
      matchConstraints: {
        resourceRules: [
          { apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] },
        ],
      },
      validations: [
        {
          expression: `has(object.metadata.labels) && ${demandedLabel} in object.metadata.labels`,
          messageExpression: `'every pod needs the label ' + ${demandedLabel}`,
        },
      ],
    },
  },
  {
    kind: 'ValidatingAdmissionPolicyBinding',
    spec: {
      policyName,
      validationActions: ['Deny'],
      matchResources: { namespaceSelector: { matchLabels: { [marker]: 'true' } } },
    },
  },
].map((object) => ({
  apiVersion: 'admissionregistration.k8s.io/v1',
  metadata: { name: policyName },
  ...object,
}));

/** The key's proxy is at the minimum, and Raft at the maximum. The trial's small resources are too small. */
const containerLimits = {
  type: 'Container',
  min: { cpu: '25m', memory: '32Mi' },
  max: { cpu: '2', memory: '4Gi' },
  maxLimitRequestRatio: { cpu: '20', memory: '16' },
  default: { cpu: '500m', memory: '256Mi' },
  defaultRequest: { cpu: '50m', memory: '64Mi' },
};

const quota = {
  pods: '30',
  'requests.cpu': '10',
  'requests.memory': '20Gi',
  'limits.cpu': '40',
  'limits.memory': '80Gi',
};

/** What a container of the user's needs under restricted Pod Security, beside the chart's settings for the pod. */
export const restrictedContext = {
  allowPrivilegeEscalation: false,
  capabilities: { drop: ['ALL'] },
};

/** Only the policy refuses this pod. */
const unlabelledPod = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'unlabelled' },
  spec: {
    securityContext: { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } },
    containers: [{ name: 'main', image: 'main', securityContext: restrictedContext }],
  },
};

/**
 * Gives a namespace a company's rules: restricted Pod Security, a LimitRange, a quota, and a policy
 * that demands a label. Creates the namespace if it is missing, and returns once the rules hold.
 * @param label what every pod needs; the chart sets the default, so that a preset alone is admitted
 */
export async function makeStrict(
  { tools, kubeconfigs: { admin } }: Access,
  namespace: string,
  label = 'app.kubernetes.io/name',
): Promise<void> {
  const kubectl = (line: string, input?: object) =>
    runCommand(tools.kubectl, ['--kubeconfig', admin, '-n', namespace, ...line.split(' ')], {
      input: JSON.stringify(input) ?? '',
    });
  const succeed = async (line: string, input?: object) => {
    const { code, stderr } = await kubectl(line, input);
    if (code !== 0) throw new Error(stderr);
  };
  const metadata = { name: 'strict' };
  const items = [
    ...policy,
    {
      apiVersion: 'v1',
      kind: 'Namespace',
      metadata: {
        name: namespace,
        labels: { 'pod-security.kubernetes.io/enforce': 'restricted', [marker]: 'true' },
        annotations: { [marker]: label },
      },
    },
    { apiVersion: 'v1', kind: 'LimitRange', metadata, spec: { limits: [containerLimits] } },
    { apiVersion: 'v1', kind: 'ResourceQuota', metadata, spec: { hard: quota } },
  ];
  await succeed('apply --server-side --validate=false -f -', {
    apiVersion: 'v1',
    kind: 'List',
    items,
  });
  // A quota refuses every pod until its controller has counted.
  await succeed('wait quota/strict --for=jsonpath={.status.used.pods} --timeout=2m');
  // The API server loads a new policy in the background.
  for (const end = Date.now() + 60_000; ; await sleep(200)) {
    const dryRun = 'create --dry-run=server --validate=false -f -';
    const { stdout, stderr } = await kubectl(dryRun, unlabelledPod);
    if (stderr.includes(`every pod needs the label ${label}`)) return;
    if (Date.now() > end) throw new Error(`The policy does not hold: ${stdout}${stderr}`);
  }
}
