import { expect, test } from 'vitest';
import { parseInvocation } from '../../../src/cli/parse.ts';
import { printed } from '../../support/printed.ts';

const isPreset = (name: string) => ['production-raft', 'redis'].includes(name);
const parse = (line: string) =>
  parseInvocation(line.split(' '), {}, undefined, undefined, isPreset);

test.each([
  ['install production-raft --replicas 3', 'install --preset production-raft --replicas 3 -n xerv'],
  ['upgrade 0.1.1 -n shop', 'upgrade --xerv-version 0.1.1 -n shop'],
  ['upgrade redis 0.1.1', 'upgrade --xerv-version 0.1.1 -n xerv --release redis'],
  ['status --json shop', 'status -o json -n xerv --release shop'],
  ['--json upgrade 0.1.1', 'upgrade --xerv-version 0.1.1 -o json -n xerv'],
])('%s is refused with the command that was meant', (line, meant) => {
  expect(parse(line).problems.map(({ next }) => printed(next ?? ''))).toEqual([
    `Run this instead: create-xerv-deploy ${meant}`,
  ]);
});

test.each(['upgrade redis', 'install redis xerv/xerv'])('%s names a release', (line) => {
  const { flags, problems } = parse(line);
  expect([flags.text('release'), problems]).toEqual(['redis', []]);
});

test.each(['logs --json', 'logs redis', 'install shop', 'upgrade 0.1.1 xerv/xerv --odd'])(
  '%s gets no advice that cannot work',
  (line) => {
    const { problems } = parse(line);
    expect(problems).toHaveLength(1);
    expect(problems[0]?.message).not.toMatch(/-o json|before it/);
  },
);
