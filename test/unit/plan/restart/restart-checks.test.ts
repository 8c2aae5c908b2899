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
