import type { CheckSituation } from '../../../support/check-input.ts';
import { expectResults } from '../../../support/check-table.ts';
import { object, webhook } from '../../../support/network-situations.ts';
import type { FactValue } from '../../../support/reads.ts';

const deployment = object('Deployment', {
  template: { metadata: { labels: { 'sidecar.istio.io/inject': 'true' } } },
});
const asked = (parts: Partial<FactValue<'webhooks'>[number]> = {}): CheckSituation => ({
  objects: [deployment],
  facts: { webhooks: [webhook(parts)] },
});

expectResults([
  ['XV-107', 'no webhooks', { facts: { webhooks: [] } }, ['pass']],
  ['XV-107', 'the webhook is down', asked(), ['fail']],
  ['XV-107', 'down, for other resources', asked({ resources: ['batch/jobs'] }), ['pass']],
  ['XV-107', 'down, for the pods’ status', asked({ resources: ['/pods/status'] }), ['pass']],
  ['XV-107', 'down, for all resources', asked({ resources: ['*/*'] }), ['fail']],
  ['XV-107', 'down, but for other namespaces', asked({ matchesNamespace: false }), ['pass']],
  ['XV-107', 'down, and may fail', asked({ failurePolicy: 'Ignore' }), ['pass']],
  ['XV-107', 'the webhook answers', asked({ reachable: true }), ['pass']],
  ['XV-107', 'up, but not trusted', asked({ reachable: true, caBundle: false }), ['warn']],
  ['XV-107', 'a webhook at a URL', asked({ service: 'https://x', reachable: null }), ['pass']],
  ['XV-107', 'unreadable endpoints', asked({ reachable: null }), ['unknown']],
  ['XV-107', 'down, and maybe not called', asked({ matchesNamespace: null }), ['unknown']],
  [
    'XV-107',
    'down, and selects our pods',
    asked({
      resources: ['/pods'],
      objectSelector: 'sidecar.istio.io/inject in (true,yes),!istio.io/rev',
    }),
    ['fail'],
  ],
  [
    'XV-107',
    'down, and selects other pods',
    asked({ resources: ['/pods'], objectSelector: 'sidecar.istio.io/inject notin (true)' }),
    ['pass'],
  ],
  ['XV-107', 'unreadable webhooks', { unknown: ['webhooks'] }, ['unknown']],
]);
