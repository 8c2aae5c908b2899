import { expect, test } from 'vitest';
import { openLab } from '../../../support/memory/lab.ts';

test('a restart warns of extra pods beyond the quota, and needs no check skipped', async () => {
  const { api, run } = await openLab('install --backend nats --nats-bundled --replicas 5');
  api.put({
    kind: 'ResourceQuota',
    metadata: { name: 'team' },
    spec: { hard: { pods: '7' } },
    status: { used: { pods: '6' } },
  });

  const { code, text } = await run('restart --dry-run');
  expect(code, text).toBe(0);
  expect(text).toMatch(/may\s+stall.*upgrade.*maxSurge/s);
  expect(text).not.toContain('--skip-check');
});

test('under a full quota, the fix ends with the restart, because its upgrade stops no pod', async () => {
  const { api, run } = await openLab('install');
  api.put({
    kind: 'ResourceQuota',
    metadata: { name: 'team' },
    spec: { hard: { pods: '1' } },
    status: { used: { pods: '1' } },
  });

  const { code, text } = await run('restart --yes');
  expect(code, text).toBe(3);
  expect(text.replace(/\\\n/g, '')).toMatch(/upgrade .*maxSurge.*\n\s*\S+ restart .*--yes/);
});
