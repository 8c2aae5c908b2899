import { describe, expect, it } from 'vitest';
import {
  describeTransition,
  describeValue,
  diffTrees,
  formatChanges,
} from '../../../src/values/diff.ts';
import {
  formatHeader,
  parseHeader,
  withHeader,
  withoutHeaders,
} from '../../../src/values/file/header.ts';
import type { Tree } from '../../../src/values/tree.ts';
import { expectNoSecret } from '../../support/secrets.ts';

describe('diffTrees', () => {
  it('lists each added, removed or changed leaf', () => {
    const before: Tree = { a: 1, b: { c: [1, 2], d: true }, gone: { e: 'x' } };
    const after: Tree = { a: 2, b: { c: [1, 2], d: true }, come: { f: {}, g: null } };
    expect(formatChanges(diffTrees(before, after))).toEqual([
      '~ a: 1 -> 2',
      '+ come.f: {}',
      '+ come.g: null',
      '- gone.e: "x"',
    ]);
  });

  it('masks what may be secret', () => {
    const before: Tree = { dispatch: { redis: { url: 'redis://:hunter2@redis:6379' } } };
    const after: Tree = {
      extraEnv: [{ name: 'API_TOKEN', value: 'hunter2' }],
      dispatch: { redis: { url: 'rediss://user:hunter2@redis:6380' } },
    };
    const text = formatChanges(diffTrees(before, after)).join('\n');
    expect(text).toContain('rediss://');
    expectNoSecret(text, 'hunter2');
  });
});

describe('a change in words', () => {
  const transitions = (before: Tree, after: Tree) =>
    diffTrees(before, after).map(describeTransition);
  const served = (path: string) => ({ hosts: [{ host: 'tools.example.com', paths: [{ path }] }] });

  it('names the part of a list that changes', () => {
    const changes = diffTrees(served('/xerv'), served('/api'));
    expect(changes.map(describeTransition)).toEqual(['hosts[0].paths[0].path: /xerv → /api']);
    expect(changes.map(describeValue)).toEqual(['hosts[0].paths[0].path: /api (was /xerv)']);
  });

  it('shows a short list whole', () => {
    expect(transitions({ args: [] }, { args: ['serve', '--host', '::', '--prot', '80'] })).toEqual([
      'args: [] → ["serve","--host","::","--prot","80"]',
    ]);
  });

  it('masks a password in a short list, and says which entry changes', () => {
    const login = (password: string) => ({ args: ['--password', password] });
    expectNoSecret(transitions({ args: [] }, login('hunter22')), 'hunter2');
    expect(transitions(login('hunter22'), login('hunter23'))).toEqual([
      'args[1]: [secret] → [secret]',
    ]);
  });

  it('shows a short list whole if one entry changes', () => {
    const [line] = transitions({ words: ['Ingress', 'Egres'] }, { words: ['Ingress', 'Egress'] });
    expect(line).toMatch(/^words: .*Ingress.*Egres.* → .*Ingress.*Egress/);
  });

  it('leaves out the entries that stay if one may be an unknown password', () => {
    const call = (verb: string) => ({ args: ['redis-cli', '-a', 'hunter22', verb] });
    expect(transitions(call('ping'), call('info'))).toEqual(['args[3]: ping → info']);
  });

  it('names the entry of a long list that comes or goes, not those that move', () => {
    const long = 'x'.repeat(100);
    expect(transitions({ a: [2, long] }, { a: [1, 2, long] })).toEqual(['a[0]: none → 1']);
    expect(transitions({ a: [1, 2, long] }, { a: [1, long] })).toEqual(['a[1]: 2 → none']);
  });

  it('shows where two long texts differ', () => {
    const [line] = transitions({ a: `${'x'.repeat(200)}old` }, { a: `${'x'.repeat(200)}new` });
    expect(line).toMatch(/^a: …x+old → …x+new$/);
  });

  it('names a secret that changes within a list, and masks it', () => {
    const values = (value: string) => ({
      extraEnv: [{ name: 'API_TOKEN', value }],
      extraObjects: [{ kind: 'Secret', stringData: { a: value } }, `kind: Secret\ndata: ${value}`],
    });
    const lines = transitions(values('hunter2-old'), values('hunter2-new'));
    expect(lines[0]).toMatch(/^extraEnv\[0]\.value: /);
    expectNoSecret(lines, 'hunter2');
  });
});

describe('header', () => {
  const target = { context: 'prod-eu', cluster: 'uid-1', namespace: 'xerv', release: 'xerv-2' };

  it('is read back from the file', () => {
    const written = withHeader('a: 1\n', formatHeader(target, 'xerv-values.yaml'));
    expect(parseHeader(written)).toEqual(target);
    expect(parseHeader('# nothing of ours\na: 1\n')).toBeUndefined();
  });

  it('is replaced, and the comments around it stay', () => {
    const comment = `# mine\n${formatHeader(target, 'xerv-values.yaml')}\n# and mine`;
    expect(withoutHeaders(comment)).toBe('# mine\n# and mine');
  });
});
