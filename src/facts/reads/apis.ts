import { knownKinds, versionPath } from '../../cluster/api/resources.ts';
import { apiResources } from '../../cluster/objects/objects.ts';
import { awaitAll, defineRead, unwrapOptional } from '../reads.ts';
import { names } from './common-schemas.ts';
import { readGroups } from './served.ts';

/**
 * All served API versions (`apps/v1`) and the kinds that checks may need (`apps/v1/Deployment`).
 */
const schema = names;

/** API groups whose kinds checks always need, even if we render none of them. */
const addOnGroups: ReadonlySet<string> = new Set([
  'autoscaling.k8s.io',
  'gateway.networking.k8s.io',
  'grafana.integreatly.org',
  'keda.sh',
  'linkerd.io',
  'monitoring.coreos.com',
  'networking.istio.io',
  'policy.linkerd.io',
  'route.openshift.io',
  'security.istio.io',
  'split.smi-spec.io',
]);

export const apis = defineRead({
  name: 'apis',
  words: 'the installed CRDs',
  schema,
  async find({ api, subject }) {
    // Skip kinds that every cluster has: the lists of their groups are long.
    const needed = new Set(
      subject.kinds
        .filter(({ apiVersion, kind }) => !knownKinds(apiVersion).includes(kind))
        .map(({ apiVersion }) => apiVersion),
    );
    const served = (await readGroups(api)).flatMap(({ name, versions }) =>
      versions.map((version) => ({ group: name, apiVersion: `${name}/${version}` })),
    );
    const kinds = await awaitAll(
      [{ group: '', apiVersion: 'v1' }, ...served].map(async ({ group, apiVersion }) => {
        if (!addOnGroups.has(group) && !needed.has(apiVersion))
          return knownKinds(apiVersion).map((kind) => `${apiVersion}/${kind}`);
        const list = unwrapOptional(await api.get(versionPath(apiVersion), apiResources));
        const main = (list?.resources ?? []).filter(({ name }) => !name.includes('/'));
        return main.map(({ kind }) => `${apiVersion}/${kind}`);
      }),
    );
    return ['v1', ...served.map(({ apiVersion }) => apiVersion), ...new Set(kinds.flat())];
  },
});
