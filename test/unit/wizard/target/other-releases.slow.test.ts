// @module-tag slow
import { describe, expect, test } from 'vitest';
import { type Lab, openLab, unpullable } from '../../../support/memory/lab.ts';
import type { Seen } from '../../../support/memory/user.ts';

const flows = 'install --release flows';
const jobs = 'install --release jobs';
const firstTitle = 'How do you want to run XERV?';

const removeRecords = ({ api }: Lab) => {
  for (const name of api.names('Secret'))
    if (name.startsWith('sh.helm')) api.remove('Secret', name);
};
const forbidSecrets = ({ api }: Lab) => api.refuse(/GET secrets|CREATE pods/);

/** Refuses every list that spans the cluster, except that of the namespaces. */
function limitToNamespaces({ api }: Lab): void {
  const send = api.send.bind(api);
  api.send = (request) => {
    const isWide = /^\/(?:api|apis\/apps)\/v1\/(?:secrets|deployments|statefulsets)/;
    api.onRequest = () => (isWide.test(request.path) ? 403 : undefined);
    return send(request);
  };
}

const blockedOf = (screen: Seen | undefined) =>
  Object.fromEntries(screen?.options?.map(({ label, blocked }) => [label, blocked]) ?? []);

describe('the first screen', () => {
  test('opens without the releases, and then only gains a banner', async () => {
    const { screens } = await (await openLab(flows)).wizard(['wait']);
    const [before, after] = screens;
    expect(before).toMatchObject({ title: firstTitle });
    expect(before?.banner).toBeUndefined();
    expect(after?.banner).toEqual({
      text: 'Found release flows in xerv.',
      advice: 'Press o to open it.',
    });
    for (const part of ['options', 'actions', 'lines', 'footer', 'cursor'] as const)
      expect(after?.[part]).toEqual(before?.[part]);
  });

  test('has no banner on an empty cluster', async () => {
    const { last } = await (await openLab()).wizard(['wait']);
    expect(last).toMatchObject({ title: firstTitle, banner: undefined });
  });

  test.each([[['o']], [['wait', 'o']]])('opens the only release with %j', async (keys) => {
    const { last } = await (await openLab(flows)).wizard(keys);
    expect(last?.title).toMatch(/^flows runs XERV/);
  });

  test('offers a release that needs attention first', async () => {
    const { api, wizard } = await openLab(flows, jobs);
    api.patch('Deployment', 'jobs-xerv', { status: { readyReplicas: 0, availableReplicas: 0 } });
    const { screens } = await wizard(['wait', 'o', 'enter']);
    expect(screens[1]?.banner?.text).toBe(
      'Found 2 releases: jobs in xerv (0 of 1 ready), flows in xerv.',
    );
    expect(screens[2]?.cursor).toBe('jobs in namespace xerv');
    expect(screens[3]?.title).toMatch(/^jobs /);
  });

  test('offers the release of the named namespace before others', async () => {
    const { api, wizard } = await openLab(flows, jobs);
    api.patch('Deployment', 'jobs-xerv', { metadata: { namespace: 'yard' } });
    api.put({ kind: 'Namespace', metadata: { name: 'yard' }, status: { phase: 'Active' } });
    const { last } = await wizard(['o'], '-n yard');
    expect(last?.cursor).toBe('jobs in namespace yard');
  });
});

test.each([
  ['an admin', () => {}, '--release other'],
  ['a namespace alone', () => {}, '-n xerv'],
  ['a release without a record', removeRecords, ''],
  ['a viewer', forbidSecrets, ''],
  ['a user of single namespaces', limitToNamespaces, ''],
])('status, list and the wizard find the release for %s', async (_, prepare, flags) => {
  const lab = await openLab(flows);
  prepare(lab);
  expect((await lab.run('list')).stdout).toMatch(/xerv +flows/);
  expect((await lab.run(`status ${flags}`)).text).toContain('Release flows in namespace xerv');
  const { screens, last } = await lab.wizard(['wait', 'o'], flags);
  expect(screens[1]?.banner?.text).toBe('Found release flows in xerv.');
  expect(last?.title).toMatch(/^flows runs XERV/);
});

describe('a user who may not read Secrets', () => {
  async function view(keys: readonly string[], flags = '') {
    const lab = await openLab('install');
    forbidSecrets(lab);
    return lab.wizard(keys, flags);
  }

  test('gets the home screen, whose entries say what they need', async () => {
    const { last } = await view([]);
    expect(last?.title).toBe('xerv runs XERV 0.1.0 in memory, revision unknown');
    expect(last?.panel?.pods).toMatchObject([{ sign: 'done' }]);
    expect(last?.panel?.notes.map(({ sign }) => sign)).not.toContain('failed');
    expect(last?.panel?.facts[0]?.text).toBe('http://xerv.xerv.svc:8080');
    expect(last?.cursor).toBe('Logs');
    expect(blockedOf(last)).toMatchObject({
      Upgrade: 'needs permission to read Secrets',
      Uninstall: 'needs permission to read Secrets',
      'Open the API': 'needs permission to forward a port',
      Logs: undefined,
      'Another release': undefined,
    });
  });

  test('sees why a pod fails, and not as progress', async () => {
    const lab = await openLab(`install ${unpullable}`);
    forbidSecrets(lab);
    const { last } = await lab.wizard([]);
    const text = expect.stringContaining('unpullable');
    expect(last?.panel?.notes[0]).toMatchObject({ text, sign: 'warning' });
  });

  test('cannot start a change from values that are unknown', async () => {
    const { screens, writes } = await view(['Change settings', 'enter']);
    expect(screens[1]?.text).toContain('You may not read Secrets in namespace xerv.');
    expect(screens[2]?.cursor).toBe('Change settings');
    expect(writes).toEqual([]);
  });

  test('is refused with uninstall', async () => {
    expect((await view([], 'uninstall')).last?.title).toBe('Cannot use the cluster');
  });
});
