// A job that is cancelled in any step and runs again ends as an undisturbed one, or says how to finish.

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import type { Stored } from '../../support/memory/api.ts';
import { cancelInStep, runAsJob } from '../../support/memory/cancel.ts';
import { deployedValues, recordsOf } from '../../support/memory/helm.ts';
import { type Lab, openLab, raft, unpullable } from '../../support/memory/lab.ts';
import { postPipeline } from '../../support/memory/others.ts';
import { xervIn } from '../../support/memory/workloads.ts';

interface Job {
  readonly line: string;
  /** The commands that have run before, from another folder. */
  readonly after?: readonly string[];
  readonly arrange?: (lab: Lab) => unknown;
  readonly code?: number;
  /** Set if the second run may refuse, or skip its rollback. It finds the printed command that must finish the job. */
  readonly finishedBy?: RegExp;
  readonly isCore?: true;
}

const debug = 'upgrade --log-level debug';
/** The pull may need the changed ServiceAccount, so the image gets no trial, and the rollout itself fails. */
const broken = `${unpullable} --set serviceAccount.annotations.team=a`;
const undone = `upgrade ${broken} --rollback-on-failure`;
const finishRollback = /[Ff]inish the rollback.*: create-xerv-deploy (.*)/;
const finishUndo = /(?:Roll back to revision \d|[Ff]inish the rollback).*: create-xerv-deploy (.*)/;
const finishChange = /Finish the stopped change: create-xerv-deploy (.*)/;

const savePlan = (flags: string) => (lab: Lab) => lab.run(`plan ${flags} --out plan.json`);

const jobs: Record<string, Job> = {
  'an install': { line: 'install --require-api-key' },
  'an upgrade': { after: ['install'], line: debug, isCore: true },
  'more members': { after: [raft], line: 'upgrade --replicas 5' },
  'more members with another setting': { after: [raft], line: `${debug} --replicas 5` },
  'fewer members': { after: [`${raft} --replicas 5`], line: 'upgrade --replicas 3' },
  'an upgrade of pods with a posted pipeline': {
    after: [raft],
    arrange: ({ api }) => postPipeline(api),
    line: debug,
  },
  'a larger volume': {
    after: ['install --persistence'],
    line: 'upgrade --persistence-size 20Gi',
  },
  'a new backend': {
    after: ['install'],
    line: 'upgrade --backend redis --redis-bundled --confirm=xerv:backend',
  },
  'a restart': { after: ['install'], line: 'restart' },
  'a rollback to a number': { after: ['install', debug], line: 'rollback 1 --confirm=xerv' },
  'a rollback without a number': {
    after: ['install', debug],
    line: 'rollback',
    finishedBy: finishRollback,
    isCore: true,
  },
  'a rollback without a number that saves a pipeline': {
    after: [raft, debug],
    arrange: ({ api }) => postPipeline(api),
    line: 'rollback',
    finishedBy: finishRollback,
  },
  'a saved plan': {
    after: ['install'],
    arrange: savePlan('--log-level debug'),
    line: 'install --plan plan.json',
    finishedBy: finishChange,
  },
  'a saved plan of a first install': {
    arrange: savePlan('--require-api-key'),
    line: 'install --plan plan.json',
    finishedBy: finishChange,
  },
  'a failing upgrade that rolls back': {
    after: ['install'],
    line: undone,
    code: 4,
    finishedBy: finishUndo,
  },
  'a failing upgrade of Raft that rolls back': {
    after: [raft],
    line: undone,
    code: 4,
    finishedBy: finishUndo,
  },
  'an uninstall': { after: [raft], line: 'uninstall' },
};

async function prepare({ after = [], arrange }: Job): Promise<Lab> {
  const lab = await openLab(...after);
  await arrange?.(lab);
  return lab;
}

const listPipelines = { method: 'GET', url: '/api/v1/pipelines' };

/** What a job leaves in the cluster and on disk. */
async function readEnd({ api, directory }: Lab) {
  const pods = api.all('Pod').filter(({ workload }) => workload);
  const file = await readFile(join(directory, 'xerv-values.yaml'), 'utf8').catch(() => '');
  const hasPipeline = ({ metadata }: Stored) =>
    JSON.stringify(xervIn(api, metadata.name).answer(listPipelines, '').body).includes('hello');
  return {
    values: recordsOf(api).length > 0 ? deployedValues(api) : undefined,
    pods: pods.map(({ spec, status }) => `${spec.containers[0].image} ${status.phase}`).sort(),
    pipelines: pods.filter(hasPipeline).length,
    volumes: api.all('PersistentVolumeClaim').map(({ status }) => status.capacity.storage),
    secrets: api.names('Secret').filter((name) => !name.startsWith('sh.helm.')),
    inFile: parse(file) ?? {},
  };
}

for (const [name, job] of Object.entries(jobs))
  test(`${name} can run again`, { tags: job.isCore ? [] : ['slow'] }, async () => {
    const line = `${job.line} --yes`;
    const calm = await prepare(job);
    const undisturbed = await runAsJob(calm, line);
    expect(undisturbed.code, undisturbed.text).toBe(job.code ?? 0);
    expect(undisturbed.steps).not.toEqual([]);
    const expected = await readEnd(calm);

    for (const [index, step] of undisturbed.steps.entries()) {
      const lab = await prepare(job);
      const first = await cancelInStep(lab, line, index);
      // A signal in the last step may come too late, and nobody repeats a job that has succeeded.
      const second = first.code === 0 ? first : await lab.run(line);
      const about = `cancelled in “${step}”:\n${second.text}`;

      const skipsUndo = second.text.includes('No automatic rollback');
      if (second.code !== undisturbed.code || skipsUndo) {
        const [, command] = job.finishedBy?.exec(second.text) ?? [];
        expect(command, about).toBeDefined();
        if (!skipsUndo) expect([second.code, second.writes], about).toEqual([3, []]);
        // A rollback over helm's lock needs the name.
        const third = await lab.run(`${command} --confirm=xerv`);
        expect(third.code, about + third.text).toBe(0);
      }
      // The command that finishes a first install is no deploy, so only the next deploy writes the record.
      const secrets =
        second.code === 3 && !job.after
          ? expected.secrets.filter((secret) => !secret.includes('last-deploy'))
          : expected.secrets;
      expect(await readEnd(lab), about).toEqual({ ...expected, secrets });
    }
  });
