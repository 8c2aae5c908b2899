import { questionFlag } from '../../base/question-id.ts';
import {
  certificateArn,
  hostsOf,
  ingressTls,
  isServedByAlb,
  tlsEntriesOf,
} from '../../cluster/objects/ingress-tls.ts';
import { listAt, textAt } from '../../cluster/objects/rendered.ts';
import { type Exposure, findExposures } from '../../facts/access/exposures.ts';
import { listenersFor } from '../../facts/access/listeners.ts';
import { hasApiKey } from '../../facts/access/protection.ts';
import type { CheckInput } from '../../facts/check-input.ts';
import { gateways } from '../../facts/reads/gateways.ts';
import type { ClusterReader } from '../../facts/reads.ts';
import { getNode } from '../../values/tree.ts';
import { pass, skip, warn } from '../results.ts';
import type { Check, Remedy } from '../types.ts';
import { controllerOf } from './ingress.ts';

export const keyInTransitCheck: Check = {
  id: 'XV-719',
  category: 'network',
  title: 'The API key is encrypted in transit',
  why: 'Every request carries the key. Without TLS, anyone who sees the traffic can read the key and use it.',
  fix: 'Expose the API with an Ingress and --ingress-tls-secret, or on an HTTPS listener of a Gateway. An AWS load balancer needs an annotation instead of the Secret: see XV-703.',
  reads:
    'the Service type; the certificate and the class of the Ingress; annotations that name a certificate; the listeners of the Gateway',
  applies: ({ objects }) => hasApiKey(objects) && findExposures(objects).length > 0,
  run: async (input, cluster) => {
    const exposures = findExposures(input.objects);
    const answers = await Promise.all(exposures.map((one) => hasTls(one, input, cluster)));
    const plain = exposures.filter((_, index) => answers[index] === false);
    if (plain.length > 0)
      return warn('Without TLS, the API key can be read in transit.', {
        evidence: plain.map(({ text }) => `${text}: no TLS`),
        subjects: plain.map(({ kind }) => kind),
        remedies: await fixesFor(plain, cluster),
      });

    const unknown = exposures.filter((_, index) => answers[index] === undefined);
    return unknown.length > 0
      ? skip(`Whether ${unknown.map(({ text }) => text).join(' and ')} has TLS was not checked.`)
      : pass('Every route from outside has TLS.', { evidence: exposures.map(({ text }) => text) });
  },
};

/** Returns one fix for each kind of route without TLS. */
async function fixesFor(plain: readonly Exposure[], cluster: ClusterReader): Promise<Remedy[]> {
  const byKind = new Map(plain.map((exposure) => [exposure.kind, exposure]));
  return Promise.all([...byKind.values()].map((exposure) => fixFor(exposure, cluster)));
}

async function fixFor({ kind, object }: Exposure, cluster: ClusterReader): Promise<Remedy> {
  const secretFlag = `${questionFlag('ingress-tls-secret')} NAME`;
  if (kind === 'HTTPRoute')
    return {
      text: 'Name an HTTPS listener of the Gateway as sectionName in httpRoute.parentRefs.',
    };
  if (kind !== 'Ingress')
    return {
      text: 'Change the access to an Ingress, and name the Secret with its certificate.',
      flags: `${questionFlag('expose')} ingress ${questionFlag('ingress-host')} HOST ${secretFlag}`,
    };
  if (isServedByAlb(object, await controllerOf(object, cluster)))
    return { text: `Name a certificate in the annotation ${certificateArn}.` };
  return tlsEntriesOf(object).length > 0
    ? { text: 'Add each host to the hosts of an entry in ingress.tls.' }
    : {
        text: 'Name a Secret for the certificate. You or cert-manager can create it later.',
        flags: secretFlag,
      };
}

/** Annotations with which the load balancers of AWS and DigitalOcean end TLS. */
const balancerCertificate =
  /^service\.beta\.kubernetes\.io\/(aws-load-balancer-ssl-cert|do-loadbalancer-certificate-(id|name))$/;

/** @returns undefined if it cannot be told */
async function hasTls(
  { kind, object }: Exposure,
  { target }: CheckInput,
  cluster: ClusterReader,
): Promise<boolean | undefined> {
  const { annotations } = object.metadata;
  switch (kind) {
    case 'Service':
      return (
        textAt(object, 'spec', 'type') === 'LoadBalancer' &&
        Object.keys(annotations).some((key) => balancerCertificate.test(key))
      );
    case 'Ingress': {
      const controller = await controllerOf(object, cluster);
      return hostsOf(object).every((host) => ingressTls(object, host, controller).by !== 'nothing');
    }
    case 'HTTPRoute': {
      const found = await cluster.read(gateways);
      const hostnames = listAt(object, 'spec', 'hostnames').map(String);
      const listeners = listAt(object, 'spec', 'parentRefs').flatMap((parent) => {
        const read = (key: string) => textAt(parent, key) || undefined;
        const gateway = found.gateways.find(
          ({ name, namespace }) =>
            name === read('name') && namespace === (read('namespace') ?? target.namespace),
        );
        const sectionName = read('sectionName');
        const port = Number(getNode(parent, ['port'])) || undefined;
        const route = { namespace: target.namespace, labels: undefined, hostnames };
        return gateway ? listenersFor(gateway, { ...route, sectionName, port }) : [];
      });
      if (listeners.length === 0) return undefined;
      return listeners.every(({ protocol }) => protocol === 'HTTPS');
    }
    default:
      return undefined;
  }
}
