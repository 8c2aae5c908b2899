import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { planOutput } from '../../../src/release/preview-schema.ts';
import { cacheLab } from '../../support/cached-lab.ts';
import { type Lab, openLab, raft, unpullable } from '../../support/memory/lab.ts';
import { dropVersionNotes, postPipeline } from '../../support/memory/others.ts';

interface Situation {
  readonly name: string;
  readonly open?: () => Promise<Lab>;
  readonly prepare?: (lab: Lab) => unknown;
  readonly line: string;
  readonly warns: string;
  /** Where the text of `plan` has the warning. */
  readonly stream?: 'stdout' | 'stderr';
  /** JSON prints the same list, so one situation for each source of warnings compares it, too. */
  readonly comparesJson?: true;
}

const write = ({ directory }: Lab, text: string) => writeFile(join(directory, 'team.yaml'), text);

const openDeployed = cacheLab(async () => {
  const lab = await openLab();
  await write(lab, 'podLabels: {team: orders, tier: gold}\n');
  expect(await lab.run('install -f team.yaml --values-out /dev/null --yes')).toMatchObject({
    code: 0,
  });
  return lab;
});

const newer = 'install --persistence --xerv-version 0.1.1';
const situations: readonly Situation[] = [
  {
    name: 'the default version on kept data',
    open: () => openLab(newer, 'uninstall'),
    prepare: ({ api }) => dropVersionNotes(api),
    line: 'install --persistence',
    warns: 'The version that last ran on the kept data is unknown',
  },
  {
    name: 'a downgrade on a volume',
    open: () => openLab(newer),
    line: 'upgrade --xerv-version 0.1.0',
    warns: 'may not read',
  },
  {
    name: 'a change after a failed upgrade',
    open: () => openLab('install', `upgrade ${unpullable}`),
    line: 'upgrade --memory 2Gi',
    warns: 'Revision 2 failed',
  },
  {
    name: 'a memory limit that falls',
    open: () => openLab('install --memory 1Gi:4Gi'),
    line: 'upgrade --memory 2Gi:2Gi',
    warns: 'the limit falls from 4Gi to 2Gi',
  },
  {
    name: 'a forgotten name of the release',
    open: () => openLab('install --release shop'),
    line: 'install',
    warns: 'another one',
  },
  {
    name: 'the loss of Raft’s majority',
    open: () => openLab(raft),
    prepare: ({ api }) => api.patch('Pod', 'xerv-0', { status: { conditions: [] } }),
    line: 'upgrade --log-level warn',
    warns: 'majority',
    comparesJson: true,
  },
  {
    name: 'a pipeline in a pod that stops',
    open: () => openLab(raft),
    prepare: ({ api }) => postPipeline(api),
    line: 'upgrade --log-level warn',
    warns: 'clears the deployed pipelines',
  },
  {
    name: 'a check that warns',
    line: 'install --backend raft --replicas 1',
    warns: 'XV-205',
    comparesJson: true,
  },
  {
    name: 'an empty file',
    prepare: (lab) => write(lab, ''),
    line: 'install -f team.yaml',
    warns: 'team.yaml is empty',
    comparesJson: true,
    stream: 'stderr',
  },
  {
    name: 'a hotfix that is undone',
    open: openDeployed,
    prepare: ({ run }) => run('upgrade --set podLabels.hot=fix --yes'),
    line: 'install -f team.yaml',
    warns: 'This undoes a hotfix',
    comparesJson: true,
  },
  {
    name: 'a change without the file',
    open: openDeployed,
    line: 'upgrade --log-level warn',
    warns: 'will lack this change',
    comparesJson: true,
    stream: 'stderr',
  },
  {
    name: 'a deleted line that changes nothing',
    open: openDeployed,
    prepare: (lab) => write(lab, 'podLabels: {team: orders}\n'),
    line: 'upgrade -f team.yaml',
    warns: 'The release keeps 1 value',
    stream: 'stderr',
  },
];

/** Returns the first line of each warning of a review, without the id of its check. */
const warningsIn = (review: string): string[] =>
  [...review.matchAll(/^ ! (.*?)(?: \(XV-\d+\))?$/gm)].map(([, text = '']) => text);

for (const situation of situations) {
  const tags = situation.comparesJson ? [] : ['slow'];
  test(`plan has every warning of a dry run: ${situation.name}`, { tags }, async () => {
    const { open = openLab, prepare, line, warns, stream = 'stdout' } = situation;
    const lab = await open();
    lab.env.XERV_DEPLOY_VALUES_OUT = '/dev/null';
    await prepare?.(lab);
    const planLine = line.replace('install', 'plan').replace('upgrade', 'plan --reuse-values');

    const review = (await lab.run(`${line} --dry-run`)).stdout;
    const plan = await lab.run(planLine);

    const expected = warningsIn(review);
    expect(review).toContain(warns);
    expect(expected).not.toEqual([]);
    for (const warning of expected) expect(plan.text.split(warning), warning).toHaveLength(2);
    expect(plan[stream]).toContain(warns);
    if (!situation.comparesJson) return;

    const events = (await lab.run(`${line} --dry-run -o json`)).stdout;
    const json = await lab.run(`${planLine} -o json`);
    expect(events).toMatch(new RegExp(`"level":"warning".*${warns}`));
    expect(json.stderr.includes(warns)).toBe(stream === 'stderr');
    expect(planOutput.parse(JSON.parse(json.stdout)).warnings).toEqual(
      expected.map((warning) => expect.stringContaining(warning)),
    );
  });
}

test.each(['plan', 'plan --reset-values -f xerv-values.yaml', 'plan --reuse-values --memory 2Gi'])(
  '%s has no warning for a healthy release',
  { tags: 'slow' },
  async (line) => {
    const { run } = await openLab();
    await run('install --log-level warn --yes');
    expect(JSON.parse((await run(`${line} -o json`)).stdout).warnings).toEqual([]);
  },
);

test.each(['install', 'upgrade', 'install -o json'])(
  '%s reminds a person only once of a flag beside a file',
  { tags: 'slow' },
  async (command) => {
    const lab = await openDeployed();
    const { code, text } = await lab.run(`${command} -f team.yaml --log-level warn --yes`, []);
    expect([code, text.match(/lacks this change/g)?.length]).toEqual([0, 1]);
  },
);
