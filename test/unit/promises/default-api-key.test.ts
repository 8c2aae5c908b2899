import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { parse } from 'yaml';
import { addRevision, editRecord, loseRecord, recordsOf } from '../../support/memory/helm.ts';
import { type Lab, openLab, raft, unpullable } from '../../support/memory/lab.ts';

const slow = { tags: 'slow' };

async function succeed(lab: Lab, line: string): Promise<string> {
  const { code, text } = await lab.run(line);
  expect(code, text).toBe(0);
  return text;
}

const write = (lab: Lab, name: string, text: string) => writeFile(join(lab.directory, name), text);
const readSaved = (lab: Lab) => readFile(join(lab.directory, 'xerv-values.yaml'), 'utf8');
const savedAuth = async (lab: Lab) => parse(await readSaved(lab)).auth;
const liveAuth = async (lab: Lab) => JSON.parse((await lab.run('get values -o json')).stdout).auth;
const on = { enabled: true };
const off = { enabled: false };
const exposed = 'service: {type: LoadBalancer}\n';
const authLines = /^auth:\n(?: .*\n)+/m;
const keyless = 'install --no-require-api-key';

describe('a new release', () => {
  test.each([
    ['install', on],
    ['install --preset production-raft', on],
    ['upgrade --install xerv xerv', on],
    ['install --no-require-api-key', off],
  ])('%s says whether it requires the key', async (line, auth) => {
    const lab = await openLab();
    const text = await succeed(lab, `${line} --yes`);
    expect(await liveAuth(lab)).toEqual(auth);
    expect(lab.api.names('Secret').includes('xerv-api-key')).toBe(auth.enabled);
    expect(text.includes('First request')).toBe(auth.enabled);
    if (line.startsWith('install')) expect(await savedAuth(lab)).toEqual(auth);
  });

  test('prints the line for the user’s file, until the file has it', slow, async () => {
    const lab = await openLab();
    await write(lab, 'my.yaml', 'podLabels: {team: a}\n');
    const line = 'auth: { enabled: true }';
    expect(await succeed(lab, 'install -f my.yaml --yes')).toContain(`Add “${line}” to my.yaml`);
    expect(await succeed(lab, 'install -f my.yaml --yes')).toContain('Already up to date');
    expect(await succeed(lab, 'render -f my.yaml')).toContain('requires no API key');

    await write(lab, 'my.yaml', `podLabels: {team: a}\n${line}\n`);
    const text = await succeed(lab, 'install -f my.yaml --yes');
    expect(text).toContain('Already up to date');
    expect(text).not.toContain('Add “auth');
    expect(await succeed(lab, 'render -f my.yaml')).not.toContain('requires no API key');
  });

  test('never advises a line that would turn another release’s key off', slow, async () => {
    const lab = await openLab();
    await write(lab, 'my.yaml', 'podLabels: {team: a}\n');
    await succeed(lab, 'install -f my.yaml --no-require-api-key --yes');
    await write(lab, 'my.yaml', 'podLabels: {team: b}\n');
    const text = await succeed(lab, 'install -f my.yaml --yes');
    expect(text).toContain('set auth.enabled to true');
    expect(text).not.toContain('enabled: false');
  });

  test('is refused with its own args, and learns the way out', slow, async () => {
    const lab = await openLab();
    const { code, text } = await lab.run('install --set args={serve} --yes');
    expect(code, text).toBe(2);
    expect(text).toContain('--no-require-api-key');
  });

  test('learns of the key if its container or its Secret is in the way', slow, async () => {
    const lab = await openLab();
    const sidecar = '--set extraContainers[0].name=auth,extraContainers[0].image=login:1';
    expect((await lab.run(`install ${sidecar} --yes`)).text).toContain('--no-require-api-key');

    const metadata = { name: 'xerv-api-key', namespace: 'xerv' };
    lab.api.put({ kind: 'Secret', metadata, data: { token: btoa('a-key-of-enough-length') } });
    expect((await lab.run('install --yes')).text).toMatch(/XV-202.*--no-require-api-key/s);
    await succeed(lab, 'install --no-require-api-key --yes');
  });

  test('names both ways out if HAProxy cannot be pulled', slow, async () => {
    const lab = await openLab();
    const { code, text } = await lab.run(
      'install --set auth.image=registry.example/unpullable:1 --yes',
    );
    expect(code, text).toBe(4);
    expect(text).toMatch(/set auth\.image\..*--no-require-api-key/);
  });

  test.each([
    ['', on],
    ['--no-require-api-key', off],
  ])('keeps its decision after “install %s” has failed', slow, async (flag, auth) => {
    const lab = await openLab();
    expect((await lab.run(`install ${flag} ${unpullable} --yes`)).code).toBe(4);
    await succeed(lab, 'install --image registry.example/xerv:0.1.0 --yes');
    expect(await liveAuth(lab)).toEqual(auth);
  });

  test('gets the key in the wizard, with no flag in the equivalent command', slow, async () => {
    const lab = await openLab();
    const { code, text, screens } = await lab.wizard(['Evaluation', 'y']);
    expect(code, text).toBe(0);
    expect(screens[1]?.text).toContain('API key required');
    expect(screens[0]?.preview?.('evaluation').at(-1)?.answer).toContain('API key required');
    expect(text).not.toContain('--require-api-key');
    expect(await savedAuth(lab)).toEqual(on);
  });
});

describe('a running key', () => {
  const ownSecret = { enabled: true, existingSecret: 'mine' };

  test.each([
    'install -f my.yaml --reset-values',
    'install --memory 64Mi:128Mi',
    'upgrade --reset-values',
    'upgrade --set auth=null',
    'upgrade --set auth.enabled=null',
  ])('stays, in its own Secret, after %s', async (line) => {
    const lab = await openLab();
    const data = { 'api-key': btoa('a-key-that-is-long-enough') };
    lab.api.put({ kind: 'Secret', metadata: { name: 'mine' }, data });
    await succeed(lab, 'install --api-key-secret mine --yes');
    await write(lab, 'my.yaml', 'podLabels: {team: a}\n');
    await succeed(lab, `${line} --yes`);
    expect(await liveAuth(lab)).toMatchObject(ownSecret);
  });

  test('goes if the user types that', async () => {
    const lab = await openLab('install --require-api-key');
    await succeed(lab, 'upgrade --no-require-api-key --yes');
    expect(await liveAuth(lab)).toEqual(off);
  });

  test('goes in a rollback only with the release’s name', async () => {
    const lab = await openLab(keyless, 'upgrade --require-api-key');
    const refused = await lab.run('rollback --yes');
    expect(refused.text).toContain('needs --confirm=xerv');
    expect(refused.writes).toEqual([]);
    await succeed(lab, 'rollback --confirm=xerv');
    expect(await liveAuth(lab)).toEqual(off);
  });

  test('that has failed goes in the automatic rollback', slow, async () => {
    const lab = await openLab(keyless);
    const failing = '--require-api-key --set auth.image=registry.example/unpullable:1';
    const { code, text } = await lab.run(`upgrade ${failing} --rollback-on-failure --yes`);
    expect(code, text).toBe(4);
    expect(recordsOf(lab.api)).toHaveLength(3);
    expect(await liveAuth(lab)).toEqual(off);
  });
});

describe('a revert to silent values', slow, () => {
  const fail = async (lab: Lab, flag = '') =>
    expect((await lab.run(`upgrade ${flag} ${unpullable} --yes`)).code).toBe(4);

  async function failAndLosePods(lab: Lab, flag = ''): Promise<void> {
    await fail(lab, flag);
    for (const { metadata } of lab.api.all('Pod')) lab.api.remove('Pod', metadata.name);
  }

  async function authAfterRevert(lab: Lab) {
    await write(lab, 'my.yaml', 'podLabels: {team: a}\n');
    await succeed(lab, 'install -f my.yaml --reset-values --yes');
    return liveAuth(lab);
  }

  describe.each([
    ['the old pod serves', fail],
    ['no pod is left', failAndLosePods],
  ])('while %s', (_, failChange) => {
    test.each([
      { ran: keyless, failed: '--require-api-key', auth: off },
      { ran: 'install --require-api-key', failed: '--no-require-api-key', auth: on },
    ])('restores what ran before $failed has failed', async ({ ran, failed, auth }) => {
      const lab = await openLab(ran);
      await failChange(lab, failed);
      expect(await authAfterRevert(lab)).toEqual(auth);
    });
  });

  test('is the same in the wizard and in saved facts', async () => {
    const lab = await openLab(keyless);
    await fail(lab, '--require-api-key');

    await succeed(lab, 'check --facts-out facts.json');
    const { facts } = JSON.parse(await readFile(join(lab.directory, 'facts.json'), 'utf8'));
    expect(facts.runningAuth.value).toEqual(off);

    const { screens } = await lab.wizard(['Change settings'], '--reset-values');
    const access = screens[1]?.options?.find(({ label }) => label === 'Access');
    expect(access?.hint).toBe('inside the cluster');
  });

  test.each([
    { ran: '--no-require-api-key', failed: '--require-api-key', code: 3 },
    { ran: '--require-api-key', failed: '--no-require-api-key', code: 3 },
    { ran: '--require-api-key', failed: '--log-level warn', code: 0 },
  ])('exits with $code if the pods are unreadable after $failed', async ({ ran, failed, code }) => {
    const lab = await openLab(`install ${ran}`);
    await fail(lab, failed);
    lab.api.refuse(/^GET (?:pods|replicasets)/);

    const result = await lab.run('plan --reset-values');
    expect(result.code, result.text).toBe(code);
    expect(result.text.includes('--require-api-key or --no-require-api-key')).toBe(code === 3);
    await succeed(lab, `plan --reset-values ${ran}`);
  });

  test('reads the rollout once for the key and the plan', async () => {
    const lab = await openLab(keyless);
    await fail(lab, '--require-api-key');
    const send = vi.spyOn(lab.api, 'send');

    await succeed(lab, 'plan --reset-values');
    expect(send.mock.calls.filter(([{ path }]) => path.includes('/replicasets?'))).toHaveLength(1);
  });

  test('keeps the key while an old member asks for it', async () => {
    const held = `${raft} --set updateStrategy.rollingUpdate.partition=2`;
    const lab = await openLab(`${held} --require-api-key`);
    await succeed(lab, 'upgrade --no-require-api-key --yes');
    const { metadata } = lab.api.find('Secret', 'sh.helm.release.v1.xerv.v2') ?? {};
    delete metadata.labels['create-xerv-deploy/ran-revision'];

    await succeed(lab, `${held} --reset-values --yes`);
    expect(await liveAuth(lab)).toEqual(on);
  });

  test.each([
    ['still serve', keyless, async () => {}],
    ['are scaled to zero', `${keyless} --replicas 0`, async () => {}],
    ['outlast a failed change', keyless, fail],
    ['went in a failed change', keyless, failAndLosePods],
  ])('keeps the key of a revision with a failed hook, whose pods %s', async (_, first, next) => {
    const lab = await openLab(first, 'upgrade --require-api-key');
    await next(lab);
    editRecord(lab.api, 2, ({ info }) => Object.assign(info, { status: 'failed' }));
    const { metadata } = lab.api.find('Secret', 'sh.helm.release.v1.xerv.v2') ?? {};
    delete metadata.labels['create-xerv-deploy/ran-revision'];

    expect(await authAfterRevert(lab)).toEqual(on);
  });
});

describe('after plain helm has dropped the key', () => {
  const deploy = 'install -f my.yaml --yes';

  async function upgradeWithHelm(lab: Lab, values = exposed, description = ''): Promise<void> {
    await write(lab, 'helm.yaml', values);
    const { stdout: manifest } = await lab.run('render -f helm.yaml');
    const config = parse(values);
    addRevision(lab.api, { name: 'xerv', namespace: 'xerv', config, manifest, description });
  }

  async function dropKey(values = exposed): Promise<Lab> {
    const lab = await openLab();
    await write(lab, 'my.yaml', values);
    await succeed(lab, deploy);
    await upgradeWithHelm(lab, values);
    return lab;
  }

  test('the next deploy restores the same key, and says why', async () => {
    const lab = await dropKey();
    const secret = lab.api.find('Secret', 'xerv-api-key');
    await upgradeWithHelm(lab);

    expect(await succeed(lab, deploy)).toContain('Revision 1 required the API key');
    expect(await liveAuth(lab)).toEqual(on);
    expect(lab.api.find('Secret', 'xerv-api-key')?.data).toEqual(secret?.data);
    expect(await succeed(lab, deploy)).toContain('Already up to date');
  });

  test.each(['', '--rollback-on-failure'])(
    'a deploy restores it even if an earlier one has failed %s',
    slow,
    async (flag) => {
      const lab = await dropKey('podLabels: {team: a}\n');
      expect((await lab.run(`${deploy} ${unpullable} ${flag}`)).code).toBe(4);
      expect(recordsOf(lab.api)).toHaveLength(flag ? 4 : 3);
      await succeed(lab, deploy);
      expect(await liveAuth(lab)).toEqual(on);
    },
  );

  test('an explicit false wins, also after helm has dropped that', slow, async () => {
    const lab = await dropKey();
    await upgradeWithHelm(lab, `${exposed}auth: {enabled: false}\n`);
    await upgradeWithHelm(lab);
    expect(await succeed(lab, deploy)).toContain('Already up to date');
  });

  test('a confirmed rollback to helm’s revision wins', slow, async () => {
    const lab = await dropKey();
    await succeed(lab, deploy);
    await succeed(lab, 'rollback 2 --confirm=xerv:access');
    expect(await succeed(lab, deploy)).toContain('Already up to date');
  });

  test('helm’s own rollback to a revision without the key wins', slow, async () => {
    const lab = await openLab(keyless, 'upgrade --require-api-key');
    editRecord(lab.api, 1, (record) => Object.assign(record, { config: {} }));
    await upgradeWithHelm(lab, '{}', 'Rollback to 1');
    expect(await succeed(lab, 'upgrade --yes')).toContain('Already up to date');
  });

  test('a release that only helm has deployed stays as it is', slow, async () => {
    const lab = await openLab();
    await write(lab, 'my.yaml', exposed);
    await upgradeWithHelm(lab, `${exposed}auth: {enabled: true}\n`);
    await upgradeWithHelm(lab);
    expect(await succeed(lab, deploy)).toContain('Already up to date');
  });

  test('an unreadable revision stops the deploy', async () => {
    const lab = await dropKey();
    lab.api.refuse(/^GET secrets\/sh\.helm\.release\.v1\.xerv\.v1$/);
    const { code, text, writes } = await lab.run(deploy);
    expect({ code, writes }, text).toEqual({ code: 3, writes: [] });
    expect(text).toContain('--require-api-key or --no-require-api-key');
  });
});

describe('check, with a file that publishes the API and is silent on the key', slow, () => {
  const warning = 'helm or a GitOps tool would publish the API without a key';

  test('warns in each format, until the file has the line', async () => {
    const lab = await openLab();
    await write(lab, 'my.yaml', exposed);
    const line = 'auth: { enabled: true }';
    const text = await succeed(lab, 'check -f my.yaml --facts-out facts.json');
    expect(text).toContain(warning);
    expect(text).toContain(`Add “${line}” to my.yaml`);

    const offline = 'check -f my.yaml --facts facts.json';
    expect((await lab.run(`${offline} -o junit`)).stdout).toContain(warning);
    const { findings } = JSON.parse((await lab.run(`${offline} -o json`)).stdout);
    expect(findings.filter(({ check }: { check: string }) => check === 'XV-701')).toMatchObject([
      { status: 'warn', message: expect.stringContaining(warning) },
    ]);

    await write(lab, 'my.yaml', `${exposed}${line}\n`);
    expect(await succeed(lab, 'check -f my.yaml')).not.toContain(warning);
  });

  test.each([
    { history: ['install --require-api-key'], line: 'check -f my.yaml', warns: true },
    { history: ['install --no-require-api-key'], line: 'check -f my.yaml', warns: false },
    { history: [], line: 'check -f my.yaml --expose none', warns: false },
    { history: [], line: 'check --expose load-balancer', warns: false },
  ])('$line after $history warns: $warns', async ({ history, line, warns }) => {
    const lab = await openLab(...history);
    await write(lab, 'my.yaml', exposed);
    const { text } = await lab.run(line);
    expect(text).toMatch(/\d+ passed/);
    expect(text.includes(warning), text).toBe(warns);
  });
});

test('a reinstall on kept volumes warns if it adds the key unasked', slow, async () => {
  const lab = await openLab('install --persistence --no-require-api-key');
  await succeed(lab, 'uninstall --yes');
  await write(lab, 'my.yaml', 'persistence: {enabled: true}\n');
  const warning = 'callers without it are refused';

  expect(await succeed(lab, 'plan -f my.yaml')).toContain(warning);
  for (const more of [
    '--require-api-key',
    '--no-require-api-key',
    '-f xerv-private/xerv-values-lab-xerv-xerv-kept.yaml',
  ])
    expect(await succeed(lab, `plan -f my.yaml ${more}`)).not.toContain(warning);
});

test(
  'a restore on a new cluster needs the typed name for an open address, and a silent file gets the key',
  slow,
  async () => {
    const lab = await openLab();
    const consent = '--confirm=xerv:access';
    await succeed(lab, `install --expose load-balancer --no-require-api-key ${consent}`);
    const saved = await readSaved(lab);

    const rebuilt = await openLab();
    await write(rebuilt, 'old.yaml', saved);
    const refused = await rebuilt.run('install -f old.yaml --yes');
    expect(refused.text).toContain(consent);
    expect(refused.writes).toEqual([]);

    await write(rebuilt, 'old.yaml', saved.replace(authLines, ''));
    await succeed(rebuilt, 'install -f old.yaml --yes');
    expect(await liveAuth(rebuilt)).toEqual(on);
  },
);

test(
  'history names the key only where it changes, and marks what a revision removes',
  slow,
  async () => {
    const lab = await openLab(
      'install --no-require-api-key',
      'upgrade --require-api-key',
      'upgrade --expose load-balancer --known-addresses 203.0.113.0/24',
      'upgrade --set service.loadBalancerSourceRanges=null',
      'upgrade --expose none --no-require-api-key',
    );
    const lines = (await succeed(lab, 'history')).trim().split('\n').slice(2);
    expect(lines.map((line) => line.split(/ {2,}/).at(-1))).toEqual([
      'API key',
      'Load balancer, allow-list 203.0.113.0/24',
      'allow-list 203.0.113.0/24 (removed)',
      'Load balancer (removed), API key (removed)',
    ]);
  },
);

describe('a release without a key, whose values are silent', () => {
  /** Leaves the record and the saved file as 0.24.0 did. */
  async function installSilently(): Promise<Lab> {
    const lab = await openLab();
    await succeed(lab, `${keyless} --set podLabels.team=a --yes`);
    editRecord(lab.api, 1, ({ config }) => delete config.auth);
    const saved = await readSaved(lab);
    await write(lab, 'xerv-values.yaml', saved.replace(authLines, ''));
    expect([await liveAuth(lab), await savedAuth(lab)]).toEqual([undefined, undefined]);
    return lab;
  }

  test('stays up to date, and says false with its next change', async () => {
    const lab = await installSilently();
    const before = await readSaved(lab);
    for (const line of ['upgrade', 'install -f xerv-values.yaml'])
      expect(await succeed(lab, `${line} --yes`)).toContain('Already up to date');
    expect(await readSaved(lab)).toBe(before);

    await succeed(lab, 'upgrade --log-level warn --yes');
    expect([await liveAuth(lab), await savedAuth(lab)]).toEqual([off, off]);
    expect(await succeed(lab, 'status')).not.toContain('differ');
  });

  test('has no outdated file after a job has deployed an edit of it', async () => {
    const lab = await installSilently();
    const committed = (await readSaved(lab)).replace('team: a', 'team: b');
    await write(lab, 'xerv-values.yaml', committed);
    await succeed(lab, 'install -f xerv-values.yaml --yes');
    await write(lab, 'xerv-values.yaml', committed);
    expect(await succeed(lab, 'status')).not.toContain('differ');
  });

  test('stays so in a take-over', async () => {
    const lab = await installSilently();
    loseRecord(lab.api);
    await succeed(lab, 'install --confirm=xerv:take-over');
    expect(await liveAuth(lab)).toEqual(off);
  });
});

test('a release returns with its key, although the user has deleted the line', async () => {
  const lab = await openLab();
  await succeed(lab, 'install --set podLabels.team=a --yes');
  await succeed(lab, 'uninstall --yes');
  const text = await readSaved(lab);
  await write(lab, 'xerv-values.yaml', text.replace(authLines, ''));
  expect(await savedAuth(lab)).toBeUndefined();
  await succeed(lab, 'install -f xerv-values.yaml --yes');
  expect(await liveAuth(lab)).toEqual(on);
});

test.each([
  { history: [], code: 2 },
  { history: [keyless], code: 0 },
])('check, its saved facts and plan agree after $history', slow, async ({ history, code }) => {
  const lab = await openLab(...history);
  await succeed(lab, 'check --facts-out facts.json');
  // The chart refuses args exactly if the key is on.
  for (const command of ['check', 'check --facts facts.json', 'plan']) {
    const result = await lab.run(`${command} --set args={serve}`);
    expect(result.code, result.text).toBe(code);
  }
});
