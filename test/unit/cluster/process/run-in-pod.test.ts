import { expect, test } from 'vitest';
import { type RunInPod, shareCommands } from '../../../../src/cluster/process/run-in-pod.ts';

const command = { namespace: 'xerv', pod: 'xerv-0', container: 'xerv', command: ['df'] };

test.each([
  { readOnly: true, runs: 1 },
  { readOnly: false, runs: 2 },
])('a shared command with readOnly: $readOnly runs $runs times', async ({ readOnly, runs }) => {
  let count = 0;
  const runInPod: RunInPod = async () => ({ ran: true, exitCode: 0, stdout: String(++count) });
  const shared = shareCommands(runInPod);
  await shared({ ...command, readOnly });
  expect(await shared({ ...command, readOnly })).toMatchObject({ stdout: String(runs) });
});
