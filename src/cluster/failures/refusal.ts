import { type Command, cmd } from '../../shell/command.ts';
import { redact } from '../../values/redact.ts';
import { type ApiFailure, originalMessage } from '../api/api-result.ts';

/** The release that the refused change belongs to, if known. */
interface ReleaseContext {
  readonly namespace?: string;
  /** False for a rollback or restart. */
  readonly takesValues?: boolean;
}

interface Rule {
  /** Kubernetes' message. Its groups are names: of the object, the webhook, the policy or the quota. */
  readonly pattern: RegExp;
  /** What happened, one sentence. Any name may be missing. */
  readonly message: (names: readonly string[], context: ReleaseContext) => string;
  /** What to do next. */
  readonly next: string;
  /** Replaces `next` and `command` for a command that takes no values. */
  readonly withoutValues?: string;
  /** Replaces `next` and `withoutValues` if the names allow better advice. */
  readonly exactly?: (names: readonly string[]) => string | undefined;
  /** A command that shows more; it lacks the flags that choose the cluster. */
  readonly command?: (names: readonly string[], context: ReleaseContext) => Command;
}

const inNamespace = ({ namespace }: ReleaseContext) => (namespace ? ['-n', namespace] : []);
const quotaMessage = (quota = '') => `Quota${quota && ` ${quota}`} has too little room.`;
const changeOrAsk = 'Change what the message names, or ask a cluster admin for an exemption.';
const askForExemption = 'Ask a cluster admin for an exemption.';
const otherRevision = 'Choose another revision, or upgrade with corrected values.';

/**
 * Why the API server refuses a request, and what to do about it. If two patterns match at the same
 * place, the first counts. helm and kubectl print the messages after a prefix of their own.
 * Sources, all in Kubernetes: apimachinery's api/errors, apiserver's
 * admission/plugin/webhook/errors, admission/plugin/resourcequota,
 * admission/plugin/policy/validating, admission/plugin/namespace/lifecycle, util/managedfields;
 * plugin/pkg/admission/{limitranger,priority,serviceaccount} and k8s.io/pod-security-admission/admission.
 */
const refusals = {
  'no-dry-run': {
    pattern: /admission webhook "([^"]+)" does not support dry run/,
    message: ([webhook]) => `The admission webhook ${webhook} does not support dry runs.`,
    next: 'Ask a cluster admin about it.',
  },
  admission: {
    pattern: /admission webhook "([^"]+)" denied the request/,
    message: ([webhook]) =>
      `${webhook ? `The admission webhook ${webhook}` : 'An admission plugin'} refused the request.`,
    next: changeOrAsk,
    withoutValues: askForExemption,
  },
  'webhook-down': {
    pattern:
      /failed calling webhook "([^"]+)"(?:.*?(deadline exceeded|Client\.Timeout|i\/o timeout|timed out|no route to host))?/,
    message: ([webhook]) =>
      `The admission webhook ${webhook} does not answer, and the cluster requires it.`,
    next: 'Run this again once its pods are ready, or ask a cluster admin about it.',
    withoutValues: 'Ask a cluster admin to get its pods running again.',
    // A Service without ready pods refuses a call at once.
    exactly: ([, silence]) =>
      silence &&
      'If its pods are ready, the network is the likely cause. Ask a cluster admin whether a firewall or a NetworkPolicy blocks the API server’s calls to them.',
  },
  /** Transient: the same request can succeed a moment later. */
  busy: {
    // The last: a new quota whose usage Kubernetes has not counted yet.
    pattern:
      /Operation cannot be fulfilled on ([\w.-]+) "([^"]*)"|etcdserver: (?:leader changed|request timed out|too many requests)|is forbidden: status unknown for quota/,
    message: ([kind, name]) =>
      kind
        ? `Something else changed ${kind} ${name} at the same moment.`
        : 'The API server was busy.',
    next: 'Nothing is wrong with your values: run this again.',
  },
  'first-record-quota': {
    pattern:
      /"sh\.helm\.release\.v1\.[^"]+\.v1" is forbidden: (?:exceeded|failed) quota: ([^,\s:]+)/,
    message: ([quota]) => quotaMessage(quota),
    next: 'helm records the release in a Secret. Delete Secrets that nothing uses, or have the quota raised. This lists them:',
    command: (_, context) => cmd`kubectl ${inNamespace(context)} get secrets`,
  },
  'record-quota': {
    pattern:
      /"sh\.helm\.release\.v1\.([^"]+)\.v\d+" is forbidden: (?:exceeded|failed) quota: ([^,\s:]+)/,
    message: ([, quota]) => quotaMessage(quota),
    next: 'helm keeps a Secret for each of the last ten revisions. Delete the oldest, or have the quota raised. This lists them:',
    command: ([release], context) =>
      cmd`kubectl ${inNamespace(context)} get secrets -l owner=helm,name=${release} --sort-by=.metadata.creationTimestamp`,
  },
  /** GKE limits the system's priority classes in this way. The server answers with status 500. */
  'quota-scope': {
    pattern: /(?:is forbidden: )?insufficient quota to match these scopes: \[\{(\w+)/,
    message: ([scope]) =>
      `Pods with ${scope === 'PriorityClass' ? 'this priorityClassName' : `the scope ${scope}`} need a ResourceQuota that covers them.`,
    next: 'Add a ResourceQuota with the quoted scope to the namespace or to extraObjects, or change the value behind that scope.',
    withoutValues: 'Ask the namespace’s owner for a ResourceQuota with the quoted scope.',
  },
  quota: {
    pattern:
      /is forbidden: (?:exceeded|failed|insufficient) quota(?:: ([^,\s:]+))?(?:: (must specify))?/,
    message: ([quota, lacksResources]) =>
      lacksResources
        ? `Quota ${quota} requires requests or limits that the pods do not set.`
        : quotaMessage(quota),
    next: 'Ask for less (resources, storage.size, replicaCount), set the requests and limits that the quota requires, or have it raised.',
    withoutValues:
      'Ask the namespace’s owner to raise the quota, or to fill in what it requires with a LimitRange.',
    command: (_, context) => cmd`kubectl ${inNamespace(context)} describe resourcequota`,
  },
  'pod-security': {
    pattern: /is forbidden: violates PodSecurity "([^"]+)"/,
    message: ([level]) => `The namespace enforces Pod Security ${level}, which the pods violate.`,
    next: 'Change the values that the message names (podSecurityContext, securityContext, extraVolumes), or use another namespace.',
    withoutValues: 'Ask the namespace’s owner for another level.',
  },
  policy: {
    pattern: /is forbidden: ValidatingAdmissionPolicy '([^']+)'/,
    message: ([policy]) => `The cluster policy ${policy} refused the request.`,
    next: changeOrAsk,
    withoutValues: askForExemption,
  },
  'limit-range': {
    pattern: /is forbidden: \[?(?:(?:max|min)imum \S+ usage per|\S+ max limit to request ratio)/,
    message: () => 'The resources violate a LimitRange of the namespace.',
    next: 'Set resources (or storage.size) within its limits, or ask the namespace’s owner to change it.',
    withoutValues: 'Ask the namespace’s owner to change the LimitRange.',
  },
  'class-missing': {
    pattern: /no (PriorityClass) with name (\S+) was found|(RuntimeClass) "([^"]+)" not found/,
    message: ([kind, name]) => `There is no ${kind} ${name}.`,
    next: 'Choose one that exists; this lists them:',
    withoutValues: 'Ask a cluster admin to create it again.',
    command: ([kind = '']) => cmd`kubectl get ${kind.toLowerCase()}`,
  },
  'account-missing': {
    pattern: /serviceaccount "([^"]+)" not found/,
    message: ([name]) => `There is no service account ${name}.`,
    next: 'Create it, or let the chart do so (serviceAccount.create: true).',
    withoutValues: 'Create it again.',
  },
  'namespace-terminating': {
    pattern: /(?:in namespace (\S+) )?because it is being terminated/,
    message: ([named = ''], { namespace = named }) =>
      `The namespace${namespace && ` ${namespace}`} is being deleted.`,
    next: 'Wait until it is gone, or choose another one.',
  },
  forbidden: {
    pattern: /is forbidden: (User "[^"]*" cannot .+)/,
    message: ([who]) => `You have no permission to do that: ${who}.`,
    next: 'Ask a cluster admin to grant it, or act as someone else with --as or --context.',
  },
  'unknown-field': {
    pattern: /strict decoding error|field not declared in schema/,
    message: () => 'The cluster does not know one of the fields.',
    next: 'Correct or remove the value behind it, or install a version of the add-on or of Kubernetes that has the field.',
    withoutValues: otherRevision,
  },
  taken: {
    pattern: /(?:\w+ "[^"]*" is invalid: .*)?provided (port|IP) is already allocated/s,
    message: ([what]) =>
      `Another Service has the same ${what === 'IP' ? 'cluster address' : 'node port'}.`,
    next: 'Choose a free one, or leave it unset so that Kubernetes picks one.',
  },
  immutable: {
    pattern:
      /(?:[\w.-]+ "[^"]*" is invalid: .*)?(?:updates to \w+ spec for fields other than|field is immutable|may not change once set|is immutable)/s,
    message: () => 'The change touches an immutable field.',
    next: 'Set that value back to the live one. Or rename the object if it is in extraObjects. For the chart’s own objects, you can uninstall, which keeps the PVCs with their class and access mode, and install again.',
  },
  'record-too-large': {
    pattern: /Secret "sh\.helm\.release\.v1\.[^"]+" is invalid: /,
    message: () => 'helm’s record of the release is too large: a Secret holds 1 MiB.',
    next: 'Take large texts out of the values, such as extraObjects, and apply those objects with kubectl.',
  },
  invalid: {
    pattern: /(\w+)[\w.-]* "([^"]*)" is invalid: |error validating data: /,
    message: ([kind, name]) => `A field${kind ? ` of ${kind} ${name}` : ''} is invalid.`,
    next: 'Correct the value behind the field that is named above.',
    withoutValues: otherRevision,
  },
  conflict: {
    pattern: /(?:applying object (\S+) .*?)?Apply failed with \d+ conflicts?/s,
    message: ([object]) =>
      `Something else manages fields ${object ? `of ${object} ` : ''}that this change would set.`,
    next: 'Have the other manager release them, or set them to the live values.',
  },
  exists: {
    pattern: /(\w+) "([^"]+)" in namespace "([^"]*)" exists and cannot be imported/,
    message: ([kind, name, namespace]) =>
      kind
        ? `${kind} ${name}${namespace ? ` in namespace ${namespace}` : ''} exists and belongs to something else.`
        : 'An object of that name already exists.',
    next: 'Choose another name for the release (or fullnameOverride), or remove that object if it is not needed.',
  },
  'not-served': {
    pattern: /no matches for kind "([^"]+)" in version "([^"]+)"/,
    message: ([kind, version]) =>
      `The cluster does not know ${kind ? `${kind} (${version})` : 'this kind of object'}.`,
    next: 'Install the add-on that provides it, or turn off what needs it in the values.',
    withoutValues: 'Install the add-on that provides it, or choose another revision.',
  },
  'namespace-missing': {
    pattern: /namespaces "([^"]+)" not found/,
    message: ([namespace]) => `The namespace ${namespace} does not exist.`,
    next: 'Ask a cluster admin to create it, or choose an existing one.',
  },
} satisfies Readonly<Record<string, Rule>>;

export type RefusalReason = keyof typeof refusals;

interface Refusal {
  readonly reason: RefusalReason;
  /** Names from the message; may be empty. */
  readonly names: readonly string[];
}

/**
 * Finds the reason of a refusal in the server's message. If several match, the first in the text
 * counts, because a webhook or policy may quote another message.
 * @returns undefined for an unknown message
 */
export function readRefusal(text: string): Refusal | undefined {
  let first: (Refusal & { readonly index: number }) | undefined;
  for (const [reason, { pattern }] of Object.entries(refusals) as [RefusalReason, Rule][]) {
    const match = pattern.exec(text);
    if (!match || (first && first.index <= match.index)) continue;
    first = { reason, index: match.index, names: match.slice(1).filter((name) => name) };
  }
  return first && { reason: first.reason, names: first.names };
}

/** Finds the reason of a refusal in the API's answer: by reason and causes, then by message. */
export function refusalOf(failure: ApiFailure): Refusal | undefined {
  const { reason, causes = [] } = failure;
  const has = (cause: string) => causes.some((one) => one.reason === cause);
  if (has('FieldManagerConflict')) return { reason: 'conflict', names: [] };
  if (has('NamespaceTerminating')) return { reason: 'namespace-terminating', names: [] };
  if (reason === 'AlreadyExists') return { reason: 'exists', names: [] };
  if (reason === 'TooManyRequests') return { reason: 'busy', names: [] };
  return readRefusal(originalMessage(failure));
}

/** Explains to the user why the API server refused: what happened, what to do next, and a command for it. */
export function explainRefusal(
  { reason, names }: Refusal,
  context: ReleaseContext = {},
): { message: string; next: string; command?: Command } {
  const { message: describe, next, command, withoutValues, exactly }: Rule = refusals[reason];
  const message = redact(describe(names, context));
  const exact = exactly?.(names);
  if (exact) return { message, next: exact };
  if (context.takesValues === false && withoutValues) return { message, next: withoutValues };
  return { message, next, ...(command && { command: command(names, context) }) };
}

interface FieldConflict {
  readonly manager: string;
  readonly fields: readonly string[];
}

/** A conflict reads like this: `conflict with "kubectl-set" using apps/v1: .spec.replicas`. */
export function readConflicts(message: string): FieldConflict[] {
  const [, ...conflicts] = message.split(/conflicts? with (?=")/);
  return conflicts.map((conflict) => ({
    manager: /^"([^"]*)"/.exec(conflict)?.[1] ?? '',
    fields: conflict.match(/(?<=\s)\.\S+/g) ?? [],
  }));
}
