/**
 * A fault of the test machinery, in the words of its source. A test that runs out of time or gets a
 * wrong result names no cause: that is also how a bug in the program shows.
 */
type Causes = Readonly<Record<string, RegExp>>;

const ofAnyCluster: Causes = {
  'a new role is not enforced yet': /is forbidden: User .* cannot \w+ resource/,
  'a new quota is not enforced yet': /status unknown for quota/,
  'a new namespace has no service account yet': /serviceaccount \S*default\S* not found/,
  'a controller wrote the same object': /the object has been modified/,
  'the control plane stalled':
    /etcdserver: |context deadline exceeded|TLS handshake timeout|no answer within/,
};

const ofRealNodes: Causes = {
  ...ofAnyCluster,
  'containers started too slowly for kubectl wait': /timed out waiting for the condition/,
  'a Service or a tunnel does not reach the new pod yet':
    /[Cc]onnection (refused|reset)|Could(n't| not) connect|no endpoints available|error dialing backend/,
  'the container runtime lost a container':
    /FailedCreatePodSandBox|unable to retrieve container logs|container not found/,
};

const causes = { cluster: ofAnyCluster, nodes: ofRealNodes };

/** A project's options for one more try in CI, after a known cause. At a desk each failure shows at once. */
export function retryOn(kind: keyof typeof causes) {
  const sources = Object.values(causes[kind]).map(({ source }) => source);
  return {
    // In a config file, vitest takes only a pattern, and matches it against the error's message.
    retry: { count: process.env.CI === 'true' ? 1 : 0, condition: new RegExp(sources.join('|')) },
    // The cause is often in a command's output, which the message would cut off.
    chaiConfig: { truncateThreshold: 0 },
  };
}

export const causeOf = (message: string): string | undefined =>
  Object.entries(ofRealNodes).find(([, sign]) => sign.test(message))?.[0];
