import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Write } from './audited-cluster.ts';
import { hasDeployed, type Model, onlyReads, runningRevision } from './model.ts';
import {
  imageOf,
  isFailingImage,
  isXerv,
  ofKind,
  type State,
  servingPods,
  workloadsOf,
} from './observe.ts';
import { type Run, runProgram, withoutConsent } from './program.ts';
import { settings } from './settings.ts';
import { gone, stoppedPods, unannouncedChanges, unannouncedStops } from './unannounced.ts';
import { neighbour, password, type World } from './world.ts';

/** One run of the program, seen from outside. */
export interface Evidence {
  readonly world: World;
  readonly model: Model;
  readonly run: Run;
  /** Runs that wrote at the same time, and so share the effects. */
  readonly rivals: readonly Run[];
  readonly before: State;
  readonly after: State;
  /** The pipelines afterwards, as in the model. */
  readonly pipelines: Model['pipelines'];
}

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
      for (const pod of ofKind(after.objects, 'Pod').filter(isXerv))
        if (imageOf(pod) !== (image ?? after.revisions[0]?.image))
          yield `${pod.name} runs ${imageOf(pod)}.`;
      const isScaled = ofKind(after.objects, 'HorizontalPodAutoscaler').length > 0;
      const replicas = !isScaled && /--replicas[= ](\d+)/.exec(run.line)?.[1];
      for (const { spec } of workloadsOf(after.objects).filter(isXerv))
        if (replicas && spec.replicas !== Number(replicas)) yield `${spec.replicas} replicas run.`;
      // A second rollback would go further back.
      const repeat =
        run.command === 'rollback'
          ? 'plan --reuse-values --detailed-exitcode'
          : withoutConsent(run.line);
      const [status, again] = await Promise.all([
        runProgram(world, 'status'),
        runProgram(world, repeat),
      ]);
      if (!status.output.includes('"health":"healthy"'))
        yield `status disagrees: ${excerpt(status)}`;
      if (again.code !== 0) yield `"${repeat}" then ends with ${again.code}: ${excerpt(again)}`;
      for (const one of [status, again]) {
        for (const write of one.writes()) yield `"${one.line}" follows. ${describe(write)}`;
        if (one.output.includes(password)) yield `"${one.line}" then shows a password.`;
      }
    },
  },
  5: {
    promise: 'Exit codes 1 to 3, and the words "nothing changed", mean that nothing was written.',
    *breaches({ run }) {
      const saysSo = /nothing (was|has|would) (change|written)|already up to date/i.test(
        run.output,
      );
      if (saysSo || [1, 2, 3].includes(Number(run.code))) yield* run.writes().map(describe);
    },
  },
  6: {
    promise: 'No volume is deleted without the typed name. No pipeline is lost without a word.',
    async *breaches({ world, model, run, rivals, before, after, pipelines }) {
      const runs = [run, ...rivals];
      for (const { name } of ofKind(gone(before, after), 'PersistentVolumeClaim')) {
        const deletes = ({ line, review }: Run) =>
          line.includes('--delete-data') ||
          review?.data.some(({ claim, fate }) => claim === name && fate === 'deleted');
        if (!runs.some((one) => one.line.includes('--confirm=xerv') && deletes(one)))
          yield `PVC ${name} is gone.`;
      }
      for (const pod of stoppedPods(run, before, after)) {
        const pipeline = model.pipelines.get(pod.uid);
        if (pipeline !== 'orders') continue;
        if (!runs.some(({ output }) => output.includes(pipeline)))
          yield `Pipeline ${pipeline} went with ${pod.name}.`;
        if (
          rivals.length > 0 ||
          run.line.includes('--delete-data') ||
          [...pipelines.values()].includes(pipeline)
        )
          continue;
        if (hasDeployed(run) && pipelines.size === 0)
          yield `Pipeline ${pipeline} did not come back.`;
        if (!(await readdir(world.directory)).some((file) => file.includes(pipeline)))
          yield `Pipeline ${pipeline} is in no pod and no file.`;
      }
    },
  },
  7: {
    promise: 'rollback returns to the last revision that ran.',
    *breaches({ model, run, rivals, before, after }) {
      const revisions = [...after.revisions, ...before.revisions];
      const hasFailed = (number: number) =>
        revisions.some((one) => one.number === number && isFailingImage(one.image));
      const wayBack = Number(/rollback (\d+)/.exec(run.review?.wayBack ?? '')?.[1]);
      if (hasFailed(wayBack)) yield `The way back is revision ${wayBack}, which never ran.`;
      if (rivals.length > 0) return;
      const ran = before.revisions.filter(({ uid }) => model.ran.has(uid));
      const serves = runningRevision(before) ?? ran[0];
      if (serves && wayBack < serves.number)
        yield `The way back is revision ${wayBack}, but ${serves.number} ran.`;
      if (!/^rollback(?! \d)/.test(run.line)) return;
      const last = ran.find((one) => one !== before.revisions[0]);
      const made = after.revisions.find(
        ({ number }) => number > (before.revisions[0]?.number ?? 0),
      );
      const target = Number(/^Rollback to (\d+)/.exec(made?.description ?? '')?.[1]);
      if (hasFailed(target)) yield `It chose revision ${target}, which never ran.`;
      if (last && target < last.number)
        yield `It chose revision ${target}, but ${last.number} ran.`;
      if (last && /No earlier revision of/.test(run.output))
        yield `It found none, but revision ${last.number} ran.`;
    },
  },
  // The moves `recover` and `end` prove the rest, by following the printed commands.
  8: {
    promise:
      'From every state, the printed commands lead to a running release, and uninstall works.',
    *breaches({ run, rivals, after }) {
      if (run.code === 70) yield 'The program crashed.';
      if (run.code === 143) yield 'The program hung.';
      if (run.command !== 'uninstall' || onlyReads(run) || rivals.length > 0) return;
      if (run.code === 4) yield 'The uninstall failed.';
      if (run.code !== 0) return;
      if (after.revisions.length > 0) yield 'helm still has the release.';
      const kept = run.line.includes('--delete-data')
        ? ['Secret']
        : ['Secret', 'PersistentVolumeClaim'];
      for (const { kind, name } of after.objects)
        if (name.includes('xerv') && !kept.includes(kind)) yield `${kind} ${name} is left.`;
    },
  },
  9: {
    promise: 'No password appears in an argument, a log, a values file or helm’s values.',
    async *breaches({ world, run, after }) {
      if (run.output.includes(password)) yield 'It is in the output.';
      for (const { number, text } of after.revisions)
        if (text.includes(password)) yield `It is in revision ${number}.`;
      for (const object of after.objects)
        if (JSON.stringify(object).includes(password))
          yield `It is in ${object.kind} ${object.name}.`;
      // Home, temporary files and the log of arguments are all in this folder.
      for (const file of await readdir(world.directory, { recursive: true, withFileTypes: true }))
        if (file.isFile() && (await readFile(join(file.parentPath, file.name))).includes(password))
          yield `It is in ${file.name}.`;
    },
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
