import { groupOf, pluralOf } from '../../cluster/api/resources.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { matchesRule, webhooks } from '../../facts/reads/webhooks.ts';
import type { ClusterReader, ValueOf } from '../../facts/reads.ts';
import { cmd, inTurn } from '../../shell/command.ts';
import { getNode } from '../../values/tree.ts';
import { unlessAdmitted } from '../pods/admitted-pods.ts';
import { judgePredictions } from '../pods/way-back.ts';
import { fail, orIf, pass, unknown, warn } from '../results.ts';
import type { Check, CheckResult } from '../types.ts';

type Webhook = ValueOf<typeof webhooks>[number];

const noneBlocks = 'No webhook blocks the release.';

/** Admission webhooks that must answer before the API server accepts our objects. */
export const webhookChecks: readonly Check[] = [
  {
    id: 'XV-107',
    category: 'cluster',
    title: 'Every required webhook can answer',
    why: 'The API server calls admission webhooks before it accepts an object. One with failurePolicy Fail and no backend blocks everything: helm stops, or the workload gets no pods.',
    fix: 'Get the webhook’s pods running again. If its program was removed, delete its webhook configuration.',
    reads:
      'mutating and validating webhook configurations that match the rendered objects, and the endpoints of their Services',
    anyChart: true,
    applies: () => true,
    run: checkWebhooks,
    nextPod: { run: unlessAdmitted(checkWebhooks, noneBlocks) },
  },
];

async function checkWebhooks(
  input: CheckInput,
  cluster: ClusterReader,
): Promise<CheckResult | readonly CheckResult[]> {
  const { objects, target } = input;
  const required = (await cluster.read(webhooks)).filter(
    (webhook) =>
      webhook.failurePolicy === 'Fail' &&
      webhook.matchesNamespace !== false &&
      appliesTo(webhook, objects),
  );
  const results = required.flatMap((webhook) => judgeWebhook(webhook, target.namespace));
  if (results.length === 0) return pass(noneBlocks);

  // helm does not create the workloads' pods, so a webhook for those alone cannot stop it.
  const stopsHelm = required.some(
    (webhook) => webhook.reachable === false && isCalledFor(webhook, objects.map(resourceOf)),
  );
  return stopsHelm ? results : judgePredictions(results, input, cluster);
}

function judgeWebhook(webhook: Webhook, namespace: string): CheckResult[] {
  const { configuration, name, mutating, service, reachable, caBundle, matchesNamespace } = webhook;
  const kind = mutating ? 'MutatingWebhookConfiguration' : 'ValidatingWebhookConfiguration';
  const evidence = [`${kind} ${configuration}: webhook ${name}, failurePolicy Fail`];
  const isService = !/^https?:/.test(service);
  // For a webhook at a URL, the dry run shows whether it answers.
  if (!isService || (reachable === true && caBundle)) return [];

  if (reachable === null)
    return [
      unknown(`Could not see whether webhook ${name} has a backend.`, {
        evidence: [...evidence, `Service ${service}`],
      }),
    ];
  if (reachable === true)
    return [
      warn(`Webhook ${name} has no caBundle, so the API server cannot trust its answer.`, {
        evidence,
        remedies: [
          {
            text: 'See whether the controller that should set it is running.',
            command: describe(kind, configuration),
          },
        ],
      }),
    ];
  if (matchesNamespace === null)
    return [
      unknown(`Webhook ${name} has no backend; could not see whether it applies here.`, {
        evidence: [...evidence, `Service ${service}: no ready endpoint`],
      }),
    ];

  const [space, serviceName] = service.split('/');
  return [
    fail(`Webhook ${name}, which must admit these objects, has no backend.`, {
      evidence: [
        ...evidence,
        `Service ${service}: no ready endpoint`,
        `called for ${webhook.resources.join(', ')} in namespace ${namespace}`,
      ],
      remedies: [
        {
          text: 'See why its pods are not running.',
          command: inTurn(
            cmd`kubectl -n ${space} get endpointslices -l kubernetes.io/service-name=${serviceName}`,
            cmd`kubectl -n ${space} get pods`,
          ),
        },
        webhook.keptBy
          ? orIf(`its program was removed, remove it from the Git repository of ${webhook.keptBy}.`)
          : // No command: its pods may be down for a moment, and it may guard the whole cluster.
            orIf(
              `its program was removed, ask a cluster admin to delete ${kind} ${configuration}.`,
            ),
      ],
    }),
  ];
}

const describe = (kind: string, name: string) =>
  cmd`kubectl describe ${kind.toLowerCase()} ${name}`;

/** Whether the API server calls the webhook for one of our objects, or for their pods. */
function appliesTo(webhook: Webhook, objects: CheckInput['objects']): boolean {
  if (objects.length === 0) return webhook.objectSelector === '';
  return isCalledFor(webhook, [...objects.map(resourceOf), ...objects.flatMap(podResourceOf)]);
}

const isCalledFor = (
  { resources, objectSelector }: Webhook,
  admitted: readonly AdmittedResource[],
): boolean =>
  admitted.some(
    ({ resource, labels }) =>
      resources.some((one) => matchesRule(one, resource)) &&
      matchesSelector(objectSelector, labels),
  );

interface AdmittedResource {
  /** `group/plural`. */
  readonly resource: string;
  readonly labels: Readonly<Record<string, string>>;
}

const resourceOf = ({ apiVersion, kind, metadata }: ManifestObject): AdmittedResource => ({
  resource: `${groupOf(apiVersion)}/${pluralOf(kind)}`,
  labels: metadata.labels,
});

function podResourceOf(object: ManifestObject): AdmittedResource[] {
  const labels = getNode(object, ['spec', 'template', 'metadata', 'labels']);
  return labels ? [{ resource: '/pods', labels: labels as Readonly<Record<string, string>> }] : [];
}

/**
 * Whether labels match a selector in kubectl's format: `app=x,tier in (a,b),!old`. An empty
 * selector matches everything. An expression that is not understood counts as a match, so that no
 * webhook is missed.
 */
function matchesSelector(text: string, labels: Readonly<Record<string, string>>): boolean {
  return split(text).every((expression) => {
    const set = /^(\S+) (in|notin) \(([^)]*)\)$/.exec(expression);
    if (set) {
      const [, key = '', operator, list = ''] = set;
      const value = labels[key];
      const isIn = value !== undefined && list.split(',').includes(value);
      return operator === 'in' ? isIn : !isIn;
    }
    if (expression.startsWith('!')) return labels[expression.slice(1)] === undefined;
    const equals = /^([^=]+)=(.*)$/.exec(expression);
    return equals ? labels[equals[1] ?? ''] === equals[2] : labels[expression] !== undefined;
  });
}

/** Splits at commas outside brackets. */
const split = (text: string): string[] => (text === '' ? [] : text.split(/,(?![^(]*\))/));
