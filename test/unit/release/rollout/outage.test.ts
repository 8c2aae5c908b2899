import { expect, test } from 'vitest';
import type { Diagnosis } from '../../../../src/release/events.ts';
import { extendWaits } from '../../../../src/release/rollout/slow-cluster.ts';
import type { Tree } from '../../../../src/values/tree.ts';
import { makePod, makeSnapshot } from '../../../support/snapshots.ts';

const spec = { template: { spec: { containers: [{ name: 'xerv' }], initContainers: [] } } };
const metadata = { name: 'xerv', labels: {}, annotations: {} };
const objects = [{ apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec }];

const troubles: Record<string, { cause: Diagnosis['cause']; unpulledContainer?: string }> = {
  sandbox: { cause: 'no-sandbox' },
  refusal: { cause: 'pods-refused' },
  'injected pull': { cause: 'image-pull', unpulledContainer: 'istio-proxy' },
  pull: { cause: 'image-pull', unpulledContainer: 'xerv' },
  mount: { cause: 'unmounted-volume' },
};

/** The troubles that get only the short wait after an upgrade to these values. */
function endingEarly(values: Tree, isUp = false): string[] {
  const causes = Object.entries(troubles).map(([key, { cause, ...rest }]) => ({
    key,
    group: key,
    settles: 'preparation' as const,
    isTrouble: true,
    diagnosis: { cause, object: 'Pod xerv-1', message: '', evidence: [], next: '' },
    ...rest,
  }));
  const pods = isUp ? [makePod('xerv-0', { ready: true })] : [];
  return extendWaits(causes, makeSnapshot({ pods }), {
    seconds: 300,
    wasUp: true,
    failing: { values, ran: { revision: 1, values: {} } },
    upgrade: { before: objects, after: objects },
  }).flatMap(({ key, extendedSeconds }) => (extendedSeconds ? [] : key));
}

const ofWebhooks = ['sandbox', 'refusal', 'injected pull'];
const ofLogin = ['injected pull', 'pull'];

test.each<[Tree, string[]]>([
  [{ serviceMesh: { enabled: true } }, ofWebhooks],
  [{ podLabels: { team: 'a' } }, ofWebhooks],
  [{ commonLabels: { team: 'a' } }, ofWebhooks],
  [{ podAnnotations: { commit: '1a2b3c' } }, ofWebhooks],
  [{ serviceAccount: { name: 'other' } }, ofLogin],
  [{ imagePullSecrets: [{ name: 'login' }] }, ofLogin],
  [{ global: { imagePullSecrets: ['login'] } }, ofLogin],
  [{ image: { tag: '0.1.1' } }, []],
  [{}, []],
])('after an upgrade to %j, an outage shortens the wait for %j', (values, expected) => {
  expect(endingEarly(values)).toEqual(expected);
  expect(endingEarly(values, true)).toEqual([]);
});
