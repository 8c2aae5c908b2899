import { expect, test } from 'vitest';
import { type HandOverPlan, handOverRelease } from '../../../src/apply/hand-over.ts';
import { fieldManager } from '../../../src/cluster/objects/field-managers.ts';
import { upgradeAsColleague } from '../../support/memory/others.ts';
import { run } from '../../support/release.ts';
import { recordName, type StoredRelease, storeRelease, target } from './stored-release.ts';

const entryOf = (manager: string) => ({ manager, operation: 'Apply' });
const patches = ['PATCH services/first', 'PATCH services/second'];
const deletion = `DELETE secrets/${recordName(1)}`;

async function review(managers = ['helm', fieldManager, 'argocd']) {
  const stored = await storeRelease(['']);
  const annotations = { 'meta.helm.sh/release-name': 'xerv', team: 'ours' };
  const managedFields = managers.map(entryOf);
  const objects = ['first', 'second'].map((name) => ({
    apiVersion: 'v1',
    kind: 'Service',
    path: `/api/v1/namespaces/xerv/services/${name}`,
    metadata: stored.api.put({ kind: 'Service', metadata: { name, annotations, managedFields } })
      .metadata,
  }));
  const plan: HandOverPlan = {
    target,
    owner: { name: 'Argo CD' } as HandOverPlan['owner'],
    objects,
    keepsAnnotations: false,
    record: 'removed',
    live: stored.change.live,
    gaps: [],
    warnings: [],
  };
  const handOver = async (more: Partial<HandOverPlan> = {}) =>
    (await run(handOverRelease(stored.deps, { ...plan, ...more }, stored.signal))).result.exitCode;
  return { ...stored, handOver };
}

test('a hand-over removes only helm’s marks and ours, and then the record', async () => {
  const { api, sent, handOver } = await review();
  // The patch must start from the object as it is now, and not as it was reviewed.
  const { metadata } = api.patch('Service', 'first', {
    metadata: { managedFields: ['helm', fieldManager, 'argocd', 'keda'].map(entryOf) },
  });
  expect(await handOver()).toBe(0);
  expect(api.writes).toEqual([...patches, deletion]);
  expect(sent[0]?.body).toEqual({
    metadata: {
      resourceVersion: metadata.resourceVersion,
      managedFields: ['argocd', 'keda'].map(entryOf),
      annotations: { 'meta.helm.sh/release-name': null },
    },
  });
});

test('the last manager is replaced by an empty entry, since the server ignores an empty list', async () => {
  const { sent, handOver } = await review(['helm']);
  await handOver();
  expect(sent[0]?.body.metadata.managedFields).toEqual([{}]);
});

test.each(['used by Flux', 'outside', 'none'] as const)(
  'a plan with the record "%s" deletes nothing, and can keep the annotations',
  async (record) => {
    const { api, sent, handOver } = await review();
    expect(await handOver({ record, keepsAnnotations: true })).toBe(0);
    expect(api.writes).toEqual(patches);
    expect(sent[0]?.body.metadata.annotations).toEqual({});
  },
);

test.each<{
  when: string;
  arrange: (stored: StoredRelease) => void;
  code: number;
  writes: string[];
}>([
  {
    when: 'helm ran during the review',
    arrange: ({ api }) => upgradeAsColleague(api),
    code: 3,
    writes: [],
  },
  {
    when: 'helm runs during the patches',
    arrange: ({ api }) => api.before(/^PATCH/, () => upgradeAsColleague(api)),
    code: 4,
    writes: patches,
  },
  {
    when: 'a patch is refused',
    arrange: ({ api }) => api.refuse(/^PATCH .*second/),
    code: 4,
    writes: patches.slice(0, 1),
  },
  {
    when: 'the user presses Ctrl+C',
    arrange: ({ api, pressCtrlC }) => api.before(/^PATCH/, pressCtrlC),
    code: 130,
    writes: patches.slice(0, 1),
  },
  {
    when: 'the record cannot be deleted',
    arrange: ({ api }) => api.refuse(/^DELETE/),
    code: 4,
    writes: patches,
  },
  {
    when: 'the tool has pruned an object',
    arrange: ({ api }) => api.remove('Service', 'first'),
    code: 0,
    writes: [...patches.slice(1), deletion],
  },
])('a hand-over exits with $code if $when', async ({ arrange, code, writes }) => {
  const stored = await review();
  arrange(stored);
  expect(await stored.handOver()).toBe(code);
  expect(stored.api.writes).toEqual(writes);
});
