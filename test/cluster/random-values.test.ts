// @module-tag extended
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { arbitraryValues } from '../support/arbitrary-values.ts';
import { describeCluster, kubectl, makeNamespace } from '../support/cluster.ts';
import { render } from '../support/render.ts';

/** The API server's errors for an object that does not match its schema. Values may be refused. */
const misshapen =
  /strict decoding error|unknown field|duplicate field|failed to create typed patch|cannot unmarshal|duplicate entries|Duplicate value|unable to recognize/;

describeCluster('random values of the schema', (cluster) => {
  test('render objects whose fields the API server knows', async () => {
    const namespace = await makeNamespace(cluster);
    // Tests single objects, because some user input, such as label text, is not always valid.
    let accepted = 0;
    // Only GKE has the CRD of its HealthCheckPolicy.
    const values = await arbitraryValues(['extraObjects', 'httpRoute.gkeHealthCheck']);
    await fc.assert(
      fc.property(values, async (tree) => {
        const rendering = await render(tree, { namespace }).catch(() => undefined);
        if (!rendering) return;
        const { stdout, stderr } = await kubectl(
          cluster,
          ['apply', '--server-side', '--dry-run=server', '--validate=strict', '-f', '-'],
          { input: rendering.text },
        );
        expect(stderr).not.toMatch(misshapen);
        accepted += stdout.match(/serverside-applied/g)?.length ?? 0;
      }),
      { numRuns: 8 },
    );
    expect(accepted).toBeGreaterThan(10);
  });
});
