import type { CheckInput } from '../../facts/check-input.ts';
import type { ClusterReader } from '../../facts/reads.ts';
import type { PodSpec } from '../../facts/scheduling/pods.ts';
import { type ScheduledWorkload, scheduledWorkloads } from '../../facts/scheduling/workloads.ts';
import { cmd } from '../../shell/command.ts';
import { admittedPodOf } from '../pods/admitted-pods.ts';
import { rolloutsOf } from '../pods/rollouts.ts';
import { fail, pass, unread } from '../results.ts';
import { asksForProxy, isProxyExpected } from '../shared/proxies.ts';
import type { Check, CheckResult } from '../types.ts';
import { providerOf } from './selected-mesh.ts';

export interface MeshedWorkload {
  readonly workload: ScheduledWorkload;
  /** Whether its pod came back from the dry run with the proxy. */
  readonly isInjected: boolean;
}

type JudgeInjector = (
  input: CheckInput,
  cluster: ClusterReader,
  meshed: MeshedWorkload,
) => Promise<CheckResult | readonly CheckResult[]>;

/**
 * The `nextPod` of a check for an injector. It follows the template, which someone may have changed by
 * hand. If `judge` finds no fault, or may not read the control plane, the dry run shows what the injector does.
 */
export function nextProxyRules(
  proxy: keyof typeof asksForProxy,
  judge: JudgeInjector,
): Pick<Check, 'applies' | 'run'> {
  const hasProxy = ({ containers }: PodSpec) => containers.some(({ name }) => name === proxy);
  const findAsking = ({ objects }: CheckInput) =>
    scheduledWorkloads(objects).find(asksForProxy[proxy]);
  return {
    applies: (input) => findAsking(input) !== undefined,
    run: async (input, cluster) => {
      const workload = findAsking(input);
      if (!workload) return [];
      const next = await admittedPodOf(workload.name, input.target.namespace, cluster);
      const isInjected = next !== undefined && hasProxy(next);
      const pods = (await rolloutsOf(input, cluster))[`${workload.kind}/${workload.name}`]?.pods;

      // Pods that we cannot read may have the proxy.
      const isInUse = isInjected || !pods || [...pods.cleared, ...pods.others].some(hasProxy);
      const provider = input.record && (providerOf(input.values) ?? 'none');
      if (!isProxyExpected(proxy, provider, isInUse))
        return pass(`No pod has ${proxy}, and the values do not select its mesh.`);

      const results = [await judge(input, cluster, { workload, isInjected }).catch(unread)].flat();
      if (!next || results.some(({ status }) => status === 'fail' || status === 'warn'))
        return results;
      if (isInjected) return pass(`New pods get ${proxy}.`);
      return pods?.others.some(hasProxy) ? describeLostProxy(proxy, workload) : results;
    },
  };
}

const describeLostProxy = (proxy: string, { name }: ScheduledWorkload): CheckResult =>
  fail(`New pods of ${name} would lack ${proxy}, which the running pods have.`, {
    evidence: ['the API server accepted a pod as a dry run, and no webhook added the proxy'],
    remedies: [
      {
        text: 'Ask a cluster admin whether the mesh’s injector still exists and answers.',
        command: cmd`kubectl get mutatingwebhookconfigurations`,
      },
    ],
  });
