import { type Evidence, hasDeployed } from './model.ts';
import {
  generatedKeyIn,
  isXerv,
  type LiveObject,
  ofKind,
  type State,
  servingPods,
  workloadsOf,
} from './observe.ts';
import { apiOf } from './pipelines.ts';
import { consentsTo } from './program.ts';

/** The Secret that holds the API key of a pod or workload. */
function keySecretOf({ spec }: LiveObject): string | undefined {
  const { containers } = spec.template?.spec ?? spec;
  const { env = [] } = containers.find(({ name }: LiveObject) => name === 'auth') ?? {};
  return env.find(({ name }: LiveObject) => name === 'API_KEY')?.valueFrom.secretKeyRef.name;
}

const secretInUse = ({ objects }: State) => workloadsOf(objects).filter(isXerv).map(keySecretOf)[0];

const isExposed = ({ objects }: State) =>
  ofKind(objects, 'Ingress').length > 0 ||
  ofKind(objects, 'Service').some(({ spec }) => ['LoadBalancer', 'NodePort'].includes(spec.type));

/** Yields each way in which a run lost, kept or brought back a key that it should not have. */
export async function* wrongApiKeys(evidence: Evidence): AsyncIterable<string> {
  const { world, run, rivals, before, after } = evidence;
  const was = generatedKeyIn(before.objects);
  const is = generatedKeyIn(after.objects);
  if (is && is !== was && is !== world.apiKeys.at(-1)) yield 'A replaced key is back.';
  if (rivals.length > 0) return;
  const replaces = run.line.includes('--new-api-key');
  if (was && is && was !== is && !replaces) yield 'The key changed.';
  if (was && !is && secretInUse(after) === 'xerv-api-key' && run.command !== 'uninstall')
    yield 'The key is deleted while the pods need it.';
  const turnsOff =
    secretInUse(before) && workloadsOf(after.objects).some(isXerv) && !secretInUse(after);
  if (turnsOff && isExposed(after) && !consentsTo(run, 'access'))
    yield 'An exposed API lost its key without the typed name.';
  if (!hasDeployed(run)) return;
  if (replaces && was === is) yield 'The key is the same as before.';
  if (secretInUse(after) !== 'xerv-api-key') return;
  for (const pod of servingPods(after))
    for (const key of ['', ...world.apiKeys]) {
      const isLetIn = await world.cluster
        .request('GET', `${apiOf(world, pod)}/status`, '', key ? { 'x-api-key': key } : {})
        .then(Boolean, () => false);
      if (isLetIn !== (key === is))
        yield `${pod.name} ${isLetIn ? 'lets in a caller without' : 'refuses'} the current key.`;
    }
}
