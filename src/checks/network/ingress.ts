import { findClass, ingressClassOf } from '../../cluster/objects/ingress-class.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import { listAt, textAt } from '../../cluster/objects/rendered.ts';
import { xervRoutes } from '../../cluster/objects/xerv-objects.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { ingressClasses } from '../../facts/reads/ingress-classes.ts';
import { server } from '../../facts/reads/server.ts';
import { awaitAll, type ClusterReader } from '../../facts/reads.ts';
import { orElse, pass, warn } from '../results.ts';
import type { Check, CheckResult, Remedy } from '../types.ts';
import { judgeAlb, judgeGkeIngress } from './cloud-load-balancers.ts';

/** The Ingress that leads to XERV: the chart's own, or else one of `extraObjects`. */
const ingressOf = ({ objects }: CheckInput): ManifestObject | undefined =>
  xervRoutes(objects).find(({ kind }) => kind === 'Ingress');

/**
 * Some controllers serve an Ingress without an IngressClass, and its address shows that. An address
 * proves nothing for `ingressClassName`, because it outlasts a deleted class.
 */
const isServedWithoutClass = (ingress: ManifestObject | undefined): boolean =>
  !textAt(ingress, 'spec', 'ingressClassName') &&
  listAt(ingress, 'status', 'loadBalancer', 'ingress').length > 0;

const off: Remedy = {
  ...orElse('turn the Ingress off.'),
  changes: [{ path: ['ingress', 'enabled'], value: false }],
};

/**
 * GKE's controller has no IngressClass. It handles an Ingress without a class, or with one of its
 * names in the old annotation.
 */
export function isServedByGke(distribution: string, { ingress }: CheckInput['values']): boolean {
  const named = String(ingress.annotations['kubernetes.io/ingress.class'] ?? '');
  return (
    distribution === 'gke' &&
    ingress.className === '' &&
    /^(gce(-internal|-regional-external)?)?$/.test(named)
  );
}

/** The class that the Ingress names, also in the old annotation; empty if none. */
export const classNameOf = ({ ingress }: CheckInput['values']): string =>
  ingress.className || String(ingress.annotations['kubernetes.io/ingress.class'] ?? '');

/** The controller of a rendered Ingress, if its class can be read. */
export async function controllerOf(
  ingress: ManifestObject,
  cluster: ClusterReader,
): Promise<string | undefined> {
  return findClass((await cluster.hint(ingressClasses)) ?? [], ingressClassOf(ingress))?.controller;
}

const retiredControllers: ReadonlyMap<string, string> = new Map([
  ['k8s.io/ingress-nginx', 'The ingress-nginx controller'],
  ['webapprouting.kubernetes.azure.com/nginx', 'The nginx of AKS’s application routing'],
]);

/** How the clusters for a laptop get their own ingress controller. */
const controllerAdvice: ReadonlyMap<string | undefined, string> = new Map([
  ['kind', 'Run cloud-provider-kind, which is kind’s ingress controller.'],
  [
    'minikube',
    'Install an ingress controller. From minikube 1.39 on, “minikube addons enable traefik” does that.',
  ],
]);

/** The Ingress and its controller. */
export const ingressChecks: readonly Check[] = [
  {
    id: 'XV-702',
    category: 'network',
    title: 'An ingress controller handles the Ingress',
    why: 'An Ingress with an unknown class is accepted without an error, but leads nowhere. The Kubernetes project’s ingress-nginx controller has received no fixes since March 2026, and AKS’s managed nginx none since November 2026. An AWS load balancer needs annotations to reach the pods and to probe them. GKE’s needs a BackendConfig if the pods have no HTTP readiness probe, as with a mesh’s sidecar. In a Shared VPC, or with GKE’s network policy, it also needs the annotation cloud.google.com/neg on the Service.',
    fix: 'Name an installed class with --ingress-class, or install an ingress controller. For the class alb, add the annotations that the check names.',
    reads:
      'ingress.className and annotations; the Service’s type and annotations; the IngressClasses and which of them is the default; on GKE, the mesh and the readiness probe',
    mayClose: true,
    applies: (input) => ingressOf(input) !== undefined,
    run: (input, cluster) => {
      const { values } = input;
      const ingress = ingressOf(input);
      if (isServedWithoutClass(ingress)) return pass('A controller has given it an address.');
      return ingress && !values.ingress.enabled
        ? judgeExtraIngress(ingress, values, cluster)
        : judgeIngress(values, cluster);
    },
  },
];

/** Judges an Ingress of `extraObjects` by its own class. The values under `ingress` neither describe nor fix it. */
async function judgeExtraIngress(
  object: ManifestObject,
  values: CheckInput['values'],
  cluster: ClusterReader,
): Promise<CheckResult> {
  const { name, annotations } = object.metadata;
  const className = textAt(object, 'spec', 'ingressClassName');
  const ingress = { ...values.ingress, className, annotations };
  const { evidence: _, remedies, ...result } = await judgeIngress({ ...values, ingress }, cluster);
  return {
    ...result,
    ...(remedies && { remedies: [{ text: `Edit Ingress ${name} in extraObjects.` }] }),
  };
}

async function judgeIngress(
  values: CheckInput['values'],
  cluster: ClusterReader,
): Promise<CheckResult> {
  const [classes, api] = await awaitAll([cluster.read(ingressClasses), cluster.hint(server)]);
  const legacy = values.ingress.annotations['kubernetes.io/ingress.class'];
  const wanted = classNameOf(values);
  if (isServedByGke(api?.distribution ?? '', values)) return judgeGkeIngress(values, cluster);

  const found = findClass(classes, wanted);
  const evidence = [
    `ingress.className: ${wanted || 'not set'}`,
    `IngressClasses: ${classes.map(({ name, isDefault }) => (isDefault ? `${name} (default)` : name)).join(', ') || 'none'}`,
  ];
  if (!found)
    return warn(
      wanted
        ? `The cluster has no IngressClass ${wanted}, so the Ingress leads nowhere.`
        : 'No IngressClass is the default, so the Ingress may lead nowhere.',
      {
        evidence,
        closes: 'Ingress',
        remedies: classes[0]
          ? [
              {
                text: `Use class ${classes[0].name}.`,
                changes: [
                  { path: ['ingress', 'className'], value: classes[0].name },
                  ...(legacy === undefined
                    ? []
                    : [
                        {
                          path: ['ingress', 'annotations', 'kubernetes.io/ingress.class'],
                          value: undefined,
                        },
                      ]),
                ],
              },
            ]
          : [
              { text: controllerAdvice.get(api?.distribution) ?? 'Install an ingress controller.' },
              off,
            ],
      },
    );

  const retired = retiredControllers.get(found.controller);
  if (retired)
    return warn(`${retired} is no longer maintained.`, {
      evidence: [...evidence, `IngressClass ${found.name}: ${found.controller}`],
      remedies: [{ text: 'Move to another controller, or to a Gateway: httpRoute.parentRefs.' }],
    });
  return (
    judgeAlb(found.controller, values) ??
    pass(`Class ${found.name} belongs to ${found.controller}.`, { evidence })
  );
}
