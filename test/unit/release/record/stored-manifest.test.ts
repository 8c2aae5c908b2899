import { gunzipSync, gzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { changeRecord } from '../../../../src/cluster/helm/storage/record.ts';
import { coreId } from '../../../../src/cluster/objects/identity.ts';
import { parseManifest } from '../../../../src/cluster/objects/manifest.ts';
import {
  addObjects,
  keepObjects,
  withoutObjects,
} from '../../../../src/release/record/stored-manifest.ts';

const manifest = `---
# Source: xerv/templates/config.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: xerv-config
data:
  text: |
    a < b && c > d \u2028 "quoted"
---
# Source: xerv/templates/claim.yaml
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: xerv-data
spec:
  accessModes: [ReadWriteOnce]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: other
`;

/** As Go writes it: HTML escapes, and numbers that JavaScript would change. */
const json = `{"name":"xerv","info":{"status":"pending-upgrade"},"config":{"status":"fine","manifest":"no","big":12345678901234567890},"manifest":${JSON.stringify(
  manifest,
).replace(
  /[<>&\u2028]/g,
  (c) => `\\u${c.charCodeAt(0).toString(16).padStart(4, '0')}`,
)},"hooks":[{"manifest":"x"}],"version":1}`;

const encode = (text: string) => gzipSync(text).toString('base64');
const decode = (stored: string | undefined) =>
  gunzipSync(Buffer.from(stored ?? '', 'base64')).toString();

const keepClaimsOf = (names: string[]) =>
  keepObjects(new Set(names.map((name) => coreId('PersistentVolumeClaim', name, 'xerv'))), 'xerv');
const protect = (stored: string) => changeRecord(stored, { manifest: keepClaimsOf(['xerv-data']) });

describe('an edited record', () => {
  test('has the keep policy on the named claim alone', () => {
    expect(
      parseManifest(keepClaimsOf(['xerv-data'])(manifest)).map(
        ({ metadata }) =>
          `${metadata.name} ${metadata.annotations['helm.sh/resource-policy'] ?? '-'}`,
      ),
    ).toEqual(['xerv-config -', 'xerv-data keep', 'other -']);
  });

  test('keeps every other byte', async () => {
    const before = decode(encode(json));
    const after = decode(await protect(encode(json)));
    const [head, tail] = after.split(/"manifest":"---.*?","hooks"/);

    expect(after).toContain('"big":12345678901234567890');
    expect(after).toContain('a \\u003c b \\u0026\\u0026 c \\u003e d \\u2028');
    expect(before.startsWith(head ?? '-')).toBe(true);
    expect(before.endsWith(tail ?? '-')).toBe(true);
  });

  test('may have been rewritten by another tool', async () => {
    const rewritten = encode(JSON.stringify(JSON.parse(json)));
    expect(decode(await protect(rewritten))).toContain('keep');
  });

  test('gets another status, and no other field of that name does', async () => {
    const after = await changeRecord(encode(json), { status: 'failed' });
    expect(JSON.parse(decode(after))).toMatchObject({
      info: { status: 'failed' },
      config: { status: 'fine' },
    });
  });

  test.each(['', 'not base64 of gzip', encode('{}'), encode('no json')])(
    'is left alone if its format is unknown',
    async (stored) => {
      expect(await protect(stored)).toBeUndefined();
    },
  );
});

test('an edit keeps the text of every other value in its object', () => {
  const claim = (annotations: string) => `---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: 5e63673
  annotations:${annotations}
spec: {commit: 7e12345, mode: 0644, big: 9223372036854775807, switch: yes, text: "no"}
`;
  expect(keepClaimsOf(['5e63673'])(claim(''))).toBe(
    claim('\n    helm.sh/resource-policy: keep\n    create-xerv-deploy/holds-data: "true"'),
  );
});

test('an added object has escapes for the characters that helm cannot read', () => {
  const objects = parseManifest('{apiVersion: v1, kind: A, metadata: {name: a}, text: "\\x7f"}');
  expect(addObjects(objects)('')).toContain('"\\u007f"');
});

test('removing objects from a manifest keeps the text of the others', () => {
  const left = withoutObjects(({ kind }) => kind === 'PersistentVolumeClaim')(manifest);
  expect(manifest.startsWith(left)).toBe(true);
  expect(parseManifest(left).map(({ metadata }) => metadata.name)).toEqual(['xerv-config']);
});
