/** Names of variables and values that suggest a secret. */
const secretName =
  /(?:password|passwd|passphrase|token|api[_-]?key|access[_-]?key|private[_-]?key|secret[_-]?access[_-]?key|credentials?)$|(?:^|_)SECRET(?:$|_)/i;

/** Whether a key or an environment variable has a name that suggests a secret. */
export function isSecretName(name: string): boolean {
  return secretName.test(name) && !/^existing/i.test(name);
}
