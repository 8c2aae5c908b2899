/**
 * Image names that the kubelet accepts. The API server accepts any text, but the pod is then stuck
 * with InvalidImageName. No look-around: helm checks these patterns too, with Go's RE2.
 * Source: https://pkg.go.dev/github.com/distribution/reference
 */
const word = '[a-z0-9]+((\\.|_|__|-+)[a-z0-9]+)*';
const label = '[a-zA-Z0-9]([-a-zA-Z0-9]*[a-zA-Z0-9])?';
const registry = `(${label}(\\.${label})*|\\[[0-9a-fA-F:]+\\])(:[0-9]{1,5})?`;

/** Without tag and digest. */
export const repositoryPattern = `(${registry}/)?${word}(/${word})*`;
export const tagPattern = '[a-zA-Z0-9_][-a-zA-Z0-9_.]{0,127}';
export const digestPattern = '(sha256:[a-f0-9]{64}|sha512:[a-f0-9]{128})';
export const imagePattern = `${repositoryPattern}(:${tagPattern})?(@${digestPattern})?`;

/** Maximum length of a repository name, including the registry. */
export const longestRepository = 255;

const whole = new RegExp(`^${imagePattern}$`);

/** Whether the text is a valid image name, such as `ghcr.io/ml-rust/xerv:0.1.0`. */
export function isImageName(text: string): boolean {
  const repository = text.replace(/@.*$/s, '').replace(/:[^/]*$/, '');
  return repository.length <= longestRepository && whole.test(text);
}

/** XERV's own chart names this image. Nothing shows that it was ever published. */
export const defaultRepository = 'ghcr.io/ml-rust/xerv';

/** The registry's host, if the name has one. */
export function registryOf(image: string): string | undefined {
  return /^([^/]*[.:][^/]*|localhost)\//.exec(image)?.[1];
}
