import { printPath } from '../../values/path.ts';
import { isSmaller, parseQuantity } from '../../values/quantity.ts';
import { redact } from '../../values/redact.ts';
import { getNode, isList, isTree, leaves, type Path, type Tree } from '../../values/tree.ts';
import type { ApiFailure } from '../api/api-result.ts';
import type { ManifestObject } from '../objects/manifest.ts';
import { readRefusal } from './refusal.ts';

/** A field that the API server refuses, and its words about it. */
export interface RefusedField {
  readonly field: Path;
  readonly said: string;
  readonly isUnknown?: boolean;
  /** Set if the field is a request above its limit. */
  readonly exceeded?: ExceededLimit;
}

/** The amounts of one resource, as the object has them. */
export interface ExceededLimit {
  readonly request: string;
  readonly limit: string;
}

/** Finds the fields that a refusal is about, in the object that was sent. */
export function refusedFields(
  { message, causes }: Pick<ApiFailure, 'message'> & { readonly causes?: ApiFailure['causes'] },
  object: Tree,
): RefusedField[] {
  if (causes) {
    const requests = requestsAboveLimit(
      object,
      causes.map(({ message }) => message),
    );
    const fields = causes
      .filter(({ message }) => !requests.some(({ field }) => wordsOnLimit(message, field)))
      .map(({ field = '', message }) => ({
        field: withKey(object, withIndex(object, locate(object, field), message), message),
        said: `${field}: ${message}`,
      }));
    return [...requests, ...fields.filter((one) => !mountsRefusedVolume(object, one, fields))];
  }
  // An object that cannot be decoded gets no causes. Apply and create word this differently.
  const undecoded = [
    ...message.matchAll(/(?<=^ +|\): )(\.(?:[^\s[]|\[.*?\])+): (.*)/gm),
    ...message.matchAll(/unknown field "([^"]+)"/g),
  ].map(([said, field = '', why]) => ({
    field: locate(object, field),
    said,
    isUnknown: why === undefined || why === 'field not declared in schema',
  }));
  if (undecoded.length > 0) return undecoded;
  return unnamedFields(message, object).map((field) => ({ field, said: message }));
}

/** Finds the fields that helm's error calls invalid, in the objects that helm has sent. */
export function findQuotedFields(
  error: string,
  objects: readonly ManifestObject[],
): { readonly object: ManifestObject; readonly field: Path }[] {
  return error.split(/(?<![\w.-])(?=[\w.-]+ "[^"]*" is invalid: )/).flatMap((part) => {
    const [, kind, name] = /^(\w+)[\w.-]* "([^"]*)" is invalid: /.exec(part) ?? [];
    const object = objects.find((one) => one.kind === kind && one.metadata.name === name);
    if (!object) return [];
    return [...part.matchAll(/\b((?:spec|metadata)\.\S+): Invalid value: (.*?): /g)].flatMap(
      ([, text = '', quoted]) => {
        const field = locate(object as Tree, text);
        // The API server merges the live lists with ours, so its index counts only if the content matches.
        const hasIndex = field.some((step) => typeof step === 'number');
        return hasIndex && JSON.stringify(getNode(object, field)) !== quoted
          ? []
          : [{ object, field }];
      },
    );
  });
}

/**
 * Finds the requests that Kubernetes calls too high. It searches the object, because the messages
 * come in random order, quote `1.5` as `1500m`, and count the containers that a webhook has added.
 */
function requestsAboveLimit(object: Tree, messages: readonly string[]): RefusedField[] {
  return [...leaves(object)].flatMap(({ path, node }) => {
    if (path.at(-2) !== 'requests') return [];
    const request = String(node);
    const limit = String(getNode(object, path.with(-2, 'limits')));
    const [words] = messages.flatMap((message) => wordsOnLimit(message, path) ?? []);
    if (!words || !isSmaller(limit, request)) return [];
    return [{ field: path, said: `${printPath(path)}: ${words}`, exceeded: { request, limit } }];
  });
}

/** Returns what a message says about the limit of a request's resource, if anything. */
function wordsOnLimit(message: string, request: Path): string | undefined {
  const [words, resource] = /must be (?:less than or )?equal to (\S+) limit/.exec(message) ?? [];
  return resource === request.at(-1) ? words : undefined;
}

/** Kubernetes forgets an invalid volume, and then also refuses every mount of it. */
function mountsRefusedVolume(
  object: Tree,
  mount: RefusedField,
  all: readonly RefusedField[],
): boolean {
  if (!/volumeMounts\[\d+\]\.name: Not found/.test(mount.said)) return false;
  return all.some(({ field }) => {
    const at = field.indexOf('volumes');
    return (
      at !== -1 &&
      getNode(object, [...field.slice(0, at + 2), 'name']) === getNode(object, mount.field)
    );
  });
}

/** Finds the fields for the messages that name none. */
function unnamedFields(message: string, object: Tree): Path[] {
  const { reason, names: [kind = ''] = [] } = readRefusal(message) ?? {};
  if (reason === 'account-missing') return [['spec', 'serviceAccountName']];
  if (reason === 'quota-scope' && kind === 'PriorityClass') return [['spec', 'priorityClassName']];
  if (reason === 'class-missing')
    return [['spec', `${kind.charAt(0).toLowerCase()}${kind.slice(1)}Name`]];
  if (!/quantities must match|unable to parse quantity/.test(message)) return [];
  return [...leaves(object)]
    .filter(({ path }) => /\.(?:resources\.(?:limits|requests)\.|sizeLimit$)/.test(printPath(path)))
    .filter(({ node }) => typeof node === 'string' && Number.isNaN(parseQuantity(node)))
    .map(({ path }) => path);
}

/**
 * Turns a field into a path. Kubernetes writes `ports[0]`, `limits[nvidia.com/gpu]`, and
 * `ports[containerPort=80,protocol="TCP"]`.
 */
function locate(object: Tree, field: string): Path {
  const path: (string | number)[] = [];
  // Kubernetes leaves out `metadata` for a pod template.
  const whole = field
    .replace(/^spec\.template\.(?=labels|annotations)/, '$&metadata.')
    // It gives a few fields their names in Go, such as `spec.LoadBalancerSourceRanges`.
    .replace(/^spec\.[A-Z](?=[a-z])/, (start) => start.toLowerCase());
  for (const [, inBrackets, key = ''] of whole.matchAll(/\[((?:"[^"]*"|[^\]])*)\]|([^.[]+)/g)) {
    const node = getNode(object, path);
    if (inBrackets === undefined || !isList(node)) path.push(inBrackets ?? key);
    else path.push(/^\d+$/.test(inBrackets) ? Number(inBrackets) : indexIn(node, inBrackets));
  }
  // It validates a StatefulSet's volumes after those of its claim templates.
  const claims = getNode(object, ['spec', 'volumeClaimTemplates']);
  const isShifted = isList(claims) && field.startsWith('spec.template.spec.volumes[');
  return isShifted ? path.with(4, Number(path[4]) - claims.length) : path;
}

/** A key that the item lacks has its default in the message, as `protocol` does. */
function indexIn(items: readonly unknown[], keys: string): number {
  const wanted = [...keys.matchAll(/(\w+)=(?:"([^"]*)"|([^,]*))/g)];
  return items.findIndex((item) =>
    wanted.every(([, key = '', text, other]) => {
      const given = getNode(item, [key]);
      if (given === undefined) return key === 'protocol';
      // The message masks a name that is also a password, as `postgres` often is.
      return [String(given), redact(String(given))].includes(text ?? other ?? '');
    }),
  );
}

/** Kubernetes names no item in `volumeMounts.subPath`. If none has the quoted text, the list counts. */
function withIndex(object: Tree, field: Path, message: string): Path {
  const [list, key] = [field.slice(0, -1), field.at(-1)];
  const items = getNode(object, list);
  if (!isList(items) || typeof key !== 'string') return field;
  const index = items.findIndex((item) =>
    message.includes(`value: ${JSON.stringify(getNode(item, [key]))}`),
  );
  return index === -1 ? list : [...list, index, key];
}

/** For a map such as the labels, Kubernetes quotes the wrong key or its value instead of naming it. */
function withKey(object: Tree, field: Path, message: string): Path {
  const [, quoted] = /^Invalid value: "([^"]*)"/.exec(message) ?? [];
  const map = getNode(object, field);
  const entries = Object.entries(isTree(map) ? map : {});
  const [entry, other] = entries.filter((one) => quoted !== undefined && one.includes(quoted));
  return entry && !other ? [...field, entry[0]] : field;
}
