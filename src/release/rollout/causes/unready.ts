import { joinWithAnd } from '../../../base/text.ts';
import { advise, ownCommand } from '../../../cli/own-command.ts';
import { conditionOf, type Pod } from '../../../cluster/objects/objects.ts';
import { kubectlCommand } from '../../../shell/cluster-commands.ts';
import { nameContainer } from '../name-container.ts';
import { containerField } from '../pod-fields.ts';
import {
  awaitedInitContainer,
  containersOf,
  describePod,
  findClosedGates,
  findUnboundClaims,
} from '../pod-state.ts';
import type { Snapshot } from '../snapshot.ts';
import { findClaimCauses } from './claim.ts';
import {
  type CauseContext,
  containerFlag,
  type Explanation,
  eventsOfContainer,
  evidenceWithLog,
  logOf,
  oneLine,
  type PossibleCause,
  quoteEvent,
} from './possible-cause.ts';
import { pullCause } from './pull.ts';

/**
 * The last resort for a pod that is not ready, if no other cause explains why. The pod may only be slow,
 * so this cause never ends a rollout early.
 */
export function findUnreadyCauses(pod: Pod, context: CauseContext): PossibleCause[] {
  const { snapshot } = context;
  const claims = findUnboundClaims(pod, snapshot.claims);
  if (claims.some((claim) => findClaimCauses(claim, context).length > 0)) return [];
  return [pullCause(pod, snapshot) ?? unreadyCause(pod, context)];
}

function unreadyCause(pod: Pod, context: CauseContext): PossibleCause {
  const gates = findClosedGates(pod);
  if (gates.length > 0) return closedGateCause(pod, gates, context);

  const { snapshot } = context;
  const { name, uid } = pod.metadata;
  const container = findAwaitedContainer(pod, snapshot);
  const subject = container ? nameContainer(pod, container, snapshot) : name;
  const { why, next, fields, isSymptom, isBlameless } = container
    ? explainContainer(pod, container, context)
    : explainWholePod(pod, context);

  // Without a container to suspect, any log may hold the reason.
  const logs = containersOf(pod)
    .filter((status) => !container || status.name === container)
    .flatMap((status) => logOf(snapshot, pod, status.name));
  const lastProbes = container ? failedProbes(pod, container, snapshot).slice(-2) : [];

  return {
    key: `${uid}/unready`,
    group: `unready ${container} ${why}`,
    settles: 'never',
    suspect: { pod, container, fields, isBlameless, ...(isSymptom && { isSymptom }) },
    diagnosis: {
      cause: 'not-ready',
      object: `Pod ${name}`,
      message: `${subject} ${why}`,
      ...evidenceWithLog(lastProbes.map(quoteEvent), logs),
      next,
    },
  };
}

/** The load balancers of AWS and GKE add such a gate, and open it once their own health check passes. */
function closedGateCause(
  pod: Pod,
  gates: readonly string[],
  { target }: CauseContext,
): PossibleCause {
  const { name, uid } = pod.metadata;
  const quote = (gate: string) => {
    const { status, reason, message } = conditionOf(pod.status, gate) ?? {};
    // GKE leaves the status of a closed gate empty.
    const said = [status && `condition ${status}`, reason, message].filter(Boolean).join(': ');
    return oneLine(said) || 'no controller has set the gate’s condition';
  };
  const subject = gates.length === 1 ? `gate ${gates[0]} is` : `gates ${joinWithAnd(gates)} are`;
  return {
    key: `${uid}/unready`,
    group: `closed ${subject}`,
    settles: 'never',
    suspect: { pod, fields: [] },
    diagnosis: {
      cause: 'not-ready',
      object: `Pod ${name}`,
      message: `${name} is not ready: its readiness ${subject} closed`,
      evidence: gates.map(quote),
      next: [
        'Its containers are ready. Check the controller behind the gate, such as a load balancer and its health check.',
        `See the pod’s conditions: ${kubectlCommand(target, 'describe', 'pod', name)}`,
      ].join('\n'),
    },
  };
}

/** Names the container that the pod waits for: one whose probe fails, or else an unfinished init container. */
function findAwaitedContainer(pod: Pod, snapshot: Snapshot): string | undefined {
  const failing = containersOf(pod)
    .filter(({ ready, state }) => !ready && state.running)
    .find(({ name }) => failedProbes(pod, name, snapshot).length > 0);
  return (failing ?? awaitedInitContainer(pod))?.name;
}

/** The kubelet reports a failed probe as an event, such as "Readiness probe failed: …". */
const failedProbes = (pod: Pod, container: string, snapshot: Snapshot) =>
  eventsOfContainer(snapshot, pod, container, /^Unhealthy$/);

function explainContainer(
  pod: Pod,
  container: string,
  { snapshot, target }: CauseContext,
): Explanation {
  const next = advise('See its log', ownCommand(target, 'logs', ...containerFlag(container)));
  const lastFailure = failedProbes(pod, container, snapshot).at(-1)?.message ?? '';
  const probeKind = /^(\w+) probe/.exec(lastFailure)?.[1]?.toLowerCase();
  if (!probeKind)
    return {
      why: 'is still running, and the pod waits for it',
      fields: [containerField(pod, container, snapshot)],
      next,
    };
  return {
    why: `is not ready: its ${probeKind} probe fails`,
    fields: [containerField(pod, container, snapshot, `${probeKind}Probe`)],
    isSymptom: true,
    next,
  };
}

function explainWholePod(pod: Pod, { snapshot, target }: CauseContext): Explanation {
  const why = `is not ready: ${describePod(pod, true, 0, snapshot.claims).reason}`;
  const claims = findUnboundClaims(pod, snapshot.claims).map(({ metadata }) => metadata.name);
  if (claims.length === 0) return { why, fields: [], next: '' };

  // The PVCs have no events that explain them, as when those have expired.
  const next = `See why: ${kubectlCommand(target, 'describe', 'pvc', ...claims)}`;
  return { why, fields: [], isBlameless: true, next };
}
