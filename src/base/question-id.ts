/**
 * The ids of the questions in `questions/`. An id also names the question's flag and variable, and
 * saved sessions store it.
 */
export type QuestionId =
  | 'backend'
  | 'replicas'
  | 'storage-class'
  | 'storage-size'
  | 'persistence'
  | 'persistence-class'
  | 'persistence-size'
  | 'redis-bundled'
  | 'redis-secret'
  | 'redis-url'
  | 'nats-bundled'
  | 'nats-secret'
  | 'nats-url'
  | 'mesh'
  | 'istio-mode'
  | 'istio-revision'
  | 'istio-mtls'
  | 'autoscaling'
  | 'keda-triggers'
  | 'prometheus-address'
  | 'keda-redis-address'
  | 'nats-consumer'
  | 'keda-nats-endpoint'
  | 'min-replicas'
  | 'max-replicas'
  | 'target-cpu'
  | 'vpa'
  | 'metrics'
  | 'service-monitor'
  | 'alerts'
  | 'prometheus-labels'
  | 'dashboards'
  | 'dashboard-namespace'
  | 'log-format'
  | 'log-level'
  | 'tracing-endpoint'
  | 'network-policy'
  | 'api-clients'
  | 'expose'
  | 'ingress-host'
  | 'ingress-class'
  | 'ingress-tls-secret'
  | 'gateway'
  | 'gateway-host'
  | 'require-api-key'
  | 'api-key-secret'
  | 'known-addresses'
  | 'cpu'
  | 'memory'
  | 'image'
  | 'xerv-version'
  | 'image-pull-secret';

/**
 * A record with entries for some questions. The compiler does not check a computed key, or the keys
 * of a spread object, so these need `satisfies`.
 */
export type ByQuestion<T> = { readonly [Id in QuestionId]?: T };

/** The answers to some questions, written as their flags take them. */
export type Answers = ByQuestion<string>;

export type QuestionFlag = `--${QuestionId}`;

export const questionFlag = (id: QuestionId): QuestionFlag => `--${id}`;

/** Like `Object.keys`, but keeps the type of the ids. */
export const idsIn = (record: ByQuestion<unknown>) => Object.keys(record) as QuestionId[];

/** Like `Object.entries`, but keeps the type of the ids. */
export const entriesIn = <T>(record: ByQuestion<T>) => Object.entries(record) as [QuestionId, T][];
