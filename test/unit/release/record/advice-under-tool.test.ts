import { expect, test } from 'vitest';
import { ownCommand } from '../../../../src/cli/own-command.ts';
import { parseManifest } from '../../../../src/cluster/objects/manifest.ts';
import { adviceFor } from '../../../../src/release/record/advice-under-tool.ts';
import type { LocatedRelease } from '../../../../src/release/record/context-namespace.ts';

const target = { context: 'lab', namespace: 'xerv', release: 'xerv', flags: undefined };

test.each([
  ['Retain', /^remove XERV in Flux$/],
  ['Delete', /whenDeleted=Retain.* then remove XERV in Flux$/],
])('a removal by another tool keeps the data, with whenDeleted %s', (whenDeleted, advice) => {
  const value = parseManifest(`apiVersion: apps/v1
kind: StatefulSet
metadata: {name: xerv}
spec: {persistentVolumeClaimRetentionPolicy: {whenDeleted: ${whenDeleted}}}
`);
  const state = { owner: { name: 'Flux' }, workloads: { ok: true, value } };
  const fitAdvice = adviceFor({ target, state } as unknown as LocatedRelease);
  expect(fitAdvice(ownCommand(target, 'uninstall', '--keep-data'))).toMatch(advice);
});
