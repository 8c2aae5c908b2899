import { survivedCrashes } from '../cluster/debug-log.ts';
import type { CheckInput } from '../facts/check-input.ts';
import { type ClusterReader, type Read, ReadError } from '../facts/reads.ts';
import { onCluster } from '../shell/cluster-commands.ts';
import { type Command, cmd, inTurn, unpack } from '../shell/command.ts';
import { withoutLookedUp } from '../values/looked-up.ts';
import { redact } from '../values/redact.ts';
import { unknown, unread } from './results.ts';
import type { Check, CheckResult, Finding, Remedy } from './types.ts';

/** Runs the applicable checks in parallel. They share their reads. */
export async function runChecks(
  checks: readonly Check[],
  input: CheckInput,
  cluster: ClusterReader,
): Promise<readonly Finding[]> {
  const applicable = checks.filter((check) => check.applies(input));
  const findings = await Promise.all(
    applicable.map(async (check) =>
      toFindings(check, await runCheck(check, input, cluster), input),
    ),
  );
  return findings.flat();
}

type Place = Pick<CheckInput, 'target' | 'namespaceState'>;

/** Checks write plain `kubectl describe …`. Their findings also have the flags that select the cluster. */
export function toFindings(
  { id, category, title }: Check,
  results: readonly CheckResult[],
  place: Place,
): Finding[] {
  const withClusterFlags = ({ command, ...remedy }: Remedy): Remedy =>
    command === undefined
      ? remedy
      : { ...remedy, command: onCluster(place.target, withNamespace(command, place)) };
  return results.map(hideLookedUp).map((result) => ({
    check: id,
    category,
    title,
    ...result,
    ...(result.remedies && { remedies: result.remedies.map(withClusterFlags) }),
  }));
}

/** A fix that needs what `lookup` has read keeps only its text, because a masked value or command would do harm. */
function hideLookedUp(result: CheckResult): CheckResult {
  const masked = withoutLookedUp(result);
  if (masked === result || !masked.remedies) return masked;
  const remedies = masked.remedies.map((remedy) =>
    result.remedies?.includes(remedy) ? remedy : { text: remedy.text },
  );
  return { ...masked, remedies };
}

/** Before the first install, a command that writes to the namespace must create it. */
function withNamespace(
  command: Command,
  { target: { namespace }, namespaceState }: Place,
): Command {
  const writes = [
    ['-n', namespace, 'create'],
    ['label', 'namespace', namespace],
    ['waypoint', 'apply', '-n', namespace],
  ];
  const needsNamespace = unpack(command).calls.some(({ args }) =>
    writes.some((words) => words.every((word, index) => args[index] === word)),
  );
  return namespaceState === 'absent' && needsNamespace
    ? inTurn(cmd`kubectl create namespace ${namespace}`, command)
    : command;
}

/**
 * A failed read makes a check unknown. So does an exception: a bug of ours must neither stop an
 * install nor look like a pass. If the check can demand the typed name, its crash demands it, too.
 */
export async function runCheck(
  check: Check,
  input: CheckInput,
  cluster: ClusterReader,
): Promise<readonly CheckResult[]> {
  const missed = new Map<string, CheckResult>();
  const read = async <T>(what: Read<T>, words?: string): Promise<T> => {
    const value = await cluster.read(what, words);
    return what.withRelease ? what.withRelease(value, input) : value;
  };
  const hint: ClusterReader['hint'] = async (what) => {
    const value = await cluster.hint(what);
    return value !== undefined && what.withRelease ? what.withRelease(value, input) : value;
  };
  const ifKnown: ClusterReader['ifKnown'] = (what) =>
    read(what).catch((error) => {
      missed.set(what.name, unread(error));
      return undefined;
    });
  try {
    const results = [await check.run(input, { ...cluster, read, hint, ifKnown })].flat();
    if (missed.size === 0 || !isPassed(results)) return results;
    return [...missed.keys()].sort().flatMap((name) => missed.get(name) ?? []);
  } catch (error) {
    if (error instanceof ReadError) return [unread(error)];
    const { message, stack = message } =
      error instanceof Error ? error : { message: String(error) };
    survivedCrashes.publish(redact(`${check.id} crashed: ${stack}`));
    return [unknown(`The check itself crashed: ${redact(message)}.`, { crashed: true })];
  }
}

function isPassed(results: readonly CheckResult[]): boolean {
  const counted = results.filter(({ status }) => status !== 'skip');
  return counted.length > 0 && counted.every(({ status }) => status === 'pass');
}
