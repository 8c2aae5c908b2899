import { gunzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { ownLabels, revisionLabels } from '../../../../../src/base/labels.ts';
import { maxNoteBytes } from '../../../../../src/cluster/helm/storage/files-note.ts';
import { createObjectStorage } from '../../../../../src/cluster/helm/storage/objects.ts';
import { changeRecord } from '../../../../../src/cluster/helm/storage/record.ts';
import { addRevision, editRecord } from '../../../../support/memory/helm.ts';
import { recordName, release, storeRelease } from '../../../apply/stored-release.ts';

const second = { ...release, revision: 2 };
const unlock = { status: 'failed' } as const;
const digests = { 'Secret/url': { url: 'digest' } };
const note = { files: ['values.yaml'], changed: [] };

describe('a change of a record', () => {
  test('names the version that it read, and keeps the label in step with the status', async () => {
    const { api, deps, sent, readHistory } = await storeRelease();
    const resourceVersion = api.find('Secret', recordName(2))?.metadata.resourceVersion;
    await deps.releases.change(second, unlock);
    expect(api.writes).toEqual([`PATCH secrets/${recordName(2)}`]);
    expect(sent[0]?.body.metadata).toEqual({ resourceVersion, labels: unlock });
    expect((await readHistory()).newest).toMatchObject(unlock);
  });

  test('first saves the old record in a Secret that helm does not list', async () => {
    const { api, deps, sent } = await storeRelease();
    const old = api.find('Secret', recordName(2))?.data;
    await deps.releases.change(second, unlock, { backup: 'copy' });
    expect(api.writes).toEqual(['POST secrets/copy', `PATCH secrets/${recordName(2)}`]);
    expect(sent[0]?.body.data).toEqual(old);
    expect(sent[0]?.body.metadata.labels).toEqual({
      [ownLabels.recordOf]: 'xerv',
      'app.kubernetes.io/managed-by': 'create-xerv-deploy',
    });
  });

  test.each([
    { when: 'the record cannot be read', refused: /^GET/, status: 403, methods: [] },
    { when: 'the backup is refused', refused: /^POST/, status: 403, methods: ['POST'] },
    { when: 'helm was faster', refused: /^PATCH/, status: 409, methods: ['POST', 'PATCH'] },
  ])('fails and goes no further if $when', async ({ refused, status, methods }) => {
    const { api, deps, sent } = await storeRelease();
    api.refuse(refused, status);
    expect((await deps.releases.change(second, unlock, { backup: 'copy' })).ok).toBe(false);
    expect(sent.map(({ method }) => method)).toEqual(methods);
  });

  test('writes nothing if a value of the user looks like the field to change', async () => {
    const { api, deps, sent } = await storeRelease();
    editRecord(api, 2, ({ config }) => Object.assign(config, { status: 'deployed' }));
    expect((await deps.releases.change(second, unlock, { backup: 'copy' })).ok).toBe(false);
    expect(sent).toEqual([]);
  });

  test('leaves large numbers and unknown fields exactly as they are', async () => {
    const json = '{"id":9007199254740993,"manifest":"a \\u0026 b","info":{"status":"deployed"}}';
    const changed = await changeRecord(btoa(json), { manifest: (text) => `${text}c` });
    const unpacked = gunzipSync(Buffer.from(changed ?? '', 'base64')).toString();
    expect(unpacked).toBe(json.replace(' b"', ' bc"'));
  });
});

describe('forgetting a release', () => {
  const deletions = (revisions: number[]) =>
    revisions.map((revision) => `DELETE secrets/${recordName(revision)}`);

  test('deletes only its own records, and the newest one last', async () => {
    const { api, deps } = await storeRelease(['', '', '']);
    addRevision(api, { ...release, name: 'neighbour', config: {}, manifest: '' });
    const labels = { owner: 'helm', name: 'xerv', version: '4' };
    api.put({ kind: 'Secret', metadata: { name: 'copy-by-hand', labels } });
    api.put({ kind: 'Secret', metadata: { name: recordName(4), namespace: 'other', labels } });
    expect((await deps.releases.forget(release)).ok).toBe(true);
    expect(api.writes).toEqual(deletions([1, 2, 3]));
  });

  test.each([
    { does: 'stops at a refusal', refused: /v2$/, status: 403, ok: false, deleted: [1] },
    { does: 'skips a missing record', refused: /v2$/, status: 404, ok: true, deleted: [1, 3] },
    { does: 'fails without the list', refused: /^GET/, status: 403, ok: false, deleted: [] },
  ])('$does', async ({ refused, status, ok, deleted }) => {
    const { api, deps } = await storeRelease(['', '', '']);
    api.refuse(refused, status);
    expect(await deps.releases.forget(release)).toMatchObject({ ok });
    expect(api.writes).toEqual(deletions(deleted));
  });
});

test('a mark sets one label to the number of its revision, and clearing it removes that label', async () => {
  const { deps, sent } = await storeRelease();
  await deps.releases.mark(second, 'ran');
  await deps.releases.unmark(second, 'untouched');
  expect(sent.map(({ body }) => body)).toEqual([
    { metadata: { labels: { [revisionLabels.ran]: '2' } } },
    { metadata: { labels: { [revisionLabels.untouched]: null } } },
  ]);
});

test.each(['ran', 'failed', 'unwritable', 'halfway'] as const)(
  'the mark "%s" is restored only on the revision that lost it',
  async (mark) => {
    const { api, deps } = await storeRelease(['', '', '']);
    const label = (revision: number, value: string | null) =>
      api.patch('Secret', recordName(revision), {
        metadata: { labels: { [revisionLabels[mark]]: value } },
      });
    label(1, '1');
    label(2, '2');
    const restore = await deps.releases.rememberMarks(release);
    label(2, null);
    await restore();
    expect(api.writes).toEqual([`PATCH secrets/${recordName(2)}`]);
  },
);

test('notes are stored beside the record, which stays readable', async () => {
  const { deps, readHistory } = await storeRelease();
  await deps.releases.noteInputs(second, digests);
  await deps.releases.noteSources(second, { filesNote: note });
  expect((await readHistory()).newest).toMatchObject({ inputDigests: digests, filesNote: note });
});

test('empty digests and an oversized note are not written', async () => {
  const { deps, sent } = await storeRelease();
  await deps.releases.noteInputs(second, {});
  await deps.releases.noteSources(second, {
    filesNote: { ...note, changed: ['a'.repeat(maxNoteBytes)] },
  });
  expect(sent).toEqual([]);
});

test('a record in a ConfigMap keeps its encoding, and gets no digests of Secrets', async () => {
  const { api, deps } = await storeRelease();
  const { metadata, data } = api.find('Secret', recordName(2)) ?? {};
  api.put({ kind: 'ConfigMap', metadata, data: { release: atob(data.release) } });
  const storage = createObjectStorage(deps.api, 'configmaps');
  await storage.noteInputs(second, digests);
  expect(api.writes).toEqual([]);
  await storage.change(second, unlock);
  await storage.noteSources(second, { filesNote: note });
  expect(await storage.revision(second)).toMatchObject({ value: { ...unlock, filesNote: note } });
});
