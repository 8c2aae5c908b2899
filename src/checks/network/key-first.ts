import { isDeepStrictEqual } from 'node:util';
import { questionFlag } from '../../base/question-id.ts';
import { hookFlags, ownCommand, skipFlags } from '../../cli/own-command.ts';
import { labelQuery, paths } from '../../cluster/api/paths.ts';
import { findById, idOf } from '../../cluster/objects/identity.ts';
import { type ManifestObject, workloadsOf } from '../../cluster/objects/manifest.ts';
import { conditionOf, pod } from '../../cluster/objects/objects.ts';
import { listAt, mapAt, textAt } from '../../cluster/objects/rendered.ts';
import { releaseLabel, requiresApiKey } from '../../cluster/objects/xerv-workloads.ts';
import {
  hasApiKey,
  isWeaker,
  judgeProtection,
  type Protection,
  runsXerv,
} from '../../facts/access/protection.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { unwrap } from '../../facts/reads.ts';
import { containsRange } from '../../values/address-ranges.ts';
import { getNode, leaves } from '../../values/tree.ts';
import { setFlagsOf } from '../describe-remedy.ts';
import { fail, pass } from '../results.ts';
import type { Check, Remedy } from '../types.ts';

export const keyFirstCheck: Check = {
  id: 'XV-720',
  category: 'network',
  title: 'The pods ask for the API key before the API is exposed',
  why: 'A new address or a wider allow-list leads to the running pods at once. They ask for no key until they are replaced, and a failed rollout leaves them running.',
  fix: 'Run upgrade --require-api-key first. Add the address or widen the list in a second upgrade.',
  reads: 'the routes to the API, in the release and after the change; the running pods',
  anyChart: true,
  applies: (input) => hasApiKey(input.objects) && changedAddresses(input).length > 0,
  run: async (input, cluster) => {
    const { namespace, release } = input.target;
    const path = paths.pods(namespace) + labelQuery({ [releaseLabel]: release });
    const pods = await cluster.ask('the pods', async (api) => unwrap(await api.list(path, pod)));
    // The pods that the first step has replaced may still be stopping, but no Service leads to them.
    const own = pods.filter(({ metadata, spec }) => runsXerv(spec) && !metadata.deletionTimestamp);
    if (!own.some(({ spec, status }) => status.phase === 'Running' && !requiresApiKey(spec)))
      return pass('No pod answers without it.');

    // An evicted pod stays behind, and says nothing about the values.
    const hasUnreadyPod = own.some(
      ({ status }) =>
        ['Pending', 'Running'].includes(status.phase) && !conditionOf(status, 'Ready', 'True'),
    );
    return fail('The running pods would answer outside callers without the API key.', {
      evidence: changedAddresses(input),
      remedies: [describeFirstStep(input, hasUnreadyPod)],
    });
  },
};

/** Lists the outside addresses that the change adds to a running release, or opens to more callers. */
export function changedAddresses({ objects, current }: CheckInput): string[] {
  if (!current || workloadsOf(current.running).length === 0) return [];
  const { running, recorded, releaseNamespace: namespace } = current;
  const before = judgeProtection(running);
  return judgeProtection(objects)
    .filter((now) => {
      const { object, text } = now.exposure;
      const former = before.find(({ exposure }) => exposure.text === text);
      if (!former || isWeaker(now, former)) return true;
      if (widensAllowList(object, former)) return true;

      // The live object has defaults and other tools' annotations, so only the record compares.
      const inRecord = findById(recorded, idOf(object, namespace), namespace) ?? object;
      // No annotation can make an address more open than one without any protection.
      const mayLoseGuard =
        former.level !== 'open' &&
        !isDeepStrictEqual(object.metadata.annotations, inRecord.metadata.annotations);
      return mayLoseGuard || addsAddress(object, inRecord);
    })
    .map(({ exposure }) => exposure.text);
}

const allowListOf = (object: ManifestObject): string[] =>
  listAt(object, 'spec', 'loadBalancerSourceRanges').map((range) => String(range).trim());

function widensAllowList(object: ManifestObject, former: Protection): boolean {
  const [now, before] = [allowListOf(object), allowListOf(former.exposure.object)];
  // A first list overrules the annotation with source ranges, which may have been narrower.
  if (before.length === 0) return now.length > 0 && former.level !== 'open';
  const isKnown = (range: string) => before.some((outer) => containsRange(outer, range));
  return now.length === 0 || !now.every(isKnown);
}

function addsAddress(object: ManifestObject, former: ManifestObject): boolean {
  const before = addressesOf(former);
  return addressesOf(object).some((one) => !before.some((old) => isDeepStrictEqual(one, old)));
}

/** The entries that decide who reaches an object. A new chart may change other fields in the first step. */
function addressesOf(object: ManifestObject): unknown[] {
  const entriesOf = (field: string) => listAt(object, 'spec', field).map((one) => [field, one]);
  const hostnames = entriesOf('hostnames');
  return [
    ...['loadBalancerClass', 'ingressClassName'].map((field) => [
      field,
      textAt(object, 'spec', field),
    ]),
    ...['externalIPs', 'parentRefs', 'hosts', 'gateways'].flatMap(entriesOf),
    // A route without host names serves them all, and so does an Ingress rule without a host.
    ...(hostnames.length > 0 ? hostnames : [['hostnames', '']]),
    ...listAt(object, 'spec', 'rules').map((rule) => ['host', textAt(rule, 'host')]),
  ];
}

/** @param hasUnreadyPod whether a pod shows that the live values may not work */
function describeFirstStep(input: CheckInput, hasUnreadyPod: boolean): Remedy {
  const { target, current, record, given, live, parentValues } = input;
  // The commands below keep the live values, so they would repeat a failure that this change may repair.
  if (hasUnreadyPod || record?.status === 'failed')
    return { text: 'Deploy this change without that address first, then repeat it.' };
  if (hasApiKey(current?.running ?? []))
    return {
      text: 'Replace those pods first, then repeat this change.',
      command: ownCommand(target, 'restart'),
    };
  if (!live || parentValues)
    return { text: 'Deploy the key without that address first, then repeat this change.' };

  // The step is a part of the typed change, so it keeps that consent.
  const { flags } = target.typed?.() ?? {};
  const hasConsent = !flags?.has('dry-run') && (flags?.has('yes') || flags?.has('confirm'));
  const consent = hasConsent ? ['--yes'] : [];
  // Without the user's Secret, the first step would generate a key that the second one replaces.
  const others = [...leaves(mapAt(given, 'auth'))]
    .map(({ path }) => ['auth', ...path])
    .map((path) => ({ path, value: getNode(given, path) }))
    .filter(
      ({ path, value }) => path[1] !== 'enabled' && !isDeepStrictEqual(getNode(live, path), value),
    );
  const args = [
    ...others.flatMap(setFlagsOf),
    ...skipFlags(target),
    ...hookFlags(target),
    ...consent,
  ];
  return {
    text: 'Add only the key first, then repeat this change.',
    command: ownCommand(target, 'upgrade', questionFlag('require-api-key'), ...args),
    firstStep: [{ path: ['auth', 'enabled'], value: true }, ...others],
  };
}
