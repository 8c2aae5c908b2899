import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { type DangerName, dangerNames } from '../../src/base/dangers.ts';
import { recordWarnings } from '../support/node-warnings.ts';
import { frugalFlags } from '../support/run.ts';
import type { Write } from './audited-cluster.ts';
import { hasCondition, list, waitsForUnreadyPod } from './observe.ts';
import { readSavedFiles, sourceFile } from './pipelines.ts';
import { settings } from './settings.ts';
import { readValuesFile, type World } from './world.ts';

/** The review in the JSON output. The program that `HISTORIES_CHECKOUT` names may print no `stops`. */
export interface Review {
  readonly objects: readonly { object: string; action: string }[];
  readonly staysBehind?: readonly string[];
  readonly data: readonly { claim: string; fate: string }[];
  readonly disruption: readonly { restarts: number; message: string }[];
  readonly steps: readonly { step: string; writes?: boolean; stops?: readonly string[] }[];
  readonly untried?: readonly string[];
  readonly wayBack?: string;
  readonly lostMajority?: { readonly message: string };
}

/** One run of the program; it fills in while the program runs. */
export interface Run {
  readonly world: World;
  /** As typed, without the program's name: `upgrade --replicas=3 --yes`. */
  readonly line: string;
  readonly command: string;
  readonly writes: () => readonly Write[];
  /** The values file when the program started. */
  readonly valuesBefore: string;
  /** The steps that have started. */
  readonly steps: string[];
  /** The steps that have ended, with or without a tick. */
  readonly ends: { readonly step: string; readonly state: string }[];
  output: string;
  review?: Review;
  /** What `uninstall` announced, each as `Kind name`. */
  removes?: readonly string[];
  /** The result of `--rollback-on-failure`. */
  rollback?: { readonly result: string; readonly revision?: number };
  /** The exit code, or the signal that ended it. */
  code?: number | string;
}

const moments = {
  'the start': () => true,
  'the review': ({ review, removes }) => Boolean(review ?? removes),
  'the helm step': ({ steps }) => steps.some((step) => /^helm |by helm/.test(step)),
  'the held helm': ({ output }) => output.includes('helm is held'),
  'the watch': ({ steps }) => steps.some((step) => step.startsWith('watch')),
  'a wait': ({ output }) =>
    /"type":"rollout"|"step":"(watch|wait|remove raft|add )[^"]*","state"|whether helm is still running/.test(
      output,
    ),
  'the failure': ({ output }) => output.includes('{"type":"failure"'),
  'the last step': ({ steps, review }) => steps.includes(review?.steps.at(-1)?.step ?? ''),
} satisfies Record<string, (run: Run) => boolean>;

/** A point in a run. A number means right after that many writes, which reaches into every step. */
export type Moment = keyof typeof moments | number;

export const describeMoment = (at: Moment): string =>
  typeof at === 'number' ? `after write ${at}` : `at ${at}`;

const signals = {
  'Ctrl+C': 'SIGINT',
  pause: 'SIGSTOP',
  resume: 'SIGCONT',
  // preload.mjs handles these.
  SIGKILL: 'SIGALRM',
  'skip a minute': 'SIGUSR2',
  'release helm': 'SIGWINCH',
} as const;

export interface Started {
  readonly ended: Promise<Run>;
  /** Waits for the moment, or for the end if it never comes. */
  readonly reach: (moment: Moment) => Promise<void>;
  readonly send: (signal: keyof typeof signals) => void;
}

/**
 * Starts the built program without a terminal. Words such as `NAME=value` become variables,
 * and `<FILE` becomes standard input. The output is JSON, unless the line has `--output`.
 * `$SAVED` is the pipeline file that the program saved last, or else the user's own, like `$PIPELINE`.
 */
export async function startProgram(
  world: World,
  template: string,
  { isAlone = true, holdsHelm = false } = {},
): Promise<Started> {
  const { cluster, namespace, directory } = world;
  const { kubeconfig, writes } = await cluster.addUser();
  const saved = template.includes('$SAVED') ? [...(await readSavedFiles(world)).keys()] : [];
  const line = template
    .replace('$SAVED', saved.findLast((file) => file.endsWith('.yaml')) ?? sourceFile)
    .replace('$PIPELINE', sourceFile);
  const words = line.replaceAll('$NAMESPACE', namespace).split(' ');
  const inputFile = words.find((word) => word.startsWith('<'));
  const stdin = inputFile && (await readFile(join(directory, inputFile.slice(1))));
  const args = words.filter((word) => !isVariable(word) && word !== inputFile);
  if (!line.includes('--output')) args.push('--output=json');
  const valuesBefore = await readValuesFile(world);
  const program = join(settings.checkout, 'bin/create-xerv-deploy.js');
  const preload = join(import.meta.dirname, 'preload.mjs');
  const child = spawn(process.execPath, [...frugalFlags, '--import', preload, program, ...args], {
    cwd: directory,
    timeout: 1_200_000,
    env: {
      PATH: process.env.PATH,
      GOGC: process.env.GOGC,
      ...recordWarnings,
      HOLD_HELM: holdsHelm ? 'yes' : undefined,
      HELM_MAX_HISTORY: world.historyMax?.toString(),
      HOME: directory,
      TMPDIR: directory,
      KUBECONFIG: kubeconfig,
      XERV_DEPLOY_HELM: cluster.tools[world.helm],
      XERV_DEPLOY_KUBECTL: cluster.tools.kubectl,
      XERV_DEPLOY_NAMESPACE: namespace,
      // Neither a slow machine nor a skipped minute may end a request.
      XERV_DEPLOY_REQUEST_TIMEOUT: '10m',
      // Lets an autoscaler in, which keeps its bounds even without metrics, and a canary without Linkerd.
      XERV_DEPLOY_SKIP_CHECK: 'XV-410=simulated\nXV-520=simulated\nXV-541=simulated',
      ...Object.fromEntries(words.filter(isVariable).map((word) => word.split('='))),
    },
  });
  // A program that is killed early has not read its input.
  child.stdin.on('error', () => {}).end(stdin);
  const [command = ''] = args;
  const run: Run = { world, line, command, writes, valuesBefore, steps: [], ends: [], output: '' };
  for (const input of [child.stdout, child.stderr])
    createInterface({ input }).on('line', (text) => record(run, text));
  const closed = once(child, 'close').then(([code, signal]) => {
    run.code = code ?? signal;
  });
  const send: Started['send'] = (signal) => child.kill(signals[signal]);
  const skipWaits = async () => {
    for (; run.code === undefined; await Promise.race([closed, sleep(700)]))
      if (
        (isAlone && waitsForHelm(run)) ||
        (await waitsForVolumes(world, run)) ||
        (await waitsInVain(world, run))
      )
        send('skip a minute');
  };
  return {
    send,
    ended: skipWaits().then(() => run),
    async reach(at) {
      const exists = () => (typeof at === 'number' ? writes().length >= at : moments[at](run));
      while (run.code === undefined && !exists()) await sleep(10);
    },
  };
}

export async function runProgram(world: World, line: string): Promise<Run> {
  return (await startProgram(world, line)).ended;
}

/** The line as a shell takes it. */
export function asCommand(line: string): string {
  const words = line.split(' ');
  return [
    ...words.filter(isVariable),
    'create-xerv-deploy',
    ...words.filter((word) => !isVariable(word)),
  ].join(' ');
}

/** The program's own commands that a run printed and that change something, ready to run. */
export function adviceOf({ output }: Run): string[] {
  const last = output.split('\n').findLast((text) => text.startsWith('{')) ?? '';
  const commands = [
    ...last.matchAll(
      // Applying the edits of the values file repairs nothing.
      /(?<!pply (?:it|them): )create-xerv-deploy ((?:install|upgrade|rollback|uninstall|restart)\b.*?)(?:[.,;] |\.?["\\])/g,
    ),
  ];
  return commands.map(([, line = '']) =>
    withoutConsent(line)
      .replace(/ (--context|-n|-o|--output|--timeout|--request-timeout)[ =]\S+|'/g, '')
      .replace('--pipeline FILE', '--pipeline=$PIPELINE')
      .replace('REPOSITORY', 'ghcr.io/ml-rust/xerv')
      .replace(/\bTAG\b/, '0.1.0'),
  );
}

export const withoutConsent = (line: string): string =>
  line.replace(/ (--yes|--confirm[ =]xerv[\w:,-]*)/g, '');

/** A random history cannot know which dangers its moves meet. */
export const fullConsent = `--confirm=xerv:${dangerNames.join(',')}`;

/** Whether the line consents to a danger. The bare name does so only outside a deploy. */
export function consentsTo({ command, line }: Run, danger: DangerName): boolean {
  const [given, names] = /--confirm=xerv(?::(\S+))?/.exec(line) ?? [];
  if (names) return names.split(',').includes(danger);
  return given !== undefined && command !== 'install' && command !== 'upgrade';
}

export function isVariable(word: string): boolean {
  return /^[A-Z_]+=/.test(word);
}

function record(run: Run, text: string): void {
  run.output += `${text}\n`;
  if (!/^\{"type":.*\}$/.test(text)) return;
  const event = JSON.parse(text);
  if (event.type === 'plan')
    run.review = run.review ? withRollback(run.review, event.plan) : event.plan;
  if (event.type === 'outcome') run.rollback = event.rollback;
  if (event.type === 'uninstall-plan')
    run.removes = [...event.removes, ...event.secrets.map((name: string) => `Secret ${name}`)];
  if (event.type === 'step' && event.state === 'started') run.steps.push(event.step);
  if (event.type === 'step' && event.state !== 'started') run.ends.push(event);
}

/** `--rollback-on-failure` shows a second review. Nobody consents to its `data`. */
function withRollback(change: Review, rollback: Review): Review {
  return {
    ...rollback,
    ...change,
    objects: [...change.objects, ...rollback.objects],
    disruption: [...change.disruption, ...rollback.disruption],
    steps: [...change.steps, ...rollback.steps],
  };
}

function waitsForHelm({ output }: Run): boolean {
  return /whether helm is still running.*\n$/.test(output);
}

/** Whether a step waits for a pod that stays unready. */
async function waitsInVain(world: World, { steps }: Run): Promise<boolean> {
  const step = steps.at(-1) ?? '';
  const isWaiting = /^(watch|(add|remove) raft)/.test(step);
  return isWaiting && (await waitsForUnreadyPod(world)) && steps.at(-1) === step;
}

/** Whether the program only waits for a timer before the restart that its volumes need. */
async function waitsForVolumes(world: World, run: Run): Promise<boolean> {
  const isWaiting = () => /"wait until the volumes[^"]*","state":"started".*\n$/.test(run.output);
  if (!isWaiting()) return false;
  const claims = await list(world, 'PersistentVolumeClaim');
  const small = claims.filter(
    ({ spec, status }) => status.capacity?.storage !== spec.resources.requests.storage,
  );
  return (
    isWaiting() &&
    small.length > 0 &&
    small.every((one) => hasCondition(one, 'FileSystemResizePending'))
  );
}
