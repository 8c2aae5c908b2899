import { writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Finding } from '../../../../src/checks/types.ts';
import { readValues } from '../../../../src/wizard/files/values-files.ts';
import { askFiles } from '../../../../src/wizard/first-install/ask-files.ts';
import { installFlow } from '../../../../src/wizard/first-install/install.ts';
import { changeSetting } from '../../../../src/wizard/questions/settings.ts';
import { richCluster } from '../../../support/questions.ts';
import { followScript } from '../../../support/scripted-ui.ts';
import { expectNoSecret } from '../../../support/secrets.ts';
import { presets, stateWith } from '../../../support/wizard-state.ts';

type Steps = Parameters<typeof followScript>[0];

const titleOf = (name: string) => presets.find((one) => one.name === name)?.title ?? '';

/** Goes through the questions of an install until the script ends. */
async function answer(...steps: Steps) {
  const { ui, seen } = followScript(steps);
  const state = await stateWith(ui);
  await expect(installFlow(state)).rejects.toThrow('Ctrl+C');
  return seen;
}

/** Changes one setting. @returns all answers */
async function change(facts: Partial<typeof richCluster>, ...steps: Steps) {
  const { ui } = followScript(steps);
  return (await changeSetting(await stateWith(ui, facts)))?.choices.answers;
}

describe('the questions before the review', () => {
  it('lead back to the address of Redis, where the typed one can be corrected', async () => {
    const wrong = 'redis://:wr0ng@cache:6379';
    const seen = await answer(
      [/How do you want to run XERV/, titleOf('redis')],
      [/Where is Redis/, 'Type its URL…'],
      [/What is the Redis URL/, wrong],
      [/How many replicas/, 'back'],
      [/Where is Redis/, ''],
      [/What is the Redis URL/, 'redis://:right@cache:6379'],
      [/How many replicas/, '3'],
      [/Use a service mesh/, 'back'],
    );
    expect(seen[4]?.current).toMatch(/^Type its URL… redis:.*@cache:6379$/);
    expectNoSecret(seen[4]?.current, 'wr0ng');
    expect(seen[5]?.current).toBe(wrong);
    expect(seen.at(-1)).toMatchObject({
      title: 'How many replicas?',
      current: expect.stringMatching(/^3/),
    });
  });

  it('cover what Custom promises', async () => {
    const seen = await answer(
      [/How do you want to run XERV/, 'Custom'],
      [/Where should XERV keep queued work/, 'Raft'],
      [/How many replicas/, '5'],
      [/Which StorageClass/, ''],
      [/How large should each volume be/, ''],
      [/Use a service mesh/, ''],
      [/How do you want to monitor XERV/, ''],
      [/How should the API be reached/, ''],
      [/Write the values file/, 'back'],
      [/How should the API be reached/, 'back'],
    );
    expect(seen.at(-1)?.title).toBe('How do you want to monitor XERV?');
  });

  it('forget what was answered for another backend or preset', async () => {
    const seen = await answer(
      [/How do you want to run XERV/, 'Custom'],
      [/Where should XERV keep queued work/, 'Raft'],
      [/How many replicas/, '5'],
      [/Which StorageClass/, 'back'],
      [/How many replicas/, 'back'],
      [/Where should XERV keep queued work/, 'Memory'],
      // Asked for a single replica only.
      [/Should .data be on a volume/, 'back'],
      [/Where should XERV keep queued work/, 'Raft'],
      [/How many replicas/, 'back'],
      [/Where should XERV keep queued work/, 'back'],
      [/How do you want to run XERV/, titleOf('redis')],
      [/Where is Redis/, 'back'],
      [/Where should XERV keep queued work/, 'back'],

      [/How do you want to run XERV/, titleOf('evaluation')],
      [/Write the values file/, 'back'],
    );
    expect(seen[4]?.current).toMatch(/^5/);
    expect(seen[8]?.current).toMatch(/^3/);
  });

  const toReplicas: Steps = [
    [/How do you want to run XERV/, titleOf('redis')],
    [/Where is Redis/, 'Run one for me'],
  ];

  it.each([
    ['3', 'KEDA', 'KEDA, 3 to 10 replicas'],
    ['10', 'HPA', 'HPA, 10 to 20 replicas'],
  ])(
    'start the autoscaler from %s replicas',
    { tags: 'slow' },
    async (replicas, scaler, Autoscaling) => {
      const seen = await answer(
        ...toReplicas,
        [/How many replicas/, replicas],
        [/mesh/, ''],
        [/autoscaling/, scaler],
        ...(scaler === 'KEDA' ? ([[/What should replicas scale on/, 'CPU']] as const) : []),
        [/minimum/, ''],
        [/maximum/, ''],
      );
      expect(seen.at(-1)?.answers).toMatchObject({ Backend: 'Redis, run for you', Autoscaling });
    },
  );

  it('accept ticks, ask where traces go, and allow unticking', async () => {
    const seen = await answer(
      ...toReplicas,
      [/How many replicas/, ''],
      [/mesh/, ''],
      [/autoscaling/, ''],
      [/monitor XERV/, 'alerts,log-format,tracing-endpoint'],
      [/traces/, 'http://tempo:4317'],
      [/API be reached/, 'back'],
      [/monitor XERV/, 'dashboards'],
    );
    expect(seen.at(-3)?.answers.Observability).toBe('Alerts, JSON logs, Tracing');
    expect(seen.at(-1)?.answers.Observability).toBe('Dashboard');
  });

  it('build a URL from a host, replacing the bundled server', async () => {
    const seen = await answer(
      ...toReplicas,
      [/How many replicas/, 'back'],
      [/Where is Redis/, 'Type its host…'],
      [/need a password/, 'No'],
      [/host/, 'cache:6380'],
      [/How many replicas/, 'back'],
      [/Where is Redis/, ''],
    );
    expect(seen.at(-1)?.current).toBe('redis://cache:6380');
  });

  it.each<[string, ...Steps]>([['cache:6380', [/need a password/, 'No']], ['redis://cache:6380']])(
    'take %s, typed on the list of servers',
    async (typed, ...rest) => {
      const seen = await answer(
        [/How do you want to run XERV/, titleOf('redis')],
        [/Where is Redis/, `type ${typed}`],
        ...rest,
      );
      expect(seen.at(-1)?.answers.Backend).toBe('Redis at redis://cache:6380');
    },
  );

  it('say why a values file cannot be read', async () => {
    const { context } = await stateWith(followScript([]).ui);
    const path = join(context.workingDirectory, 'missing.yaml');
    expect(await readValues(context, path)).toBe(`Cannot read ${path}. It does not exist.`);
  });

  it('find the KEDA preset, on a backend that can scale', async () => {
    const seen = await answer(
      [/How do you want to run XERV/, 'More presets'],
      [/Which preset do you want to add/, titleOf('keda')],
      [/add it to which preset/, ''],
    );
    expect(seen.at(-1)?.answers).toMatchObject({
      Backend: 'Redis',
      Autoscaling: 'KEDA, 1 to 20 replicas',
    });
  });

  it('fit the replicas of a preset to another backend', async () => {
    const seen = await answer(
      [/How do you want to run XERV/, titleOf('redis')],
      [/Where is Redis/, 'back'],
      [/keep queued work/, 'Memory'],
      [/Switch to the preset/, `Keep ${titleOf('redis')}`],
    );
    expect(seen.at(-1)?.answers.Replicas).toBe('1: Memory runs in one pod');
  });

  it('offer the values files of the folder, the default name first', async () => {
    const files = {
      'a.yaml': 'replicaCount: 2',
      'compose.yaml': 'services: {}',
      'xerv-values.yaml': 'storage: {class: fast}',
    };
    const { ui, seen } = followScript([
      [/How do you want to run XERV/, 'Values file'],
      [/Which values file/, './a.yaml'],
      [/Write the values file/, 'back'],
      [/Which values file/, 'Other…'],
      [/Which values file/, 'back'],
      [/Which values file/, './compose.yaml'],
    ]);
    const state = await stateWith(ui);
    for (const [name, text] of Object.entries(files))
      await writeFile(join(state.context.workingDirectory, name), text);
    await expect(installFlow(state)).rejects.toThrow('Which values file? has no ./compose.yaml');
    expect(seen.map(({ current }) => current)).toEqual([
      expect.any(String),
      './xerv-values.yaml',
      expect.any(String),
      './a.yaml',
      './a.yaml',
      'Other…',
    ]);
  });

  it.each<[string, Steps, string[]]>([
    [
      'one after the other, where going back takes the last one away',
      [
        [/Which values file/, 'Several files…'],
        [/comes first/, './b.yaml'],
        [/comes next/, './c.yaml'],
        [/comes next/, 'back'],
        [/comes next/, './a.yaml'],
        [/comes next/, 'Continue with 2 files'],
      ],
      ['b.yaml', 'a.yaml'],
    ],
    ['from one line', [[/Which values file/, 'type DIR/c.yaml, DIR/a.yaml']], ['c.yaml', 'a.yaml']],
    ['unless the line is a name', [[/Which values file/, 'type DIR/a.yaml b']], ['a.yaml b']],
  ])('take several values files %s', async (_, steps, expected) => {
    const state = await stateWith(followScript([]).ui);
    const folder = state.context.workingDirectory;
    for (const name of ['a.yaml', 'b.yaml', 'c.yaml', 'a.yaml b'])
      await writeFile(join(folder, name), 'replicaCount: 1');
    const { ui } = followScript(
      steps.map(([title, text]) => [title, text.replaceAll('DIR', folder)]),
    );
    const chosen = await askFiles({ ...state, ui });
    expect(chosen?.choices.files.map((path) => basename(path))).toEqual(expected);
  });
});

describe('a changed setting', () => {
  it('asks what an Ingress needs', async () => {
    const answers = await change(
      richCluster,
      [/What do you want to change/, 'Access'],
      [/^Access$/, 'How should the API be reached from outside the cluster?'],
      [/How should the API be reached/, 'Ingress'],
      [/Which host name/, 'xerv.example.com'],
      [/Which ingress controller/, 'nginx'],
      [/Which Secret holds the certificate/, 'back'],
      [/Which ingress controller/, 'traefik'],
      [/Which Secret holds the certificate/, 'xerv-tls'],
      [/Who may call it/, ''],
    );
    expect(answers).toEqual({
      expose: 'ingress',
      'ingress-host': 'xerv.example.com',
      'ingress-class': 'traefik',
      'ingress-tls-secret': 'xerv-tls',
      'require-api-key': 'true',
    });
  });

  it('asks whom a NetworkPolicy lets in', async () => {
    const answers = await change(
      richCluster,
      [/What do you want to change/, 'Access'],
      [/^Access$/, 'Should a NetworkPolicy restrict who may connect to the pods?'],
      [/Should a NetworkPolicy/, 'Yes'],
      [/Which namespaces may call the API/, 'frontend'],
    );
    expect(answers).toEqual({ 'network-policy': 'true', 'api-clients': 'frontend' });
  });

  it('asks for the StorageClass of raft', async () => {
    const { storageClasses } = richCluster;
    const raft: Steps = [
      [/What do you want to change/, 'Backend'],
      [/Where should XERV keep queued work/, 'Raft'],
      [/How many replicas/, '3'],
    ];
    const size: Steps[number] = [/How large should each volume be/, '10Gi'];
    const answers = { backend: 'raft', replicas: '3', 'storage-size': '10Gi' };
    expect(
      await change({ storageClasses }, ...raft, [/Which StorageClass/, 'frozen'], size),
    ).toEqual({ ...answers, 'storage-class': 'frozen' });
  });

  it('can be the fix of a warning', async () => {
    const { ui } = followScript([[/What do you want to change/, 'Fix XV-410']]);
    const warning: Finding = {
      check: 'XV-410',
      title: 'The volumes have a class',
      category: 'storage',
      status: 'warn',
      message: 'They have none.',
      remedies: [
        { text: 'Name a class.', changes: [{ path: ['storage', 'class'], value: 'fast' }] },
      ],
    };
    const changed = await changeSetting(await stateWith(ui), [warning]);
    expect(changed?.choices.edits).toEqual({ 'storage.class': '"fast"' });
  });

  it('leads back to the list that it came from', async () => {
    const answers = await change(
      {},
      [/What do you want to change/, 'Access'],
      [/^Access$/, 'Should a NetworkPolicy restrict who may connect to the pods?'],
      [/Should a NetworkPolicy/, 'back'],
      [/^Access$/, 'back'],
      [/What do you want to change/, 'back'],
    );
    expect(answers).toBeUndefined();
  });
});
