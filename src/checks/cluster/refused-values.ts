import { asClause, joinWithAnd } from '../../base/text.ts';
import { explainRefusal, readRefusal } from '../../cluster/failures/refusal.ts';
import { type RefusedField, refusedFields } from '../../cluster/failures/refused-fields.ts';
import { findById, idOf } from '../../cluster/objects/identity.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import { listAt } from '../../cluster/objects/rendered.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { templatePodOf } from '../../facts/reads/change.ts';
import { hostName } from '../../questions/parse.ts';
import { addressIn } from '../../questions/pasted-url.ts';
import { findChangedValues } from '../../values/changed-values.ts';
import { chartDefaults } from '../../values/chart-values.ts';
import { isInSecurityContext } from '../../values/dropping-nulls.ts';
import { userValues } from '../../values/layers.ts';
import { locateValue, nameValue } from '../../values/name-value.ts';
import { printPath, summarisePaths, upToList } from '../../values/path.ts';
import { getNode, hasNode, isList, leaves, type Path, type Tree } from '../../values/tree.ts';
import { fail, orElse } from '../results.ts';
import { findValue } from '../shared/find-value.ts';
import type { CheckResult, Remedy, ValueChange } from '../types.ts';
import { explainExceededLimit } from './exceeded-limit.ts';
import { type DryRunResult, isPodResult } from './refusals.ts';

interface RefusedValue extends RefusedField {
  readonly result: DryRunResult;
  readonly path: Path;
}

interface RefusalDetails {
  readonly why?: string;
  readonly remedies?: readonly Remedy[];
  /** The part of the API server's words to show. By default, all of them. */
  readonly quote?: string;
}

/**
 * Reports each refused value once, although a workload, its pod and its containers may all have it.
 * @param injectsByDefault whether the namespace adds a proxy that the pods do not ask for
 * @returns the results, and the refusals that no value explains in full
 */
export function describeRefusedValues(
  refused: readonly DryRunResult[],
  input: CheckInput,
  injectsByDefault: boolean,
) {
  const traced = refused.map((result) => ({ result, ...trace(result, input, injectsByDefault) }));
  const values = new Map<string, RefusedValue>();
  const others: DryRunResult[] = [];
  const ambiguous: DryRunResult[] = [];
  for (const { result, object, found, isComplete, isAmbiguous } of traced) {
    const repeatsWorkload =
      isPodResult(result) &&
      isAboutFields(result) &&
      traced.some((one) => one.object === object && !isPodResult(one.result) && one.isComplete);
    if (!isComplete && !repeatsWorkload) (isAmbiguous ? ambiguous : others).push(result);
    // Only the pod's answer lists every unknown field.
    for (const one of found.filter(({ isUnknown }) => isUnknown || !repeatsWorkload))
      values.getOrInsert(printPath(one.path), one);
  }
  const results = [...values.values()].map((one) => describeValue(one, input));
  return { results: [...results, ...ambiguous.map(describeAmbiguous)], others };
}

const isAboutFields = ({ reason }: DryRunResult) =>
  reason === 'invalid' || reason === 'unknown-field';

function trace(result: DryRunResult, input: CheckInput, injectsByDefault: boolean) {
  const { namespace } = input.target;
  const itself = findById(input.objects, result.id, namespace);
  const object =
    itself ??
    input.objects.find(
      (one) =>
        result.id === idOf(templatePodOf(one.metadata), namespace) &&
        getNode(one, ['spec', 'template', 'spec']),
    );
  if (!object || !input.layers) return { object, found: [], isComplete: false };
  const above = itself ? [] : template;
  const sent = getNode(object, above) as Tree;
  const fields = refusedFields(result, sent);

  // The API server validates a pod after its webhooks, which may put their containers before ours.
  const ofContainers = above === template && result.causes ? fields.filter(reliesOnIndex) : [];
  const isAmbiguous = ofContainers.length > 0 && (injectsByDefault || asksForInjection(sent));
  const doubtful = ofContainers.filter((one) => isAmbiguous || isOfOtherContainer(sent, one));

  const found = fields.flatMap((one): RefusedValue[] => {
    const path = findValue(object, [...above, ...one.field], input);
    return path && !doubtful.includes(one) && !clashesWithLivePort(object, one)
      ? [{ ...one, result, path: findItem(input.given, path, getNode(sent, one.field)) }]
      : [];
  });
  const isComplete = found.length > 0 && found.length === fields.length;
  return { object, found, isComplete, isAmbiguous };
}

const template = ['spec', 'template'];

/** If the chart has copied a text from a list, as it does with the hosts of a TLS entry, finds it there. */
function findItem(given: Tree, path: Path, refused: unknown): Path {
  const list = getNode(given, path);
  const items = isList(list) ? [...leaves(list, path)] : [];
  return items.find(({ node }) => node === refused)?.path ?? path;
}

/** The API server validates a Service with its live ports merged in, so its index may mean none of ours. */
function clashesWithLivePort(object: ManifestObject, { said }: RefusedField): boolean {
  const [, key] = /^spec\.ports\[\d+\]\.(\w+): Duplicate value/.exec(said) ?? [];
  if (object.kind !== 'Service' || !key) return false;
  const rendered = listAt(object, 'spec', 'ports').flatMap((port) => getNode(port, [key]) ?? []);
  return new Set(rendered).size === rendered.length;
}

/** Whether only the API server's index says which container has the field. */
const reliesOnIndex = ({ field, exceeded }: RefusedField): boolean =>
  !exceeded && /containers$/i.test(String(field[1]));

/** Istio, Linkerd, Vault and others take the request from a key that ends with `inject`. */
function asksForInjection(pod: Tree): boolean {
  return ['labels', 'annotations']
    .flatMap((part) => Object.entries(getNode(pod, ['metadata', part]) ?? {}))
    .some(
      ([key, value]) => /inject(?:ion)?$/.test(key) && value !== 'false' && value !== 'disabled',
    );
}

/** A webhook that nobody has asked for shows only in a quote that our container lacks. */
function isOfOtherContainer(pod: Tree, { field, said }: RefusedField): boolean {
  const [quoted = '"'] = /"[^"]*"/.exec(said) ?? [];
  return !JSON.stringify(getNode(pod, field.slice(0, 3)) ?? '').includes(quoted);
}

function describeAmbiguous({ object, message }: DryRunResult): CheckResult {
  return fail(
    `The API server refuses a container of ${object}. A webhook may have added that container, or changed its index.`,
    {
      evidence: [message],
      remedies: [
        {
          text: 'Correct the quoted setting: in the values of your containers, or in those for the webhook, such as serviceMesh and podAnnotations.',
        },
      ],
    },
  );
}

function describeValue(refused: RefusedValue, input: CheckInput): CheckResult {
  const { result, path, said, exceeded } = refused;
  const details: RefusalDetails = exceeded
    ? explainExceededLimit(path, exceeded, input)
    : (explainHost(refused, input) ?? explainValue(refused, input));
  const { why, remedies, quote = said } = details;
  const name = (one: Path) => nameValue(locateValue(one, input.layers ?? []));
  const changes = isAboutFields(result) && !exceeded ? changesBehind(path, input).map(name) : [];
  const noun = changes.length > 1 ? 'changes' : 'change';
  const [start, advice] =
    changes.length > 0
      ? [
          `With the ${noun} to ${joinWithAnd(changes)}, the`,
          `Correct the ${noun}, or adjust the refused value.`,
        ]
      : ['The', 'Correct that value.'];
  return fail(`${start} API server refuses ${name(path)}${why ? `: ${why}` : ''}.`, {
    evidence: [`${result.object}: ${quote}`],
    remedies: remedies ?? [{ text: advice }],
  });
}

/** Finds the user's changes if the refused value is not among them. Its neighbours come first. */
function changesBehind(path: Path, { live, given, layers = [] }: CheckInput): Path[] {
  const before = live ?? userValues(layers.filter(({ origin }) => origin.kind === 'preset'));
  const changed = findChangedValues(before, given);
  if (changed.has(path)) return [];
  const distance = ([key]: Path) => Number(key !== path[0]);
  return summarisePaths(changed.paths).sort((one, other) => distance(one) - distance(other));
}

/** Explains a URL or an IP address in the place of a host name. */
function explainHost(
  { path, said }: RefusedValue,
  { given, values }: CheckInput,
): RefusalDetails | undefined {
  const value = getNode(given, path);
  const isHost = /\.(?:host|(?:hosts|hostnames)\[\d+\]): /.test(said);
  if (!isHost || typeof value !== 'string') return undefined;
  const { host } = addressIn(value) ?? { host: value };
  // Any part of a URL but its host may be a password.
  const quote = host === value ? said : said.replace(/: ".*/s, '');

  if (path[1] === 'hosts' && /^\d+(?:\.\d+){3}$/.test(host)) {
    const isInMap = path.at(-1) === 'host';
    const anyHost =
      !isInMap && values.ingress.hosts.length === 1
        ? { path: upToList(path), value: [] }
        : { path, value: isInMap ? '' : {} };
    return {
      why: 'an IP address cannot be the host of an Ingress',
      quote,
      remedies: [
        {
          text: 'Use a name that nip.io resolves to that address.',
          changes: [{ path, value: `${host}.nip.io` }],
        },
        {
          ...orElse('set no host, so that the Ingress answers at any address.'),
          changes: [anyHost],
        },
      ],
    };
  }

  if (host === value) return undefined;
  if (!hostName.test(host)) return { quote };
  const remedies = [{ text: 'Give only its host.', changes: [{ path, value: host }] }];
  return { why: 'it is a URL', quote, remedies };
}

/** The keys that only one of the two security contexts has. */
const securityKeys = {
  podSecurityContext:
    /^(?:fsGroup(?:ChangePolicy)?|supplementalGroups(?:Policy)?|sysctls|seLinuxChangePolicy)$/,
  securityContext:
    /^(?:allowPrivilegeEscalation|capabilities|privileged|procMount|readOnlyRootFilesystem)$/,
};

function explainValue(
  { result, path, field, said, isUnknown }: RefusedValue,
  { given, target }: CheckInput,
): RefusalDetails {
  const value = getNode(given, path);
  // The wizard removes a value with null, which stays in a list item or in a map of the user's.
  const isDropped = isInSecurityContext(path) || hasNode(chartDefaults, path);
  const canRemove = value !== undefined && isDropped && upToList(path).length === path.length;
  const removal = (...before: ValueChange[]) =>
    canRemove && { changes: [...before, { path, value: undefined }] };
  const key = String(path.at(-1));

  if (isUnknown) {
    const [home] = Object.entries(securityKeys).find(([, keys]) => keys.test(key)) ?? [];
    const isInOther = home && field.at(-2) === 'securityContext' && path.at(-2) !== home;
    if (!isInOther || path[0] === 'extraObjects')
      return {
        why: 'the cluster knows no such field',
        remedies: [{ text: 'Remove the key, unless it is only misspelt.', ...removal() }],
      };
    return {
      why: `${key} is a setting of ${home === 'securityContext' ? 'a container, not of the pod' : 'the pod, not of a container'}`,
      remedies: [{ text: `Move it to ${home}.${key}.`, ...removal({ path: [home, key], value }) }],
    };
  }

  if (/volumeMounts\[\d+\]\.name: Not found/.test(said) && path[0] !== 'extraObjects')
    return {
      why: 'the pod has no valid volume of that name',
      remedies: [{ text: 'Add the volume to extraVolumes, or correct the name.' }],
    };

  const refusal = isAboutFields(result) ? undefined : readRefusal(result.message);
  if (!refusal) return {};
  const { message, next: text, ...more } = explainRefusal(refusal, target);
  const leaveOut = ['class-missing', 'quota-scope'].includes(refusal.reason) && removal();
  return {
    why: asClause(message),
    remedies: [
      { text, ...more },
      ...(leaveOut ? [{ ...orElse('leave the value out.'), ...leaveOut }] : []),
    ],
  };
}
