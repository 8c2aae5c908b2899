import { describe, expect, test } from 'vitest';
import { domainsIn } from '../../../../src/facts/reads/domains.ts';

describe('domains of CoreDNS', () => {
  test.each<[string, string[]]>([
    ['', []],
    ['.:53 {\n  errors\n}', []],
    [
      '.:53 {\n    kubernetes cluster.local in-addr.arpa ip6.arpa {\n       pods insecure\n    }\n}',
      ['cluster.local'],
    ],
    ['.:53 {\n  kubernetes corp.example. cluster.local\n}', ['corp.example', 'cluster.local']],
    ['.:53 {\n  # kubernetes old.example\n  kubernetes\n}', []],
    ['.:53 {\n\tkubernetes cluster.local 10.in-addr.arpa {\n\t}\n}', ['cluster.local']],
  ])('%j', (corefile, expected) => {
    expect(domainsIn(corefile)).toEqual(expected);
  });
});
