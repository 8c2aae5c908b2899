import { describe, expect, it } from 'vitest';
import { questions } from '../../../src/questions/catalogue.ts';
import { answerOf } from '../../../src/questions/describe.ts';
import { addAnswers } from '../../../src/questions/image.ts';
import { contextOf } from '../../support/questions.ts';
import { expectNoSecret } from '../../support/secrets.ts';

const answer = (flag: string, text: string) =>
  questions.find((question) => question.flag === flag)?.write(text);
const values = (flag: string, text: string) => {
  const written = answer(flag, text);
  return written?.ok ? written.values : written?.problem.message;
};

describe('questions', () => {
  it('have unique ids and flags', () => {
    expect(new Set(questions.map(({ id }) => id)).size).toBe(questions.length);
    expect(new Set(questions.map(({ flag }) => flag)).size).toBe(questions.length);
  });

  it.each(questions.filter(({ kind }) => kind !== 'choice').map((one) => [one.id, one] as const))(
    '%s accepts its example',
    (_, { example = '', write }) => {
      expect(example).not.toBe('');
      expect(write(example)).toMatchObject({ ok: true });
    },
  );

  it.each([
    [
      'ghcr.io/ml-rust/xerv:0.1.0',
      { repository: 'ghcr.io/ml-rust/xerv', tag: '0.1.0', digest: '' },
    ],
    ['localhost:5000/xerv', { repository: 'localhost:5000/xerv', tag: '', digest: '' }],
    ['xerv:5000', { repository: 'xerv', tag: '5000', digest: '' }],
    [
      `xerv@sha256:${'a'.repeat(64)}`,
      { repository: 'xerv', tag: '', digest: `sha256:${'a'.repeat(64)}` },
    ],
  ])('reads the image %s', (text, image) => {
    expect(values('image', text)).toEqual({ image });
  });

  it.each(['0.1.2', 'v0.2', '0.10', '2', '0.1.2-crash-loop'])('takes %s as a tag', (tag) => {
    for (const flag of ['image', 'xerv-version'])
      expect(values(flag, tag)).toEqual({ image: { tag, digest: '' } });
  });

  it.each(['xerv', '3scale', '10.0.0.1:5000/xerv'])('takes %s as a repository', (repository) => {
    expect(values('image', repository)).toEqual({ image: { repository, tag: '', digest: '' } });
  });

  it.each(['', 'a/b', 'xerv:1', '-1'])('refuses the version "%s"', (text) => {
    expect(answer('xerv-version', text)).toMatchObject({ ok: false });
  });

  it('keeps the last version, and the repository of an earlier answer', () => {
    const both = { image: 'localhost:5000/xerv', 'xerv-version': '0.2' };
    expect(addAnswers({ image: 'localhost:5000/xerv:1' }, { image: '0.2' })).toEqual(both);
    expect(addAnswers({ image: '0.1' }, { 'xerv-version': '0.2' })).toEqual({
      'xerv-version': '0.2',
    });
    expect(addAnswers(both, { image: 'xerv:3' })).toEqual({ image: 'xerv:3' });
    expect(addAnswers(both, { replicas: '3' })).toEqual({ ...both, replicas: '3' });
  });

  it.each(['', ':1', 'a b', 'xerv:', 'xerv@sha256:short', 'xerv@a@b'])(
    'refuses the image "%s"',
    (text) => {
      expect(answer('image', text)).toMatchObject({ ok: false });
    },
  );

  it('reports an invalid answer', () => {
    const question = questions.find(({ id }) => id === 'image-pull-secret');
    expect(question && answerOf(question, contextOf({}).values)).toBe('none');
  });

  it('a Secret replaces a URL, and vice versa', () => {
    expect(values('redis-secret', 'credentials/address')).toEqual({
      dispatch: { redis: { existingSecret: 'credentials', url: '', existingSecretKey: 'address' } },
    });
    expect(values('redis-url', 'redis://r:6379')).toEqual({
      dispatch: { redis: { url: 'redis://r:6379', existingSecret: '' } },
    });
  });

  it.each(['-1', '2.5', 'many', ''])('refuses %s replicas', (text) => {
    expect(answer('replicas', text)).toMatchObject({ ok: false });
  });

  it.each([
    ['one node', 1, undefined],
    ['three nodes', 3, '3'],
    ['no nodes yet', 0, '3'],
  ])('suggests as many raft members as fit on %s', (_, total, expected) => {
    const nodes = { total, seen: [], complete: true };
    const context = contextOf({ dispatch: { backend: 'raft' } }, { nodes });
    expect(questions.find(({ id }) => id === 'replicas')?.suggest?.(context)).toBe(expected);
  });

  it.each(['0Gi', '10GB', 'large'])('refuses the size %s', (text) => {
    expect(answer('storage-size', text)).toMatchObject({ ok: false });
  });

  it.each([
    ['storage-size', '100', '100 bytes', '100Gi'],
    ['persistence-size', '100k', '100000 bytes', '100Gi'],
    ['memory', '256Mi:512', '512 bytes', '256Mi:512Mi'],
    ['memory', '4', '4 bytes', '4Gi'],
    ['memory', '256Mi:700m', '0.7 bytes, because m means thousandths', '256Mi:700Mi'],
    ['memory', '32m', '0.032 bytes, because m means thousandths', '32Mi'],
    ['storage-size', '500m', '0.5 bytes, because m means thousandths', '500Mi'],
    ['cpu', '500', '500 CPUs', '500m'],
    ['memory', '2:6Gi', '2 bytes', '2Gi:6Gi'],
  ])('%s: refuses %s and names the unit', (id, text, says, meant) => {
    expect(answer(id, text)).toEqual({
      ok: false,
      problem: { message: `That is ${says}`, next: `Write the unit, such as ${meant}` },
    });
  });

  it.each([
    ['memory', '2GB', '2Gi'],
    ['memory', '512mb:1.5 GiB', '512Mi:1.5Gi'],
    ['memory', '1G:2g', '1G:2Gi'],
    ['storage-size', '1TB', '1Ti'],
    ['persistence-size', '10 Gi', '10Gi'],
  ])('%s: refuses %s and proposes %s', (id, text, meant) => {
    const problem = { message: 'Kubernetes spells that unit differently', next: `Write ${meant}` };
    expect(answer(id, text)).toEqual({ ok: false, problem });
    expect(answer(id, meant)).toMatchObject({ ok: true });
  });

  it.each([
    ['cpu', '2GB'],
    ['memory', '2GB:much'],
    ['memory', '0GB'],
    ['storage-size', '0GB'],
  ])('%s: proposes no other unit for %s', (id, text) => {
    expect(answer(id, text)).toMatchObject({
      problem: { message: expect.stringMatching(/is not a/) },
    });
  });

  // The typed answer may be a misplaced password.
  it.each(
    questions.filter(({ kind }) => kind !== 'choice').map(({ id, write }) => ({ id, write })),
  )('$id does not repeat what it refuses', ({ write }) => {
    for (const text of [
      'Tr0ub4dor&3 !',
      'nats://u:Tr0ub4dor&3@',
      'a=b,Tr0ub4dor&3 !',
      '-Tr0ub4dor',
    ]) {
      const written = write(text);
      if (!written.ok) expectNoSecret(written.problem, 'Tr0ub4dor');
    }
  });
});
