import { asClause } from '../../../base/text.ts';
import { advise, ownCommand } from '../../../cli/own-command.ts';
import {
  explainRefusal,
  type RefusalReason,
  readRefusal,
} from '../../../cluster/failures/refusal.ts';
import { conditionOf, type Workload } from '../../../cluster/objects/objects.ts';
import { kubectlCommand, onCluster } from '../../../shell/cluster-commands.ts';
import { cmd } from '../../../shell/command.ts';
import {
  isObserved,
  lacksPods,
  podControllerOf,
  readyNewPods,
  type WorkloadSnapshot,
} from '../snapshot.ts';
import {
  type CauseContext,
  eventsOf,
  eventTime,
  oneLine,
  type PossibleCause,
  quoteEvent,
} from './possible-cause.ts';

/** Refusals that no other pod or controller resolves. */
const permanentReasons: readonly RefusalReason[] = ['pod-security', 'limit-range'];

/** A controller doubles its wait after each refusal, up to 1,000 seconds. */
const backOffNote =
  'This refusal may be out of date, because Kubernetes waits up to 17 minutes before it tries again.';

/** Finds deleted workloads, and pods that the API server refuses to create. */
export function findControllerCauses(
  workload: WorkloadSnapshot,
  context: CauseContext,
): PossibleCause[] {
  const { live, kind, name } = workload;
  if (!live) return [findGone(workload, context)];
  if (!isObserved(live)) return [];
  const controller = podControllerOf(workload);
  if (!controller || !lacksPods(workload)) return [];

  // Events stay for an hour: skip those of earlier revisions.
  const since = specificationTime(live);
  const events = eventsOf(context.snapshot, controller.metadata, /^FailedCreate$/).filter(
    (event) => eventTime(event) >= since,
  );
  // The Deployment's own condition may come from the ReplicaSet that this change leaves.
  const failure = conditionOf(controller.status, 'ReplicaFailure', 'True');
  const newest = events.at(-1);
  const said = newest?.message ?? failure?.message;
  if (!said) return [];

  const refusal = readRefusal(said);
  const { message, next, command } = refusal
    ? explainRefusal(refusal, context.target)
    : {
        message: 'See the message below.',
        next: 'See what the server reports:',
        command: cmd`kubectl -n ${context.target.namespace} describe ${kind.toLowerCase()} ${name}`,
      };
  const isTrouble = refusal?.reason === 'webhook-down' || refusal?.reason === 'busy';
  // A full quota may admit the same pod later, but a quota also refuses pods that lack resources.
  const mayPass = isTrouble || (refusal?.reason === 'quota' && said.includes('exceeded quota'));
  const advice = [
    ...(mayPass && readyNewPods(workload).length > 0 ? [backOffNote] : []),
    next,
    ...(command ? [onCluster(context.target, command)] : []),
  ];

  return [
    {
      key: `${live.metadata.uid}/refused`,
      group: `refused ${name}`,
      settles: refusal && permanentReasons.includes(refusal.reason) ? 'now' : 'refused',
      isTrouble,
      queuesIn: mayPass ? workload : undefined,
      diagnosis: {
        cause: 'pods-refused',
        object: `${kind} ${name}`,
        message: `the cluster refuses pods of ${name}: ${asClause(message)}`,
        evidence: [newest ? quoteEvent(newest) : oneLine(said)],
        next: advice.join('\n'),
      },
    },
  ];
}

/** The workload may never have existed: after a failed pre-install hook, helm applies nothing. */
function findGone({ kind, name }: WorkloadSnapshot, { target }: CauseContext): PossibleCause {
  return {
    key: `${kind}/${name}/gone`,
    group: `gone ${name}`,
    settles: 'gone',
    diagnosis: {
      cause: 'gone',
      object: `${kind} ${name}`,
      message: `${kind} ${name} is missing`,
      evidence: [`${kind} ${name}: not found in namespace ${target.namespace}`],
      next: `Check whether the namespace still exists: ${kubectlCommand(target, 'get', 'namespace', target.namespace)}\n${advise('If so, create it from the live values', ownCommand(target, 'upgrade'))}`,
    },
  };
}

/** When the specification last changed, by the server's clock; 0 if unknown. */
export function specificationTime({ metadata }: Pick<Workload, 'metadata'>): number {
  const times = metadata.managedFields
    .filter(({ subresource }) => !subresource)
    .map(({ time }) => (time ? Date.parse(time) : 0));
  // Event times have no fractions of a second.
  return Math.max(0, ...times) - 1000;
}
