import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ownAnnotations, ownLabels } from '../../../src/base/labels.ts';

const templates = join(import.meta.dirname, '../../../charts/xerv/templates');
const ownKey = /\b(?:xerv\.io|checksum|create-xerv-deploy)\/[\w-]+/g;

test("the chart's templates use exactly the keys that are listed for the chart", () => {
  const used = readdirSync(templates, { recursive: true, encoding: 'utf8' })
    .filter((file) => /\.(tpl|yaml|txt)$/.test(file))
    .flatMap((file) => readFileSync(join(templates, file), 'utf8').match(ownKey) ?? []);
  const listed = [...Object.values(ownLabels), ...Object.values(ownAnnotations)].filter(
    (key) => !key.startsWith('create-xerv-deploy/'),
  );
  expect(new Set(used)).toEqual(new Set(listed));
});
