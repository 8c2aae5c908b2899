import { serverNames, servers } from '../../base/backends.ts';
import { ownCommand } from '../../cli/own-command.ts';
import type { ManifestObject } from '../../cluster/objects/manifest.ts';
import { type UsedSecret, usedSecrets } from '../../cluster/objects/secret-references.ts';
import {
  contentCommand,
  createFrom,
  passwordCommand,
  secretCommand,
} from '../../cluster/secret-command.ts';
import { findSecretMaker, isInRelease } from '../../facts/own-objects.ts';
import { type CommandTarget, kubectlCommand } from '../../shell/cluster-commands.ts';
import { apiKeySecretIn } from '../../values/api-key.ts';
import { bundledPath, bundledServerIn, passwordSecretName } from '../../values/bundled-server.ts';
import { onlyFileFor, type Pipeline, pipelineSecretPath } from '../../values/pipeline.ts';
import { connectionPaths, type PendingSecret } from '../../values/secrets.ts';
import { getNode, type Tree } from '../../values/tree.ts';

/** A release that the user or another tool applies, so this program creates none of its Secrets. */
export interface Unapplied {
  readonly target: CommandTarget;
  readonly values: Tree;
  /** The rendered objects; empty if nothing was rendered. */
  readonly objects: readonly ManifestObject[];
  /** The Secrets whose content this command has taken out of the values. */
  readonly pending: readonly PendingSecret[];
  /** Files that may hold the pipeline of a Secret that the values only name. */
  readonly pipelines?: readonly Pipeline[];
}

/** Finds the Secrets that the objects use but do not hold. */
export function findMissingSecrets(release: Unapplied): UsedSecret[] {
  return usedSecrets(release.objects, release.target.namespace).filter(
    (secret) => !isInRelease(release, { ...secret, kind: 'Secret' }),
  );
}

/** Every cluster has these namespaces. */
const builtIn = /^(?:default|kube-(?:system|public|node-lease))$/;

/** Says how to create the namespaces and the Secrets: a sentence for each, with its command below. */
export function describeMissing(release: Unapplied, secrets: readonly UsedSecret[]): string[] {
  const { target } = release;
  const isHeld = isInRelease(release, { kind: 'Namespace', name: target.namespace });
  // A Secret needs its namespace before the manifest is applied.
  const namespaces = new Set([
    ...(isHeld ? [] : [target.namespace]),
    ...secrets.map(({ namespace }) => namespace),
  ]);
  const create = (name: string) =>
    kubectlCommand({ ...target, namespace: '' }, 'create', 'namespace', name);
  return [
    ...[...namespaces].map((name) =>
      builtIn.test(name)
        ? `Namespace ${name}, which every cluster has.`
        : `Namespace ${name}:\n  ${create(name)}`,
    ),
    ...secrets.map((secret) => describeSecret(release, secret)),
  ];
}

function describeSecret(release: Unapplied, secret: UsedSecret): string {
  const { name, namespace, users, isOptional } = secret;
  const usage = `Secret ${name}, ${isOptional ? 'optional ' : ''}for ${users.join(', ')}.`;
  const maker = findSecretMaker(release, secret);
  if (maker) return `${usage} The controller of ${maker.kind}/${maker.metadata.name} creates it.`;
  const known = namespace === release.target.namespace && describeKnown(release, secret);
  if (known) return `Secret ${name}, ${known}`;
  const { text, how } = contentCommand({ ...release.target, namespace }, secret);
  return `${usage} ${how}\n  ${text}`;
}

/** Describes a Secret that holds nothing but the pipeline, a URL, a bundled server's password or the API key. */
function describeKnown(release: Unapplied, { name, keys }: UsedSecret): string | undefined {
  const { target, values } = release;
  const [key] = keys;
  if (key === undefined || keys.length > 1) return undefined;

  if (name === getNode(values, pipelineSecretPath)) {
    const file = findPipelineFile(release, name);
    const source = file ?? `${name}.yaml`;
    const how = file ? '' : ` Put its definition into ${source}.`;
    return `with the pipeline.${how} Restart the pods when it changes.\n  ${createFrom(source, target, { name, key })}`;
  }

  const server = serverNames.find(
    (serverName) => name === getNode(values, connectionPaths(serverName).existingSecret),
  );
  if (server) {
    const { text, how } = secretCommand(target, { name, key });
    return `with the URL of ${servers[server].product}. ${how}\n  ${text}`;
  }

  const how = process.platform === 'win32' ? ' Put a long random text into FILE.' : '';
  const generate = `${how}\n  ${passwordCommand(target, { name, key })}`;
  if (name === apiKeySecretIn(values, target.release)?.name)
    return `with a random API key.${generate}\n  Once XERV runs, read the key: ${ownCommand(target, 'api-key')}`;

  const bundled = bundledServerIn(values);
  if (!bundled) return undefined;
  const passwordSecret =
    getNode(values, bundledPath(bundled, 'existingSecret')) ||
    passwordSecretName(target.release, bundled);
  if (name !== passwordSecret) return undefined;
  return `with a random password for ${servers[bundled].product}.${generate}`;
}

/** Returns the file that the user gave, or else the only file whose pipeline matches the Secret's name. */
function findPipelineFile(
  { target, pending, pipelines = [] }: Unapplied,
  secret: string,
): string | undefined {
  const given = pending.find((candidate) => candidate.backend === 'pipeline')?.pipeline;
  if (given) return given.file === '-' ? undefined : given.file;
  return onlyFileFor(secret, target.release, pipelines);
}
