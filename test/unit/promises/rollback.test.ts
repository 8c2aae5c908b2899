import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import type { StoredRelease } from '../../../src/cluster/helm/storage/types.ts';
import { withLeftObjects } from '../../../src/plan/rollback/rollback-revision.ts';
import * as dangers from '../../../src/plan/summary/dangers.ts';
import { danger } from '../../../src/plan/summary/remark.ts';
import type { ReleaseReader } from '../../../src/release/types.ts';
import type { MemoryApi } from '../../support/memory/api.ts';
import { editRecord, loseRecord, recordsOf } from '../../support/memory/helm.ts';
import { type Lab, openLab, raft, unpullable } from '../../support/memory/lab.ts';
import { upgradeAsColleague } from '../../support/memory/others.ts';

const good = 'upgrade --log-level debug';
const better = 'upgrade --log-level warn';
const bad = `upgrade ${unpullable}`;
const helmRuns = (writes: readonly string[]) => writes.filter((write) => write.startsWith('helm'));

/** Leaves the records as plain helm does, from the revision `first` on. */
function removeMarks(api: MemoryApi, first = 1) {
  for (const { metadata } of recordsOf(api).slice(first - 1))
    for (const key of Object.keys(metadata.labels))
      if (key.includes('/')) delete metadata.labels[key];
}

const breakPod = (api: MemoryApi) =>
  api.patch('Pod', 'xerv-0', {
    status: {
      conditions: [],
      containerStatuses: [{ name: 'xerv', state: { waiting: { reason: 'InvalidImageName' } } }],
    },
  });

test.each<{ after: string[]; line?: string; arrange?: (api: MemoryApi) => unknown; to: number }>([
  { after: ['install', good, better], to: 2 },
  { after: ['install', good, better], line: 'rollback 1', to: 1 },
  { after: ['install', good, bad, `${bad}.1`], to: 2 },
  { after: ['install', good, bad, `${bad}.1`], arrange: removeMarks, to: 2 },
  { after: [raft, good, bad], line: 'rollback 1', to: 1 },
  { after: [raft, good, bad, better], to: 2 },
])(
  'after $after, $line returns to revision $to',
  async ({ after, line = 'rollback', arrange, to }) => {
    const { api, run } = await openLab(...after);
    arrange?.(api);
    const { code, writes } = await run(`${line} --yes`);
    expect([code, helmRuns(writes)]).toEqual([0, [`helm rollback xerv ${to}`]]);
  },
);

test.each<{
  says: string;
  after?: string[];
  line?: string;
  arrange?: (api: MemoryApi) => unknown;
  code?: number;
}>([
  { says: 'keeps no earlier revision', after: ['install'] },
  { says: 'rollback 1', arrange: removeMarks },
  { says: 'already', line: 'rollback 2' },
  { says: '"last" is not a revision', line: 'rollback xerv last', code: 2 },
  { says: '"0" is not a revision', line: 'rollback 0', code: 2 },
  { says: 'revisions: 1 (ran).', line: 'rollback 7' },
  { says: 'is refused', arrange: (api) => api.refuse(/v1$/) },
  {
    says: 'another chart',
    arrange: (api) =>
      editRecord(api, 1, ({ chart }) => Object.assign(chart.metadata, { name: 'shop' })),
  },
  {
    says: 'namespace team',
    arrange: (api) => editRecord(api, 1, (record) => Object.assign(record, { namespace: 'team' })),
  },
  { says: 'revision 2 still runs', after: [raft, good, bad], code: 0 },
  { says: 'is failing', after: [raft, good, bad], arrange: breakPod },
])(
  'rollback changes nothing, and says $says',
  async ({ says, after = ['install', good], line = 'rollback', arrange, code = 3 }) => {
    const { api, run } = await openLab(...after);
    arrange?.(api);
    expect(await run(`${line} --yes`)).toMatchObject({
      code,
      writes: [],
      text: expect.stringContaining(says),
    });
  },
);

describe('after three upgrades of plain helm', () => {
  const skips = 'skips revisions 2 and 3, which may have run';
  async function openUnmarked(last = '--xerv-version 0.1.3') {
    const upgrades = ['--xerv-version 0.1.1', '--xerv-version 0.1.2', last];
    const lab = await openLab('install', ...upgrades.map((one) => `upgrade ${one}`));
    removeMarks(lab.api, 2);
    return lab;
  }

  test('rollback asks for the number, and the review of the older revision says what it skips', async () => {
    const { run } = await openUnmarked();
    const { code, writes, text } = await run('rollback --yes');

    expect([code, writes]).toEqual([3, []]);
    expect(text).toMatch(/XERV 0\.1\.2.* rollback 3 .*XERV 0\.1\.0.* rollback 1 /s);
    expect(await run('rollback 1 --yes')).toMatchObject({
      code: 0,
      text: expect.stringContaining(skips),
    });
  });

  test('rollback skips the records that it would refuse, unless it cannot read them', async () => {
    const { api, run } = await openUnmarked();
    editRecord(api, 2, (record) => Object.assign(record, { namespace: 'team' }));
    editRecord(api, 3, ({ chart }) => Object.assign(chart.metadata, { name: 'shop' }));
    expect((await run('rollback --dry-run')).text).toMatch(/Revision +1, of/);

    api.refuse(/xerv\.v2$/);
    expect((await run('rollback --dry-run')).text).toContain('would skip revision 2,');
  });

  test('advice says what it skips if no old pod is left, and an automatic rollback does not ask', {
    tags: 'slow',
  }, async () => {
    const { api, run } = await openUnmarked(unpullable);
    for (const { metadata, spec } of api.all('Pod'))
      if (spec.containers[0].image.endsWith(':0.1.2')) api.remove('Pod', metadata.name);
    expect((await run('status')).text).toContain(`which ran (${skips})`);

    const skipsLive = 'skips revisions 2, 3 and 4, which may have run';
    const failed = await run(`${bad}.1 --yes`);
    expect(failed.text).toContain(`The rollback ${skipsLive}.`);
    expect(failed.text).toContain(`which ran (${skipsLive})`);

    const undone = await run(`${bad}.2 --rollback-on-failure --yes`);
    expect(undone.text).toContain(`roll back to revision 1 (${skipsLive})`);
    expect(undone.writes).toContain('helm rollback xerv 1');
  });
});

test('helm is told to keep the last revision that ran', async () => {
  const { api, run } = await openLab('install', good, bad, `${bad}.1`);
  await run(`${bad} --history-max 1 --yes`);
  expect(recordsOf(api).at(-1)?.keptRevisions).toBeGreaterThanOrEqual(3);
});

test('a rollback then applies the history’s limit, but keeps the way back', async () => {
  const { api, run } = await openLab('install', good);
  expect(await run('rollback --history-max 1 --yes')).toMatchObject({ code: 0 });
  expect(recordsOf(api).map(({ metadata }) => metadata.labels.version)).toEqual(['2', '3']);
});

test.each([
  [7, true],
  [8, false],
])(
  'a rollback of five replicas beside Redis, in a quota of %i pods, warns of a stall: %s',
  { tags: 'slow' },
  async (limit, warns) => {
    const { api, run } = await openLab(
      'install --replicas 5 --backend redis --redis-bundled',
      good,
    );
    const hard = { pods: `${limit}` };
    const status = { hard, used: { pods: '6' } };
    api.put({ kind: 'ResourceQuota', metadata: { name: 'team' }, spec: { hard }, status });

    const { code, stdout } = await run('rollback --yes --output json');

    expect(code).toBe(0);
    expect(stdout.includes('"level":"warning","message":"XV-802: ')).toBe(warns);
  },
);

test('a failed rollback in a record outside the cluster needs no repair', async () => {
  const failed = { status: 'failed', description: 'Rollback to 1', revision: 3 } as StoredRelease;
  const reader = { releases: { isOutside: true } } as ReleaseReader;
  const { signal } = new AbortController();
  expect(await withLeftObjects(reader, failed, { ...failed, revision: 1 }, signal)).toBe(failed);
});

describe('--rollback-on-failure', () => {
  const failure = /^PATCH secrets\/sh.helm/;
  const install = `install ${unpullable}`;

  test.each<{
    when: string;
    after?: string[];
    line?: string;
    arrange?: (lab: Lab) => unknown;
    undo?: string;
    result?: string;
    code?: number;
  }>([
    { when: 'the change works', line: better, code: 0 },
    {
      when: 'the rollout fails, even on production',
      line: `${bad} --context prod`,
      undo: 'rollback xerv 2',
      result: 'restored',
    },
    {
      when: 'the last change failed, too',
      after: ['install', `${bad}.1`],
      undo: 'rollback xerv 1',
      result: 'restored',
    },
    { when: 'no revision ran', after: [`${install}.1`], result: 'skipped' },
    {
      when: 'a take-over fails',
      line: install,
      arrange: ({ api }) => loseRecord(api),
      result: 'skipped',
    },
    { when: 'the trial fails', after: [raft, good], result: 'restored' },
    {
      when: 'the trial fails on a failing release',
      after: [raft, good],
      arrange: ({ api }) => breakPod(api),
      result: 'skipped',
    },
    {
      when: 'the trial fails on a failing first revision',
      after: [raft],
      arrange: ({ api }) => breakPod(api),
      result: 'skipped',
    },
    {
      when: 'helm changes nothing',
      after: ['install', `${bad}.1`],
      arrange: ({ api }) => api.refuse(/^helm upgrade/),
      result: 'skipped',
    },
    {
      when: 'a colleague upgrades',
      arrange: ({ api }) => api.before(failure, () => upgradeAsColleague(api)),
      result: 'skipped',
    },
    {
      when: 'a colleague upgrades while the rollback is planned',
      arrange: ({ api }) =>
        api.before(failure, () => api.before(/^PATCH deployments/, () => upgradeAsColleague(api))),
      result: 'skipped',
    },
    {
      when: 'the user presses Ctrl+C',
      arrange: ({ api, pressCtrlC }) => api.before(failure, pressCtrlC),
      result: 'skipped',
    },
    {
      when: 'the user presses Ctrl+C while the rollback is planned',
      arrange: ({ api, pressCtrlC }) =>
        api.before(failure, () => api.before(/^PATCH deployments/, pressCtrlC)),
      result: 'skipped',
      code: 130,
    },
    {
      when: 'a check of the rollback fails',
      arrange: ({ api }) => api.before(failure, () => api.refuse(/^PATCH deployments/)),
      result: 'skipped',
    },
    {
      when: 'the rollback would open the API',
      after: ['install --ingress-host xerv.example.com --no-require-api-key'],
      line: `${bad} --require-api-key`,
      result: 'skipped',
    },
    {
      when: 'a colleague upgrades during the trial',
      after: [raft, good],
      arrange: ({ api }) => api.before(/^DELETE pods/, () => upgradeAsColleague(api)),
      result: 'skipped',
    },
    {
      when: 'the uninstall would need a typed name',
      after: [],
      line: install,
      arrange: () => {
        vi.spyOn(dangers, 'uninstallDangers').mockReturnValue([
          danger('data', 'This deletes data.'),
        ]);
      },
      result: 'skipped',
    },
    {
      when: 'a first install without a values file fails on production',
      after: [],
      line: `${install} --values-out /dev/null --context prod`,
      undo: 'uninstall xerv',
      result: 'removed',
    },
    {
      when: 'the uninstall cannot read the PVCs',
      after: [],
      line: install,
      arrange: ({ api }) => api.before(failure, () => api.refuse(/^GET persistent/)),
      result: 'skipped',
    },
  ])(
    'ends with $result if $when',
    { tags: 'slow' },
    async ({ after = ['install', good], line = bad, arrange, undo, result, code = 4 }) => {
      const lab = await openLab(...after);
      arrange?.(lab);
      const ran = await lab.run(`${line} --confirm=xerv --rollback-on-failure -o json`);
      const outcome = JSON.parse(ran.stdout.trim().split('\n').at(-1) ?? '');
      expect([ran.code, outcome.rollback?.result], JSON.stringify(outcome)).toEqual([code, result]);
      expect(helmRuns(ran.writes).filter((run) => !run.includes('upgrade'))).toEqual(
        undo ? [`helm ${undo}`] : [],
      );
    },
  );

  test('shows the rollback, and restores the values file', { tags: 'slow' }, async () => {
    const { run, directory } = await openLab();
    await run('install --log-level warn --yes');
    const { stdout } = await run(`${bad} --rollback-on-failure --yes -o json`);
    expect(stdout.match(/"type":"plan"/g)).toHaveLength(2);
    expect(await readFile(join(directory, 'xerv-values.yaml'), 'utf8')).not.toContain('unpullable');
  });

  test('names the earlier revision if a failing release stays after a failed trial', async () => {
    const { api, run } = await openLab(raft, good);
    breakPod(api);
    expect((await run(`${bad} --rollback-on-failure --yes`)).text).toContain('rollback 1');
  });

  test('removes only what the failed install has made, and its advice works', async () => {
    const { api, run } = await openLab('install --persistence', 'uninstall');
    const labels = {
      'app.kubernetes.io/managed-by': 'create-xerv-deploy',
      'app.kubernetes.io/instance': 'xerv',
    };
    api.put({ kind: 'Secret', metadata: { name: 'earlier', labels } });
    const { text } = await run(
      `${install} --persistence --require-api-key --rollback-on-failure --yes`,
    );
    expect([...api.names('Secret'), ...api.names('PersistentVolumeClaim')]).toEqual([
      'earlier',
      'xerv-data',
    ]);

    expect(text).not.toContain('Deletes');

    const [, advice = ''] = /exists: create-xerv-deploy (.*)/.exec(text) ?? [];
    expect(advice).toContain('--require-api-key');
    expect(await run(advice.replace('REPOSITORY:TAG', 'xerv:1'))).toMatchObject({ code: 0 });
  });
});

test('a rollback says that it returns to the previous password', { tags: 'slow' }, async () => {
  const url = (word: string) => `XERV_DEPLOY_REDIS_URL=redis://:${word}@redis.example:6379`;
  const { run } = await openLab(
    `install --backend redis ${url('old-word')}`,
    `upgrade ${url('new-word')}`,
  );
  const { text } = await run('rollback --dry-run');
  expect(text).toContain('This returns to the previous Redis password');
  expect(text).not.toContain('-word');
});

test.each([
  { server: 'still fails', flags: '' },
  { server: 'runs by now', flags: '--set dispatch.nats.bundled.image=nats:2' },
])(
  'a revision whose bundled server never ran is not a way back, if it $server',
  { tags: 'slow' },
  async ({ flags }) => {
    const { run } = await openLab(
      'install --backend nats --nats-bundled --replicas 2 --set dispatch.nats.bundled.image=unpullable:1',
      `upgrade ${unpullable} ${flags}`,
    );
    expect(await run('rollback --confirm=xerv')).toMatchObject({
      code: 3,
      text: expect.stringContaining('No earlier revision of release xerv is known to have run.'),
    });
  },
);

test.each([
  { volumes: 'remain', deleted: [], warns: true },
  { volumes: 'are deleted', deleted: ['data-xerv-3', 'data-xerv-4'], warns: false },
])(
  'a rollback to Raft members whose PVCs $volumes warns: $warns',
  { tags: 'slow' },
  async ({ deleted, warns }) => {
    const { api, run } = await openLab(
      'install --backend raft --replicas 5',
      'upgrade --replicas 3',
    );
    for (const name of deleted) api.remove('PersistentVolumeClaim', name);
    const { code, text } = await run('rollback 1 --dry-run');
    expect(code, text).toBe(0);
    expect(/data of earlier ones.*delete pvc data-xerv-3 data-xerv-4/s.test(text), text).toBe(
      warns,
    );
  },
);

test('a rollback without a number does not undo a rollback, and the wizard does not suggest that', async () => {
  const lab = await openLab('install', 'upgrade --log-level debug');
  expect((await lab.run('rollback --yes')).code).toBe(0);

  const { code, text, writes } = await lab.run('rollback --yes');
  expect([code, writes], text).toEqual([2, []]);
  expect(text).toMatch(/Keep the rollback: .* rollback 1.*\n.*Undo it.* rollback 2/);
  expect((await lab.run('status')).text).not.toContain('rollback 2');
  expect((await lab.wizard(['Roll back'])).last).toMatchObject({ selected: '1' });

  expect(await lab.run('rollback 1 --yes')).toMatchObject({ code: 0, writes: [] });
  expect((await lab.run('rollback 2 --yes')).text).toContain('Revision 2 is restored');
});
