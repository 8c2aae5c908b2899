import { applyAsArgoCd, applyAsHelmRelease, applyAsKustomization } from '../support/gitops.ts';
import { type Evidence, onlyReads } from './model.ts';
import { type LiveObject, type State, workloadsOf } from './observe.ts';
import { withoutConsent } from './program.ts';
import { gone } from './unannounced.ts';
import { accessOf, chart, runTool, type World } from './world.ts';

const standIns = {
  'Argo CD': applyAsArgoCd,
  'a Kustomization': applyAsKustomization,
  'a HelmRelease': applyAsHelmRelease,
};

export type Tool = keyof typeof standIns;
export const tools = Object.keys(standIns) as Tool[];

/** Commits the newest revision, and lets the tool apply it once. Like kubectl, it may fail. */
export async function sync(world: World, tool: Tool): Promise<void> {
  const { cluster, namespace, transcript } = world;
  const read = async (...args: string[]) =>
    (await runTool(world, 'helm', ['get', ...args, 'xerv'])).stdout;
  const git = {
    namespace,
    chart,
    values: await read('values', '--output=yaml'),
    manifest: await read('manifest'),
  };
  const result = await standIns[tool](accessOf(cluster), git).then(
    () => 'applies XERV',
    (error) => `fails: ${error}`,
  );
  transcript.push(`# ${tool} ${result}`);
}

/** Removes XERV as the tool would if it left Git. Its volumes and the program's Secrets stay. */
export async function prune(world: World): Promise<void> {
  const kinds = 'deploy,sts,svc,sa,cm,secret,ingress,netpol,pdb,hpa,httproute,serviceprofile';
  const ofChart = 'app.kubernetes.io/instance=xerv,app.kubernetes.io/managed-by=Helm';
  await runTool(world, 'kubectl', ['delete', kinds, '-l', ofChart]);
  await runTool(world, 'kubectl', ['delete', 'secret', '-l', 'owner=helm,name=xerv']);
  world.transcript.push('# XERV is removed in Git');
}

const isManagedBy = (pattern: RegExp, { metadata }: LiveObject): boolean =>
  (metadata.managedFields ?? []).some(({ manager }: LiveObject) => pattern.test(manager));

function isAppliedBy(pattern: RegExp, { objects }: State): boolean {
  const workloads = workloadsOf(objects);
  return workloads.length > 0 && workloads.every((one) => isManagedBy(pattern, one));
}

/** Yields each way in which a hand-over did too much or too little, or a later command undid it. */
export function* wrongHandOvers(evidence: Evidence): Iterable<string> {
  const { run, before, after } = evidence;
  const isSynced = isAppliedBy(/^(argocd|kustomize|helm)-controller$/, before);
  if (run.command !== 'hand-over') {
    if (isSynced && before.revisions.length === 0 && run.writes().length > 0)
      yield 'It wrote to a release that Git manages.';
    return;
  }
  for (const { kind, name } of gone(before, after)) yield `${kind} ${name} is gone.`;
  if (onlyReads(run) || typeof run.code !== 'number' || run.code === 130) return;
  const mayAsk = run.line === withoutConsent(run.line) && run.code === 2;
  if (run.code !== (isSynced ? 0 : 3) && !mayAsk) yield `It exits with ${run.code}.`;
  if (run.code === 0) yield* whatHelmKeeps(evidence);
}

function* whatHelmKeeps({ before, after }: Evidence): Iterable<string> {
  const isHelmRelease = isAppliedBy(/^helm-controller$/, before);
  const wanted = isHelmRelease ? before.revisions.length : 0;
  if (after.revisions.length !== wanted) yield `helm has ${after.revisions.length} revisions.`;
  for (const object of after.objects) {
    const { kind, name, metadata } = object;
    if (isManagedBy(/^helm$/, object)) yield `helm owns fields of ${kind} ${name}.`;
    const isAnnotated = 'meta.helm.sh/release-name' in (metadata.annotations ?? {});
    if (isAnnotated && !isHelmRelease) yield `${kind} ${name} has helm’s annotations.`;
    if (!isAnnotated && isManagedBy(/^helm-controller$/, object))
      yield `${kind} ${name} lacks the annotations that Flux needs.`;
  }
}
