import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { AuditedCluster } from './audited-cluster.ts';
import type { Model } from './model.ts';
import { type Move, play } from './moves.ts';
import { observe } from './observe.ts';
import { readPipelines, readSavedFiles, writeSource } from './pipelines.ts';
import { createClones, type Environment, environments, writeSecret } from './team-files.ts';
import { openNamespace, type Setup, usersComment, usersEdit, type World } from './world.ts';

export const people = ['ana', 'ben'] as const;
type Person = (typeof people)[number];

/** A move that one person of the team makes in one environment. */
export type Turn = readonly [Person, Environment, Move];

/** The folders and namespaces of one history. */
export interface Stage<Step> {
  readonly isInstalled: (step: Step) => boolean;
  readonly play: (step: Step) => Promise<void>;
  /** The steps that end every history. */
  readonly ending: readonly Step[];
}

/** What all scenes of a history share. */
interface Ground extends Setup, Pick<World, 'cluster' | 'directory' | 'transcript'> {
  /** The namespaces to delete afterwards. */
  readonly namespaces: string[];
}

export type OpenStage<Step> = (ground: Ground) => Promise<Stage<Step>>;

export async function openGround(cluster: AuditedCluster, setup: Setup): Promise<Ground> {
  const directory = await mkdtemp(join(tmpdir(), 'xerv-history-'));
  return { ...setup, cluster, directory, transcript: [], namespaces: [] };
}

export async function closeGround({ cluster, namespaces, directory }: Ground): Promise<void> {
  for (const namespace of namespaces)
    await cluster.request('DELETE', `/api/v1/namespaces/${namespace}`);
  await rm(directory, { recursive: true, force: true, maxRetries: 3 });
}

async function openScene({ namespaces, ...ground }: Ground) {
  const world = await openNamespace(ground);
  namespaces.push(world.namespace);
  const state = await observe(world);
  const pipelines = await readPipelines(world, state);
  const model: Model = {
    state,
    pipelines,
    ran: new Set(),
    discarded: new Set(),
    ownLines: new Set(),
    namedCopies: new Set(),
  };
  return { world, model };
}

/** One person with one folder and one release. */
export const alone: OpenStage<Move> = async (ground) => {
  const written = `${usersComment}\n\npodAnnotations:\n  ${usersEdit}\n`;
  await writeFile(join(ground.directory, 'xerv-values.yaml'), written);
  await writeSource(ground.directory, 'nightly');
  const scene = await openScene(ground);
  return {
    isInstalled: () => scene.model.state.revisions.length > 0,
    play: (move) => play(scene, move),
    ending: [['end']],
  };
};

/** Two people with a clone each, and a release in each of two namespaces. */
export const team: OpenStage<Turn> = async (ground) => {
  const cloneOf = (person: Person) => join(ground.directory, person);
  await createClones(ground.directory, people);
  for (const clone of people.map(cloneOf)) {
    await writeSource(clone, 'nightly');
    await writeSecret(clone, 'secrets/staging.yaml', 'extraEnv');
    await writeSecret(clone, 'secrets/prod.yaml', 'stringData');
  }
  const scenes = { staging: await openScene(ground), prod: await openScene(ground) };
  return {
    isInstalled: ([, environment]) => scenes[environment].model.state.revisions.length > 0,
    async play([person, environment, move]) {
      const { model, world: shared } = scenes[environment];
      const colleague = cloneOf(person === 'ana' ? 'ben' : 'ana');
      const world = { ...shared, directory: cloneOf(person), colleague };
      world.transcript.push(`# ${person}, in ${environment}`);
      // Commands for the other environment save their pipelines in the same folders.
      model.pipelines = { ...model.pipelines, inFiles: await readSavedFiles(world) };
      await play({ world, model }, move);
    },
    ending: environments.map((environment) => ['ana', environment, ['end']]),
  };
};
