import { describe, expect, test } from 'vitest';
import { revisionLabels } from '../../../src/base/labels.ts';
import { type Lab, openLab, raft, unpullable } from '../../support/memory/lab.ts';

const pauseOf = ({ api }: Lab, name = 'xerv') =>
  (api.find('Deployment', name) ?? api.find('StatefulSet', name))?.spec.minReadySeconds;

describe('the pause after each new pod', () => {
  test.each([
    { line: 'install', seconds: 10 },
    { line: raft, seconds: 10 },
    { line: 'install --set minReadySeconds=0', seconds: 0 },
  ])('lasts $seconds s after $line, also after an upgrade', async ({ line, seconds }) => {
    expect(pauseOf(await openLab(line, 'upgrade --log-level warn'))).toBe(seconds);
  });

  test('does not hold up a bundled server', async () => {
    const lab = await openLab('install --backend redis --set dispatch.redis.bundled.enabled=true');

    expect(lab.api.all('Deployment')).toHaveLength(2);
    expect(pauseOf(lab, 'xerv-bundled-redis')).toBeUndefined();
  });
});

describe('a field that the live workload lacks', () => {
  test('is not a manual change if the API server has omitted its zero', async () => {
    const lab = await openLab('install --set minReadySeconds=0');
    delete lab.api.find('Deployment', 'xerv')?.spec.minReadySeconds;

    const { code, text } = await lab.run('install --reset-values --yes');

    expect(code, text).toBe(0);
    expect(pauseOf(lab)).toBe(10);
  });

  test.each([
    { field: 'minReadySeconds', value: 10 },
    { field: 'revisionHistoryLimit', value: 0 },
  ])(
    'is a manual change if the API server stores $field: $value',
    { tags: 'slow' },
    async ({ field, value }) => {
      const lab = await openLab(`install --set ${field}=${value}`);
      delete lab.api.find('Deployment', 'xerv')?.spec[field];

      const { code, text } = await lab.run('upgrade --log-level warn --yes');

      expect(code).toBe(3);
      expect(text).toContain(`${field} is not set; the release has ${value}`);
    },
  );
});

/** Replaces our mark on the first revision, which ran. */
function markFirstRevision({ api }: Lab, mark: string): void {
  for (const { metadata } of api.all('Secret')) {
    if (mark !== 'ran') delete metadata.labels?.[revisionLabels.ran];
    if (mark === 'failed') metadata.labels[revisionLabels.failed] = '1';
  }
}

/** The pods stay ready, but have not been for long. */
function makeUnavailable({ api }: Lab): void {
  for (const { status } of api.objects) if (status?.availableReplicas) status.availableReplicas = 0;
  for (const { status } of api.all('Pod'))
    status.conditions[0].lastTransitionTime = new Date().toISOString();
}

const readJson = async ({ run }: Lab, line: string) =>
  JSON.parse((await run(`${line} -o json`)).stdout);

describe.each(['install', raft])('ready pods after %s', (line) => {
  test.each([
    { mark: 'none', isAvailable: true, state: 'ran', health: 'healthy', list: 'running' },
    {
      mark: 'none',
      isAvailable: false,
      state: 'unknown',
      health: 'progressing',
      list: 'not-ready',
    },
    { mark: 'failed', isAvailable: true, state: 'ran', health: 'healthy', list: 'running' },
    { mark: 'failed', isAvailable: false, state: 'failed', health: 'failing', list: 'failed' },
    { mark: 'ran', isAvailable: false, state: 'ran', health: 'healthy', list: 'running' },
  ])('are $health with the mark $mark (available: $isAvailable)', { tags: 'slow' }, async (row) => {
    const lab = await openLab(line);
    markFirstRevision(lab, row.mark);
    if (!row.isAvailable) makeUnavailable(lab);

    expect(await readJson(lab, 'status')).toMatchObject({
      health: row.health,
      rollout: { state: row.state },
    });
    expect((await readJson(lab, 'list')).releases).toMatchObject([{ state: row.list }]);
  });
});

test.each([
  { isAvailable: true, state: 'ran' },
  { isAvailable: false, state: 'unknown' },
])('an earlier revision with ready pods is $state (available: $isAvailable)', async (row) => {
  const lab = await openLab('install', `upgrade ${unpullable}`);
  markFirstRevision(lab, 'none');
  if (!row.isAvailable) makeUnavailable(lab);

  const { revisions } = await readJson(lab, 'history');

  expect(revisions).toContainEqual(expect.objectContaining({ revision: 1, state: row.state }));
});
