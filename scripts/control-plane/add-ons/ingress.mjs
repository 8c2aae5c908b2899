import { write } from '../simulation/write.mjs';
import { pathOf } from './apply.mjs';

export const INGRESS_CLASS = {
  apiVersion: 'networking.k8s.io/v1',
  kind: 'IngressClass',
  metadata: {
    name: 'traefik',
    annotations: { 'ingressclass.kubernetes.io/is-default-class': 'true' },
  },
  spec: { controller: 'traefik.io/ingress-controller' },
};

/** No name under .invalid resolves, so the address belongs to nobody. */
const loadBalancer = { ingress: [{ hostname: 'playground.invalid' }] };

/**
 * Gives each Ingress of the class an address. No traffic flows.
 * @param {import('../api.mjs').Client} client
 */
export function playIngressController(client) {
  client.watch('/apis/networking.k8s.io/v1/ingresses', (type, ingress) => {
    const isOurs = ingress.spec.ingressClassName === INGRESS_CLASS.metadata.name;
    if (type !== 'DELETED' && isOurs && !ingress.status.loadBalancer.ingress)
      write(client, 'PATCH', `${pathOf(ingress)}/status`, { status: { loadBalancer } });
  });
}
