// @module-tag slow
import { expect, test } from 'vitest';
import { renderNotes } from '../support/render.ts';

const tls = [{ secretName: 'a', hosts: ['a.test'] }];
const paths = ['/xerv(/|$)(.*)', '/api', { path: '/hooks', port: 8081 }];
const annotations = { 'alb.ingress.kubernetes.io/listen-ports': '[{"HTTP": 80}, {"HTTPS": 8443}]' };

test.concurrent.each([
  ['https://a.test, http://b.test', { hosts: ['a.test', 'b.test'], tls }],
  ['http://a.test/xerv, http://a.test', { hosts: [{ host: 'a.test', paths }] }],
  ['http://a.test', { className: 'alb', hosts: ['a.test'], tls }],
  ['https://a.test:8443', { className: 'alb', hosts: ['a.test'], annotations }],
])('the notes name the address %s', async (address, ingress) => {
  const notes = await renderNotes({ ingress: { enabled: true, ...ingress } });
  expect(notes).toContain(`From outside       ${address}\n`);
});
