import { expect, test } from 'vitest';
import { root } from '../../scripts/setup.mjs';
import { ensureTools } from '../../scripts/tools.mjs';
import { openOfflineHelm } from '../../src/plan/render.ts';
import { testHome } from '../support/home.ts';

const { helm4 } = await ensureTools();

/** Returns values as one line of exactly this length. */
function valuesOfLength(length: number): string {
  const withPadding = (padding: string) =>
    JSON.stringify({ podLabels: { team: 'shop' }, podAnnotations: { padding } });
  return withPadding('x'.repeat(length - withPadding('').length));
}

// helm 4.0 to 4.2 drops a last line of such a length, unless a line break follows it.
test.each([4096, 8192])('helm gets values of %i bytes', async (length) => {
  const env = { HOME: testHome, XERV_DEPLOY_HELM: helm4 };
  const helm = openOfflineHelm({ env });
  const rendered = await helm.template({
    chart: { reference: `${root}/charts/xerv` },
    release: 'xerv',
    namespace: 'xerv',
    values: valuesOfLength(length),
  });
  expect(rendered).toMatchObject({ ok: true, value: expect.stringMatching(/team: "?shop/) });
});
