import * as z from 'zod/mini';
import { type ServerName, serverNames, servers, urlKey } from '../../base/backends.ts';
import { bundledLoginNote, xervFeatures } from '../../base/xerv-features.ts';
import { section, setting, value } from './documented.ts';
import { object, optionalImage, optionalName, secretKey, whole } from './formats.ts';

export const backends = ['memory', 'raft', ...serverNames] as const;

/** The server's address: a URL, a Secret that holds one, or the bundled server. */
const addressOf = (name: ServerName) => ({
  url: value(
    z.string(),
    '',
    `One ${servers[name].product} connection URL (${Object.keys(servers[name].schemes).join('://, ')}://).${name === 'redis' ? ' Use a Redis without cluster mode.' : ''} A URL with a password is put into a Secret of the release.`,
    servers[name].example,
  ),
  existingSecret: value(
    optionalName,
    '',
    `Name of a Secret in the release's namespace that holds the ${servers[name].product} URL; replaces url. Use it if the URL has a password.`,
  ),
  existingSecretKey: value(secretKey, urlKey, 'Key of that Secret that holds the URL.'),
  bundled: section(`A ${servers[name].product} for evaluation: one pod without a volume.`, {
    enabled: value(
      z.boolean(),
      false,
      `Run ${servers[name].product} in the release; replaces url and existingSecret.${bundledLoginNote(name)}`,
    ),
    existingSecret: value(
      optionalName,
      '',
      `Secret with its password under the key password. Empty: RELEASE-bundled-${name}, which the installer creates. With plain helm, create it yourself.`,
    ),
    image: value(
      optionalImage,
      servers[name].image,
      `Its image; must contain sh, cat and ${name}-server.`,
    ),
    resources: setting(
      value(
        object,
        { requests: { cpu: '50m', memory: '64Mi' }, limits: { cpu: '500m', memory: '256Mi' } },
        'Its requests and limits.',
      ),
    ),
  }),
});

export const dispatch = {
  dispatch: section(
    `How work reaches the replicas. ${xervFeatures.sharedQueue.missing} It may ignore all of these settings.`,
    {
      backend: value(
        z.enum(backends),
        'memory',
        'Where the queue is meant to live: memory, raft, redis or nats. With memory, XERV is one process. With raft, it has fixed members, each with a volume. With redis or nats, it is a Deployment that gets the URL of that server. XERV 0.1.0 gives each pod its own queue, whatever the backend.',
      ),
      raft: section('How the members time their elections, if the backend is raft.', {
        electionTimeoutMs: value(
          whole(1),
          1000,
          'Milliseconds without a heartbeat after which a new leader is elected; more than twice the heartbeat interval. Not read by XERV 0.1.0.',
        ),
        heartbeatIntervalMs: value(
          whole(1),
          100,
          "Milliseconds between the leader's heartbeats. Not read by XERV 0.1.0.",
        ),
      }),
      redis: section('Which Redis server to use and how, if the backend is redis.', {
        ...addressOf('redis'),
        useStreams: value(z.boolean(), true, 'Use Redis Streams. Not read by XERV 0.1.0.'),
        poolSize: value(
          whole(1),
          10,
          'Connections that each replica keeps open. Not read by XERV 0.1.0.',
        ),
        consumerGroup: value(
          z.string().check(z.minLength(1)),
          'xerv-workers',
          'Consumer group that the replicas share. Not read by XERV 0.1.0.',
        ),
      }),
      nats: section('Which NATS server to use and how, if the backend is nats.', {
        ...addressOf('nats'),
        useJetstream: value(z.boolean(), true, 'Use JetStream. Not read by XERV 0.1.0.'),
        streamName: value(
          z.string().check(z.minLength(1)),
          'XERV_TRACES',
          'JetStream stream that holds the work. Not read by XERV 0.1.0.',
        ),
      }),
    },
  ),
};
