import { writeFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { prune, sync, type Tool } from './git-ops.ts';
import { advance, type Model, onlyReads, runningRevision } from './model.ts';
import {
  isFailingImage,
  isTurnedUnready,
  isXerv,
  observe,
  ofKind,
  servingPods,
  workloadsOf,
} from './observe.ts';
import { addOwnLine, copiesNamedBy } from './own-lines.ts';
import {
  apiOf,
  callPod,
  nameOf,
  newDefinition,
  readPipelines,
  sourceFile,
  writeSource,
} from './pipelines.ts';
import { deleteEvicted, evict, setReady } from './pod-troubles.ts';
import {
  adviceOf,
  asCommand,
  describeMoment,
  fullConsent,
  isVariable,
  type Moment,
  type Run,
  runProgram,
  type Started,
  startProgram,
} from './program.ts';
import { BrokenPromise, checkPromises, isChecked } from './promises.ts';
import { commitValue, pullAndPush, type SecretForm, writeSecret } from './team-files.ts';
import { chart, foldersOf, rivalOf, runTool, type World } from './world.ts';

/** What can happen to a release. Each move checks the promises after each of its commands. */
const moves = {
  run,

  orElse,

  /** Adds a line to the values file by hand, before a command that fails. */
  async editValues(scene: Scene, line: string, next: string) {
    await addOwnLine(scene.world, scene.model);
    await orElse(scene, line, next);
  },

  interrupt,

  /**
   * Saves a plan and applies it.
   * @param trouble a command that runs in between, or an interruption after which the job starts again
   */
  async savedPlan(scene: Scene, flags: string, trouble: string | Interruption = '') {
    const plan = `plan --reuse-values ${flags} --manual-changes=overwrite --out=plan.json`;
    if ((await run(scene, plan)).code !== 0) return;
    const isFailing = isFailingImage(imageAfter(scene, plan));
    const apply = [
      `install --plan=plan.json ${fullConsent}`,
      // A plan holds no password.
      ...flags.split(' ').filter(isVariable),
      ...(isFailing ? ['--timeout=2s'] : []),
    ].join(' ');
    if (typeof trouble !== 'string') return interrupt(scene, apply, ...trouble, 'again');
    if (trouble) await run(scene, trouble);
    await run(scene, apply);
  },

  /**
   * Moves the release to GitOps, and runs an old job's command. Then XERV is removed in Git, because
   * no other move would get anywhere.
   */
  async handOver(scene: Scene, tool: Tool, oldJob: string, trouble?: Interruption | null) {
    const handOver = 'hand-over --yes';
    await recover(scene);
    await run(scene, handOver);
    await deleteEvicted(scene.world);
    await sync(scene.world, tool);
    await judge(scene, []);
    if (trouble) await interrupt(scene, handOver, ...trouble, 'again');
    else await run(scene, handOver);
    await run(scene, oldJob);
    await prune(scene.world);
    await judge(scene, []);
    await run(scene, 'uninstall --delete-data --ignore-not-found --confirm=xerv');
  },

  /**
   * Deletes helm's record, and tries a take-over with these flags. Then the old values take everything
   * back, because an uninstall would leave what stays behind.
   */
  async loseRecord(scene: Scene, flags: string) {
    const { world } = scene;
    await recover(scene);
    const { stdout } = await runTool(world, 'helm', ['get', 'values', 'xerv', '--output=json']);
    await writeFile(
      join(world.directory, 'running.json'),
      JSON.stringify(JSON.parse(stdout) ?? {}),
    );
    await byHand(scene, 'kubectl', ['delete', 'secret', '-l', 'owner=helm,name=xerv']);
    const { review } = await run(scene, `install -f running.json ${flags}`);
    if (scene.model.state.revisions.length === 0 || review?.staysBehind)
      await run(scene, `install -f running.json ${fullConsent}`);
  },

  async overlap(scene: Scene, line: string, at: Moment, otherLine: string) {
    const { world } = scene;
    const first = await startProgram(world, line, { isAlone: false });
    // A moment after the watch never comes with a failing image.
    await Promise.race([first.reach(at), first.reach('a wait')]);
    const second = await startProgram(rivalOf(world), otherLine, { isAlone: false });
    // Either may inherit the other's failing image.
    const runs = await timeOutAtRest(world, [first, second]);
    await judge(scene, runs, `the next command starts ${describeMoment(at)}`);
  },

  /**
   * The first command pauses while the second does everything before helm. The second's helm then
   * waits until the first has ended. Each has a new pipeline in its file.
   */
  async overtake(scene: Scene, line: string, at: Moment, slowLine: string) {
    const { world } = scene;
    for (const folder of foldersOf(world)) await writeSource(folder, 'nightly');
    const first = await startProgram(world, withTimeout(scene, line));
    await first.reach(at);
    first.send('pause');
    const slow = await startProgram(rivalOf(world), slowLine, { holdsHelm: true });
    await Promise.race([slow.reach('the held helm'), slow.reach('the watch')]);
    first.send('resume');
    const ended = await first.ended;
    slow.send('release helm');
    const runs = [ended, ...(await timeOutAtRest(world, [slow]))];
    await judge(scene, runs, `the next command starts ${describeMoment(at)}, with a slow helm`);
  },

  async kubectl(scene: Scene, line: string) {
    const [workload] = workloadsOf(scene.model.state.objects).filter(isXerv);
    if (workload)
      await byHand(
        scene,
        'kubectl',
        line.replace('WORKLOAD', `${workload.kind.toLowerCase()}/xerv`).split(' '),
      );
  },

  helm: (scene: Scene, flags: string) =>
    byHand(scene, 'helm', ['upgrade', 'xerv', chart, ...flags.split(' ')]),

  /** Runs a command while some pods are unready. Those that it does not replace recover afterwards. */
  async whileUnready(scene: Scene, places: readonly number[], line: string) {
    const { world, model } = scene;
    const pods = servingPods(model.state);
    for (const pod of new Set(places.flatMap((place) => pods[place % pods.length] ?? [])))
      await setReady(world, pod, false);
    await judge(scene, []);
    await run(scene, line);
    for (const pod of ofKind(model.state.objects, 'Pod').filter(isTurnedUnready))
      await setReady(world, pod, true);
    await judge(scene, []);
  },

  async evictPod(scene: Scene, place: number) {
    const pods = servingPods(scene.model.state);
    const pod = pods[place % pods.length];
    if (pod) await evict(scene.world, pod);
    await judge(scene, []);
  },

  /** Posts a pipeline by hand, in place of the one that the pod has. */
  async deployPipeline(
    { world, model }: Scene,
    what: 'orders' | 'another version' | 'an edit' = 'orders',
  ) {
    const [pod] = servingPods(model.state);
    if (!pod || !model.state.isRunning) return;
    const path = `${apiOf(world, pod)}/pipelines`;
    const old = model.pipelines.inPods.get(pod.uid);
    if (old) {
      await callPod(world, pod, 'DELETE', `pipelines/${old.id}`);
      world.transcript.push(`kubectl delete --raw ${path}/${old.id}`);
      if (old.edition) model.discarded.add(old.edition);
    }
    const id = old && what !== 'orders' ? old.id : 'orders@v1';
    const version = Number(id.split('@v')[1]) + (what === 'another version' ? 1 : 0);
    await callPod(world, pod, 'POST', 'pipelines', newDefinition(nameOf(id), version));
    world.transcript.push(`kubectl create --raw ${path} -f -  # a new ${nameOf(id)} ${version}.0`);
    model.pipelines = await readPipelines(world, model.state);
  },

  /** Edits the user's file, then runs a command. A new name makes it another pipeline. */
  async editPipeline(scene: Scene, name: string, line: string) {
    await writeSource(scene.world.directory, name);
    scene.world.transcript.push(`$EDITOR ${sourceFile}  # a new ${name} 1.0`);
    await run(scene, line);
  },

  /** Commits a value such as `image.tag=0.1.1` to one of the team's files, then runs a command. */
  async commit(scene: Scene, file: string, setting: string, line: string) {
    const [key = '', value = ''] = setting.split('=');
    await commitValue(scene.world.directory, file, key, value);
    scene.world.transcript.push(`$EDITOR ${file} && git commit ${file}  # ${setting}`);
    await run(scene, line);
  },

  async editSecret(scene: Scene, file: string, form: SecretForm, line: string) {
    await writeSecret(scene.world.directory, file, form);
    scene.world.transcript.push(`$EDITOR ${file}  # only a new secret, as ${form}`);
    await run(scene, line);
  },

  /** Brings the colleague's commits and values files into this clone, then runs a command. */
  async share(scene: Scene, line: string) {
    for (const clone of foldersOf(scene.world).toReversed()) await pullAndPush(clone);
    scene.world.transcript.push('git commit --all && git pull && git push  # the colleague first');
    await run(scene, line);
  },

  recover,

  /** Ends every history. */
  async end(scene: Scene) {
    if (!isChecked(8) || scene.model.state.revisions.length === 0) return;
    await recover(scene);
    const removed = await run(scene, 'uninstall --delete-data --confirm=xerv');
    if (removed.code !== 0) throw new BrokenPromise(8, ['The uninstall was refused.'], removed);
  },
};

interface Scene {
  readonly world: World;
  readonly model: Model;
}

export type Interruption = readonly [signal: 'Ctrl+C' | 'SIGKILL', at: Moment];

type Moves = typeof moves;

/** A move's name and arguments: plain data, so that a history can be printed and replayed. */
export type Move = {
  [Name in keyof Moves]: Moves[Name] extends (scene: Scene, ...args: infer Args) => unknown
    ? readonly [Name, ...Args]
    : never;
}[keyof Moves];

export async function play(scene: Scene, [name, ...args]: Move): Promise<void> {
  const { model } = scene;
  const isFirstCommand = name === 'run' && !model.lastRun;
  await Reflect.apply(moves[name], undefined, [scene, ...args]);
  // A program that refuses everything would keep every promise.
  if (isFirstCommand && model.state.revisions.length === 0)
    throw new Error(`The first command installed nothing: ${model.lastRun?.output}`);
}

async function run(scene: Scene, line: string): Promise<Run> {
  const ended = await runProgram(scene.world, withTimeout(scene, line));
  await judge(scene, [ended]);
  // Left open, this question would block the rest of the history.
  const answer = '--manual-changes=overwrite';
  const isAsked =
    ended.code === 3 && !onlyReads(ended) && ended.output.includes('--manual-changes');
  if (!isAsked || line.includes(answer)) return ended;
  return run(scene, `${line.replace(/ --manual-changes[ =]\w+/, '')} ${answer}`);
}

/** Runs `next` if the command fails, like `upgrade || rollback` in a CI job. */
async function orElse(scene: Scene, line: string, next: string): Promise<void> {
  if ((await run(scene, line)).code !== 0 && next) await run(scene, next);
}

async function interrupt(
  scene: Scene,
  line: string,
  signal: Interruption[0],
  at: Moment,
  next: string,
): Promise<void> {
  const started = await startProgram(scene.world, withTimeout(scene, line));
  await started.reach(at);
  started.send(signal);
  await judge(scene, [await started.ended], `${signal} ${describeMoment(at)}`);
  if (next) await run(scene, next === 'again' ? line : next);
}

/** Waits for runs whose rollout may never finish: they time out once the pods have settled. */
async function timeOutAtRest(world: World, all: readonly Started[]): Promise<Run[]> {
  await Promise.all(all.map((one) => one.reach('a wait')));
  await observe(world);
  const timer = setInterval(() => all.map((one) => one.send('skip a minute')), 1000);
  return Promise.all(all.map(({ ended }) => ended)).finally(() => clearInterval(timer));
}

/** Follows the printed commands, newest first, until the release runs. */
async function recover(scene: Scene): Promise<void> {
  const { model } = scene;
  if (!isChecked(8)) return;
  const tried: string[] = [];
  const timesTried = (line: string) => tried.filter((one) => one === line).length;
  while (!runningRevision(model.state)) {
    const printed = model.lastRun ? adviceOf(model.lastRun) : [];
    const status = await run(scene, 'status');
    if (runningRevision(model.state)) return;
    const [next] = [...printed, ...adviceOf(status)]
      .filter((line) => !line.includes('--delete-data'))
      .sort((a, b) => timesTried(a) - timesTried(b));
    if (!next)
      throw new BrokenPromise(8, ['The release does not run, and no command is printed.'], status);
    tried.push(next);
    const followed = await run(scene, `${next} ${fullConsent}`);
    if (tried.length >= 6 && !runningRevision(model.state))
      throw new BrokenPromise(
        8,
        ['The release does not run after six printed commands.'],
        followed,
      );
  }
}

/** Only a change that cannot succeed gets a short timeout, so a slow machine fails no other. */
function withTimeout(scene: Scene, line: string): string {
  const waits = !line.startsWith('plan');
  return waits && isFailingImage(imageAfter(scene, line)) ? `${line} --timeout=2s` : line;
}

/** The image that a command would deploy; empty for the default. */
function imageAfter({ model: { state } }: Scene, line: string): string {
  const number = Number(/^rollback (\d+)/.exec(line)?.[1]);
  const source = /^(upgrade|restart|plan)/.test(line)
    ? state.revisions[0]
    : state.revisions.find((one) => one.number === number);
  return /--image[= ](\S+)/.exec(line)?.[1] ?? source?.image ?? '';
}

/** helm and kubectl promise nothing, and may refuse. */
async function byHand(
  scene: Scene,
  tool: 'helm' | 'kubectl',
  args: readonly string[],
): Promise<void> {
  await deleteEvicted(scene.world);
  const { code } = await runTool(scene.world, tool, args);
  const quoted = args.map((word) => (word.includes('"') ? `'${word}'` : word));
  scene.world.transcript.push(`${tool} ${quoted.join(' ')}  # exit ${code}`);
  await judge(scene, []);
}

/** @param note what happened to the first run */
async function judge({ world, model }: Scene, runs: readonly Run[], note?: string): Promise<void> {
  for (const [index, one] of runs.entries()) {
    const command = asCommand(one.line);
    const typed =
      one.world.directory === world.directory
        ? command
        : `(cd ${relative(world.directory, one.world.directory)} && ${command})`;
    world.transcript.push(`${typed}  # ${note && index === 0 ? `${note}; ` : ''}exit ${one.code}`);
  }
  const after = await observe(world);
  // Without this, an empty audit log would satisfy most promises.
  if (
    runs.length > 0 &&
    after.revisions.length > model.state.revisions.length &&
    runs.every((one) => one.code === 0 && one.writes().length === 0)
  )
    throw new Error('The audit log missed the writes of a new revision.');
  const pipelines = await readPipelines(world, after);
  for (const name of runs.flatMap(copiesNamedBy)) model.namedCopies.add(name);
  for (const one of runs) {
    const rivals = runs.filter((other) => other !== one && other.writes().length > 0);
    await checkPromises({ world, model, run: one, rivals, before: model.state, after, pipelines });
  }
  advance(model, runs, after);
  model.pipelines = pipelines;
}
