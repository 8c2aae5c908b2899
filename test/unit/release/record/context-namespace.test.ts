import { describe, expect, test } from 'vitest';
import { Manifest } from '../../../../src/cluster/objects/manifest.ts';
import type { ReleaseHistory } from '../../../../src/cluster/types.ts';
import type { ContextNamespace } from '../../../../src/facts/check-input.ts';
import {
  needsContextNamespace,
  readInContextNamespace,
} from '../../../../src/release/record/context-namespace.ts';
import type { TargetState } from '../../../../src/release/record/target-state.ts';
import type { Target } from '../../../../src/release/target.ts';
import type { ReleaseReader } from '../../../../src/release/types.ts';
import { memoryApi } from '../memory-api.ts';

const target = { namespace: 'xerv', release: 'xerv' } as Target;
const installed = { newest: { status: 'deployed', manifest: new Manifest('') } } as ReleaseHistory;
const absent: TargetState = {
  kind: 'nothing',
  namespace: 'absent',
  history: undefined,
  workloads: { ok: true, value: [] },
  problems: [],
};
const forbidden: TargetState = {
  ...absent,
  kind: 'unreadable',
  namespace: 'unknown',
  problems: [{ message: 'no' }],
};
const own: ContextNamespace = {
  namespace: 'team-a',
  source: 'your context',
  command: 'status -n team-a',
  isLikely: true,
};

describe('the namespace of the context', () => {
  const find = async (state: TargetState, contextNamespace = own) => {
    const history = async ({ namespace }: { namespace: string }) =>
      ({ ok: true, value: namespace === 'team-a' ? installed : undefined }) as const;
    const deps = { api: memoryApi({}).api, releases: { history }, contextNamespace };
    const here = { target, state };
    const there = await readInContextNamespace(deps as unknown as ReleaseReader, here);
    return there?.target.namespace;
  };

  test('is where the release is found if the default one has none or may not be read', async () => {
    expect(await find(absent)).toBe('team-a');
    expect(await find(forbidden)).toBe('team-a');
  });

  test('is left alone if the default one has the release, or the user named one', async () => {
    expect(await find({ ...absent, kind: 'release', history: installed })).toBeUndefined();
    expect(await find(absent, { ...own, isLikely: false })).toBeUndefined();
  });

  test('is needed by a user who can neither read nor create the default one', async () => {
    const { api } = memoryApi({});
    expect(await needsContextNamespace({ api, contextNamespace: own }, forbidden)).toBe(true);
    const present: TargetState = { ...absent, namespace: 'present' };
    expect(await needsContextNamespace({ api, contextNamespace: own }, present)).toBe(false);
  });
});
