import { expect, test } from 'vitest';
import { changedKeys, isSamePipeline } from '../../../../src/release/pipelines/definition.ts';
import { describePipelineChange } from '../../../../src/release/pipelines/own.ts';
import { placePipelines } from '../../../../src/release/pipelines/place.ts';

const file = `# Greets.
name: hello
version: 2.0
owner: team-a
triggers: [{id: by_hand, type: manual}]
nodes: {greet: {type: "std::log", config: {message: Hello}, retry: {max_attempts: 5}}}
`;

/** The file with the defaults that XERV adds. */
const returned = `name: hello
version: '2.0'
description: null
triggers: [{id: by_hand, type: manual, params: null, enabled: true, description: null}]
nodes:
  greet:
    type: std::log
    config: {message: Hello}
    description: null
    enabled: true
    retry: {max_attempts: 5, initial_delay_ms: 1000, max_delay_ms: 30000, backoff_multiplier: 2.0, jitter: true}
    timeout_ms: null
    labels: {}
edges: []
settings: {max_concurrent_executions: 100, execution_timeout_ms: 60000, debug: false, env: {}}
`;

test('defaults, comments and unknown keys do not count as a change', () => {
  expect(isSamePipeline({ definition: returned }, file)).toBe(true);
});

test.for([
  ['Hello}', 'Bye}'],
  ['Hello}', 'Hello, enabled: true}'],
  ['executions: 100', 'executions: 10'],
  ["'2.0'", "'2.1'"],
  ['greet:', 'wave:'],
] as const)('an edit from %s to %s counts as a change', ([before, after]) => {
  expect(isSamePipeline({ definition: returned.replace(before, after) }, file)).toBe(false);
});

test('without a definition, the id of either server decides', () => {
  const ids = ['hello@v1', 'hello@v2', 'hello@v3', 'other@v1'];
  expect(ids.filter((pipeline) => isSamePipeline({ pipeline }, file))).toEqual(ids.slice(0, 2));
});

test('the review names pipelines and changed keys, but no value', () => {
  const hello = { secret: 'a', name: 'hello', definition: file };
  const change = (after: typeof hello) => describePipelineChange(hello, after, true);
  const definition = file
    .replace('Hello}', 'hunter2}')
    .replace('nodes: {', 'nodes: {b: {type: x}, ');
  expect(change({ ...hello, secret: 'b', definition })).toBe(
    'hello changes: nodes.b, nodes.greet.config.message',
  );
  expect(change({ ...hello, secret: 'b', name: 'second' })).toBe('hello is replaced by second');
});

test('a pipeline is left out only if no pod is free and none has it', () => {
  const saved = (pod: string, name: string) => ({ pod, definition: `name: ${name}` });
  const first = saved('xerv-0', 'a');
  const copy = saved('xerv-1', 'a');
  const last = saved('xerv-2', 'b');
  const pod = { name: 'xerv-0', holds: [] };
  expect(placePipelines([last, copy, first], [pod])).toEqual({
    placed: [[first, pod]],
    left: [last],
  });
});

test.each([
  ['triggers: daily', ['triggers']],
  ['trigers: []', ['trigers']],
])('a mistake changes only its own key: %s', (line, keys) => {
  const valid = 'name: orders\nnodes:\n  a: { type: std::log }\n';
  expect(changedKeys(valid, valid + line)).toEqual(keys);
});
