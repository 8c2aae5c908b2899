import { basename } from 'node:path';
import { type Evidence, hasDeployed } from './model.ts';
import { ofKind, servingPods, workloadsOf } from './observe.ts';
import { editionsInSecret, nameOf, ownEdition } from './pipelines.ts';
import { consentsTo } from './program.ts';
import { stoppedPods } from './unannounced.ts';

/** Yields each definition that a run lost, or did not keep where it should. */
export function* lostPipelines(evidence: Evidence): Iterable<string> {
  yield* lostFiles(evidence);
  yield* unannouncedLosses(evidence);
  const { run, rivals } = evidence;
  if (rivals.length > 0 || run.line.includes('--delete-data')) return;
  yield* lostFromPods(evidence);
  yield* lostFromSecrets(evidence);
}

function placesOf(edition: string, { after, pipelines }: Evidence) {
  const inPod = [...pipelines.inPods.values()].some((one) =>
    one.edition ? one.edition === edition : nameOf(one.id) === nameOf(edition),
  );
  const inFile = [...pipelines.inFiles.values()].includes(edition);
  const inSecret = ofKind(after.objects, 'Secret').flatMap(editionsInSecret).includes(edition);
  return { inPod, inFile, anywhere: inPod || inFile || inSecret };
}

/** The pipelines in the pods that the run stopped. */
function stoppedPipelines({ model, run, before, after }: Evidence) {
  return stoppedPods(run, before, after).flatMap(({ uid, name }) => {
    const deployed = model.pipelines.inPods.get(uid);
    return deployed ? [{ ...deployed, pod: name }] : [];
  });
}

function* lostFiles(evidence: Evidence): Iterable<string> {
  const { model, run, pipelines } = evidence;
  const named = /--pipeline[= ](\S+)/.exec(run.line)?.[1];
  for (const [file, edition] of model.pipelines.inFiles) {
    if (pipelines.inFiles.has(file) && placesOf(edition, evidence).inFile) continue;
    if (file === basename(named ?? '')) yield `${file}, which the user named, is gone.`;
    else if (!placesOf(edition, evidence).anywhere) yield `${file} is gone with ${edition}.`;
  }
}

function* unannouncedLosses(evidence: Evidence): Iterable<string> {
  const runs = [evidence.run, ...evidence.rivals];
  for (const { id, edition, isOwn, pod } of stoppedPipelines(evidence)) {
    if (isOwn) continue;
    if (!runs.some(({ output }) => output.includes(id))) yield `Pipeline ${id} went with ${pod}.`;
    if (edition) continue;
    // The JSON of an uninstall has no such list, so it warns in words.
    const warning = new RegExp(`"unsaved":\\[[^\\]]*"${id}"|${id} cannot be saved`);
    if (!runs.some(({ output }) => warning.test(output)))
      yield `The review does not say that ${id} cannot be saved.`;
    if (!runs.some((one) => one.command === 'uninstall' || consentsTo(one, 'pipelines')))
      yield `Pipeline ${id} was lost without the typed name.`;
  }
}

function* lostFromPods(evidence: Evidence): Iterable<string> {
  const { run, after, pipelines } = evidence;
  const hasFreePod = servingPods(after).some(({ uid }) => !pipelines.inPods.has(uid));
  for (const { edition, isOwn, pod } of stoppedPipelines(evidence)) {
    if (!edition) continue;
    const { inPod, inFile, anywhere } = placesOf(edition, evidence);
    // The release's own stays in its Secret when another one replaces it, for a rollback.
    if (!anywhere) yield `${edition} of ${pod} is in no pod, no Secret and no file.`;
    if (isOwn || inPod) continue;
    if ((hasDeployed(run) || run.rollback?.result === 'restored') && hasFreePod)
      yield `${edition} of ${pod} did not come back.`;
    // After a failure, the pod may have stopped later than the program.
    if ((run.code === 0 || run.code === 130) && !inFile)
      yield `${edition} of ${pod} is not back, and in no file.`;
  }
}

function* lostFromSecrets(evidence: Evidence): Iterable<string> {
  const { model, before } = evidence;
  const own = workloadsOf(before.objects).flatMap((one) => ownEdition(before, one) ?? []);
  const waiting = model.pipelines.waiting.filter((one) => !model.discarded.has(one));
  for (const edition of [...own, ...waiting])
    if (!placesOf(edition, evidence).anywhere) yield `${edition} went with its Secret.`;
}
