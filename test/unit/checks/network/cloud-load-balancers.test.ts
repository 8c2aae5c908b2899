import type { Tree } from '../../../../src/values/tree.ts';
import { anyListener, bareObject } from '../../../support/check-facts.ts';
import type { CheckSituation } from '../../../support/check-input.ts';
import { judgeTable } from '../../../support/check-table.ts';

const probed = { 'alb.ingress.kubernetes.io/healthcheck-path': '/api/v1/health' };
const alb = (
  annotations: Tree,
  service: Tree = {},
  controller = 'ingress.k8s.aws/alb',
): CheckSituation => ({
  values: { ingress: { enabled: true, className: 'alb', annotations }, service },
  objects: [bareObject('Ingress', {})],
  facts: { ingressClasses: [{ name: 'alb', controller, isDefault: false }] },
});

const gke: CheckSituation = {
  values: { httpRoute: { enabled: true, parentRefs: [{ name: 'public' }] } },
  objects: [bareObject('HTTPRoute', {})],
  facts: {
    gateways: {
      served: true,
      classes: [{ name: 'gke-l7-rilb', controller: 'networking.gke.io/gateway', accepted: true }],
      gateways: [
        { namespace: 'xerv', name: 'public', class: 'gke-l7-rilb', listeners: [anyListener] },
      ],
    },
  },
};
const policyFor = (name: string): CheckSituation => ({
  ...gke,
  answers: { healthcheckpolicies: { items: [{ spec: { targetRef: { name } } }] } },
});

judgeTable([
  ['XV-702', 'alb without annotations', alb({}), ['warn']],
  ['XV-702', 'alb without node ports', alb(probed), ['warn']],
  ['XV-702', 'alb that probes /', alb({}, { type: 'NodePort' }), ['warn']],
  ['XV-702', 'alb with node ports', alb(probed, { type: 'NodePort' }), ['pass']],
  ['XV-702', 'EKS Auto Mode', alb(probed, {}, 'eks.amazonaws.com/alb'), ['pass']],
  ['XV-704', 'GKE, policies unreadable', gke, ['warn']],
  ['XV-704', 'GKE, a policy for another Service', policyFor('shop'), ['warn']],
  ['XV-704', 'GKE, a policy for XERV', policyFor('xerv'), ['pass']],
]);
