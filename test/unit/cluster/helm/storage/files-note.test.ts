import { expect, test } from 'vitest';
import { parseFilesNote } from '../../../../../src/cluster/helm/storage/record.ts';

test.each([
  ['another shape', { files: 'a.yaml', changed: [] }],
  ['an absolute path', { files: ['/a.yaml'], changed: [] }],
  ['a drive', { files: ['C:/a.yaml'], changed: [] }],
  ['a control character', { files: ['\u001b[2Ja.yaml'], changed: [] }],
  ['too many files', { files: Array(33).fill('a.yaml'), changed: [] }],
  ['too much text', { files: [], changed: ['a'.repeat(70_000)] }],
])('a note of the files is ignored with %s', (_, note) => {
  expect(parseFilesNote(JSON.stringify(note))).toBeUndefined();
});
