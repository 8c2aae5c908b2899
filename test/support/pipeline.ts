import { kubectl, type SharedCluster } from './cluster.ts';

export const pipeline = `name: hello
version: "1.0"
triggers: [{id: by_hand, type: manual}]
nodes: {greet: {type: "std::log", config: {message: Hello}}}
edges: [{from: by_hand, to: greet}]
`;

/**
 * Deploys a pipeline through the API server's proxy.
 * @param address such as `pods/xerv-0:8080`
 */
export async function deployPipeline(
  cluster: SharedCluster,
  namespace: string,
  address: string,
  name = 'hello',
): Promise<void> {
  const path = `/api/v1/namespaces/${namespace}/${address}/proxy/api/v1/pipelines`;
  const posted = await kubectl(cluster, ['create', '--raw', path, '-f', '-'], {
    input: pipeline.replace('hello', name),
  });
  if (posted.code !== 0) throw new Error(posted.stderr);
}
