import type { Arbitrary } from 'fast-check';
import * as fc from 'fast-check';
import {
  failingImage,
  flag,
  goodImage,
  line,
  moment,
  run,
  urls,
  weighted,
} from './arbitrary-moves.ts';
import type { Move } from './moves.ts';
import { fullConsent } from './program.ts';
import { people, type Turn } from './stage.ts';
import { type Environment, environments, secretForms } from './team-files.ts';

const { constant, constantFrom: oneOf, tuple } = fc;

/** The files may undo a backend that a flag has chosen, which is a danger. */
const consent = fullConsent;

/** Each of these makes the program create a Secret. */
const newSecret = weighted(
  [2, constant('--pipeline=$PIPELINE')],
  [1, oneOf(...urls('redis', 6379))],
);
const setting = fc.oneof(flag('log-level', 'debug', 'warn'), goodImage, newSecret);

const inGit = (environment: Environment) => `-f base.yaml -f ${environment}.yaml`;

/** The ways in which a team gives its files together with the secrets. */
function allFilesOf(environment: Environment): Arbitrary<string> {
  const [open, secrets] = [inGit(environment), `secrets/${environment}.yaml`];
  return weighted(
    [3, constant(`${open} -f ${secrets}`)],
    [2, oneOf(`-f ${secrets} ${open}`, `${open} -f - <${secrets}`)],
  );
}

const filesOf = (environment: Environment) =>
  weighted([5, allFilesOf(environment)], [2, constant(inGit(environment))]);

const deployTo = (environment: Environment) =>
  line('install', filesOf(environment), weighted([2, constant('')], [1, newSecret]), consent);

function movesIn(environment: Environment): Arbitrary<Move> {
  const files = filesOf(environment);
  const deploy = deployTo(environment);
  const change = weighted(
    [4, deploy],
    [1, line('upgrade', files, consent)],
    [4, line('upgrade', setting, consent)],
    [1, line('rollback', consent)],
  );
  const withNewSecret = line(
    fc.oneof(constant('upgrade'), line('install', files)),
    newSecret,
    consent,
  );
  // Text has printed commands and differences that JSON lacks.
  const look = fc.oneof(
    line(oneOf('status', 'history'), '--output=text'),
    line('get', oneOf('values', 'manifest'), '--output=yaml'),
    line(oneOf('check', 'plan', 'upgrade --dry-run'), files, '--output=text'),
  );
  const next = fc.oneof(deploy, look, line('upgrade', setting, consent));
  return weighted<Move>(
    [4, run(change)],
    [2, run(look)],
    [1, run(line('upgrade', failingImage, '--rollback-on-failure', consent))],
    [1, run(line(oneOf('restart', 'uninstall'), '--yes'))],
    [
      2,
      tuple(
        constant('commit'),
        oneOf('base.yaml', `${environment}.yaml`),
        oneOf('image.tag=0.1.1', 'image.tag=0.1.2', 'podLabels.cost=a', 'podLabels.cost=b'),
        next,
      ),
    ],
    [
      3,
      tuple(
        constant('editSecret'),
        constant(`secrets/${environment}.yaml`),
        oneOf(...secretForms),
        line(oneOf('install', 'upgrade'), allFilesOf(environment), consent),
      ),
    ],
    [2, tuple(constant('share'), next)],
    [
      1,
      tuple(constant('interrupt'), change, oneOf('Ctrl+C', 'SIGKILL'), moment, constant('again')),
    ],
    [2, tuple(constant('overlap'), change, moment, change)],
    [
      4,
      tuple(
        constant('overtake'),
        fc.oneof(change, withNewSecret),
        oneOf('the start', 'the watch'),
        withNewSecret,
      ),
    ],
  );
}

const person = oneOf(...people);
const firstTurnIn = (environment: Environment): Arbitrary<Turn> =>
  tuple(person, constant(environment), run(deployTo(environment)));

export const firstTurns = tuple(...environments.map(firstTurnIn));

/** A turn for an installed release, and the turn that takes its place without one. */
export const anyTurn = fc.oneof(
  ...environments.map((environment) =>
    tuple<[Turn, Turn]>(
      tuple(person, constant(environment), movesIn(environment)),
      firstTurnIn(environment),
    ),
  ),
);
