import { appendFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { type Lab, openLab, unpullable } from '../../support/memory/lab.ts';
import type { Seen } from '../../support/memory/user.ts';

const slow = { tags: 'slow' };

// On a running release, the key and the address take two upgrades, and both steps work.

const address = 'ingress: {enabled: true, hosts: [a.example]}\n';

/** Runs a refused command, then the step that it prints, and then the command again. */
async function takeBothSteps({ api, run }: Lab, line: string, between?: () => Promise<void>) {
  const refused = await run(line);
  expect(refused, refused.text).toMatchObject({ code: 3, writes: [] });
  const [, step = ''] = /deploy (upgrade --require-api-key.*)/.exec(refused.text) ?? [];

  const first = await run(step);
  expect([first.code, api.names('Ingress')], refused.text + first.text).toEqual([0, []]);
  await between?.();
  const second = await run(line);
  expect([second.code, api.names('Ingress')], second.text).toEqual([0, ['xerv']]);
  return step;
}

test('the printed step works for flags, and keeps the user’s own key', async () => {
  const lab = await openLab('install --no-require-api-key');
  const data = { token: btoa('a-key-of-enough-length') };
  lab.api.put({ kind: 'Secret', metadata: { name: 'mine', namespace: 'xerv' }, data });
  const line = 'upgrade --api-key-secret mine/token --ingress-host a.example --yes';
  expect(await takeBothSteps(lab, line)).toContain('auth.existingSecret=mine');
});

test.each(['install', 'upgrade'])(
  'the printed step works for %s -f in a job',
  slow,
  async (command) => {
    const lab = await openLab();
    const file = join(lab.directory, 'prod.yaml');
    await writeFile(file, 'auth: {enabled: false}\npodLabels: {a: b}\n');
    expect(await lab.run('install -f prod.yaml --yes')).toMatchObject({ code: 0 });

    await writeFile(file, `auth: {enabled: true}\npodLabels: {a: c}\n${address}`);
    // Each run of a job starts from a fresh checkout.
    const checkOut = () => rm(join(lab.directory, 'xerv-values.yaml'), { force: true });
    await checkOut();
    await takeBothSteps(lab, `${command} -f prod.yaml --yes`, checkOut);
  },
);

test('the printed step keeps the address in the saved file', slow, async () => {
  const lab = await openLab();
  await lab.run('install --no-require-api-key --yes');
  await appendFile(join(lab.directory, 'xerv-values.yaml'), address);
  await takeBothSteps(lab, 'install -f xerv-values.yaml --require-api-key --yes');
});

test.each(['--require-api-key', ''])(
  'after a failed upgrade %s, the advice repairs the pods with the first step',
  slow,
  async (flag) => {
    const { api, run } = await openLab(
      'install --no-require-api-key',
      `upgrade ${unpullable} ${flag}`.trim(),
    );
    const repair = 'upgrade --image registry.example/xerv:1 --require-api-key --yes';
    const refused = await run(`${repair} --ingress-host a.example`);
    expect(refused, refused.text).toMatchObject({ code: 3, writes: [] });
    expect(refused.text).toContain('Deploy this change without that address first');

    for (const line of [repair, `${repair} --ingress-host a.example`]) {
      const { code, text } = await run(line);
      expect(code, text).toBe(0);
    }
    expect(api.names('Ingress')).toEqual(['xerv']);
  },
);

test('one upgrade adds the key, and closes an open load balancer', slow, async () => {
  const { api, run } = await openLab('install --no-require-api-key --expose load-balancer');
  const { code, text } = await run(
    'upgrade --require-api-key --known-addresses 203.0.113.0/24 --yes',
  );
  expect(code, text).toBe(0);
  expect(api.find('Service', 'xerv')?.spec.loadBalancerSourceRanges).toEqual(['203.0.113.0/24']);
});

test('a dry run prints a step without consent', async () => {
  const { run } = await openLab('install --no-require-api-key');
  const { text } = await run('upgrade --require-api-key --ingress-host a.example --yes --dry-run');
  expect(text).toMatch(/deploy upgrade --require-api-key(?!.*--yes)/);
});

for (const { line, tags } of [
  { line: 'upgrade --require-api-key --ingress-host a.example', tags: [] },
  { line: 'upgrade -f prod.yaml', tags: ['slow'] },
  { line: 'upgrade -f xerv-values.yaml --require-api-key', tags: ['slow'] },
  { line: '--ingress-host a.example', tags: ['slow'] },
])
  test(`the wizard leads through both steps of ${line}`, { tags }, async () => {
    const { api, run, wizard, directory } = await openLab();
    await run('install --no-require-api-key --yes');
    if (line.includes('xerv-values'))
      await appendFile(join(directory, 'xerv-values.yaml'), address);
    await writeFile(join(directory, 'prod.yaml'), `auth: {enabled: true}\n${address}`);
    const reviews: string[] = [];
    const user = ({ verb, refusal }: Seen) => {
      if (api.names('Ingress').length > 0 || reviews.length > 3) return undefined;
      if (!verb) return 'enter';
      reviews.push(refusal ?? 'ready');
      return refusal ? 'f' : 'y';
    };
    const { last } = await wizard(user, `${line} --context lab`);
    expect(reviews, last?.text).toEqual([
      expect.stringContaining('f to add the key first'),
      'ready',
      'ready',
    ]);
    expect(api.names('Ingress')).toEqual(['xerv']);
  });

test.each([
  { step: '--no-require-api-key --expose none', code: 2 },
  { step: '--expose none', code: 0 },
  { step: '--no-require-api-key --confirm=xerv:access', code: 0 },
])('after $step, a rollback with only --yes exits with $code', slow, async ({ step, code }) => {
  const { api, run } = await openLab(
    'install --require-api-key --ingress-host a.example',
    `upgrade ${step}`,
  );
  const first = await run('rollback --yes');
  expect(first.code, first.text).toBe(code);
  if (code !== 0) {
    expect(first.text).toContain('answer outside callers without the API key');
    expect(api.names('Ingress')).toEqual([]);
    expect(await run('rollback --confirm=xerv')).toMatchObject({ code: 0 });
  }
  expect(api.names('Ingress')).toEqual(['xerv']);
});

test.each([
  { annotation: 'team=a', code: 0 },
  { annotation: 'nginx\\.ingress\\.kubernetes\\.io/auth-url=http://login', code: 3 },
])(
  'beside $annotation, the key and a new annotation exit with $code',
  slow,
  async ({ annotation, code }) => {
    const { run } = await openLab(
      `install --no-require-api-key --ingress-host a.example --set ingress.annotations.${annotation} --confirm=xerv:access`,
    );
    const result = await run('upgrade --require-api-key --set commonAnnotations.commit=b --yes');
    expect(result.code, result.text).toBe(code);
  },
);
