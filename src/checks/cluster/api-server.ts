import { explainRefusal } from '../../cluster/failures/refusal.ts';
import { idOf, otherNamespaceOf } from '../../cluster/objects/identity.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import { type CheckInput, takesValues } from '../../facts/check-input.ts';
import { autoscalers } from '../../facts/reads/autoscalers.ts';
import { dryRun } from '../../facts/reads/change.ts';
import { quotas } from '../../facts/reads/quotas.ts';
import { currentWorkload } from '../../facts/reads/workload.ts';
import { awaitAll, type ClusterReader } from '../../facts/reads.ts';
import { unaskedProxies } from '../mesh/mesh-defaults.ts';
import { serviceNumbersCheck } from '../network/service-numbers.ts';
import { findPassingRefusals } from '../pods/passing-refusals.ts';
import { judgeDryRun } from '../pods/way-back.ts';
import { immutableFieldCheck } from '../release/immutable-fields.ts';
import { foreignObjectCheck } from '../release/ownership.ts';
import { fail, pass, skip, unknown, warn } from '../results.ts';
import { runCheck } from '../run.ts';
import { externalAutoscalers, scalesMain } from '../scaling/external-autoscalers.ts';
import { objectShortages, type Quota, shortageText } from '../shared/quotas.ts';
import type { Check, CheckResult } from '../types.ts';
import { namespaceCheck } from './namespace.ts';
import { permissionCheck } from './permissions.ts';
import {
  countOf,
  type DryRunResult,
  describeImmutableExtra,
  describeNamespaceRefusals,
  describeRefusal,
  describeReleaseName,
  isForReleaseName,
  isNamespaceReason,
  isPodResult,
  isReplicaConflict,
  podSecurity,
} from './refusals.ts';
import { describeRefusedValues } from './refused-values.ts';
import { describeOtherVersion } from './served-version.ts';
import { describeUnreadableObjects, withoutCutObjects } from './unreadable-objects.ts';

/** XV-103 and XV-104 report these refusals. */
const reportedElsewhere: ReadonlySet<string> = new Set(['pod-security', 'quota']);

/** Checks that report the same problem with better remedies, by the reason of the refusal. */
const checksForReason: Readonly<Record<string, readonly Check[]>> = {
  forbidden: [permissionCheck, namespaceCheck],
  immutable: [immutableFieldCheck],
  invalid: [immutableFieldCheck],
  conflict: [foreignObjectCheck],
  exists: [foreignObjectCheck],
  taken: [serviceNumbersCheck],
  'namespace-missing': [namespaceCheck],
  'namespace-terminating': [namespaceCheck],
};
/** Their results are about one object each; the others concern all. */
const aboutObjects: ReadonlySet<Check> = new Set([immutableFieldCheck, foreignObjectCheck]);

/** The API server's own answers to the rendered objects. */
export const apiServerChecks: readonly Check[] = [
  {
    id: 'XV-102',
    category: 'cluster',
    title: 'The API server accepts every object',
    why: 'Only the API server knows its webhooks, policies, limits and unknown fields. helm would hit them one object at a time, with half of the release already created. The check also fails if this program cannot read a workload, Service or PVC, because its safeguards need them.',
    fix: 'Correct the value that the result names. If a policy or webhook refuses it, ask its owner.',
    reads:
      'the API server’s answer to each rendered object and to a pod of each template, sent as a dry run; in a restart, only to the pods',
    anyChart: true,
    stopsHelm: true,
    mayRefuseKey: true,
    nextPod: {},
    applies: () => true,
    run: async (input, cluster) =>
      judgeDryRun(withoutCutObjects(await cluster.read(dryRun), input), input, cluster, (answers) =>
        checkDryRun(answers, input, cluster),
      ),
  },
  {
    id: 'XV-104',
    category: 'cluster',
    title: 'Every object fits the namespace’s quota',
    why: 'Anything that exceeds the quota is refused: helm stops halfway, or the pods never appear.',
    fix: 'Turn off what you do not need, or ask the namespace’s owner to raise the quota.',
    reads:
      'the API server’s answer to each rendered object and to a pod of each template; object count quotas, against everything to be created',
    anyChart: true,
    stopsHelm: true,
    mayRefuseKey: true,
    applies: () => true,
    run: async (input, cluster) => {
      const [results, room = []] = await awaitAll([
        cluster.read(dryRun, 'the quota'),
        cluster.ifKnown(quotas),
      ]);
      const passing = await findPassingRefusals(
        results.filter(isQuotaRefusal),
        room,
        input,
        cluster,
      );
      return judgeDryRun(results, input, cluster, (answers) =>
        judgeQuota(
          answers.filter((answer) => !passing.includes(answer)),
          room,
          input,
        ),
      );
    },
  },
];

async function checkDryRun(
  results: readonly DryRunResult[],
  input: CheckInput,
  cluster: ClusterReader,
): Promise<readonly CheckResult[]> {
  const { target } = input;
  const isReportedElsewhere = async ({ object, reason }: DryRunResult): Promise<boolean> => {
    if (reportedElsewhere.has(reason)) return true;
    // A restart runs none of the other checks.
    if (input.isRestart) return false;
    const found = (checksForReason[reason] ?? []).map(async (check) =>
      (await runCheck(check, input, cluster)).some(
        ({ status, subjects: objects }) =>
          status === 'fail' && (!aboutObjects.has(check) || objects?.includes(object)),
      ),
    );
    return (await Promise.all(found)).includes(true);
  };

  const refusals = await Promise.all(
    results
      .filter(({ outcome }) => outcome === 'refused')
      .map(async (one) => ({ one, isReported: await isReportedElsewhere(one) })),
  );
  const refused = refusals.flatMap(({ one, isReported }) => (isReported ? [] : [one]));
  const reported = refusals.flatMap(({ one, isReported }) =>
    isReported && !isPodResult(one) ? [one] : [],
  );

  // This user need not be allowed to create pods: their controller creates them. But a restart sends nothing else.
  const unclear = results.filter(
    (one) =>
      one.outcome === 'unknown' &&
      (input.isRestart ||
        !isPodResult(one) ||
        ['policy', 'admission', 'too-early', 'failed'].includes(one.reason)),
  );
  const warned = results.flatMap(({ object, warnings }) =>
    warnings.filter((text) => !podSecurity.test(text)).map((text) => `${object}: ${text}`),
  );

  const live = input.live && (await cluster.hint(currentWorkload));
  const scalers = refused.some(isReplicaConflict)
    ? externalAutoscalers((await cluster.hint(autoscalers)) ?? [], input).filter((one) =>
        scalesMain(one, input.objects),
      )
    : [];
  const misnamed = refused.filter((one) => isForReleaseName(one, input));
  const byValue = describeRefusedValues(
    refused.filter(
      (one) =>
        !isNamespaceReason(one.reason) &&
        !misnamed.includes(one) &&
        !describeImmutableExtra(one, input),
    ),
    input,
    refused.some(isPodResult) && (await unaskedProxies(input.values, cluster)).length > 0,
  );
  const checkResults = [
    ...describeReleaseName(misnamed, input),
    ...refused.flatMap((one) => describeImmutableExtra(one, input) ?? []),
    ...byValue.results,
    ...byValue.others.map(
      (one) => describeOtherVersion(one, input) ?? describeRefusal(one, input, live, scalers),
    ),
    ...describeNamespaceRefusals(refused, target.namespace),
    ...describeUnreadableObjects(results, input),
    ...unclear.map(describeUnclear),
    ...(warned.length > 0
      ? [warn('The API server warns about some objects.', { evidence: [...new Set(warned)] })]
      : []),
  ];
  if (checkResults.length > 0) return checkResults;

  if (reported.length > 0)
    return [
      skip(`The API server refuses ${countOf(reported)}; see the other checks for the cause.`, {
        evidence: reported.map(({ message }) => message),
      }),
    ];
  return [summarise(results)];
}

function summarise(results: readonly DryRunResult[]): CheckResult {
  const count = (outcome: DryRunResult['outcome']) =>
    results.filter((one) => one.outcome === outcome).length;
  const elsewhere = results.some((one) => one.elsewhere);
  if (count('skipped') > 0)
    return skip(
      `The namespace does not exist yet: ${count('skipped')} of ${results.length} objects could not be checked elsewhere.`,
    );
  return pass(
    elsewhere
      ? 'The API server accepts every object’s fields; the quota, permissions and policies of a namespace that does not exist yet cannot be checked.'
      : 'The API server accepts every object.',
  );
}

const otherAccount = 'its ServiceAccount does not exist yet, and it is refused with a substitute';
const unknownReasons: Readonly<Record<string, string>> = {
  policy: otherAccount,
  admission: otherAccount,
  'too-early': 'it depends on another object of the release, which a dry run does not apply',
  'no-dry-run': 'it goes through a webhook that does not support dry runs',
  timeout: 'the API server did not answer in time',
  forbidden: 'you may not create pods, so it was not tried',
};

function describeUnclear(result: DryRunResult): CheckResult {
  const { object, reason, message } = result;
  const why = unknownReasons[reason] ?? 'the API server gave no clear answer';
  // A review shows no evidence of an unknown result, and helm would not repeat the refusal of a pod.
  const quote = isPodResult(result) && reason === 'failed' ? `: “${message}”` : '';
  return unknown(`${object}: ${why}${quote}.`, { evidence: [message] });
}

/** New Secrets that are not in the chart: helm's next release record, and ours for URLs with a password. */
const futureSecrets = ({ plannedSecrets = [] }: CheckInput): ManifestObject[] =>
  [
    'sh.helm.release.v1',
    ...plannedSecrets.flatMap(({ name, exists }) => (exists ? [] : [name])),
  ].map((name) => ({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name, labels: {}, annotations: {} },
  }));

const isQuotaRefusal = ({ reason, outcome }: DryRunResult): boolean =>
  reason === 'quota' && outcome === 'refused';

function judgeQuota(
  results: readonly DryRunResult[],
  quotas: readonly Quota[],
  input: CheckInput,
): CheckResult {
  const {
    objects,
    target: { namespace },
  } = input;
  const refused = results.filter(isQuotaRefusal);
  if (refused.length > 0)
    return fail(
      `The quota of namespace ${namespace} is too small, or requires resources to be set.`,
      {
        evidence: refused.map(({ object, message }) => `${object}: ${message}`),
        remedies: [
          {
            text: explainRefusal(
              { reason: 'quota', names: [] },
              { takesValues: takesValues(input) },
            ).next,
          },
        ],
      },
    );

  if (results.some(({ elsewhere }) => elsewhere))
    return skip(`Namespace ${namespace} does not exist yet, so it has no quota.`);

  // The dry run judged each object alone; together they may exceed the quota. Existing objects
  // already count as used.
  const created = new Set(results.filter(({ isNew }) => isNew).map(({ id }) => id));
  const added = objects.filter(
    (object) => created.has(idOf(object, namespace)) && !otherNamespaceOf(object, namespace),
  );
  const secrets = futureSecrets(input);
  const short = objectShortages(quotas, [...added, ...secrets]);
  const isOnlySecrets =
    short.length > 0 &&
    short.every(({ resource }) => ['secrets', 'count/secrets'].includes(resource));
  if (isOnlySecrets && input.live) {
    const { next: text, ...more } = explainRefusal(
      { reason: 'record-quota', names: [input.target.release] },
      input.target,
    );
    return fail(`The quota of namespace ${namespace} has no room for helm’s next record.`, {
      evidence: short.map(shortageText),
      remedies: [{ text, ...more }],
    });
  }

  if (short.length > 0)
    return fail(`The quota of namespace ${namespace} has no room for everything to be created.`, {
      evidence: short.map(shortageText),
      remedies: [
        { text: 'Drop what you do not need, or ask the namespace’s owner to raise the quota.' },
      ],
    });

  const untried = results.filter(
    (one) => !isPodResult(one) && (one.outcome === 'unknown' || one.reason === 'forbidden'),
  );
  if (quotas.length > 0 && untried.length > 0)
    return unknown(`The API server did not try ${countOf(untried)} against the quota.`, {
      evidence: untried.map(({ object, message }) => `${object}: ${message}`),
    });
  return pass('No object exceeds the quota.');
}
