import { listAt, mapAt, textAt } from '../../cluster/objects/rendered.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { nodes } from '../../facts/reads/nodes.ts';
import type { ClusterReader } from '../../facts/reads.ts';
import { mayRunOn } from '../../facts/scheduling/nodes.ts';
import { scheduledWorkloads } from '../../facts/scheduling/workloads.ts';
import { fail, orElse, pass, unknown, unread, warn } from '../results.ts';
import type { Check, CheckResult, Remedy, ValueChange } from '../types.ts';

/** Lower ports need root or NET_BIND_SERVICE. */
const firstUnprivilegedPort = 1024;
/** A safe sysctl: pods may set it even under Pod Security `restricted`. */
const lowestPortSysctl = 'net.ipv4.ip_unprivileged_port_start';
const capability = 'NET_BIND_SERVICE';

/** Whether XERV may listen on its configured ports. */
export const lowPortChecks: readonly Check[] = [
  {
    id: 'XV-808',
    category: 'pods',
    title: 'XERV may listen on its ports',
    why: 'Only root may listen on a port below 1024, unless the pods or the container runtime allow it; otherwise the server exits at startup. NET_BIND_SERVICE helps only root and programs with file capabilities: Kubernetes does not grant it to anything else.',
    fix: 'Use ports of 1024 or higher. A Service or an Ingress can still have the low ones.',
    reads:
      'server.apiPort, server.grpcPort, metrics.port, extraPorts; podSecurityContext with its sysctls, securityContext; if those do not decide, the nodes’ container runtime',
    applies: () => true,
    run: async (input, cluster) => {
      const ports = lowPorts(input);
      const evidence = ports.map(({ name, port }) => `${name}: ${port}`);
      switch (decidedByValues(input)) {
        case 'none':
          return pass(`No port is below ${firstUnprivilegedPort}.`);
        case 'may':
          return pass(`XERV may listen below ${firstUnprivilegedPort}.`, { evidence });
        case 'may-not':
          return refused(input, [...evidence, `${lowestPortSysctl}: ${sysctlOf(input)}`]);
        default:
          return judgeRuntimes(input, evidence, cluster).catch((error) => ({
            ...unread(error),
            remedies: remediesOf(input),
          }));
      }
    },
  },
];

/** The result, if the values alone decide it; undefined if the container runtime does. */
function decidedByValues(input: CheckInput): 'none' | 'may' | 'may-not' | undefined {
  const ports = lowPorts(input);
  if (ports.length === 0) return 'none';
  const sysctl = sysctlOf(input);
  const { isRoot, holds, adds } = bindingRights(input);
  if (isRoot && holds) return 'may';
  if (sysctl === undefined) return undefined;
  if (ports.every(({ port }) => port >= sysctl)) return 'may';
  // An added capability helps only some images.
  return adds || isRoot === undefined ? undefined : 'may-not';
}

function lowPorts({ values }: CheckInput) {
  const { server, metrics, dispatch } = values;
  const settings = [
    { path: ['server', 'apiPort'], port: server.apiPort, isUsed: true },
    { path: ['server', 'grpcPort'], port: server.grpcPort, isUsed: dispatch.backend === 'raft' },
    {
      path: ['metrics', 'port'],
      port: metrics.port,
      isUsed: metrics.enabled && !metrics.onApiPort,
    },
  ];
  return [
    ...settings
      .filter(({ isUsed }) => isUsed)
      .map(({ path, port }) => ({ path, name: path.join('.'), port: Number(port) })),
    // No path, so no automatic fix: it would have to rewrite the user's whole list.
    ...values.extraPorts.map(({ port, targetPort }, index) => ({
      path: undefined,
      name: `extraPorts[${index}].${targetPort ? 'targetPort' : 'port'}`,
      port: Number(targetPort || port),
    })),
  ].filter(({ port }) => port < firstUnprivilegedPort);
}

/**
 * Root has the runtime's default capabilities, including NET_BIND_SERVICE, unless it is dropped.
 * Other users get it in the bounding set only: Kubernetes has no ambient capabilities.
 * Source: https://github.com/kubernetes/kubernetes/issues/56374, man 7 capabilities
 */
function bindingRights({ effective }: CheckInput) {
  const pod = mapAt(effective, 'podSecurityContext');
  const own = mapAt(effective, 'securityContext');
  const user = own.runAsUser ?? pod.runAsUser;
  const isNonRoot = (own.runAsNonRoot ?? pod.runAsNonRoot) === true;
  const names = (key: string) => listAt(own, 'capabilities', key).map(String);
  const has = (list: readonly string[]) => list.includes(capability) || list.includes('ALL');
  const adds = has(names('add'));
  return {
    /** Undefined if the image decides. */
    isRoot: user === undefined && !isNonRoot ? undefined : user === 0 && !isNonRoot,
    adds,
    holds: own.privileged === true || adds || !has(names('drop')),
  };
}

/** The lowest port that any user in the pods may listen on, if the values set it. */
function sysctlOf({ effective }: CheckInput): number | undefined {
  const set = listAt(effective, 'podSecurityContext', 'sysctls').find(
    (one) => textAt(one, 'name') === lowestPortSysctl,
  );
  return set ? Number(textAt(set, 'value')) : undefined;
}

/**
 * Whether the runtime lets pods listen on low ports by default: containerd 2, k3s and Docker do,
 * containerd 1 and CRI-O do not; null for others.
 * Source: https://github.com/containerd/containerd/pull/9348 and /11502,
 * https://github.com/k3s-io/k3s/issues/4545, https://github.com/moby/moby/pull/41030,
 * https://github.com/cri-o/cri-o/issues/10050
 */
function allowsLowPorts(runtime: string): boolean | null {
  const [, name, major = '0'] = /^([a-z-]+):\/\/v?(\d+)/.exec(runtime) ?? [];
  if (name === 'containerd') return Number(major) >= 2 || /k3s|rke2/.test(runtime);
  if (name === 'docker') return Number(major) >= 20 ? true : null;
  return name === 'cri-o' ? false : null;
}

async function judgeRuntimes(
  input: CheckInput,
  evidence: readonly string[],
  cluster: ClusterReader,
): Promise<CheckResult> {
  const { seen, total } = await cluster.read(nodes, 'the container runtime of the nodes');
  const [main] = scheduledWorkloads(input.objects);
  const runtimes = [
    ...new Set(
      seen
        .filter((node) => !main || mayRunOn(node, main.pod))
        .map(({ runtime }) => runtime || 'a runtime that does not report its name'),
    ),
  ].sort();
  const answers = sysctlOf(input) === undefined ? runtimes.map(allowsLowPorts) : [false];
  const details = {
    evidence: [...evidence, ...runtimes.map((runtime) => `nodes: ${runtime}`)],
    remedies: remediesOf(input),
  };

  if (runtimes.length > 0 && answers.every((answer) => answer === true))
    return seen.length >= total
      ? pass('The nodes’ container runtime lets pods listen there, unless that was turned off.', {
          evidence: details.evidence,
        })
      : unknown(
          `Only ${seen.length} of ${total} nodes were read. Others may have another container runtime.`,
          details,
        );

  const { isRoot, adds } = bindingRights(input);
  if (adds && isRoot !== true)
    return warn(
      `${capability} helps only if the program in the image has it as a file capability.`,
      details,
    );
  if (isRoot === undefined)
    return warn('Whether XERV may listen there depends on the image’s user.', details);
  if (runtimes.length === 0 || answers.some((answer) => answer !== false))
    return warn('Whether XERV may listen there depends on the node it runs on.', details);
  return refused(input, details.evidence);
}

function refused(input: CheckInput, evidence: readonly string[]): CheckResult {
  const { isRoot } = bindingRights(input);
  const who = isRoot ? `without ${capability}` : 'not running as root';
  const ports = lowPorts(input).map(({ port }) => port);
  return fail(`XERV, ${who}, may not listen on ${ports.join(' and ')}.`, {
    evidence,
    remedies: remediesOf(input),
  });
}

function remediesOf(input: CheckInput): readonly Remedy[] {
  const { effective } = input;
  const changes = lowPorts(input).flatMap(({ path, port }): ValueChange[] =>
    path ? [{ path, value: port + 8000 }] : [],
  );
  const others = listAt(effective, 'podSecurityContext', 'sysctls').filter(
    (one) => textAt(one, 'name') !== lowestPortSysctl,
  );
  return [
    {
      text: 'Use higher ports; a Service or an Ingress may still have the low ones.',
      ...(changes.length > 0 ? { changes } : {}),
    },
    {
      ...orElse('let the pods listen there.'),
      changes: [
        {
          path: ['podSecurityContext', 'sysctls'],
          value: [...others, { name: lowestPortSysctl, value: '0' }],
        },
      ],
    },
  ];
}
