import { expect, test } from 'vitest';
import { openLabWithAddOns } from '../../support/memory/add-on-lab.ts';

const warning = /^! Pod xerv-\S+ has no istio-proxy, so it is outside the mesh/m;

// This lab injects nothing.
test.for([
  ['select Istio', '--mesh istio --set serviceMesh.istio.injection.revision=canary', true],
  ['only have its label', '--set-string podLabels.sidecar\\.istio\\.io/inject=true', false],
] as const)('an install without a proxy, whose values %s', async ([, flags, warns]) => {
  const { run } = await openLabWithAddOns();
  const { code, text } = await run(`install ${flags} --yes`);
  expect(code, text).toBe(0);
  expect(warning.test(text.slice(text.indexOf('XERV is running'))), text).toBe(warns);
});
