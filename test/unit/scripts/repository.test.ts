import { readdir, readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { withRepositoryLinks } from '../../../scripts/generate-chart.mjs';
import { repositoryUrl } from '../../../src/base/repository.ts';

test('the links in the chart’s README follow the address of the repository', async () => {
  const readme = await readFile('charts/xerv/README.md', 'utf8');
  const moved = 'https://git.example/team/installer';
  expect(readme).toContain(`](${repositoryUrl}/`);
  expect(withRepositoryLinks(readme, moved)).toBe(
    readme.replaceAll(`](${repositoryUrl}`, `](${moved}`),
  );
});

test('no code repeats the address', async () => {
  for (const file of await readdir('src', { recursive: true }))
    if (/\.tsx?$/.test(file))
      expect(await readFile(`src/${file}`, 'utf8'), file).not.toContain(repositoryUrl);
});
