import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { DeployError } from '../../../src/base/errors.ts';
import { type Layer, originOf, userValues } from '../../../src/values/layers.ts';
import { maskSet } from '../../../src/values/mask-set.ts';
import { applySets, listSetFiles, type SetExpression, setKinds } from '../../../src/values/set.ts';
import { setFlag } from '../../../src/values/set-flag.ts';
import type { Tree } from '../../../src/values/tree.ts';
import { fuzzRuns, type HelmValues, startHelms } from '../../support/helm-values.ts';
import { expectNoSecret } from '../../support/secrets.ts';

const base: Tree = {
  text: 'old',
  none: null,
  map: { a: 1, b: { c: [1, { d: 2 }, [3]] } },
  list: [{ name: 'x', value: 'y' }, 'z', null],
};
const noFile = () => {
  throw new Error('no file is read');
};
const apply = (kind: SetExpression['kind'], expression: string, onto: Tree = {}) =>
  applySets(onto, [{ kind, expression }], noFile);

describe('--set and its variants', () => {
  it.each<[string, Tree]>([
    ['a=1,b=true,c=null,d=x,e=', { a: 1, b: true, c: null, d: 'x', e: '' }],
    ['a.b.c=1,a.b.d=2', { a: { b: { c: 1, d: 2 } } }],
    ['list={a,1,}', { list: ['a', 1, ''] }],
    ['list[1].name=x,list[0]=y', { list: ['y', { name: 'x' }] }],
    ['m[0][1]=x', { m: [[null, 'x']] }],
    ['nodeSelector.kubernetes\\.io/os=linux', { nodeSelector: { 'kubernetes.io/os': 'linux' } }],
    ['a=x\\,y', { a: 'x,y' }],
    [String.raw`a=\{\}\[\]\.\=\\n`, { a: '{}[].=\\n' }],
    ['a=-007,b=-0,c=9223372036854775808', { a: -7, b: 0, c: '9223372036854775808' }],
    ['a=007,b=-5,c=+5,d=1.5,e=1e3,f=0', { a: '007', b: -5, c: 5, d: '1.5', e: '1e3', f: 0 }],
    ['image.tag=0417263,a=x y', { image: { tag: '0417263' }, a: 'x y' }],
    ['a=1, b.c=2', { a: 1, b: { c: 2 } }],
    ['__proto__.x=1', JSON.parse('{"__proto__":{"x":1}}')],
  ])('--set %s', (expression, values) => {
    expect(apply('set', expression)).toMatchObject({ values, problems: [] });
  });

  it.each(['set', 'set-string', 'set-file'] as const)(
    '--%s drops a needless backslash, unless a letter or a digit follows it',
    (kind) => {
      const read = (expression: string) => applySets({}, [{ kind, expression }], String);
      expect(read('a=https\\:\\/\\/host,b={\\"x\\",y\\ z},c=\\\\d\\')).toMatchObject({
        values: { a: 'https://host', b: ['"x"', 'y z'], c: '\\d' },
        problems: [],
        warnings: [],
      });
      for (const text of ['C:\\data', '\\/(a)\\1', 'C:\\Übung', '{a,\\\\\\d}'])
        expect(read(`a=${text}`).problems).toMatchObject([
          { message: expect.stringContaining('escapes nothing') },
        ]);
    },
  );

  it('does not take the path of --set-file for a password', () => {
    const sets: SetExpression[] = [{ kind: 'set-file', expression: 'password=my\\ file' }];
    expect(applySets({}, sets, String).values).toEqual({ password: 'my file' });
  });

  it('takes everything as text with --set-string and as JSON with --set-json', () => {
    expect(apply('set-string', 'a=1,b={true,null}').values).toEqual({
      a: '1',
      b: ['true', 'null'],
    });
    expect(apply('set-json', 'a=[1,{"b":null}],c="x" ,d={"e":1.5}').values).toEqual({
      a: [1, { b: null }],
      c: 'x',
      d: { e: 1.5 },
    });
    expect(apply('set-json', '{"map":{"a":2}}', base).values).toMatchObject({
      map: { a: 2, b: { c: [1, { d: 2 }, [3]] } },
    });
  });

  it('takes all text as it is with --set-literal, which wins over the other flags', () => {
    expect(apply('set-literal', 'a.b,c={x,y\\z=1}').values).toEqual({ a: { 'b,c': '{x,y\\z=1}' } });
    const sets = setKinds.toReversed().map((kind) => ({ kind, expression: `a="${kind}"` }));
    expect(applySets({}, sets, String).values).toEqual({ a: '"set-literal"' });
  });

  it('names --set-literal in its problem, and masks the whole password', () => {
    expect(apply('set-literal', 'text.password=x,canary', base).problems).toMatchObject([
      { where: '--set-literal text.password=[secret]' },
    ]);
  });

  it('reads files with --set-file, and knows beforehand which', () => {
    const sets: SetExpression[] = [
      { kind: 'set-file', expression: 'a=one.txt,b={two.txt,one.txt}' },
    ];
    expect(listSetFiles(sets)).toEqual(['one.txt', 'two.txt']);
    expect(applySets({}, sets, (path) => `<${path}>`).values).toEqual({
      a: '<one.txt>',
      b: ['<two.txt>', '<one.txt>'],
    });
  });

  it('applies the kinds in the order of helm, not of the arguments', () => {
    const sets: SetExpression[] = [
      { kind: 'set-string', expression: 'a=1' },
      { kind: 'set', expression: 'a=2,b=2' },
      { kind: 'set-json', expression: 'a=3,b=3,c=3' },
    ];
    expect(applySets({}, sets, noFile).values).toEqual({ a: '1', b: 2, c: 3 });
  });

  it('reports every problem at once, names the flag and hides passwords', () => {
    const { problems, layers } = applySets(
      base,
      [
        { kind: 'set', expression: 'a' },
        { kind: 'set', expression: 'text.x=1' },
        { kind: 'set', expression: 'map[0]=redis://:hunter2@h' },
        { kind: 'set', expression: 'ok=1' },
        { kind: 'set-json', expression: 'a=redis://:hunter2@h' },
        { kind: 'set', expression: 'redis://:hunter2@h' },
        { kind: 'set', expression: 'big=9007199254740993' },
        { kind: 'set-file', expression: 'a=missing' },
      ],
      () => {
        throw new DeployError(2, { message: 'Cannot read missing.' });
      },
    );
    expect(problems.map(({ message }) => message)).toEqual([
      '--set-json cannot be read: What follows "=" is not JSON.',
      '--set cannot be read: "a" has no value.',
      '--set cannot be read: text is not a map.',
      '--set cannot be read: map is not a list.',
      '--set cannot be read: "redis://:[secret]@h" has no value.',
      expect.stringContaining('too large'),
      'Cannot read missing.',
    ]);
    expect(problems[2]?.where).toBe('--set text.x=1');
    expect(layers).toHaveLength(1);
    expectNoSecret(problems, 'hunter2');
  });
});

describe('a password in --set', () => {
  const variable = 'extraEnv[0].name=DB_PASSWORD,extraEnv[0].value=';
  const places = [variable, 'global.password=', 'args[0]=--token,args[1]='];
  const passwords = [
    ...['Qx7v,k9mZ', 'Qx7v,k9mZ=r4Lw', 'Qx7v,_k9mZ=r4Lw', 'Qx7v,k9mZ[=r4Lw', ',Qx7v', 'Qx7v,,k9mZ'],
    ...['Qx7v\\k9mZ', 'Qx7v\\$k9mZ', 'Qx7v\\\\\\k9mZ,r4Lw'],
    ...['{Qx7v}', '{Qx7v,k9mZ}', '{Qx7v,k9mZ', '{Qx7v}k9mZ,r4Lw'],
  ];
  const pieces = ['Qx7v', 'k9mZ', 'r4Lw'];

  it.each([...passwords, 'Qx7v\\'])(
    'is refused and not quoted, and --set-literal passes it: %s',
    (password) => {
      for (const place of places) {
        const { problems } = apply('set-string', place + password);
        expect(problems).toMatchObject([{ next: expect.stringContaining('--set-literal') }]);
        expectNoSecret(problems, ...pieces);
      }
      expect(apply('set-literal', `global.password=${password}`)).toMatchObject({
        values: { global: { password } },
        warnings: [],
      });
    },
  );

  it.each(passwords)('is masked as a whole in a printed command: %s', (password) => {
    for (const place of places)
      expect(maskSet('--set', `image.tag=a,${place}${password},replicaCount=2`)).toBe(
        `image.tag=a,${place}[secret],replicaCount=2`,
      );
  });

  it.each<[SetExpression['kind'], string]>([
    ['set', 'dispatch.redis.url=redis://:Qx7v,k9mZ@cache'],
    ['set', 'dispatch.redis.url=redis://:Qx7v,k9mZ=r4Lw@cache'],
    ['set', 'global.dsn=Server=db;Password=Qx7v,k9mZ=r4Lw'],
    ['set', 'global.dsn=Server=db;Password=Qx7v\\$k9mZ'],
    ['set', 'ingress.hosts=a,b,global.password=Qx7v,k9mZ'],
    ['set', 'oops,global.password=Qx7v,k9mZ'],
    ['set-json', 'extraEnv=[{"name":"DB_PASSWORD","value":"Qx7v"k9mZ"}]'],
    ['set-json', '{"global":{"password":"Qx7v"k9mZ"}}'],
  ])('shows nowhere if it breaks --%s %s', (kind, expression) => {
    const { problems } = apply(kind, expression);
    expect(problems).toHaveLength(1);
    expectNoSecret([problems, maskSet(`--${kind}`, expression)], ...pieces);
  });

  it('is not quoted in an error, even if its name does not give it away', () => {
    for (const password of ['Qx7v,k9mZ', 'Qx7v\\k9mZ'])
      expectNoSecret(apply('set', `global.stripe=${password}`).problems, ...pieces);
  });

  it.each([
    ['global.password=Qx7v\\,k9mZ', 1],
    ['global.password=Qx7v\\\\k9mZ', 1],
    ['global.password=Qx7v,', 1],
    ['global.password=+1234', 1],
    ['args={--token,Qx7v\\,k9mZ}', 1],
    ['global.password=1234', 0],
    ['args={--token,Qx7v}', 0],
    ['extraEnv[0].value=a\\,b,extraEnv[0].name=HOSTS,', 0],
    ['global.password=Qx7v,replicaCount=2', 0],
    ['fork.password=Qx7v,fork.user=app,other=1', 0],
    ['serviceAccount.automountServiceAccountToken=false,fork.user=app', 0],
  ])('passes in %s, with %i warnings of a change', (expression, count) => {
    const { problems, warnings } = apply('set', expression);
    expect([problems, warnings.length]).toEqual([[], count]);
  });

  it('does not keep a printed command from showing another mistake', () => {
    expect(maskSet('--set', 'ingress.hosts=a,b')).toBe('ingress.hosts=a,b');
  });

  it('does not keep the wizard from setting a list under such a name', () => {
    const { kind, expression } = setFlag('global.credentials', ['a', 'b']);
    expect(apply(kind, expression).values).toEqual({ global: { credentials: ['a', 'b'] } });
  });
});

describe('the layer of an expression', () => {
  it('records what was set, so that its source is known', () => {
    const { layers } = applySets(
      base,
      [{ kind: 'set', expression: 'map.a=1,list[0].value=new' }],
      noFile,
    );
    expect(layers[0]?.values).toEqual({
      map: { a: 1 },
      list: [{ name: 'x', value: 'new' }, 'z', null],
    });
    const file: Layer = { origin: { kind: 'file', path: 'f' }, values: base };
    expect(originOf([file, ...layers], ['map', 'a'])?.kind).toBe('set');
    expect(originOf([file, ...layers], ['map', 'b'])?.kind).toBe('file');
  });

  it('gives the same result over the base as helm does', async () => {
    await fc.assert(
      fc.property(fc.array(anySet, { maxLength: 4 }), (sets) => {
        const { values, layers } = applySets(base, sets, (path) => `<${path}>`);
        const file: Layer = { origin: { kind: 'file', path: 'f' }, values: base };
        expect(userValues([file, ...layers])).toEqual(values);
      }),
    );
  });
});

const path = fc.constantFrom(
  ...['text', 'none', 'map', 'list', 'a', 'a.b', 'map.a', 'map.b.d', 'map.b.c[0]', 'none.a'],
  ...['list[0]', 'list[0].name', 'list[3]', 'list[5].x', 'new[0]', 'new[1].a', 'm[0][1]', 'text.a'],
  ...['a\\.b', 'a\\.b/c.d', 'map[0]', 'list.a', ''],
);
const text = fc.constantFrom(
  ...['-007', '-0', '9223372036854775808', '5e63673'],
  ...['1', '0', '-5', '+5', '007', '1.5', '1e3', 'true', 'False', 'null', 'NULL', '', 'x', 'x y'],
  ...['{a,b}', '{}', '{1,true,}', 'a\\,b', 'a=b', 'redis://h:1/0?a=b', 'ö😀', '[x]', '"x"', '10Gi'],
);
const json = fc.constantFrom(
  ...['"s"', '"a,b"', '[1,2]', '{"x":1}', '{"x":{"y":[null]}}', 'null', 'true', '1.5', '{}', 'x'],
);
/** Typical expressions, and some mistakes. */
const anySet: fc.Arbitrary<SetExpression> = fc
  .constantFrom(...setKinds)
  .chain((kind) =>
    fc
      .array(fc.tuple(path, kind === 'set-json' ? json : text), { minLength: 1, maxLength: 3 })
      .map((parts) => ({ kind, expression: parts.map((part) => part.join('=')).join(',') })),
  );

describe('an expression', () => {
  let helms: readonly HelmValues[];
  let stop: () => void;
  beforeAll(async () => {
    ({ helms, stop } = await startHelms());
  });
  afterAll(() => stop());

  const contents = 'from a file\n';

  /** Our result for a case, with its problems in one text. */
  const evaluate = (sets: readonly SetExpression[], file: string) => {
    const { values, problems } = applySets(base, sets, (path) => {
      if (path === file) return contents;
      throw new DeployError(2, { message: 'missing' });
    });
    const seen = userValues([{ origin: { kind: 'file', path: 'f' }, values }]);
    return { json: problems.length > 0 ? 'refused' : sorted(seen), problems: sorted(problems) };
  };

  /** Batches the valid cases into one helm run, because starting helm is the slow part. */
  const group = (cases: readonly (readonly SetExpression[])[], file: string) => {
    const groups: SetExpression[][] = [];
    let current: SetExpression[] | undefined;
    for (const sets of cases) {
      const joined = [...(current ?? []), ...sets];
      if (current !== undefined && evaluate(joined, file).json !== 'refused') {
        current.push(...sets);
      } else {
        const fresh = [...sets];
        groups.push(fresh);
        if (evaluate(sets, file).json !== 'refused') current = fresh;
      }
      if (current !== undefined && current.length >= 12) current = undefined;
    }
    return groups;
  };

  it('is read as helm 3 and helm 4 read it, or refused as they refuse it', {
    tags: 'slow',
    timeout: 600_000,
  }, async () => {
    const cases = await fc.sample(fc.array(anySet, { minLength: 1, maxLength: 2 }), {
      numRuns: fuzzRuns(60),
    });
    const differences: unknown[] = [];
    await Promise.all(
      helms.map(async (helm) => {
        const file = helm.write('set-file.txt', contents);
        const values = helm.write('base.json', JSON.stringify(base));
        const usable = cases
          .map((sets) =>
            sets.map((set) =>
              set.kind === 'set-file'
                ? { ...set, expression: set.expression.replaceAll(/=(?=[^{,=])[^,]*/g, `=${file}`) }
                : set,
            ),
          )
          // Refused by us alone: an empty key, a path through a text in a list, a file without a name.
          .filter(
            (sets) =>
              !/is not a valid path|no known PATH|\] is not a |"missing"/.test(
                evaluate(sets, file).problems,
              ),
          )
          // helm has no escapes in the key of --set-literal; we take them as in --set.
          .filter((sets) =>
            sets.every(
              ({ kind, expression }) => kind !== 'set-literal' || !/^[^=]*\\/.test(expression),
            ),
          )
          // helm drops a last item such as `a[0].b=`; we set it to an empty text.
          .filter((sets) => !sets.some(({ expression }) => /\]\.\w+=$/.test(expression)));
        for (const sets of group(usable, file)) {
          const ours = evaluate(sets, file);
          const args = sets.flatMap((set) => [`--${set.kind}`, set.expression]);
          const theirs = await helm.template('', ['-f', values, ...args]);
          const json = theirs.ok ? sorted(theirs.values) : 'refused';
          if (ours.json !== json) differences.push({ helm: helm.major, sets, ours, theirs });
        }
      }),
    );
    expect(differences).toEqual([]);
  });
});

/** JSON with sorted keys; Go prints -0 as such. */
function sorted(value: unknown): string {
  return JSON.stringify(value, (_, node: unknown) => {
    if (typeof node === 'object' && node !== null && !Array.isArray(node))
      return Object.fromEntries(Object.entries(node).sort(([a], [b]) => (a < b ? -1 : 1)));
    return Object.is(node, -0) ? 0 : node;
  });
}
