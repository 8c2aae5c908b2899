import { pipelineKey } from '../pipeline.ts';
import { section, value } from './documented.ts';
import { optionalName, port, secretKey, textMatching, whole } from './formats.ts';

export const serverSettings = {
  server: section('Where the server listens.', {
    host: value(
      textMatching(
        /^[0-9a-fA-F.:]+$/,
        'Write an IP address without brackets or a port, such as 0.0.0.0 or "::".',
      ),
      '0.0.0.0',
      'Address to listen on. With IPv6 or dual-stack pods, use "::" (both families).',
    ),
    apiPort: value(port, 8080, 'HTTP API port, of the container and of the Service.'),
    grpcPort: value(
      port,
      5000,
      'gRPC port between raft peers. Declared with backend raft only. XERV 0.1.0 does not listen on it.',
    ),
  }),
};

export const pipeline = {
  pipeline: section('A pipeline that every pod loads when it starts.', {
    existingSecret: value(
      optionalName,
      '',
      "Name of a Secret in the release's namespace that holds the definition. Empty: no pipeline.",
    ),
    existingSecretKey: value(
      secretKey,
      pipelineKey,
      'Key of that Secret that holds the definition.',
    ),
  }),
};

export const executor = {
  executor: section('How much a replica runs at once. XERV 0.1.0 may ignore these settings.', {
    maxConcurrentNodes: value(whole(1), 16, 'Max concurrent nodes per workflow run.'),
    maxConcurrentTraces: value(
      whole(1),
      100,
      'Max concurrent workflow runs of a replica. Each takes 16 MiB of the data volume.',
    ),
    nodeTimeoutMs: value(whole(1), 30_000, 'Node execution timeout (milliseconds).'),
  }),
};
