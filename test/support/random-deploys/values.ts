// How each edition of a setting looks in a file, on the command line and in the release.

import { Document } from 'yaml';
import type { Editions, Setting } from './model.ts';

const password = 'swordfish4deploys';
const keyStart = '9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f0';

/** Every edition of a secret begins with one of these. */
export const secrets = [password, keyStart];

/** The key has the form that `openssl rand -hex 32` gives. */
const keyOf = (edition: number) => keyStart + edition.toString(16).padStart(4, '0');

const tagOf = (edition: number) => (edition < 0 ? `0.1.${-edition}-unpullable` : `0.1.${edition}`);

const urlOf = (edition: number) => `redis://:${password}-${edition}@10.0.0.9:6379`;

interface Form {
  /** Matches the setting's names in a comparison. */
  readonly name: RegExp;
  readonly path: readonly string[];
  /** Undefined leaves the value out. */
  readonly value: (edition: number) => unknown;
  readonly flag: (edition: number) => string;
}

/** A log only names these, and an update needs a tick to give them to Git. */
export const freeText: readonly Setting[] = ['list', 'key'];

export const forms: Readonly<Record<Setting, Form>> = {
  tag: {
    name: /^image\.tag$/,
    path: ['image', 'tag'],
    value: tagOf,
    flag: (edition) => `--set image.tag=${tagOf(edition)}`,
  },
  memory: {
    name: /^resources\.limits\.memory$/,
    path: ['resources', 'limits', 'memory'],
    value: (edition) => `${1100 + edition}Mi`,
    flag: (edition) => `--set resources.limits.memory=${1100 + edition}Mi`,
  },
  list: {
    name: /^tolerations\b/,
    path: ['tolerations'],
    value: (edition) => (edition ? [{ key: `pool-${edition}`, operator: 'Exists' }] : undefined),
    flag: (edition) => `--set tolerations[0].key=pool-${edition},tolerations[0].operator=Exists`,
  },
  url: {
    name: /^dispatch\.redis\.url$/,
    path: ['dispatch', 'redis', 'existingSecret'],
    value: urlOf,
    flag: (edition) => `XERV_DEPLOY_REDIS_URL=${urlOf(edition)}`,
  },
  key: {
    name: /^extraEnv\b/,
    path: ['extraEnv'],
    value: (edition) => [{ name: 'WEBHOOK_HMAC', value: keyOf(edition) }],
    flag: (edition) => `--set extraEnv[0].name=WEBHOOK_HMAC,extraEnv[0].value=${keyOf(edition)}`,
  },
};

/** The values that no step changes. */
export const fixedValues = { dispatch: { backend: 'redis' }, podLabels: { team: 'shop' } };

/**
 * Returns the values of a release. The URL stands in the place of its Secret's random name.
 * @param first the values of the first deploy
 */
export function valuesOf(
  editions: Editions,
  settings: readonly Setting[],
  first: unknown,
): unknown {
  const values = new Document(first);
  for (const setting of settings) setIn(values, setting, editions[setting]);
  return values.toJS();
}

export function setIn(document: Document, setting: Setting, edition: number): void {
  const { path, value } = forms[setting];
  if (value(edition) === undefined) document.deleteIn(path);
  else document.setIn(path, value(edition));
}
