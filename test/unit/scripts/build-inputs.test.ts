import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { digestFile, digestInputs, isBuildCurrent } from '../../../scripts/build-inputs.mjs';
import { foldersWith } from '../../support/folders.ts';

const files = [
  ...[
    'package.json',
    'package-lock.json',
    'tsconfig.json',
    'src/main.ts',
    'charts/xerv/Chart.yaml',
  ],
  ...['build', 'bundled-packages', 'licences', 'sbom', 'segmenter'].map(
    (name) => `scripts/${name}.mjs`,
  ),
  ...['dist/main.js', 'charts/xerv.tgz'],
];

test.for([
  ['writing', 'README.md', true],
  ['writing', 'src/main.ts', false],
  ['writing', 'src/new.ts', false],
  ['writing', 'charts/xerv/Chart.yaml', false],
  ['writing', 'package-lock.json', false],
  ['deleting', 'src/main.ts', false],
  ['deleting', 'charts/xerv.tgz', false],
  ['deleting', digestFile, false],
] as const)('after %s %s, the build is current: %s', async ([action, file, isCurrent]) => {
  const { workingDirectory: clone } = await foldersWith(...files);
  await writeFile(join(clone, digestFile), digestInputs(clone));

  await (action === 'writing' ? writeFile(join(clone, file), 'new') : rm(join(clone, file)));
  expect(isBuildCurrent(clone)).toBe(isCurrent);
});
