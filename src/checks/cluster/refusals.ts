import { asClause, counted } from '../../base/text.ts';
import { suggestedCommand } from '../../cli/own-command.ts';
import { originalMessage } from '../../cluster/api/api-result.ts';
import { groupOf } from '../../cluster/api/resources.ts';
import {
  explainRefusal,
  type RefusalReason,
  readConflicts,
  readRefusal,
} from '../../cluster/failures/refusal.ts';
import {
  idOf,
  inNamespace,
  type ObjectId,
  otherNamespaceOf,
  workloadId,
} from '../../cluster/objects/identity.ts';
import { workloadsOf } from '../../cluster/objects/manifest.ts';
import { ownerOf, toolOfManager, whereToEdit } from '../../cluster/objects/object-owner.ts';
import { describeDoubt } from '../../cluster/objects/owner.ts';
import { type CheckInput, takesValues } from '../../facts/check-input.ts';
import type { dryRun } from '../../facts/reads/change.ts';
import type { currentWorkload } from '../../facts/reads/workload.ts';
import type { ValueOf } from '../../facts/reads.ts';
import { cmd } from '../../shell/command.ts';
import { bundledServerIn } from '../../values/bundled-server.ts';
import { correctName } from '../../values/target-names.ts';
import { fail, fixText, orElse } from '../results.ts';
import {
  type Autoscaler,
  adviseRemoving,
  canLeaveTo,
  leaveReplicas,
  whyNotScalable,
} from '../scaling/external-autoscalers.ts';
import { deletesWhenScaled } from '../shared/scaling-down.ts';
import type { CheckResult, Remedy } from '../types.ts';
import { adviseOnImmutable, findExtraObject } from './extra-objects.ts';

/** The API server's answer to one object of the dry run. */
export type DryRunResult = ValueOf<typeof dryRun>[number];

/** Undefined if there is none, or if it could not be read. */
type LiveWorkload = ValueOf<typeof currentWorkload> | undefined;

/** Wording of the API server: a warning for a workload, a refusal for a pod. */
export const podSecurity = /would violate PodSecurity/;

export const isPodResult = ({ object }: DryRunResult) => object.startsWith('Pod/');

/** Whether every policy and webhook has accepted the object. The API server asks the quota last. */
export const passedAdmission = ({ outcome, reason }: DryRunResult): boolean =>
  outcome === 'accepted' || reason === 'quota' || reason === 'quota-scope';

export const countOf = ({ length }: readonly DryRunResult[]) => counted(length, 'object');

/** Reasons that concern the whole namespace. They are reported once, not for each object. */
const namespaceReasons = {
  forbidden: (objects: string, namespace: string) =>
    `You may not create or change ${objects} in namespace ${namespace}`,
  'namespace-missing': (objects: string, namespace: string) =>
    `Namespace ${namespace} does not exist, so the API server refuses ${objects}`,
  'namespace-terminating': (objects: string, namespace: string) =>
    `Namespace ${namespace} is being deleted, so the API server refuses ${objects}`,
};
export const isNamespaceReason = (reason: string) => Object.hasOwn(namespaceReasons, reason);

/** One result for each reason that concerns the whole namespace. */
export function describeNamespaceRefusals(
  refused: readonly DryRunResult[],
  namespace: string,
): readonly CheckResult[] {
  return Object.entries(namespaceReasons).flatMap(([reason, say]) => {
    const same = refused.filter((one) => one.reason === reason);
    if (same.length === 0) return [];
    return fail(`${say(countOf(same), namespace)}.`, {
      evidence: same.map(({ object, message }) => `${object}: ${message}`),
      remedies: [{ text: explainRefusal({ reason: reason as RefusalReason, names: [] }).next }],
    });
  });
}

export const isReplicaConflict = ({ reason, message }: DryRunResult): boolean =>
  reason === 'conflict' && /\.spec\.replicas\b/.test(message);

const whyNotForced =
  '--force-conflicts and --manual-changes overwrite leave a controller’s fields alone, because it would set them again.';

/** Explains why the API server refuses one object, if no value is known to cause it. */
export function describeRefusal(
  result: DryRunResult,
  input: CheckInput,
  live: LiveWorkload,
  scalers: readonly Autoscaler[],
): CheckResult {
  const { id, object, reason, message } = result;
  const refusal = readRefusal(originalMessage(result)) ?? {
    reason: reason as RefusalReason,
    names: [],
  };
  const {
    message: why,
    next: text,
    ...more
  } = explainRefusal(refusal, { ...input.target, takesValues: takesValues(input) });
  const groups = input.objects
    .filter((one) => idOf(one, input.target.namespace) === id)
    .map(({ apiVersion }) => groupOf(apiVersion));

  const [tool] = readConflicts(message).flatMap(({ manager }) => toolOfManager(manager) ?? []);
  const owner = ownerOf(
    ...workloadsOf(input.current?.running ?? []).map(({ object }) => object.metadata),
  );
  const ifGone = owner?.mayHaveGone && {
    text: `${describeDoubt(owner)} If it has, skip XV-905, and helm takes the fields back.`,
    flags: '--skip-check XV-905=gone',
  };
  const evidence =
    reason === 'conflict' && input.manualChanges === 'overwrite'
      ? [whyNotForced, message]
      : [message];
  // The tool would set the fields again, so no change of them here helps.
  if (reason === 'conflict' && tool)
    return fail(`${object}: ${tool.name} manages fields that this change would set.`, {
      evidence,
      remedies: [{ text: `Make the change ${whereToEdit(tool)}.` }, ...(ifGone ? [ifGone] : [])],
    });

  const scaler = isReplicaConflict(result) && scalers.find(({ target }) => target === object);
  if (scaler)
    return fail(
      `${scaler.kind} ${scaler.name} scales ${object}, so helm cannot set its replicas.`,
      {
        evidence,
        remedies: autoscalerRemedies(scaler, input),
      },
    );

  return fail(`${object}: ${asClause(why)}.`, {
    evidence,
    ...(reason === 'not-served' && { subjects: groups }),
    remedies: [
      ...(isReplicaConflict(result) ? replicaRemedies(id, input, live) : []),
      ...probeRemedies(message, input),
      { text, ...more },
    ],
  });
}

/** Explains the refusal if it is about an immutable field of an extra object. */
export function describeImmutableExtra(
  { id, reason, message, causes }: DryRunResult,
  input: CheckInput,
): CheckResult | undefined {
  const extra = reason === 'immutable' && findExtraObject(id, input);
  if (!extra) return undefined;

  // Kubernetes quotes the whole field, which for a Job is a page of JSON.
  const evidence = causes?.map(
    (cause) => `${cause.field}: ${cause.message.replace(/^Invalid value: .*\}: /s, '')}`,
  );
  return fail(
    `The change touches an immutable field of ${extra.kind} ${inNamespace(extra.metadata.name, otherNamespaceOf(extra, input.target.namespace))} in extraObjects.`,
    { evidence: evidence ?? [message], remedies: adviseOnImmutable(extra, input) },
  );
}

/** A policy may demand probes that the API key's proxy and the bundled servers lack by default. */
function probeRemedies(message: string, { values, effective }: CheckInput): Remedy[] {
  const lacksProbes =
    effective.probeEveryContainer === false && (values.auth.enabled || bundledServerIn(values));
  if (!lacksProbes || !/probe|liveness|readiness/i.test(message)) return [];
  return [
    {
      text: 'Give every container both probes.',
      changes: [{ path: ['probeEveryContainer'], value: true }],
    },
  ];
}

/** Agreeing on a number lasts only until the autoscaler acts again, so either it or helm must let go. */
function autoscalerRemedies(scaler: Autoscaler, input: CheckInput): Remedy[] {
  // The older chart of a revision may lack the value, but an upgrade brings it.
  if (input.isRollback && !whyNotScalable(input.values))
    return [
      { text: 'Upgrade to the earlier settings instead, and set externalAutoscaler to true.' },
    ];
  return canLeaveTo(scaler, input)
    ? [leaveReplicas]
    : [adviseRemoving(scaler, input.target.namespace, 'Remove that autoscaler')];
}

/** Someone else scaled the workload. If both set the same number, there is no conflict. */
function replicaRemedies(
  id: ObjectId,
  { values, target, current }: CheckInput,
  live: LiveWorkload,
): Remedy[] {
  if (!live || id !== workloadId(live, target.namespace)) return [];
  const { kind, name, replicas } = live;
  const keep: Remedy = {
    text: `Keep the current number of replicas: ${replicas}.`,
    changes: [{ path: ['replicaCount'], value: replicas }],
  };
  // XV-203 refuses more than one replica with the memory backend, and XV-205 two with raft.
  const { backend } = values.dispatch;
  const canKeep = backend === 'memory' ? replicas <= 1 : backend !== 'raft' || replicas !== 2;
  // No review comes before kubectl.
  if (values.replicaCount < replicas && deletesWhenScaled(current?.running ?? [])) return [keep];
  return [
    ...(canKeep ? [keep] : []),
    {
      ...fixText(canKeep, 'set it to the number in the values:'),
      command: cmd`kubectl -n ${target.namespace} scale ${kind.toLowerCase()}/${name} --replicas=${values.replicaCount}`,
    },
  ];
}

/** Whether the API server refuses a Service because the release's name begins with a digit. */
export const isForReleaseName = (
  { object, message }: DryRunResult,
  { target }: CheckInput,
): boolean =>
  /^\d/.test(target.release) &&
  object.startsWith(`Service/${target.release.slice(0, 40)}`) &&
  message.includes('DNS-1035');

/** One result for all Services that are named after the release. */
export function describeReleaseName(
  refused: readonly DryRunResult[],
  { target, live }: CheckInput,
): readonly CheckResult[] {
  if (refused.length === 0) return [];
  const release = correctName('release', target.release);
  const rename: Remedy = {
    ...orElse('keep the release name, and give its objects another one.'),
    changes: [{ path: ['fullnameOverride'], value: release }],
  };
  return [
    fail(
      `Release ${target.release} begins with a digit, but the names of its Services must begin with a letter.`,
      {
        evidence: refused.map(({ object }) => `${object}: the API server refuses the name`),
        // For a running release, another name would mean new, empty volumes.
        remedies: live
          ? [{ text: 'Keep the fullnameOverride that the release was installed with.' }]
          : [
              {
                text: 'Choose another release name.',
                command: suggestedCommand({ ...target, release }),
              },
              rename,
            ],
      },
    ),
  ];
}
