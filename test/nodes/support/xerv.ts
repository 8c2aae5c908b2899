import { randomBytes } from 'node:crypto';
import type { TestContext } from 'vitest';
import { kubectl, type SharedCluster } from '../../support/cluster.ts';
import { openWorkplace, type Workplace } from '../../support/on-cluster.ts';

/**
 * The built program on a new namespace, whose pods end with the test. To save time, its `install`
 * turns off the pause after each new pod, unless the test asks for `pauses`. It also does without the
 * API key and HAProxy's image, until a command mentions the key, or if the test asks for `defaultKey`.
 */
export async function openPlace(
  cluster: SharedCluster,
  { onTestFinished }: Pick<TestContext, 'onTestFinished'>,
  { pauses = false, defaultKey = false } = {},
): Promise<Workplace> {
  const namespace = `test-${randomBytes(4).toString('hex')}`;
  onTestFinished(async () => {
    await kubectl(cluster, ['delete', 'namespace', namespace, '--wait=false']);
  });
  const place = await openWorkplace(cluster, namespace, { onFinished: onTestFinished });
  let mayHaveKey = defaultKey;
  const flagsFor = (args: readonly string[]) => {
    mayHaveKey ||= args.some((arg) => /api-key|auth\./.test(arg));
    if (args[0] !== 'install') return [];
    return [
      ...(pauses ? [] : ['--set=minReadySeconds=0']),
      ...(mayHaveKey ? [] : ['--no-require-api-key']),
    ];
  };
  return { ...place, run: (args, options) => place.run([...args, ...flagsFor(args)], options) };
}

const pipeline = `name: hello
version: "1.0"
triggers: [{id: by_hand, type: manual}]
nodes: {greet: {type: "std::log", config: {message: Hello}}}
edges: [{from: by_hand, to: greet}]
`;

/** Deploys a pipeline from within a pod, through the Service. Returns XERV's answer. */
export async function postPipeline({ kubectl }: Pick<Workplace, 'kubectl'>): Promise<string> {
  const url = 'http://xerv:8080/api/v1/pipelines';
  const { stdout, stderr } = await kubectl(
    ...['exec', 'service/xerv', '--container=xerv', '--'],
    ...['curl', '--silent', '--show-error', '--data-binary', pipeline, url],
  );
  return stdout || stderr;
}
