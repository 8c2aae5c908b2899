// @module-tag slow
// The screens that every new user sees: the review of an install, its ending, and the ways around a refusal.

import { describe, expect, test } from 'vitest';
import { openLabWithAddOns } from '../../support/memory/add-on-lab.ts';
import { openLab } from '../../support/memory/lab.ts';
import { openScreens } from '../../support/screens.ts';

const here = '--context lab';

describe('the review of an install', () => {
  test.each([
    '--preset production-raft --preset istio',
    '--preset redis --preset istio --autoscaling keda --redis-bundled',
  ])('has three groups, and fits 80×24 for %s', async (choices) => {
    const { last } = await (await openLabWithAddOns()).wizard(['tab'], `${here} -n new ${choices}`);
    const { ui, untilDrawn, rowsDrawn } = openScreens();

    void ui.review({ ...last, title: 'Install XERV?', verb: 'install' });
    await untilDrawn('y install');

    expect(rowsDrawn(/more lines?/)).toEqual([]);
    const groups = last?.text.split('\n\n');
    expect(groups).toEqual([
      expect.stringMatching(/checks passed\nBackend/),
      expect.stringMatching(/^Needs/),
      expect.stringMatching(/^Creates {2}\d+ objects, namespace new.*\nSaves/),
    ]);
  });

  test('names an object of extraObjects, even one with the chart’s labels', async () => {
    const metadata = { name: 'mine', labels: { 'helm.sh/chart': 'xerv-1.0.0' } };
    const extra = JSON.stringify([{ apiVersion: 'v1', kind: 'ConfigMap', metadata }]);
    const line = `${here} --preset production-raft --set-json extraObjects=${extra}`;

    const { last, pages } = await (await openLab()).wizard(['tab', 'd'], line);

    expect(last?.text).toContain('Creates  6 objects, ConfigMap/mine');
    expect(last?.text).toMatch(/^Volumes .*class cannot change later$/m);
    expect(pages[0]).toContain('StatefulSet/xerv');
  });
});

test('with --plain, the wizard ends a first install with four commands, and install with its own', async () => {
  const flags = `${here} -n xerv --preset evaluation --require-api-key --plain`;
  const { text } = await (await openLab()).wizard(['tab', 'y'], flags);
  const commands = text.split('\n').filter((line) => line.includes('--context lab -n xerv'));

  expect(commands.map((line) => line.trim().split(/ {2,}/)[0])).toEqual([
    'API key',
    'Open the API',
    'Open the wizard',
    'After an edit',
  ]);
  expect(text).toMatch(/In the cluster +http:/);
  expect((await (await openLab()).run(`install ${flags} --yes`)).text).toMatch(
    /Status +\S+ status/,
  );
});

describe('a user with few rights', () => {
  test('is first offered another namespace', async () => {
    const { api, wizard } = await openLab();
    api.onRequest = (request, namespace) => /secrets/.test(request) && namespace === 'xerv' && 403;

    const { screens, last } = await wizard(['enter', 'team'], here);

    expect(screens[0]).toMatchObject({ cursor: 'Use another namespace' });
    expect(last?.title).toBe('How do you want to run XERV?');
  });

  test.each([
    { kinds: /\*|destinationrules/, advice: /a Role .* destinationrules.*go without a mesh/s },
    { kinds: /\*|destinationrules|^CREATE services$/, advice: /ClusterRole “admin” or “edit”/ },
  ])('learns which role covers $kinds', async ({ kinds, advice }) => {
    const { api, run } = await openLabWithAddOns();
    api.onRequest = (request) => kinds.test(request) && 403;

    const { text } = await run('check --mesh istio');

    expect(text).toMatch(advice);
    expect(text.includes('ClusterRole')).not.toBe(text.includes('Or go without'));
  });
});

test.each(['raft', 'prod'])('--preset %s suggests the whole name', async (name) => {
  const { text } = await (await openLab()).run(`install --preset ${name}`);
  expect(text).toContain('Did you mean production-raft?');
});
