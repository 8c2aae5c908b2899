import { describe, expect, it } from 'vitest';
import type { ValuesDocument } from '../../../src/values/file/document.ts';
import { parseDocument } from '../../../src/values/file/parse-document.ts';
import { deleteNode, setNode, type TreeNode } from '../../../src/values/tree.ts';

function parse(text: string): ValuesDocument {
  const parsed = parseDocument(text, 'mine.yaml');
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.document;
}

function problemsOf(text: string) {
  const parsed = parseDocument(text, 'mine.yaml');
  return parsed.ok ? [] : parsed.problems.map(({ message, where }) => `${where}: ${message}`);
}

const commented = `# Values of the team.
# Ask before you change them.

# How many.
replicaCount: 3 # odd for raft

image: {repository: example.com/xerv, tag: "1.0"}
dispatch:
  backend: raft
  redis: # later
extraEnv:
- name: MODE   # of operation
  value: 'fast'
# for the database
- name: OCTAL
  value: "0755"
unknownToUs:
  mode: 0644
  on: yes
  script: |
    line one
      line two

# The end.
`;

describe('a values document', () => {
  it('keeps comments, order, layout and unknown keys', () => {
    expect(parse(commented).toString()).toBe(commented);
  });

  it('applies a change in place, and touches nothing else', () => {
    const document = parse(commented);
    const changed = document.with({
      ...document.toTree(),
      replicaCount: 5,
      image: { repository: 'example.com/xerv', tag: '1.1' },
      extraEnv: [
        { name: 'OCTAL', value: '0700' },
        { name: 'NEW', value: 'yes' },
      ],
      dispatch: { backend: 'raft', redis: { url: 'redis://cache:6379' } },
      added: { deep: { list: ['0o17', null, 1e6], empty: {} } },
    });
    expect(changed.toString()).toBe(`# Values of the team.
# Ask before you change them.

# How many.
replicaCount: 5 # odd for raft

image: {repository: example.com/xerv, tag: "1.1"}
dispatch:
  backend: raft
  redis: # later
    url: redis://cache:6379
extraEnv:
# for the database
- name: OCTAL
  value: "0700"
- name: NEW
  value: "yes"
unknownToUs:
  mode: 0644
  on: yes
  script: |
    line one
      line two
added:
  deep:
    list:
    - "0o17"
    - null
    - 1000000
    empty: {}

# The end.
`);
  });

  it('keeps an indentation of four', () => {
    const text = 'a:\n    b:\n        - c: 1\n          d: 2\n';
    const document = parse(text).with({ a: { b: [{ c: 1, d: 2 }], e: { f: [1] } } });
    expect(document.toString()).toBe(`${text}    e:\n        f:\n            - 1\n`);
  });

  it('keeps Windows line breaks', () => {
    const document = parse('a: 1 # one\r\nb: |\r\n  x\r\n  y\r\n');
    expect(document.toTree()).toEqual({ a: 1, b: 'x\ny\n' });
    expect(document.with({ a: 2, b: 'x\ny\n' }).toString()).toBe(
      'a: 2 # one\r\nb: |\r\n  x\r\n  y\r\n',
    );
  });

  it.each([
    ['', {}],
    ['# only a comment\n', {}],
    ['---\n', {}],
    ['null\n', {}],
    ['\ufeffa: 1\n', { a: 1 }],
    ['--- # values\na: 1\n...\n', { a: 1 }],
  ])('reads %j', (text, values) => {
    const document = parse(text);
    expect(document.toTree()).toEqual(values);
    const changed = { ...values, b: 'c' };
    expect(parse(document.with(changed).toString()).toTree()).toEqual(changed);
  });

  it('keeps the comments of an otherwise empty file', () => {
    const document = parse('# first\n\n# second\n').with({ a: 1 });
    expect(document.toString()).toBe('# first\n\n# second\n\na: 1\n');
  });
});

describe('anchors and aliases', () => {
  const shared = `base: &base {a: 1, deep: &deep {x: 1}}
alias: *base
nested: [*deep]
merged:
  before: 1
  <<: *base
  after: 2
`;
  const values = {
    base: { a: 1, deep: { x: 1 } },
    alias: { a: 1, deep: { x: 1 } },
    nested: [{ x: 1 }],
    merged: { before: 1, a: 1, deep: { x: 1 }, after: 2 },
  };

  it('is read', () => {
    expect(parse(shared).toTree()).toEqual(values);
  });

  it.each<[(string | number)[], TreeNode, object]>([
    [['alias', 'a'], 9, { ...values, alias: { a: 9, deep: { x: 1 } } }],
    [['alias', 'deep', 'x'], 9, { ...values, alias: { a: 1, deep: { x: 9 } } }],
    [['base', 'a'], 9, { ...values, base: { a: 9, deep: { x: 1 } } }],
    [['base', 'deep', 'x'], 9, { ...values, base: { a: 1, deep: { x: 9 } } }],
    [['base'], 'gone', { ...values, base: 'gone' }],
    [['nested', 0, 'x'], 9, { ...values, nested: [{ x: 9 }] }],
    [['nested', 1], 9, { ...values, nested: [{ x: 1 }, 9] }],
    [['merged', 'a'], 9, { ...values, merged: { ...values.merged, a: 9 } }],
    [['merged', 'deep', 'x'], 9, { ...values, merged: { ...values.merged, deep: { x: 9 } } }],
    [['merged', 'new'], 9, { ...values, merged: { ...values.merged, new: 9 } }],
  ])('does not change when %j is set', (path, value, expected) => {
    const document = parse(shared).with(setNode(parse(shared).toTree(), path, value));
    expect(document.toTree()).toEqual(expected);
    expect(parse(document.toString()).toTree()).toEqual(expected);
  });

  it.each<[(string | number)[], object]>([
    [['base'], { alias: values.alias, nested: values.nested, merged: values.merged }],
    [['alias', 'a'], { ...values, alias: { deep: { x: 1 } } }],
    [['merged', 'a'], { ...values, merged: { before: 1, deep: { x: 1 }, after: 2 } }],
    [['base', 'deep'], { ...values, base: { a: 1 } }],
    [['nested', 0], { ...values, nested: [] }],
  ])('does not change when %j is deleted', (path, expected) => {
    const document = parse(shared).with(deleteNode(parse(shared).toTree(), path));
    expect(document.toTree()).toEqual(expected);
    expect(parse(document.toString()).toTree()).toEqual(expected);
  });
});

describe('a document that cannot be read', () => {
  it('reports all its problems at once, with line and column', () => {
    expect(problemsOf('a: 1\na: 2\nc: !secret x\nd: e: f\n')).toEqual([
      'mine.yaml, line 2, column 1: This key is repeated: the map already has it.',
      'mine.yaml, line 4, column 4: There is a second key: value on the same line; quote text that contains ": ".',
      'mine.yaml, line 3, column 4: This tag cannot be read here.',
    ]);
  });

  it.each([
    ['a: 1\n\tb: 2\n', /line 2, column 1: There is a tab/],
    ['a: [1, 2\nb: 3\n', /line 2/],
    ['a: b: c\n', /line 1, column 4: There is a second key: value/],
    ['a: 1\n---\nb: 2\n', /line 2, column 1: It contains more than one document/],
    ['- a\n- b\n', /line 1, column 1: Values must be a map of keys, but this is a list/],
    ['just text\n', /a single value/],
    ['a: "x\u2028y"\n', /line 1, column 6: There is an invisible character \(U\+2028/],
    ['a\0:\0 \0x\0', /UTF-16 without a byte order mark/],
    ['a: 1\rb: 2\n', /line 1, column 5: There is an invisible character \(U\+000D/],
    ['%YAML 1.2\n---\na: 1\n', /directive/],
    ['a: *gone\n', /^(?!.*gone).*line 1, column 4: .*no anchor of that name/s],
    ['~: 1\n', /A key must be text/],
    ['a: 0\n<<: {a: 1}\n', /line 1, column 1: helm takes a from the << below/],
    ['replicaCount:\u00a03\n', /line 1, column 14: There is a no-break space/],
    ['\u00a0\u00a0a: 3\n', /line 1, column 1: There is a no-break space/],
    ['a: b\u200b\n', /line 1, column 5: There is an invisible character \(U\+200B/],
    ['a: &a [*a]\n', /contains itself/],
    ['yes: 1\ntrue: 2\n', /line 2, column 1: This key is repeated/],
    ['1: a\n"1": b\n', /line 2, column 1: This key is repeated/],
    ['a: {b: 1, b: 2}\n', /line 1, column 11: This key is repeated/],
    ['<<: 3\n', /Only a map/],
    ['[a]: 1\n', /A key must be text/],
  ])('%j', (text, message) => {
    expect(problemsOf(text).join('\n')).toMatch(message);
  });

  it.each([
    ['replicaCount:\u00a03\nimage: {}\n', ['1, column 14']],
    ['image:\n  tag:\u00a01.0\nserver:\u00a0\n  port: 1\n', ['2, column 7', '3, column 8']],
    ['image:\n  tag:\u00a0x\n', ['2, column 7']],
  ])('with a no-break space after a colon gets no other complaint: %j', (text, places) => {
    expect(problemsOf(text)).toEqual(
      places.map((place) => expect.stringContaining(`line ${place}: There is a no-break space`)),
    );
  });

  it('may have no-break spaces in comments, in blocks and between words', () => {
    const text = '# Attention\u00a0: lire\u00a0\na: 10\u00a0€ # ici\u00a0\nb: |\n  x\u00a0\n';
    expect(parse(text).toTree()).toEqual({ a: '10\u00a0€', b: 'x\u00a0\n' });
  });

  it('is refused if it is nested too deeply', () => {
    expect(problemsOf('a: {'.repeat(5000)).join()).toMatch(/nested too deeply|not valid YAML/);
  });

  it('is refused if aliases multiply', () => {
    const lines = ['a0: &a0 [x,x,x,x,x,x,x,x,x,x]'];
    for (let i = 1; i < 9; i += 1) lines.push(`a${i}: &a${i} [${`*a${i - 1},`.repeat(10)}]`);
    expect(problemsOf(lines.join('\n'))).toEqual([expect.stringMatching(/aliases expand/)]);
  });
});

describe('values that helm reads differently than they look', () => {
  it.each([
    ['n: 1\n', 'helm reads the key n as "false".'],
    ['010: 1\n', 'helm reads the key 010 as "8".'],
    ['a: 9007199254740993\n', 'helm reads 9007199254740993 as the number 9007199254740992.'],
  ])('get a warning: %s', (text, message) => {
    const parsed = parseDocument(text, 'mine.yaml');
    expect(parsed.ok && parsed.warnings.map((warning) => warning.message)).toEqual([message]);
  });

  it.each(['0417263', '7319e04', '1.10', '1234e99', '20261218'])(
    'are read as written in an image tag: %s',
    (tag) => {
      const document = parse(`image:\n  tag: ${tag}\n`);
      expect(document.toTree()).toEqual({ image: { tag } });
      expect(document.with({ image: { tag }, a: 1 }).toString()).toContain(`tag: "${tag}"`);
    },
  );

  it('get no warning if nothing is lost', () => {
    const parsed = parseDocument(
      'a: 9007199254740992\n8080: yes\n"n": 1.50\nmode: 0644\n',
      'mine.yaml',
    );
    expect(parsed.ok && parsed.warnings).toEqual([]);
  });
});
