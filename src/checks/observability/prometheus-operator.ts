import type { CheckInput } from '../../facts/check-input.ts';
import { apis } from '../../facts/reads/apis.ts';
import { prometheusOperator } from '../../facts/reads/prometheus-operator.ts';
import { cmd, inTurn } from '../../shell/command.ts';
import { fail, orElse, pass, warn } from '../results.ts';
import { describeDown, inSetupOf, restore } from '../shared/add-ons.ts';
import type { Check, Remedy } from '../types.ts';
import {
  monitorsOf,
  operatorKinds,
  renameSeries,
  scrapeByAnnotation,
} from './collected-metrics.ts';
import { judgeSelection } from './prometheus-selection.ts';

const api = 'monitoring.coreos.com/v1';

const addOn = 'the Prometheus Operator';

const addCrds: Remedy = {
  text: `Add the missing CRDs ${inSetupOf('the other CRDs of that group')}.`,
};

const installOperator: Remedy = {
  text: `Install ${addOn}, for example with kube-prometheus-stack.`,
  command: inTurn(
    cmd`helm repo add prometheus-community https://prometheus-community.github.io/helm-charts`,
    cmd`helm install kps prometheus-community/kube-prometheus-stack -n monitoring --create-namespace`,
  ),
};

const usesOperator = ({ values }: Pick<CheckInput, 'values'>) =>
  values.metrics.enabled && operatorKinds(values).length > 0;

/** The Prometheus Operator, and whether it uses our monitors and alerts. */
export const prometheusOperatorChecks: readonly Check[] = [
  {
    id: 'XV-601',
    category: 'observability',
    title: 'The Prometheus Operator is installed',
    why: 'Monitors and alerts are Prometheus Operator kinds. Without their CRDs, the cluster refuses them and the install stops.',
    fix: 'Install the Prometheus Operator, for example with kube-prometheus-stack, or turn monitors and alerts off.',
    reads: 'metrics.serviceMonitor, metrics.podMonitor, monitoring.alerts; the installed CRDs',
    applies: usesOperator,
    run: async ({ values, target }, cluster) => {
      const installed = await cluster.read(apis);
      const wanted = operatorKinds(values);
      const missing = wanted.filter(({ kind }) => !installed.includes(`${api}/${kind}`));
      if (missing.length === 0) return pass('Its CRDs are installed.');
      const kinds = missing.map(({ kind }) => kind).join(' and ');
      const hasOthers = installed.some((one) => one.startsWith('monitoring.coreos.com/'));
      return fail(`The CRDs of ${kinds} (${api}) are not installed.`, {
        evidence: missing.map(({ setting, kind }) => `${setting}.enabled: true makes a ${kind}`),
        addOn,
        remedies: [hasOthers ? addCrds : installOperator, withoutOperator(values, target)],
      });
    },
  },
  {
    id: 'XV-602',
    category: 'observability',
    title: 'The Prometheus Operator is running',
    why: 'Monitors and alerts are only declarations. Without the operator nothing reads them, and nothing reports it.',
    fix: 'Start the operator with the tool that installed its CRDs. Ignore this if another program reads monitors and alerts.',
    reads: 'Deployments labelled as the Prometheus Operator, and how many of their pods are ready',
    applies: usesOperator,
    run: async (_, cluster) => {
      const { served, controllers } = await cluster.read(prometheusOperator);
      // XV-601 reports it.
      if (!served) return [];
      const down = controllers.filter(({ ready }) => ready === 0);
      if (controllers.length === 0)
        return warn('The Prometheus Operator is not running (only its CRDs are installed).', {
          evidence: ['Deployments with label app.kubernetes.io/name: prometheus-operator: none'],
          addOn,
          remedies: [
            restore(addOn),
            { text: 'If something else reads monitors and alerts, ignore this.' },
          ],
        });
      if (down.length === controllers.length)
        return warn('The Prometheus Operator is not ready.', describeDown(down));
      return pass(controllers.map(({ name, version }) => `${name} ${version}`.trim()).join(', '));
    },
  },
  {
    id: 'XV-603',
    category: 'observability',
    title: 'A Prometheus selects the monitors and alerts',
    why: 'A Prometheus uses only objects whose labels and namespace it selects. kube-prometheus-stack selects those with its release label. Others are silently ignored.',
    fix: 'Give the objects the labels that your Prometheus selects, with --prometheus-labels, in a namespace that it watches.',
    reads:
      'labels and namespace of each rendered ServiceMonitor, PodMonitor and PrometheusRule; every Prometheus’s selectors; the namespaces’ labels',
    applies: usesOperator,
    run: judgeSelection,
  },
];

function withoutOperator(values: CheckInput['values'], target: CheckInput['target']): Remedy {
  const off = operatorKinds(values).map(({ setting }) => ({
    path: [...setting.split('.'), 'enabled'],
    value: false,
  }));
  const hasMonitor = monitorsOf(values).length > 0;
  return {
    ...orElse(
      hasMonitor
        ? `do without it: annotate the pods for a Prometheus that discovers them by annotation, and turn alerts off. ${renameSeries}`
        : 'turn alerts off.',
    ),
    changes: hasMonitor ? [...off, ...scrapeByAnnotation(values, target)] : off,
  };
}
