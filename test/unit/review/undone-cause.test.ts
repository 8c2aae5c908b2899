import { expect, test } from 'vitest';
import { ownCommand } from '../../../src/cli/own-command.ts';
import type { Diagnosis } from '../../../src/release/events.ts';
import { withoutPodAdvice } from '../../../src/review/undone-cause.ts';
import { kubectlCommand } from '../../../src/shell/cluster-commands.ts';
import { cmd } from '../../../src/shell/command.ts';

test.each([
  { name: 'shop', program: undefined },
  { name: 'logs', program: cmd`npx create-xerv-deploy` },
  { name: 'pod', program: cmd`npm --prefix /src start -s --` },
])('an undo drops only the advice about pods if everything is named $name', ({ name, program }) => {
  const target = { context: name, namespace: name, release: name, flags: { as: [name] }, program };
  const kept = [
    `Choose an image that exists: ${ownCommand(target, 'upgrade', name, 'xerv/xerv')}`,
    `See why: ${kubectlCommand(target, 'describe', 'pvc', name)}`,
  ];
  const dropped = [
    `See its log: ${ownCommand(target, 'logs')}`,
    `See its log: ${kubectlCommand(target, 'logs', 'xerv-0')}`,
    `See why: ${kubectlCommand(target, 'describe', 'pod', 'xerv-0')}`,
  ];
  const diagnosis = { next: [...kept, ...dropped].join('\n') } as Diagnosis;
  expect(withoutPodAdvice(diagnosis).next).toBe(kept.join('\n'));
});
