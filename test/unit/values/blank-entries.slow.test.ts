// @module-tag slow
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Layer } from '../../../src/values/layers.ts';
import type { Tree } from '../../../src/values/tree.ts';
import { removeRefusedNulls } from '../../../src/values/validate.ts';
import { openLab } from '../../support/memory/lab.ts';

const file = (values: Tree): Layer => ({ origin: { kind: 'file', path: 'a' }, values });
const blank = file({ nodeSelector: { disk: null } });
const filled = file({ nodeSelector: { disk: 'ssd' } });

test.each<[string, number, Layer[]]>([
  ['removes nothing', 1, [blank]],
  ['removes the entry of an earlier file', 0, [filled, blank]],
  ['a later file fills in', 0, [blank, filled]],
  ['--set gives', 0, [{ ...blank, origin: { kind: 'set', flag: '--set', expression: '' } }]],
])('a null that %s gets %i warnings', (_, count, layers) => {
  expect(removeRefusedNulls(layers).warnings).toHaveLength(count);
});

test.for(['install --dry-run', 'check', 'render'])(
  '%s names the file and line of a blank annotation',
  async (command) => {
    const lab = await openLab();
    const path = join(lab.directory, 'blank.yaml');
    await writeFile(path, 'service:\n  annotations:\n    internal:\n');
    const { code, text } = await lab.run(`${command} -f ${path}`);
    expect(code, text).toBe(0);
    expect(text).toMatch(/service\.annotations\.internal\s+\(\S*blank\.yaml,\s+line\s+3\)/);
  },
);

test('the wizard’s review names a blank annotation, too', async () => {
  const lab = await openLab();
  await writeFile(join(lab.directory, 'blank.yaml'), 'podAnnotations:\n  team:\n');
  const { screens } = await lab.wizard(['enter'], '--context lab -n xerv -f blank.yaml');
  expect(screens.map(({ text }) => text).join('\n')).toContain('blank.yaml, line 2) is blank');
});
