import type { ManifestObject } from './manifest.ts';
import { textAt } from './rendered.ts';

interface IngressClass {
  readonly name: string;
  readonly controller: string;
  readonly isDefault: boolean;
}

/** The default target type by controller: the AWS Load Balancer Controller, and EKS Auto Mode. */
export const albDefaults: ReadonlyMap<string, string> = new Map([
  ['ingress.k8s.aws/alb', 'instance'],
  ['eks.amazonaws.com/alb', 'ip'],
]);

/**
 * Serves an Ingress without a class, although its own class is not a default.
 * Source: openshift/route-controller-manager, pkg/route/ingress
 */
const openShiftRouter = 'openshift.io/ingress-to-route';

/** The class that the Ingress names, also in the old annotation; empty if none. */
export const ingressClassOf = (ingress: ManifestObject): string =>
  textAt(ingress, 'spec', 'ingressClassName') ||
  (ingress.metadata.annotations['kubernetes.io/ingress.class'] ?? '');

/** The class that serves an Ingress with this class name. */
export function findClass(
  classes: readonly IngressClass[],
  wanted: string,
): IngressClass | undefined {
  return wanted
    ? classes.find(({ name }) => name === wanted)
    : (classes.find(({ isDefault }) => isDefault) ??
        classes.find(({ controller }) => controller === openShiftRouter));
}
