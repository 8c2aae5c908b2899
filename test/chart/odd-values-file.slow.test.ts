// @module-tag slow
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { ensureTools } from '../../scripts/tools.mjs';
import { unpack } from '../../src/shell/command.ts';
import { recognizeOutput } from '../../src/values/other-file.ts';
import { testHome } from '../support/home.ts';
import { render } from '../support/render.ts';
import { runProgram } from '../support/run.ts';
import { runCommand } from '../support/run-command.ts';

const tools = await ensureTools();
const facts = join(import.meta.dirname, '../fixtures/release-0.1.0/facts.json');

test.each([
  ['render', '--require-api-key'],
  ['check', '--facts', facts],
])('%s explains what is unusual about a values file', async (...args) => {
  const { stderr } = await runProgram([...args, '-f', '-'], {
    env: { HOME: testHome, XERV_DEPLOY_HELM: tools.helm4 },
    input: 'USER-SUPPLIED VALUES:\nreplicaCount: 1\n',
  });
  const [warnings] = stderr.split('The manifest uses');
  expect(warnings).toBe('Warning: The heading of helm get values in standard input is left out.\n');
});

test('the chart accepts the keys of a parent chart and of anchors', async () => {
  const values = { enabled: true, tags: { a: true }, 'x-a': 1, _b: 1, '.c': 1 };
  expect((await render(values)).objects).toEqual((await render({})).objects);
});

test.each([
  ['Application', 'spec: {sources: [{ref: a}, {helm: {valuesObject: {replicaCount: 3}}}]}'],
  ['ConfigMap', 'data: {values.yaml: "replicaCount: 3"}'],
  ['Kustomization', 'helmCharts: [{valuesInline: {replicaCount: 3}}]'],
])('the printed line extracts the values of kind %s without a cluster', async (kind, rest) => {
  const input = `apiVersion: example.com/v1\nkind: ${kind}\n${rest}\n`;
  const [call] = unpack(recognizeOutput(input, '-')?.print ?? '').calls;
  const { stdout } = await runCommand(tools.kubectl, call?.args ?? [], { input });
  expect(parse(stdout)).toEqual({ replicaCount: 3 });
});
