/** @typedef {import('./container.mjs').Container} Container */

/** A second more than the chart's `minReadySeconds`, in milliseconds. */
const BACKDATING = 11_000;

/**
 * What a kubelet reports of a pod, derived from its containers.
 * @param {import('./pod.mjs').Pod} pod
 */
export function makePodStatus(pod) {
  const { object, startTime, hostIP, podIP, initContainers, containers } = pod;
  const hasFailedInit = initContainers.some(({ status }) => status.state.terminated?.exitCode);
  const phase = hasFailedInit ? 'Failed' : makePhase(object.spec.restartPolicy, containers);
  const hasEnded = isFinal({ phase });
  const uninitialized = initContainers.filter(({ status }) => !status.ready);
  const unready = containers.filter(({ status }) => !status.ready);
  const whyUnready = hasEnded
    ? { reason: phase === 'Failed' ? 'PodFailed' : 'PodCompleted' }
    : {
        reason: 'ContainersNotReady',
        message: `containers with unready status: ${listNames(unready)}`,
      };
  const whyUninitialized = {
    reason: 'ContainersNotInitialized',
    message: `containers with incomplete status: ${listNames(uninitialized)}`,
  };
  /** @type {[type: string, isTrue: boolean, why?: {reason: string, message?: string}][]} */
  const conditions = [
    ['PodReadyToStartContainers', podIP !== '' && !hasEnded],
    ['Initialized', uninitialized.length === 0, whyUninitialized],
    ['ContainersReady', unready.length === 0, whyUnready],
    ['Ready', unready.length === 0, whyUnready],
  ];
  // On a real cluster their controllers set these.
  for (const { conditionType } of object.spec.readinessGates ?? [])
    conditions.push([conditionType, unready.length === 0]);
  return {
    phase,
    startTime,
    hostIP,
    hostIPs: [{ ip: hostIP }],
    ...(podIP ? { podIP, podIPs: [{ ip: podIP }] } : {}),
    conditions: conditions.map(([type, isTrue, why]) => {
      const status = isTrue ? 'True' : 'False';
      const same = pod.reported?.conditions.find(
        (/** @type {any} */ one) => one.type === type && one.status === status,
      );
      const lastTransitionTime =
        same?.lastTransitionTime ?? makeTransitionTime(object, type === 'Ready' && isTrue);
      // null removes what was reported before.
      const { reason = null, message = null } = (!isTrue && why) || {};
      return { type, status, reason, message, lastTransitionTime };
    }),
    initContainerStatuses: initContainers.map(({ status }) => status),
    containerStatuses: containers.map(({ status }) => status),
  };
}

/**
 * Dates a pod's readiness back, so that it is available at once and rollouts stay quick.
 * @param {any} object the pod
 * @param {boolean} becomesReady
 */
function makeTransitionTime({ metadata }, becomesReady) {
  const isBackdated = becomesReady && metadata.annotations?.['test.xerv.io/backdate'] !== 'false';
  return new Date(Date.now() - (isBackdated ? BACKDATING : 0)).toISOString();
}

/** @param {{phase?: string} | undefined} status */
export function isFinal(status) {
  return status?.phase === 'Succeeded' || status?.phase === 'Failed';
}

/**
 * @param {string} restartPolicy
 * @param {Container[]} containers
 */
function makePhase(restartPolicy, containers) {
  const states = containers.map(({ status }) => status);
  if (states.some(({ state, lastState }) => state.waiting && !lastState.terminated))
    return 'Pending';
  const exitCodes = states.map(({ state }) => state.terminated?.exitCode);
  if (exitCodes.some((code) => code === undefined || isRestarted(restartPolicy, code)))
    return 'Running';
  return exitCodes.every((code) => code === 0) ? 'Succeeded' : 'Failed';
}

/**
 * Whether a container that has ended is started again.
 * @param {string} restartPolicy
 * @param {number} exitCode
 */
export function isRestarted(restartPolicy, exitCode) {
  return restartPolicy === 'Always' || (restartPolicy === 'OnFailure' && exitCode !== 0);
}

/** @param {Container[]} containers */
function listNames(containers) {
  return `[${containers.map(({ spec }) => spec.name).join(' ')}]`;
}
