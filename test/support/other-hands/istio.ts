import type { Tree } from '../../../src/values/tree.ts';
import { deployment, namespaceObject, openCrd, webhookObject } from '../add-ons.ts';
import { eventually, kubectl, type SharedCluster } from '../cluster.ts';
import { serveInjector } from '../injector.ts';
import { apply, podManifest } from '../pods.ts';
import { remove } from './hands.ts';
import type { Stage } from './stage.ts';

type Age = 'old' | 'new';

const proxy = { name: 'istio-proxy', image: 'istio/proxyv2:1.30.4' };
const home = 'istio-system';
const revisionLabel = 'istio.io/rev';

export const revisionOf = ({ namespace }: Stage, age: Age): string => `${namespace}-${age}`;

/** Installs the kinds that the chart renders, and lets editors write them. The rows bring their own revisions. */
export async function addIstioKinds(cluster: SharedCluster): Promise<void> {
  const networking = 'networking.istio.io';
  await apply(
    cluster,
    home,
    namespaceObject(home),
    openCrd(networking, 'DestinationRule'),
    openCrd(networking, 'VirtualService'),
    openCrd(networking, 'ServiceEntry', { plural: 'serviceentries' }),
    openCrd('security.istio.io', 'PeerAuthentication'),
    {
      apiVersion: 'rbac.authorization.k8s.io/v1',
      kind: 'ClusterRole',
      metadata: {
        name: 'istio',
        labels: { 'rbac.authorization.k8s.io/aggregate-to-edit': 'true' },
      },
      rules: [{ apiGroups: [networking, 'security.istio.io'], resources: ['*'], verbs: ['*'] }],
    },
  );
  await kubectl(cluster, ['wait', 'crd', '--all', '--for=condition=Established']);
}

/** Adds two revisions, which inject a proxy into the pods that name them. @returns values that name the old one */
export async function addRevisions(stage: Stage): Promise<Tree> {
  const clientConfig = await serveInjector(stage.cluster, proxy, stage.onFinished);
  const objects = (['old', 'new'] as const).flatMap((age) => {
    const name = revisionOf(stage, age);
    const labels = { app: 'istiod', [revisionLabel]: name };
    const istiod = deployment({ namespace: home, name, image: 'istio/pilot:1.30.4', labels });
    // The other nodes belong to rows, which may cordon or delete them.
    Object.assign(istiod.spec.template.spec, { nodeName: 'node-1' });
    const injector = webhookObject('Mutating', {
      name,
      labels,
      clientConfig,
      failurePolicy: 'Fail',
    });
    Object.assign(injector.webhooks[0] ?? {}, {
      namespaceSelector: {
        matchExpressions: [{ key: 'istio-injection', operator: 'DoesNotExist' }],
      },
      objectSelector: { matchLabels: { [revisionLabel]: name } },
    });
    return [istiod, injector];
  });
  await apply(stage.cluster, home, ...objects);
  await untilInjects(stage, 'old', true);
  const injection = { revision: revisionOf(stage, 'old') };
  return { serviceMesh: { enabled: true, provider: 'istio', istio: { injection } } };
}

export async function removeRevision(stage: Stage, age: Age): Promise<void> {
  const name = revisionOf(stage, age);
  await remove(stage, `--namespace=${home}`, `deployment/${name}`);
  await remove(stage, `mutatingwebhookconfiguration/${name}`);
  await untilInjects(stage, age, false);
}

/** Waits until the API server does or does not add the proxy to a pod that names the revision. */
export async function untilInjects(stage: Stage, age: Age, wanted: boolean): Promise<void> {
  const body = podManifest('probe', { labels: { [revisionLabel]: revisionOf(stage, age) } });
  const path = `/api/v1/namespaces/${stage.namespace}/pods?dryRun=All`;
  await eventually(async () => {
    const { spec, message } = (await stage.client.send('POST', path, { body })).body;
    if (!spec) throw new Error(message);
    return spec.containers.length > 1 === wanted || undefined;
  });
}
