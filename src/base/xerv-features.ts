import type { ServerName } from './backends.ts';
import { bundledServerVersion } from './bundled-chart.ts';
import { joinWithAnd } from './text.ts';
import { isInRange } from './versions.ts';

interface Image {
  readonly tag: string | number;
}

interface Feature {
  /** The XERV versions that have it, as a range such as `>=0.2`; absent while there are none. */
  readonly versions?: string;
  /** What users read if their version lacks it. */
  readonly missing: string;
  /** What a version with it does, for versions that this program does not know. */
  readonly ability?: string;
}

/**
 * What the XERV server can do. Two servers call themselves 0.1.0, and a tag does not tell them apart:
 * the crate xerv-cli, and the newer repository (github.com/farhan-syah/xerv, published as ml-rust/xerv)
 * up to January 2026. Each text is true of both, or says "may". The comments cite the repository.
 */
export const xervFeatures = {
  /** xerv-executor/src/scheduler/executor.rs always creates MemoryDispatch. */
  sharedQueue: {
    missing: `XERV ${bundledServerVersion} gives each pod its own queue and pipelines, whatever the backend.`,
  },
  /** xerv-cli/src/commands/serve.rs opens no port for Raft, so the pods never meet. */
  raftCluster: {
    missing: `XERV ${bundledServerVersion} forms no Raft cluster yet, so no pod takes over the work or the data of another.`,
  },
  /** xerv-cli/src/commands/serve.rs starts without pipelines and reads none from disk. */
  keptPipelines: {
    missing:
      "Every restart clears the deployed pipelines. Only the release's own pipeline is loaded again.",
  },
  /** The first pipeline locks the write-ahead log, so a second one fails with E601. */
  severalPipelines: {
    missing: `XERV ${bundledServerVersion} holds only one pipeline per pod.`,
  },
  /** xerv-cli/src/commands/serve.rs gives its ListenerPool no trigger, so nothing starts a pipeline. */
  triggers: {
    missing: `XERV ${bundledServerVersion} accepts pipelines, but its server does not run them yet.`,
  },
  /** xerv-cli/src/commands/serve.rs listens on the API port only. */
  metricsPort: {
    ability: 'listen on a port for metrics',
    missing: `XERV ${bundledServerVersion} listens on its API port only.`,
  },
  /** xerv-executor/src/metrics/mod.rs: only tests call init_global_metrics. The crate has no such path. */
  metrics: {
    ability: 'have metrics',
    missing: `XERV ${bundledServerVersion} has no metrics yet. A scrape gets 404 or an empty answer.`,
  },
  /** xerv-cli/src/main.rs never reads OTEL_ENABLED. */
  tracing: {
    ability: 'send traces',
    missing: `XERV ${bundledServerVersion} sends no traces.`,
  },
  /** The crate reads no XERV_* variable, XERV_LOG_FORMAT included. */
  logFormat: {
    missing: `XERV ${bundledServerVersion} may ignore the format and write coloured text.`,
  },
  /** xerv-core/Cargo.toml takes the crate redis without one of its features for TLS. */
  encryptedRedis: {
    ability: 'connect to rediss://',
    missing: `XERV ${bundledServerVersion} cannot connect to rediss://: its Redis client has no TLS support.`,
  },
  /** xerv-core/Cargo.toml takes async-nats without `websockets`, which then sends plain TCP. */
  natsWebSockets: {
    ability: 'connect to NATS over WebSocket',
    missing: `The NATS client of XERV ${bundledServerVersion} has no WebSocket support. It would connect without encryption, even with wss://.`,
  },
  /** xerv-core/src/dispatch/nats.rs sets no credentials, and async-nats takes none from the URL. */
  natsLogin: {
    ability: 'log in to NATS',
    missing: `The NATS client of XERV ${bundledServerVersion} ignores the login in a URL, and would write it to its log.`,
  },
  /** xerv-core/src/dispatch/nats.rs and redis.rs give the whole text to their clients. */
  urlLists: {
    ability: 'read a list of URLs',
    missing: `XERV ${bundledServerVersion} would read the whole list as one URL, and fail to connect.`,
  },
} satisfies Record<string, Feature>;

const withoutDigest = (tag: Image['tag']): string => String(tag).replace(/@.*/, '');

/**
 * Whether the version in the image tag has a feature. An empty tag means the chart's default
 * version.
 */
export function hasFeature(name: keyof typeof xervFeatures, { tag }: Image = { tag: '' }): boolean {
  const { versions }: Feature = xervFeatures[name];
  const version = withoutDigest(tag) || bundledServerVersion;
  return versions !== undefined && isInRange(version, versions) === true;
}

/** The version in the tag, unless it is the one whose limits this program knows. */
export function unknownVersion({ tag }: Image = { tag: '' }): string | undefined {
  const version = withoutDigest(tag);
  return version === '' || isInRange(version, bundledServerVersion) ? undefined : version;
}

/** Says that the version in the image tag lacks a feature, or is not known to have it. */
export function describeMissing(name: keyof typeof xervFeatures, image: Image): string {
  const { missing, ability }: Feature = xervFeatures[name];
  const version = unknownVersion(image);
  return version && ability ? `XERV ${version} is not known to ${ability}.` : missing;
}

/** A sentence to append wherever we offer a bundled server; empty if XERV can log in to it. */
export function bundledLoginNote(server: ServerName): string {
  const canLogIn = server !== 'nats' || hasFeature('natsLogin');
  return canLogIn ? '' : ` XERV ${bundledServerVersion} cannot log in to it.`;
}

/** The limits that everybody should know before an install, the largest first. */
const limits: readonly (readonly [keyof typeof xervFeatures, string])[] = [
  ['triggers', 'does not run pipelines yet'],
  ['keptPipelines', 'loses them on restart'],
  ['sharedQueue', 'shares no work between pods'],
  ['metrics', 'has no metrics'],
  ['tracing', 'sends no traces'],
];

/** One short note on what XERV cannot do; empty once it can do all of it. */
export function limitsNote(values?: {
  readonly image: Image;
  readonly pipeline: { readonly existingSecret: string };
}): string {
  const lacking = limits.filter(
    ([name]) =>
      !hasFeature(name, values?.image) &&
      !(name === 'keptPipelines' && values?.pipeline.existingSecret),
  );
  const [largest, ...others] = lacking.map(([, text]) => text);
  if (largest === undefined) return '';
  const version = unknownVersion(values?.image);
  const newer = version ? ` XERV ${version} may have the same limits.` : '';
  const rest = others.length > 0 ? ` It also ${joinWithAnd(others)}.` : '';
  return `XERV ${bundledServerVersion} ${largest}.${rest}${newer}`;
}
