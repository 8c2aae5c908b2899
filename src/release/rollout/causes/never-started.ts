// Containers that the node cannot create or start. They have no log, so only the node's words explain them.

import type { ContainerStatus, Pod } from '../../../cluster/objects/objects.ts';
import { getNode, type Path } from '../../../values/tree.ts';
import { isInjectedContainer } from '../injected.ts';
import { nameContainer } from '../name-container.ts';
import { containerField, fieldsQuotedIn, templateOf, userContainerOf } from '../pod-fields.ts';
import { isInitContainer } from '../pod-state.ts';
import { adviseMoreMemory, withFix } from './container-values.ts';
import {
  type CauseContext,
  type Explanation,
  finalRestarts,
  oneLine,
  type PossibleCause,
  redactLine,
} from './possible-cause.ts';

const waitingReasons = /^(?:CreateContainer(?:Config)?|RunContainer|PreCreateHook)Error$/;
/** containerd's and Docker's reasons for a container that ended before its program ran. */
const endReasons = /^(?:StartError|ContainerCannotRun)$/;

/** The reason and the message with which the node has failed to start a container, if it has. */
function startErrorOf({ state, lastState }: ContainerStatus) {
  if (waitingReasons.test(state.waiting?.reason ?? '')) return state.waiting;
  const ended = state.running ? undefined : (state.terminated ?? lastState.terminated);
  return endReasons.test(ended?.reason ?? '') ? ended : undefined;
}

const injectedAdvice: Pick<Explanation, 'fields' | 'next'> = {
  fields: [],
  next: 'Check that webhook’s annotations in podAnnotations, or ask a cluster admin.',
};

export function neverStartedCause(
  pod: Pod,
  status: ContainerStatus,
  context: CauseContext,
): PossibleCause | undefined {
  const error = startErrorOf(status);
  if (!error) return undefined;

  // The cause stands at the end of the message, which the evidence may cut.
  const said = (error.message ?? '').trim();
  const { why, isFinal, fields, missing, ...advice } = {
    ...explain(said, pod, status.name, context),
    ...(isInjectedContainer(pod, status.name, context.snapshot) && injectedAdvice),
  };
  const container = containerField(pod, status.name, context.snapshot);

  // The node counts a failed start as a restart, and waits as after a crash.
  const afterCrash = status.restartCount >= finalRestarts ? 'now' : 'crash';
  const lasting = /^Create/.test(error.reason ?? '') ? 'config' : afterCrash;

  return {
    key: `${pod.metadata.uid}/${status.name}/config`,
    group: `config ${status.name} ${why}`,
    settles: isFinal ? 'now' : lasting,
    suspect: { pod, fields: fields.some(Boolean) ? fields : [container] },
    missing,
    diagnosis: {
      cause: 'config',
      object: `Pod ${pod.metadata.name}`,
      message: `${nameContainer(pod, status.name, context.snapshot)} cannot start: ${why}`,
      evidence: [`container ${status.name}, ${error.reason}: ${oneLine(said)}`],
      ...advice,
    },
  };
}

/** How runc and crun say that they find no program. The group is its name. */
const missingProgram =
  /exec: \\?"([^"\\]+)\\?": (?:executable file not found|stat .*no such file)|executable file `([^`]+)` not found/;
/** The kubelet's three refusals under `runAsNonRoot`. */
const refusedUser = /breaks non-root policy|has runAsNonRoot and image/;
export const tooLittleMemory =
  /OOM-killed|memory limit too low|unable to set memory limit|Minimum memory limit|set memory limit .* too low/i;

function explain(said: string, pod: Pod, name: string, context: CauseContext): Explanation {
  const { snapshot } = context;
  const field = (...below: Path) => containerField(pod, name, snapshot, ...below);
  const quoted = (...keys: string[]) =>
    fieldsQuotedIn(
      said,
      pod,
      snapshot,
      keys.map((key) => field(key)),
    );

  const [, byRunc, program = byRunc] = missingProgram.exec(said) ?? [];
  if (program)
    return {
      why: `its program ${oneLine(program)} was not found`,
      isFinal: true,
      fields: quoted('command'),
      next: 'The image must have that program, and no volume may be mounted over it.',
    };
  if (refusedUser.test(said)) return explainRefusedUser(said, pod, name, context);
  if (tooLittleMemory.test(said))
    return {
      why: 'its memory limit is too low',
      fields: [field('resources', 'limits', 'memory')],
      next: adviseMoreMemory(pod, name, context),
    };
  const missing = explainMissingObject(said, context);
  if (missing) return { ...missing, fields: quoted('env', 'envFrom') };

  const [, step] = failedSteps.find(([words]) => words.test(said)) ?? [];
  return {
    why: `${step ?? 'its node cannot create it'}${lastClause(said)}`,
    fields: quoted('command', 'workingDir', 'volumeMounts'),
    next: '',
  };
}

const failedSteps: readonly (readonly [words: RegExp, step: string])[] = [
  [/\bexec: /, 'its program cannot be run'],
  [/mounting|subPath/, 'a volume cannot be mounted in it'],
];

/** A node wraps an error in a chain of "failed to…", which ends with the cause. A long end stays in the evidence. */
export function lastClause(said: string): string {
  const [, last] = /: ([^:]{1,70}?)(?:: unknown)?$/.exec(redactLine(said)) ?? [];
  return last ? ` (${oneLine(last)})` : '';
}

const kindOf = (said = '') => (said.toLowerCase() === 'secret' ? 'Secret' : 'ConfigMap');

/** Explains a Secret or ConfigMap that does not exist, or lacks a key. */
export function explainMissingObject(
  said: string,
  { target }: CauseContext,
): Pick<Explanation, 'why' | 'next' | 'missing'> | undefined {
  const [why, kind = '', name = ''] = /(secret|configmap) "([^"]+)" not found/i.exec(said) ?? [];
  if (why)
    return {
      why,
      missing: { kind: kindOf(kind), name },
      next: `Create the ${kind} ${name} in namespace ${target.namespace}, or name another one; the pod then starts on its own.`,
    };
  const key = /couldn't find key (\S+) in (Secret|ConfigMap) [^/\s]*\/?(\S+)/i.exec(said);
  if (!key) return undefined;
  return {
    why: key[0],
    missing: { kind: kindOf(key[2]), name: key[3] ?? '' },
    next: `Add the key ${key[1]} to the ${key[2]} ${key[3]}, or name another key in the values.`,
  };
}

/** Only a container of the user's gets the advice to run as root. XERV itself never needs to. */
function explainRefusedUser(
  said: string,
  pod: Pod,
  name: string,
  context: CauseContext,
): Explanation {
  const { snapshot } = context;
  const why = said.includes('non-numeric')
    ? 'its image names its user instead of numbering it, so runAsNonRoot cannot be verified'
    : 'it would run as root, which runAsNonRoot forbids';
  const own = containerField(pod, name, snapshot, 'securityContext', 'runAsUser');
  const hasOwnUser = getNode(templateOf(pod, snapshot), own ?? []) !== undefined;
  const podUser = ['spec', 'securityContext', 'runAsUser'];
  const otherUser = 'Set runAsUser to a number other than 0.';
  const container = userContainerOf(pod, name, snapshot);
  const found = { why, isFinal: true, fields: [hasOwnUser ? own : podUser] };
  if (!container) return { ...found, next: otherUser };
  const fix = withFix(context, 'Let only this container run as root, with runAsNonRoot: false', [
    [[...container, 'securityContext', 'runAsNonRoot'], false],
  ]);
  const instead = isInitContainer(pod, name)
    ? ' If the container only prepares XERV’s volume, set volumePermissions.enabled instead.'
    : '';
  return { ...found, ...fix, next: `${otherUser}${instead}\n${fix.next}` };
}
