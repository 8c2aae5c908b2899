/**
 * Image names that the kubelet accepts. The API server accepts any text, but the pod is then stuck
 * with InvalidImageName. The patterns avoid look-around, because helm checks them with Go's RE2.
 * Source: https://pkg.go.dev/github.com/distribution/reference
 */
const word = '[a-z0-9]+((\\.|_|__|-+)[a-z0-9]+)*';
const label = '[a-zA-Z0-9]([-a-zA-Z0-9]*[a-zA-Z0-9])?';
const registry = `(${label}(\\.${label})*|\\[[0-9a-fA-F:]+\\])(:[0-9]{1,5})?`;

/** A repository with its registry, without tag and digest. */
export const repositoryPattern = `(${registry}/)?${word}(/${word})*`;
export const tagPattern = '[a-zA-Z0-9_][-a-zA-Z0-9_.]{0,127}';
export const digestPattern = '(sha256:[a-f0-9]{64}|sha512:[a-f0-9]{128})';
export const imagePattern = `${repositoryPattern}(:${tagPattern})?(@${digestPattern})?`;

/** Maximum length of a repository name, including the registry. */
export const maxRepositoryLength = 255;

const imageName = new RegExp(`^${imagePattern}$`);

/** Whether the text is a valid image name, such as `ghcr.io/ml-rust/xerv:0.1.0`. */
export function isImageName(text: string): boolean {
  const repository = text.replace(/@.*$/s, '').replace(/:[^/]*$/, '');
  return repository.length <= maxRepositoryLength && imageName.test(text);
}

/** XERV's own chart names this image. Nothing shows that it was ever published. */
export const defaultRepository = 'ghcr.io/ml-rust/xerv';

/** The registry's host, if the name has one. */
export function registryOf(image: string): string | undefined {
  return /^([^/]*[.:][^/]*|localhost)\//.exec(image)?.[1];
}

export interface ImageParts {
  readonly repository: string;
  /** The tag and the digest are empty if the name has none. */
  readonly tag: string;
  readonly digest: string;
}

/** Splits `REPOSITORY[:TAG][@DIGEST]`. A colon before the last slash belongs to the registry's port. */
export function splitImage(image: string): ImageParts {
  const [name = '', digest = ''] = image.split('@');
  const colon = name.indexOf(':', name.lastIndexOf('/') + 1);
  return colon === -1
    ? { repository: name, tag: '', digest }
    : { repository: name.slice(0, colon), tag: name.slice(colon + 1), digest };
}

/** The image that the values name, without a mirror. YAML may have made a number of the tag. */
export function joinImage({
  repository,
  tag,
  digest,
}: Omit<ImageParts, 'tag'> & { readonly tag: string | number }): string {
  // The chart also takes a digest in place of the tag.
  if (/^sha(?:256|512):/.test(String(tag))) return `${repository}@${tag}`;
  const fromTag = splitTag(tag);
  const tagged = fromTag.tag === '' ? repository : `${repository}:${fromTag.tag}`;
  const pinned = digest || fromTag.digest;
  return pinned ? `${tagged}@${pinned}` : tagged;
}

/** Splits `TAG[@DIGEST]`, as Renovate writes `image.tag`. */
export function splitTag(value: string | number): Omit<ImageParts, 'repository'> {
  const [tag = '', digest = ''] = String(value).split('@');
  return { tag, digest };
}

/** Returns the version to show for an image: its tag, or else the beginning of its digest. */
export function imageVersion(image: string): string {
  const { tag, digest } = splitImage(image);
  return tag || digest.slice(0, 'sha256:'.length + 12) || 'latest';
}

/** Whether only the name of an image changes. A node pulls by the digest, and ignores the tag beside it. */
export function isRetagged(before = '', after = ''): boolean {
  const [old, next] = [splitImage(before), splitImage(after)];
  return (
    next.digest !== '' && next.digest === old.digest && next.tag !== '' && next.tag !== old.tag
  );
}

export const isTag = (text: string): boolean => new RegExp(`^${tagPattern}$`).test(text);

/**
 * Whether the text is only a version, such as `0.1.2`, `v0.2` or `1.0-rc1`. Such a text is also a
 * valid repository, but users mean a tag.
 */
export const isBareVersion = (text: string): boolean =>
  isTag(text) && /^v?\d+(?:$|\.\d)/.test(text);
