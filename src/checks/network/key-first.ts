import { isDeepStrictEqual } from 'node:util';
import { questionFlag } from '../../base/question-id.ts';
import { hookFlags, ownCommand, skipFlags } from '../../cli/own-command.ts';
import { labelQuery, paths } from '../../cluster/api/paths.ts';
import { findById, idOf } from '../../cluster/objects/identity.ts';
import { type ManifestObject, workloadsOf } from '../../cluster/objects/manifest.ts';
import { pod } from '../../cluster/objects/objects.ts';
import { listAt, mapAt, textAt } from '../../cluster/objects/rendered.ts';
import { releaseLabel, requiresApiKey } from '../../cluster/objects/xerv-workloads.ts';
import { hasApiKey, isWeaker, judgeProtection, runsXerv } from '../../facts/access/protection.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { unwrap } from '../../facts/reads.ts';
import { getNode, leaves } from '../../values/tree.ts';
import { setFlagsOf } from '../describe-remedy.ts';
import { fail, pass } from '../results.ts';
import { type Check, firstStep, type Remedy } from '../types.ts';

export const keyFirstCheck: Check = {
  id: 'XV-720',
  category: 'network',
  title: 'The pods ask for the API key before the API is exposed',
  why: 'A new or changed address leads to the running pods at once. They ask for no key until they are replaced, and a failed rollout leaves them running.',
  fix: 'Run upgrade --require-api-key first. Add or change the address in a second upgrade.',
  reads: 'the routes to the API, in the release and after the change; the running pods',
  anyChart: true,
  applies: (input) => hasApiKey(input.objects) && changedAddresses(input).length > 0,
  run: async (input, cluster) => {
    const { namespace, release } = input.target;
    const path = paths.pods(namespace) + labelQuery({ [releaseLabel]: release });
    const pods = await cluster.ask('the pods', async (api) => unwrap(await api.list(path, pod)));
    // The pods that the first step has replaced may still be stopping, but no Service leads to them.
    const hasOpenPod = pods
      .filter(({ metadata, status }) => status.phase === 'Running' && !metadata.deletionTimestamp)
      .some(({ spec }) => runsXerv(spec) && !requiresApiKey(spec));
    if (!hasOpenPod) return pass('No pod answers without it.');
    return fail('The running pods would answer outside callers without the API key.', {
      evidence: changedAddresses(input),
      remedies: [describeFirstStep(input)],
    });
  },
};

/** Lists the outside addresses that the change adds to a running release, changes or weakens. */
export function changedAddresses({ objects, current }: CheckInput): string[] {
  if (!current || workloadsOf(current.running).length === 0) return [];
  const { running, recorded, releaseNamespace: namespace } = current;
  const before = judgeProtection(running);
  return judgeProtection(objects)
    .filter((now) => {
      const { object, text } = now.exposure;
      const former = before.find(({ exposure }) => exposure.text === text);
      if (!former || isWeaker(now, former)) return true;
      // The live object has defaults and other tools' annotations, so only the record compares.
      const inRecord = findById(recorded, idOf(object, namespace), namespace) ?? object;
      // No annotation can make an address more open than one without any protection.
      const fieldsOf = (one: ManifestObject) => [
        former.level === 'open' || one.metadata.annotations,
        ...addressOf(one),
      ];
      return !isDeepStrictEqual(fieldsOf(object), fieldsOf(inRecord));
    })
    .map(({ exposure }) => exposure.text);
}

const addressFields = [
  ...['externalIPs', 'loadBalancerClass', 'loadBalancerSourceRanges'],
  ...['ingressClassName', 'hostnames', 'parentRefs', 'hosts', 'gateways'],
];

/** The fields that decide who reaches an object. A new chart may change others in the first step. */
const addressOf = (object: ManifestObject): unknown[] => [
  ...addressFields.map((field) => getNode(object, ['spec', field])),
  ...listAt(object, 'spec', 'rules').flatMap((rule) => textAt(rule, 'host') || []),
];

function describeFirstStep({ target, current, given, live, parentValues }: CheckInput): Remedy {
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
    [firstStep]: [{ path: ['auth', 'enabled'], value: true }, ...others],
  };
}
