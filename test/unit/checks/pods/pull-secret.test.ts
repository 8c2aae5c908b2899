import { expect, test } from 'vitest';
import { openLab } from '../../../support/memory/lab.ts';

const token = 'glpat-7Hq2wXv9';
const host = 'images.corp.example';

async function check(config?: object | string): Promise<string> {
  const { api, run } = await openLab();
  const text = typeof config === 'string' ? config : JSON.stringify(config);
  if (config)
    api.put({
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: 'pull' },
      type: 'kubernetes.io/dockerconfigjson',
      data: { '.dockerconfigjson': btoa(text) },
    });
  const { stdout } = await run('check --image-pull-secret pull');
  expect(stdout).not.toMatch(new RegExp(`${token}|${host}`));
  return stdout.replace(/\s+/g, ' ');
}

test.each([
  [true, { auths: { [host]: {} }, credsStore: 'wincred' }],
  [true, { credHelpers: { [host]: 'gcloud' } }],
  // The kubelet ignores an identity token, and `az acr login` leaves the password empty.
  [true, { auths: { [host]: { auth: btoa('0000:'), identitytoken: token } } }],
  [false, { auths: { [host]: { auth: btoa(`ci:${token}`) }, other: {} }, credsStore: 'pass' }],
  [false, { auths: { [host]: { username: 'ci', password: token } } }],
  [false, { auths: { [host]: { Username: 'ci', Password: token } } }],
  [false, { auths: { [host]: { auth: btoa(`${token}:`) } } }],
  [false, { auths: {} }],
  [false, `{${token}`],
])('warns of a pull Secret without a login: %s (%#)', async (warns, config) => {
  expect((await check(config)).includes('Secret pull holds no login')).toBe(warns);
});

test.each([undefined, { credsStore: 'desktop' }])(
  'shows a file that holds the login, and a command without it (%#)',
  async (config) => {
    const shown = await check(config);

    expect(shown).toContain('{"auths": {"REGISTRY": {"username": "USER", "password": "TOKEN"}}}');
    expect(shown).toContain('credsStore');
    expect(shown).toContain('--from-file=.dockerconfigjson=pull.json');
  },
);
