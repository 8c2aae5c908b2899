import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { whileServerAnswers } from '../../../src/apply/helm/watch-server.ts';
import { clock } from '../../../src/base/clock.ts';
import { Patience } from '../../../src/cluster/hiccups/patience.ts';
import type { ReleaseWriter } from '../../../src/release/types.ts';
import { foldersWith } from '../../support/folders.ts';
import { formatKubeconfig } from '../../support/kubeconfig.ts';

const server = 'https://first.invalid';
const cancelled = { kind: 'cancelled', message: '', detail: '', next: '' } as const;

test.each([
  { change: 'a swap', address: 'https://second.invalid', ends: { failure: { swap: {} } } },
  { change: 'a new login', address: server, ends: { ok: true } },
  { change: 'an emptied file', address: '', ends: { ok: true } },
])('after $change, a helm that waits for a hook ends with $ends', async ({ address, ends }) => {
  const kubeconfig = join((await foldersWith()).workingDirectory, 'config');
  await writeFile(kubeconfig, address && formatKubeconfig(address, 'second'));
  const { signal } = new AbortController();
  const deps = {
    access: { kubeconfig, context: 'default', server },
    patience: new Patience({ ...clock, signal }),
  } as ReleaseWriter;

  const result = await whileServerAnswers(
    deps,
    { signal, hasHooks: true, recover: async () => 'stop' },
    async (helm) => {
      await sleep(address ? 500 : 1500);
      return helm.signal.aborted ? { ok: false, failure: cancelled } : { ok: true, value: '' };
    },
  );
  expect(result).toMatchObject(ends);
});
