import { expect, test } from 'vitest';
import { toJson } from '../../../src/plain/json.ts';
import { openLab } from '../../support/memory/lab.ts';

test('a finding loses its short evidence, and the password in its fix', () => {
  const remedies = [{ changes: [{ value: 'redis://:hunter2@cache' }] }];
  const text = toJson({ findings: [{ check: 'XV-201', shortEvidence: 'short', remedies }] });
  expect(text).toContain('@cache');
  expect(text).not.toMatch(/short|hunter2/);
});

test.each(['plan', 'upgrade --log-level warn --yes', 'uninstall --yes'])(
  'the JSON of %s has no private field',
  async (line) => {
    const { run } = await openLab('install');
    const { code, stdout } = await run(`${line} --no-hooks -o json`);
    expect([code, stdout]).toEqual([0, expect.stringContaining('"target"')]);
    expect(stdout).not.toMatch(/brief|skipsHooks|fileContexts|standaloneText|subjects|isOutdated/);
  },
);

test('the JSON of status has no private field', async () => {
  const { run } = await openLab('install');
  const { stdout } = await run('status -o json');
  expect(stdout).toContain('"health":"healthy"');
  expect(stdout).not.toMatch(/fileContexts|podSummary|reported|faults|isInDoubt|isUnderWay/);
});

test.each(['plan --reuse-values', 'get values'])(
  'the JSON of %s keeps a label with the name of a private field',
  async (line) => {
    const { run } = await openLab('install --set podLabels.brief=kept');
    expect((await run(`${line} -o json`)).stdout).toContain('"podLabels":{"brief":"kept"}');
  },
);
