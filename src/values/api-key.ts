import { getNode, type Path } from './tree.ts';

/** The key of the API key in its Secret, unless the values name another. */
export const defaultApiKeyKey = 'api-key';

/** The proxy refuses to start with a shorter key: charts/xerv/files/auth-start.sh. */
export const minApiKeyLength = 16;

export const apiKeyPath = (...keys: Path): Path => ['auth', ...keys];

export const isApiKeyEnabled = (values: unknown): boolean =>
  getNode(values, apiKeyPath('enabled')) === true;

export const apiKeySecretName = (release: string): string => `${release}-api-key`;

export interface ApiKeySecret {
  readonly name: string;
  readonly key: string;
  /** Whether this program generates the Secret, because the values name none. */
  readonly isGenerated: boolean;
}

/** Returns the Secret from which the pods read the API key, or undefined if no key is required. */
export function apiKeySecretIn(values: unknown, release: string): ApiKeySecret | undefined {
  if (!isApiKeyEnabled(values)) return undefined;
  const existingSecret = getNode(values, apiKeyPath('existingSecret'));
  return {
    name: String(existingSecret || apiKeySecretName(release)),
    key: String(getNode(values, apiKeyPath('existingSecretKey')) || defaultApiKeyKey),
    isGenerated: !existingSecret,
  };
}

/** The key that callers send. The proxy ignores white space around it, such as a file's last line break. */
export const trimApiKey = (stored: string): string => stored.replace(/^[\t-\r ]+|[\t-\r ]+$/g, '');

/** Says why the proxy would refuse to start with a stored key, as the end of a sentence. */
export function findApiKeyFault(stored: string): string | undefined {
  const key = trimApiKey(stored);
  if (key === '') return 'is empty';
  if (/[^!-~]/.test(key)) return 'has a space, a line break or a character outside ASCII';
  return key.length < minApiKeyLength ? `has fewer than ${minApiKeyLength} characters` : undefined;
}
