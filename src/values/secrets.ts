import { randomBytes } from 'node:crypto';
import { type ServerName, serverNames, urlKey } from '../base/backends.ts';
import { hasPassword } from '../base/url-credentials.ts';
import { apiKeySecretIn } from './api-key.ts';
import { defaultPasswordSecret, isBundled, passwordKey } from './bundled-server.ts';
import { type Layer, type Layers, type Origin, userValues } from './layers.ts';
import { isPipelineSecret, type Pipeline, pipelineKey } from './pipeline.ts';
import { SecretMaterial } from './secret-material.ts';
import { encodeCredentials } from './server-url.ts';
import { deleteNode, getNode, type Path, type Tree } from './tree.ts';

/** A Secret to create before helm runs. Its content never enters the values or a file. */
export type PendingSecret = GivenSecret | (SecretContent & { readonly backend: 'api-key' });

/** A Secret of a backend or a pipeline. */
export type GivenSecret = SecretContent &
  (
    | { readonly backend: ServerName }
    | { readonly backend: 'pipeline'; readonly pipeline: Pipeline }
  );

interface SecretContent {
  readonly name: string;
  readonly key: string;
  readonly material: SecretMaterial;
  /** Set if this program generated the material: a bundled server's password or the API key. */
  readonly isGenerated?: true;
}

/** A Secret with a fixed name that the chart expects, and whose content this program generates. */
export interface GeneratedSecret {
  readonly backend: ServerName | 'api-key';
  readonly name: string;
  readonly key: string;
}

export function generatedSecrets(values: Tree, release: string): GeneratedSecret[] {
  const password = defaultPasswordSecret(values, release);
  const apiKey = apiKeySecretIn(values, release);
  return [
    ...(password ? [{ ...password, key: passwordKey }] : []),
    ...(apiKey?.isGenerated
      ? [{ backend: 'api-key', name: apiKey.name, key: apiKey.key } as const]
      : []),
  ];
}

/** A password that was moved out of the values, and that the user should know about. */
interface MovedPassword {
  readonly backend: ServerName;
  /**
   * The password's source. If that is the live release, helm's older revisions still contain it.
   */
  readonly origin: Origin;
}

export interface ExtractedSecrets {
  readonly layers: Layers;
  readonly pending: readonly GivenSecret[];
  /**
   * The passwords to report: the effective ones and those of the live release. Overridden passwords
   * of other layers are dropped silently.
   */
  readonly movedPasswords: readonly MovedPassword[];
}

/** Paths of a backend's URL and of the reference to its Secret. */
export function connectionPaths(backend: ServerName): { url: Path; existingSecret: Path } {
  return {
    url: ['dispatch', backend, 'url'],
    existingSecret: ['dispatch', backend, 'existingSecret'],
  };
}

/**
 * Removes every backend URL with a password from every layer. The effective one becomes a pending
 * Secret, and an additional layer refers to it. A Secret that the user names in the same or a later
 * layer takes precedence; then nothing is pending. A layer's pipeline becomes a pending Secret, too.
 *
 * @param layers not changed
 * @param secretName returns the name of the Secret for a backend
 */
export function extractSecrets(
  layers: Layers,
  secretName: (backend: GivenSecret['backend']) => string,
): ExtractedSecrets {
  const urls = serverNames.reduce<ExtractedSecrets>(
    (before, backend) => extractUrl(before, backend, secretName(backend)),
    { layers, pending: [], movedPasswords: [] },
  );
  return extractPipeline(urls, secretName('pipeline'));
}

function extractPipeline(before: ExtractedSecrets, name: string): ExtractedSecrets {
  const pipeline = before.layers.findLast((layer) => layer.pipeline)?.pipeline;
  if (!pipeline) return before;
  const reference: Layer = {
    origin: { kind: 'secret', secret: name },
    values: { pipeline: { existingSecret: name } },
    replaces: [['pipeline']],
  };
  return {
    ...before,
    layers: [...before.layers.filter((layer) => !layer.pipeline), reference],
    pending: [...before.pending, pendingPipeline(pipeline, name)],
  };
}

export function pendingPipeline(pipeline: Pipeline, name: string): GivenSecret {
  return { backend: 'pipeline', pipeline, name, key: pipelineKey, material: pipeline.definition };
}

function extractUrl(before: ExtractedSecrets, backend: ServerName, name: string): ExtractedSecrets {
  const paths = connectionPaths(backend);
  const effective = findEffectiveUrl(before.layers, paths);
  const layersWithPassword = before.layers.filter(({ values }) => {
    const url = getNode(values, paths.url);
    return typeof url === 'string' && hasPassword(url);
  });
  if (layersWithPassword.length === 0) return before;

  const cleaned = before.layers.map(
    (layer): Layer =>
      layersWithPassword.includes(layer)
        ? { ...layer, values: deleteNode(layer.values, paths.url) }
        : layer,
  );
  const toReport = layersWithPassword.filter(
    (layer) => layer === effective?.layer || layer.origin.kind === 'live',
  );
  const movedPasswords = [
    ...before.movedPasswords,
    ...toReport.map(({ origin }) => ({ backend, origin })),
  ];
  if (effective === undefined) return { ...before, layers: cleaned, movedPasswords };

  const key = urlKey;
  // A later address turns the bundled server off, so the added layer must turn it on again.
  const keepBundled = isBundled(userValues(before.layers), backend) && {
    bundled: { enabled: true },
  };
  const reference: Layer = {
    origin: { kind: 'secret', secret: name },
    values: {
      dispatch: {
        [backend]: { url: '', existingSecret: name, existingSecretKey: key, ...keepBundled },
      },
    },
  };
  const material = new SecretMaterial(encodeCredentials(effective.url));
  return {
    layers: [...cleaned, reference],
    pending: [...before.pending, { backend, name, key, material }],
    movedPasswords,
  };
}

function findEffectiveUrl(
  layers: Layers,
  paths: ReturnType<typeof connectionPaths>,
): { layer: Layer; url: string } | undefined {
  const url = getNode(userValues(layers), paths.url);
  if (typeof url !== 'string' || !hasPassword(url)) return undefined;
  const index = layers.findLastIndex((layer) => getNode(layer.values, paths.url) === url);
  const layer = layers[index];
  const isOverridden = layers.slice(index).some((stronger) => {
    const secret = getNode(stronger.values, paths.existingSecret);
    return typeof secret === 'string' && secret !== '';
  });
  return layer === undefined || isOverridden ? undefined : { layer, url: url.trim() };
}

/** Returns a random name, which reveals nothing about the Secret's content. */
export function newSecretName(release: string, backend: string): string {
  return `${release}-${backend}-${randomBytes(4).toString('hex')}`;
}

/** Returns the backend whose URL a Secret holds, if `newSecretName` made its name. */
export function backendOfSecret(name: string): ServerName | undefined {
  return serverNames.find((backend) => new RegExp(`-${backend}-[0-9a-f]{8}$`).test(name));
}

/** Whether a Secret has a name that this program gives to those that it creates. */
export const isOwnSecretName = (name: string, values: Tree, release: string): boolean =>
  backendOfSecret(name) !== undefined ||
  isPipelineSecret(name) ||
  generatedSecrets(values, release).some((secret) => secret.name === name);

/** A Secret for a connection, a pipeline or the API key, which must not be in the values. */
export interface PlannedSecret {
  readonly name: string;
  readonly pending: PendingSecret;
  /** Whether our Secret already exists. It has the same content, unless `isReplaced` is set. */
  readonly exists: boolean;
  /** Set if `--new-api-key` replaces the content of the existing Secret. */
  readonly isReplaced?: true;
}
