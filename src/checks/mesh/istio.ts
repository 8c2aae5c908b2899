import type { CheckInput } from '../../facts/check-input.ts';
import { apis } from '../../facts/reads/apis.ts';
import { istio } from '../../facts/reads/istio.ts';
import { namespace } from '../../facts/reads/namespace.ts';
import { webhooks } from '../../facts/reads/webhooks.ts';
import { awaitAll, type ClusterReader, type ValueOf } from '../../facts/reads.ts';
import { cmd } from '../../shell/command.ts';
import { describeAbsent, fail, orElse, pass, skip, unknown, unread, warn } from '../results.ts';
import { controllerText, describeUpgrade, inspectCommand, restore } from '../shared/add-ons.ts';
import type { Check, CheckResult, Remedy } from '../types.ts';
import {
  injectionOf,
  type PodRevision,
  revisionInValues,
  revisionsText,
} from './istio-injector.ts';
import { warnOfJoining } from './istio-joining.ts';
import { type MeshedWorkload, nextProxyRules } from './next-proxy.ts';
import { isAmbient, isIstioInjected, providerOf, withoutMesh } from './selected-mesh.ts';

type Istio = ValueOf<typeof istio>;

const installIstio = (profile: 'default' | 'ambient'): Remedy => ({
  text: 'Install Istio.',
  command: cmd`istioctl install --set profile=${profile}`,
});

const withoutSidecar: Remedy = {
  ...orElse('run the pods without a sidecar.'),
  changes: [{ path: ['serviceMesh', 'istio', 'injection', 'enabled'], value: false }],
};

const ownGroups = ['networking.istio.io/', 'security.istio.io/'];

export const isIstioInstalled = ({ served, revisions }: Istio) => served && revisions.length > 0;
export const notInstalled = skip('Istio is not installed (XV-501).');

/** Istio's control plane and sidecar injection. */
export const istioChecks: readonly Check[] = [
  {
    id: 'XV-501',
    category: 'mesh',
    title: 'Istio is installed and running',
    why: 'Without its CRDs helm stops at the first Istio object; without its control plane no pod gets a sidecar, and if the webhook must answer, no pod is created at all.',
    fix: 'Install Istio or get istiod running, or use --mesh none.',
    reads: 'the Istio CRDs; Deployments with app=istiod in every namespace',
    applies: ({ values }) => providerOf(values) === 'istio',
    run: async (input, cluster) => {
      const [found, kinds] = await awaitAll([cluster.read(istio), cluster.ifKnown(apis)]);
      return judgeIstio(input, found, kinds);
    },
  },
  {
    id: 'XV-502',
    category: 'mesh',
    title: 'An Istio control plane injects the sidecar',
    why: 'Labels choose which control plane injects the sidecar, those of the namespace first. A label that disables injection, or names a missing revision, silently means no sidecar; callers in the mesh, which speak TLS to the pods, then get 503. They also get 503 while a running release joins the mesh, if its DestinationRule demands TLS or HTTP/2.',
    fix: 'Name an installed revision with --istio-revision, or correct the namespace’s injection labels. To join the mesh without lost requests, set the two values that the check names.',
    reads:
      'labels istio-injection and istio.io/rev of the namespace; serviceMesh.istio.injection.revision; revisions and tags of Istio; in an upgrade, the running pods and the DestinationRule; in a rollback or restart, the pods’ labels instead of the values',
    applies: ({ values }) => isIstioInjected(values),
    run: async (input, cluster) => {
      const [injection, joining] = await awaitAll([
        checkInjection(input, cluster, revisionInValues(input.values)).catch(unread),
        warnOfJoining(input, cluster),
      ]);
      return [injection ?? notInstalled, ...joining];
    },
    nextPod: nextProxyRules('istio-proxy', checkTemplateInjection),
  },
];

/** Returns undefined if Istio is not installed. */
async function checkInjection(
  input: CheckInput,
  cluster: ClusterReader,
  ofPods: PodRevision,
): Promise<CheckResult | undefined> {
  const [found, { labels }, seen] = await awaitAll([
    cluster.read(istio),
    cluster.read(namespace),
    cluster.hint(webhooks),
  ]);
  return isIstioInstalled(found)
    ? judgeInjection(input, found, labels, ofPods, seen !== undefined)
    : undefined;
}

async function checkTemplateInjection(
  input: CheckInput,
  cluster: ClusterReader,
  { workload, isInjected }: MeshedWorkload,
): Promise<CheckResult> {
  // istiod is its own injector, so it has just answered.
  if (isInjected) return pass('Istio adds the sidecar.');
  const revision = workload.labels['istio.io/rev'] ?? '';
  const source = `label istio.io/rev of the pods: ${revision || 'not set'}`;
  // A restart's objects are only the workloads, but the DestinationRule tells what callers expect.
  const objects = (input.isRestart && input.record?.manifest.objects) || input.objects;
  return (
    (await checkInjection({ ...input, objects }, cluster, { revision, source })) ??
    fail('Istio is not running, so new pods get no sidecar.', {
      evidence: ['no Deployment with the label app=istiod in any namespace'],
      remedies: [restore('Istio'), withoutMesh],
    })
  );
}

function judgeIstio(
  { values, objects }: CheckInput,
  { served, revisions }: Istio,
  kinds: ValueOf<typeof apis> | undefined,
): CheckResult | readonly CheckResult[] {
  if (!served)
    return fail(describeAbsent('Istio'), {
      evidence: ['CRDs of networking.istio.io: none'],
      addOn: 'Istio',
      remedies: [installIstio(isAmbient(values) ? 'ambient' : 'default'), withoutMesh],
    });
  if (revisions.length === 0)
    return fail('Istio is not running (only its CRDs are installed).', {
      evidence: ['no Deployment with the label app=istiod in any namespace'],
      addOn: 'Istio',
      remedies: [restore('Istio'), withoutMesh],
    });

  const needed = objects
    .filter(({ apiVersion }) => ownGroups.some((group) => apiVersion.startsWith(group)))
    .map(({ apiVersion, kind }) => `${apiVersion}/${kind}`);
  const missing = kinds ? [...new Set(needed)].filter((kind) => !kinds.includes(kind)) : [];
  if (missing.length > 0)
    return fail('This cluster’s Istio is too old: XERV needs 1.22 or newer.', {
      evidence: missing.map((kind) => `${kind}: not installed`),
      addOn: 'Istio 1.22 or newer',
      remedies: [{ text: `Upgrade ${describeUpgrade('Istio', '1.22')}` }, withoutMesh],
    });

  return revisions.map(({ revision, controller }) => {
    if (!controller)
      return unknown(`Revision ${revision} of Istio runs outside this cluster.`, {
        evidence: ['its webhook calls a URL'],
      });
    const evidence = [controllerText(controller)];
    if (controller.ready === 0 && isNoneReady(revisions))
      return fail('Istio’s control plane is not ready.', {
        evidence,
        remedies: [{ text: 'See why.', command: inspectCommand(controller) }, withoutMesh],
      });
    if (controller.ready < Math.max(1, controller.wanted))
      return warn(`Revision ${revision} of Istio is not fully ready.`, {
        evidence,
        remedies: [{ text: 'See why.', command: inspectCommand(controller) }],
      });
    return pass(`Revision ${revision} of Istio is ready.`, { evidence });
  });
}

/** Whether no revision is ready. If some are, XV-502 reports on the one that injects. */
const isNoneReady = (revisions: Istio['revisions']) =>
  revisions.every(({ controller }) => controller?.ready === 0);

function judgeInjection(
  { values, target: { namespace }, objects }: CheckInput,
  istio: Istio,
  labels: Readonly<Record<string, string>>,
  ofPods: PodRevision,
  /** Whether the tags of revisions could be read: webhooks have them. */
  canSeeTags: boolean,
): CheckResult {
  const { source, wanted, revision, byNamespace } = injectionOf(values, labels, istio, ofPods);
  const own = ofPods.revision;
  const evidence = [source, `revisions of Istio: ${revisionsText(istio)}`];
  const [usable] = istio.revisions;

  // The other workloads of a namespace that disables injection may rely on that.
  const relabel: Remedy =
    wanted === undefined
      ? {
          text: `Use another namespace, or ask the owner of ${namespace} to remove its labels istio-injection and istio.io/rev.`,
        }
      : {
          text: `Let revision ${usable?.revision} inject the sidecar into every new pod of this namespace.`,
          command: cmd`kubectl label namespace ${namespace} istio-injection- istio.io/rev=${usable?.revision} --overwrite`,
        };
  if (wanted === undefined || (!revision && byNamespace)) {
    const why =
      wanted === undefined
        ? `Namespace ${namespace} disables injection, so the pods get no sidecar`
        : `Namespace ${namespace} names revision ${wanted} of Istio, which does not exist, so the pods get no sidecar`;
    if (wanted !== undefined && !canSeeTags) return tagsUnseen(wanted);
    const refused = mutualTlsSource(objects, values);
    return (refused ? fail : warn)(refused ? `${why}; callers in the mesh get 503.` : `${why}.`, {
      evidence: [...evidence, ...(refused ? [refused] : [])],
      remedies: [relabel, withoutSidecar],
    });
  }

  if (!revision) {
    if (!canSeeTags) return tagsUnseen(wanted);
    return fail(`Istio has no revision ${wanted}, so the pods get no sidecar.`, {
      evidence,
      remedies: [
        {
          text: `Use revision ${usable?.revision}.`,
          changes: [
            {
              path: ['serviceMesh', 'istio', 'injection', 'revision'],
              value: usable?.revision === 'default' ? '' : usable?.revision,
            },
          ],
        },
        withoutSidecar,
      ],
    });
  }

  const { controller } = revision;
  if (controller && controller.ready === 0)
    return fail(`Revision ${revision.revision}, which would add the sidecar, is not ready.`, {
      evidence: [source, controllerText(controller)],
      remedies: [{ text: 'See why.', command: inspectCommand(controller) }, withoutSidecar],
    });
  if (byNamespace && own && (istio.tags[own] ?? own) !== revision.revision)
    return warn(`Revision ${revision.revision} adds the sidecar, not ${own}.`, {
      evidence: [...evidence, ofPods.source],
      remedies: [
        {
          text: 'Let the namespace choose the revision.',
          changes: [{ path: ['serviceMesh', 'istio', 'injection', 'revision'], value: '' }],
        },
        orElse(
          `ask the owner of ${namespace} to move all its pods to ${own}: label istio.io/rev=${own}, without istio-injection.`,
        ),
      ],
    });
  return pass(`Revision ${revision.revision} of Istio adds the sidecar.`, { evidence });
}

const tagsUnseen = (wanted: string) =>
  unknown(`Istio has no revision ${wanted}; could not see whether it is a tag.`, {
    remedies: [{ text: 'Ask someone who may list webhooks.', command: cmd`istioctl tag list` }],
  });

/**
 * What makes callers in the mesh use TLS: the rendered DestinationRule, or the value if helm has
 * not rendered.
 */
function mutualTlsSource(
  objects: CheckInput['objects'],
  { serviceMesh: { istio } }: CheckInput['values'],
): string | undefined {
  const { enabled, tlsMode } = istio.destinationRule;
  if (objects.length === 0)
    return enabled && tlsMode === 'ISTIO_MUTUAL'
      ? `serviceMesh.istio.destinationRule.tlsMode: ${tlsMode}`
      : undefined;
  const rule = objects.find(
    (object) =>
      object.kind === 'DestinationRule' && JSON.stringify(object.spec).includes('"ISTIO_MUTUAL"'),
  );
  return rule && `DestinationRule ${rule.metadata.name}: tls mode ISTIO_MUTUAL`;
}
