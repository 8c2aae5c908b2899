import type { CheckInput } from '../../facts/check-input.ts';
import { findMaker, issuerAnnotation } from '../../facts/own-objects.ts';
import { ingressClasses } from '../../facts/reads/ingress-classes.ts';
import { secrets } from '../../facts/reads/secrets.ts';
import { server } from '../../facts/reads/server.ts';
import { awaitAll, type ValueOf } from '../../facts/reads.ts';
import { cmd } from '../../shell/command.ts';
import { orElse, pass, warn } from '../results.ts';
import { awaited } from '../shared/coming-later.ts';
import { about, type Check, type Remedy } from '../types.ts';
import { judgeAlb } from './cloud-load-balancers.ts';
import { type Exposure, findExposures } from './exposures.ts';

const isExposedBy = (kind: Exposure['kind']) => (input: Pick<CheckInput, 'objects'>) =>
  findExposures(input.objects).some((exposure) => exposure.kind === kind);

const off: Remedy = {
  ...orElse('turn it off.'),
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

/**
 * Annotations that name a certificate, or ask for one, without `spec.tls`. Sources: the pages on TLS of the AWS
 * load balancer controller, GKE, Azure's application gateway, Traefik and OpenShift.
 */
const certificateAnnotations =
  /^(alb\.ingress\.kubernetes\.io\/certificate-arn|networking\.gke\.io\/managed-certificates|ingress\.gcp\.kubernetes\.io\/pre-shared-cert|appgw\.ingress\.kubernetes\.io\/appgw-ssl-certificate|traefik\.ingress\.kubernetes\.io\/router\.tls|route\.openshift\.io\/termination)$/;

export const certificateAnnotation = (annotations: object): string | undefined =>
  Object.keys(annotations).find((key) => certificateAnnotations.test(key));

/**
 * Serves an Ingress without a class, although its own class is no default.
 * Source: openshift/route-controller-manager, pkg/route/ingress
 */
const openShiftRouter = 'openshift.io/ingress-to-route';

/** The class that the Ingress names, also in the old annotation; empty if none. */
export const classNameOf = ({ ingress }: CheckInput['values']): string =>
  ingress.className || String(ingress.annotations['kubernetes.io/ingress.class'] ?? '');

/** The class that serves an Ingress with this class name. */
export function findClass(classes: ValueOf<typeof ingressClasses>, wanted: string) {
  return wanted
    ? classes.find(({ name }) => name === wanted)
    : (classes.find(({ isDefault }) => isDefault) ??
        classes.find(({ controller }) => controller === openShiftRouter));
}

/** The Ingress, its controller and its certificate. */
export const ingressChecks: readonly Check[] = [
  {
    id: 'XV-702',
    category: 'network',
    title: 'An ingress controller handles the Ingress',
    why: 'An Ingress with an unknown class is accepted without an error, but leads nowhere. The Kubernetes project’s ingress-nginx controller has received no fixes since March 2026. An AWS load balancer needs annotations to reach the pods and to probe them.',
    fix: 'Name an installed class with --ingress-class, or install an ingress controller. For the class alb, add the annotations that the check names.',
    reads:
      'ingress.className and annotations; the Service’s type and annotations; the IngressClasses and which of them is the default',
    applies: isExposedBy('Ingress'),
    run: async ({ values }, cluster) => {
      const [classes, api] = await awaitAll([cluster.read(ingressClasses), cluster.hint(server)]);
      const legacy = values.ingress.annotations['kubernetes.io/ingress.class'];
      const wanted = classNameOf(values);
      if (isServedByGke(api?.distribution ?? '', values)) return pass('GKE serves it.');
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
              : [{ text: 'Install an ingress controller.' }, off],
          },
        );
      if (found.controller === 'k8s.io/ingress-nginx')
        return warn('The ingress-nginx controller is no longer maintained.', {
          evidence: [...evidence, `IngressClass ${found.name}: ${found.controller}`],
          remedies: [
            { text: 'Move to another controller, or to a Gateway: httpRoute.parentRefs.' },
          ],
        });
      return (
        judgeAlb(found.controller, values) ??
        pass(`Class ${found.name} belongs to ${found.controller}.`, { evidence })
      );
    },
  },
  {
    id: 'XV-703',
    category: 'network',
    title: 'The Ingress has its certificate',
    why: 'Without a certificate, requests may travel unencrypted, with the passwords and keys in them. Without its Secret the controller serves its own certificate, which no client trusts.',
    fix: 'Name the certificate’s Secret with --ingress-tls-secret. Create it, or let cert-manager issue it.',
    reads: 'ingress.tls; the Secrets that it names; annotations that name a certificate',
    applies: isExposedBy('Ingress'),
    run: async (input, cluster) => {
      const { tls, annotations } = input.values.ingress;
      if (tls.length === 0) {
        const named = certificateAnnotation(annotations);
        if (named) return pass('An annotation names it.', { evidence: [named] });
        return warn('Requests may travel unencrypted: the Ingress names no certificate.', {
          evidence: ['ingress.tls: not set'],
          [about]: ['ingress.tls'],
          remedies: [{ text: 'Name the Secret with your certificate: ingress.tls.' }],
        });
      }
      const issuer = issuerAnnotation(annotations);
      if (issuer) return pass(`cert-manager issues it (${issuer}).`);
      const found = await cluster.read(secrets);
      const bad = tlsSecrets(input).filter((name) => {
        const keys = found[name]?.keys ?? [];
        return found[name] && !(keys.includes('tls.crt') && keys.includes('tls.key'));
      });
      if (bad.length === 0) return pass('Its Secret has one.');
      const makerOf = (name: string) => findMaker(input, { kind: 'Secret', name });
      if (bad.every((name) => makerOf(name)?.kind === 'Certificate'))
        return pass('cert-manager issues it (a Certificate of the release).');
      const first = bad.find((name) => !makerOf(name));
      if (first === undefined)
        return bad.flatMap(
          (name) =>
            awaited(input, { kind: 'Secret', name }, `Secret ${name} has no certificate yet.`) ??
            [],
        );
      return warn('The controller would serve a certificate that no client trusts.', {
        evidence: bad.map((name) =>
          found[name]?.exists
            ? `Secret ${name}: has no tls.crt and tls.key`
            : `Secret ${name}: does not exist`,
        ),
        remedies: [
          {
            text: 'Create the Secret from your certificate.',
            command: cmd`kubectl -n ${input.target.namespace} create secret tls ${first} --cert=FILE --key=FILE`,
          },
          {
            text: 'Or let cert-manager issue it: ingress.annotations cert-manager.io/cluster-issuer.',
          },
        ],
      });
    },
  },
];

function tlsSecrets({ values }: Pick<CheckInput, 'values'>): string[] {
  return values.ingress.tls.flatMap(({ secretName }) =>
    typeof secretName === 'string' && secretName !== '' ? [secretName] : [],
  );
}
