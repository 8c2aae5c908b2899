import { existsSync } from 'node:fs';
import { readdir, readFile, stat } from 'node:fs/promises';
import { basename, join, relative } from 'node:path';
import { lastDeployOf } from '../support/last-deploy.ts';
import { wrongApiKeys } from './api-key.ts';
import type { Write } from './audited-cluster.ts';
import { deletedSecrets } from './deleted-secrets.ts';
import { wrongHandOvers } from './git-ops.ts';
import { lostPipelines } from './lost-pipelines.ts';
import { misjudgedMajority } from './majority.ts';
import { type Evidence, hasDeployed, onlyReads, runningRevision } from './model.ts';
import { imageOf, isFailingImage, isStable, ofKind, servingPods, workloadsOf } from './observe.ts';
import { lostOwnLines, readKeptTexts } from './own-lines.ts';
import { editionsIn, sourceFile } from './pipelines.ts';
import { consentsTo, type Run, runProgram, withoutConsent } from './program.ts';
import { wrongRollbacks } from './rollback-on-failure.ts';
import { settings } from './settings.ts';
import { changedUserFiles, secretsFolder } from './team-files.ts';
import { wrongTrials } from './trial.ts';
import { gone, unannouncedChanges, unannouncedStops } from './unannounced.ts';
import { wrongWaysBack } from './way-back.ts';
import { foldersOf, hasPassword, hasSecret, neighbour, usersComment, usersEdit } from './world.ts';

interface Rule {
  readonly promise: string;
  /** Yields each way in which the run broke the promise. */
  readonly breaches: (evidence: Evidence) => Iterable<string> | AsyncIterable<string>;
}

const promises: Readonly<Record<number, Rule>> = {
  1: {
    promise: 'Nothing is written without consent, or by a command that only reads.',
    *breaches({ run }) {
      if (onlyReads(run) || run.line === withoutConsent(run.line))
        yield* run.writes().map(describe);
    },
  },
  2: {
    promise: 'Only the release that the user means is touched.',
    *breaches({ run, world }) {
      for (const write of run.writes()) {
        const { namespace, name = '' } = write;
        if (namespace !== world.namespace || !name.includes('xerv') || name.includes(neighbour))
          yield describe(write);
      }
    },
  },
  3: {
    promise: 'No object changes and no pod stops unless the review said so.',
    *breaches({ run, rivals, before, after }) {
      if (rivals.length > 0) return;
      yield* unannouncedChanges(run, before, after);
      yield* unannouncedStops(run, before, after);
    },
  },
  4: {
    promise: 'Exit code 0 means that this change runs, and that repeating it changes nothing.',
    async *breaches({ world, run, rivals, before, after }) {
      if (!hasDeployed(run)) return;
      const image = /--image[= ](\S+)/.exec(run.line)?.[1];
      if (image && isFailingImage(image)) yield `${image} never becomes ready.`;
      if (image && !after.revisions.some((one) => one.image === image))
        yield `No revision has ${image}.`;
      if (rivals.length > 0) return;
      // A restart keeps the release as it is, with its failures and manual changes.
      if (run.command === 'restart') {
        if (!after.isRunning) yield 'The pods do not run.';
        for (const { uid, name } of servingPods(before))
          if (!gone(before, after).some((one) => one.uid === uid)) yield `${name} did not restart.`;
        return;
      }
      if (!runningRevision(after)) yield 'The newest revision does not run.';
      for (const pod of ofKind(after.objects, 'Pod').filter(isStable))
        if (imageOf(pod) !== (image ?? after.revisions[0]?.image))
          yield `${pod.name} runs ${imageOf(pod)}.`;
      const isScaled = ofKind(after.objects, 'HorizontalPodAutoscaler').length > 0;
      const replicas = !isScaled && /--replicas[= ](\d+)/.exec(run.line)?.[1];
      for (const { spec } of workloadsOf(after.objects).filter(isStable))
        if (replicas && spec.replicas !== Number(replicas)) yield `${spec.replicas} replicas run.`;
      // A second rollback would go further back, and --new-api-key makes a key each time, also in a saved plan.
      const repeat =
        run.command === 'rollback' || run.line.includes('--plan')
          ? 'plan --reuse-values --detailed-exitcode'
          : withoutConsent(run.line).replace(' --new-api-key', '');
      const [status, again] = await Promise.all([
        runProgram(run.world, 'status'),
        runProgram(run.world, repeat),
      ]);
      if (!status.output.includes('"health":"healthy"'))
        yield `status disagrees: ${excerpt(status)}`;
      if (again.code !== 0) yield `"${repeat}" then ends with ${again.code}: ${excerpt(again)}`;
      for (const one of [status, again]) {
        for (const write of one.writes()) yield `"${one.line}" follows. ${describe(write)}`;
        if (hasSecret(world, one.output)) yield `"${one.line}" then shows a password.`;
      }
    },
  },
  5: {
    promise: 'Exit codes 1 to 3, and the words "nothing changed", mean that nothing was written.',
    *breaches({ run }) {
      const saysSo = /nothing (was|has|would) (change|written)|already up to date/i.test(
        run.output,
      );
      if (!saysSo && ![1, 2, 3].includes(Number(run.code))) return;
      // helm prunes its history before it learns that another helm has made the next revision.
      const hasLostRace = run.output.includes('release: already exists');
      for (const write of run.writes()) {
        const prunes = write.verb === 'delete' && write.name?.startsWith('sh.helm.release.');
        // A deploy that is already up to date still becomes the last deploy.
        const records = run.code === 0 && write.name === lastDeployOf();
        if (!(hasLostRace && prunes) && !records) yield describe(write);
      }
    },
  },
  6: {
    promise: 'No volume is deleted without the typed name. No pipeline is lost without a word.',
    *breaches(evidence) {
      const { world, run, rivals, before, after } = evidence;
      const runs = [run, ...rivals];
      for (const { name } of ofKind(gone(before, after), 'PersistentVolumeClaim')) {
        const deletes = ({ line, review }: Run) =>
          line.includes('--delete-data') ||
          review?.data.some(({ claim, fate }) => claim === name && fate === 'deleted');
        if (!runs.some((one) => consentsTo(one, 'data') && deletes(one)))
          yield `PVC ${name} is gone.`;
      }
      if (!existsSync(join(world.directory, sourceFile))) yield `${sourceFile} is gone.`;
      yield* lostPipelines(evidence);
    },
  },
  7: {
    promise: 'rollback returns to the last revision that ran, and that revision is never pruned.',
    breaches: wrongWaysBack,
  },
  // The moves `recover` and `end` prove the rest, by following the printed commands.
  8: {
    promise:
      'From every state, the printed commands lead to a running release, and uninstall works.',
    *breaches({ run, rivals, before, after }) {
      // Node ends an uncaught error with its version, and with the exit code of a refusal.
      if (run.code === 70 || /^Node\.js v\d/m.test(run.output)) yield 'The program crashed.';
      if (run.code === 143) yield 'The program hung.';
      if (rivals.length === 0 && run.output.includes('Wait until that command has ended'))
        yield 'It says to wait for a command that does not run.';
      if (run.command !== 'uninstall' || onlyReads(run) || rivals.length > 0) return;
      if (run.code === 4) yield 'The uninstall failed.';
      if (run.code === 2 && run.line === 'uninstall --yes' && runningRevision(before))
        yield '--yes was not enough.';
      if (run.code !== 0) return;
      if (after.revisions.length > 0) yield 'helm still has the release.';
      const keepsData = !run.line.includes('--delete-data');
      for (const { kind, name } of [...after.objects, ...after.trialPods]) {
        // The copy of a damaged helm record is the user's to delete.
        const mayStay =
          (keepsData && kind === 'PersistentVolumeClaim') || name.startsWith('xerv-record-');
        if (name.includes('xerv') && !mayStay) yield `${kind} ${name} is left.`;
      }
    },
  },
  9: {
    promise:
      'No password or API key appears in an argument, a log, a values file or helm’s values.',
    async *breaches({ world, run, after }) {
      if (hasSecret(world, run.output)) yield 'It is in the output.';
      // The team gives its secrets as values, so only they may be in the cluster.
      for (const { number, text } of after.revisions)
        if (hasPassword(world, text)) yield `It is in revision ${number}.`;
      for (const object of after.objects) {
        // A Secret's data is where passwords belong; its annotations are not.
        const rest = object.kind === 'Secret' ? { ...object, data: undefined } : object;
        if (hasPassword(world, JSON.stringify(rest)))
          yield `It is in ${object.kind} ${object.name}.`;
      }
      // Home, temporary files and the log of arguments are all in these folders.
      for (const path of (await Promise.all(foldersOf(world).map(filesIn))).flat()) {
        const text = await readFile(path, 'utf8');
        if (!hasSecret(world, text)) continue;
        const name = relative(world.directory, path);
        const isPipeline = text.startsWith('name: ') && editionsIn(text).length > 0;
        // The private folder may also hold values with the team's secrets.
        const isPrivate =
          name.includes('xerv-private') && (isPipeline || !hasPassword(world, text));
        if (!isPrivate && !(isPipeline && name.includes('source'))) yield `It is in ${name}.`;
        else if ((await stat(path)).mode & 0o077) yield `Others can read it in ${name}.`;
      }
    },
  },
  10: {
    promise: 'What the user wrote into the values file stays there, or in a copy that was named.',
    async *breaches(evidence) {
      const { world } = evidence.run;
      if (world.colleague) {
        for (const file of await changedUserFiles(world.directory)) yield `${file} has changed.`;
        return;
      }
      const texts = await readKeptTexts(evidence);
      const isKept = (line: string) => texts.some((text) => text.includes(line));
      if (!isKept(usersComment)) yield 'The comment is gone.';
      // Once the edit has run, an install or a rollback may undo it.
      const mayHaveRun = world.transcript.some((line) => /-f \S*xerv-values\.yaml/.test(line));
      if (!mayHaveRun && !isKept(usersEdit)) yield 'The edit is gone.';
      yield* lostOwnLines(evidence, texts);
    },
  },
  11: {
    promise:
      'The review warns if, and only if, the steps cost Raft its majority beside an unready member.',
    breaches: misjudgedMajority,
  },
  12: {
    promise: '--rollback-on-failure returns to what ran, and undoes only its own failed change.',
    breaches: wrongRollbacks,
  },
  13: {
    promise:
      'The API key changes only on request, never returns, and leaves an exposed API only with the typed name.',
    breaches: wrongApiKeys,
  },
  14: {
    promise: 'No command deletes a Secret that a revision needs, also that of another command.',
    breaches: deletedSecrets,
  },
  15: {
    promise:
      'No image that cannot be pulled stops a ready pod, unless the review says so. A listed trial happens, gets a tick only with an answer, and leaves nothing behind.',
    breaches: wrongTrials,
  },
  16: {
    promise:
      'After a first sync, hand-over makes helm let go, and deletes no object. No later command undoes that.',
    breaches: wrongHandOvers,
  },
};

export class BrokenPromise extends Error {
  readonly number: number;

  constructor(number: number, breaches: readonly string[], run: Run) {
    super(
      [
        `Promise ${number} is broken: ${promises[number]?.promise}`,
        ...breaches,
        `"${run.line}" said: ${excerpt(run)}`,
      ].join('\n  '),
    );
    this.number = number;
  }
}

export const isChecked = (number: number): boolean => settings.promises?.includes(number) ?? true;

/** @throws BrokenPromise */
export async function checkPromises(evidence: Evidence): Promise<void> {
  for (const [number, { breaches }] of Object.entries(promises)) {
    if (!isChecked(Number(number))) continue;
    const found = new Set<string>();
    for await (const breach of breaches(evidence)) found.add(breach);
    if (found.size > 0) throw new BrokenPromise(Number(number), [...found], evidence.run);
  }
}

/** Every file below a folder, except those of Git and the team's own secrets. */
async function filesIn(folder: string): Promise<string[]> {
  if (['.git', secretsFolder].includes(basename(folder))) return [];
  const entries = await readdir(folder, { withFileTypes: true });
  const pathOf = ({ name }: { name: string }) => join(folder, name);
  const below = await Promise.all(
    entries
      .filter((one) => one.isDirectory())
      .map(pathOf)
      .map(filesIn),
  );
  return [...entries.filter((one) => one.isFile()).map(pathOf), ...below.flat()];
}

function describe({ verb, resource, name, subresource }: Write): string {
  return `The audit log has: ${verb} ${[resource, name, subresource].filter(Boolean).join('/')}.`;
}

/** The review and the last document, without their bulk. */
function excerpt({ review, output }: Run): string {
  const last = output.split('\n').findLast((line) => /^\{.*\}$/.test(line));
  const bulk = [
    'target',
    'findings',
    'values',
    'ledger',
    'xerv',
    'pods',
    'evidence',
    'meanwhile',
    'data',
  ];
  const shorten = (key: string, value: unknown) => {
    if (bulk.includes(key)) return undefined;
    return Array.isArray(value) ? value.filter((one) => one?.action !== 'unchanged') : value;
  };
  const parts = [...(review ? [review] : []), last ? JSON.parse(last) : output];
  return parts.map((part) => `\n    ${JSON.stringify(part, shorten).slice(0, 1500)}`).join('');
}
