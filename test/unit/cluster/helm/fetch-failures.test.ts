import { expect, test } from 'vitest';
import { classifyHelmError } from '../../../../src/cluster/helm/failures.ts';
import { printed } from '../../../support/printed.ts';

// The messages are those of helm 3.12, 3.19 and 4.2, with another host.
const registry = 'oci://charts.test:5000/xerv';
const archive = 'https://charts.test:5000/xerv.tgz';
const tags = '"https://charts.test:5000/v2/xerv/tags/list"';
const manifest =
  'failed to perform "FetchReference" on source: GET "https://charts.test:5000/v2/xerv/manifests/1.0.0"';
const untrusted =
  'tls: failed to verify certificate: x509: certificate signed by unknown authority';
const oldRefusal = 'unexpected status from GET request to https://login.test/token: 403 Forbidden';
const login = /wants a login.*helm registry login charts\.test:5000$/;

function explain(chart: string, words: string): string {
  const context = { release: 'xerv', chart, server: 'https://api.test' };
  const { message, next } = classifyHelmError(`Error: ${words}`, context);
  return printed(`${message} ${next}`);
}

test.each([
  [registry, `GET ${tags}: basic credential not found`, login],
  [registry, `${manifest}: basic credential not found`, login],
  [registry, `GET ${tags}: credential required for basic auth`, login],
  [registry, `${manifest}: response status code 401: unauthorized: authentication required`, login],
  [
    registry,
    `GET ${tags}: GET "https://login.test/token": unexpected status code 403: denied: denied`,
    login,
  ],
  [registry, 'pull access denied, repository does not exist or may require authorization', login],
  [registry, `failed to authorize: failed to fetch anonymous token: ${oldRefusal}`, login],
  [archive, `failed to fetch ${archive} : 401 Unauthorized`, /wants a login.*pull --username/],
  [registry, `${manifest}: ${untrusted}`, /does not trust.*pull --ca-file/],
  ['team/xerv', `Get "${archive}": ${untrusted}`, /does not trust.*pull --ca-file/],
  [registry, `Get ${tags}: http: server gave HTTP response to HTTPS client`, /pull --plain-http/],
])('for %s, helm’s "%s" leads to the fix', (chart, words, advice) => {
  expect(explain(chart, words)).toMatch(advice);
});

test.each([
  [
    'a missing version',
    'failed to perform "FetchReference" on source: charts.test/xerv:1: not found',
  ],
  ['the cluster', `cluster unreachable: Get "https://api.test/version": ${untrusted}`],
  ['a policy on images', `admission webhook "images.test" denied the request: ${oldRefusal}`],
  ['a webhook', `Post "https://policy.system.svc:443/validate": ${untrusted}`],
])('%s gets no advice about the registry’s login or certificate', (_, words) => {
  expect(explain(registry, words)).not.toMatch(/helm pull|registry login/);
});
