import * as z from 'zod/mini';
import { paths } from '../../cluster/api/paths.ts';
import { text } from '../../cluster/objects/parts.ts';
import { awaitAll, defineRead, unwrapOptional } from '../reads.ts';
import { names } from './common-schemas.ts';

/**
 * The Secrets that the rendered objects need: whether they exist, and their keys. Never a value.
 */
const schema = z.record(
  z.string(),
  z.strictObject({ exists: z.boolean(), type: z.string(), keys: names }),
);

/** Keeps the keys of a map and drops the values while parsing. */
const keysOnly = z._default(
  z.pipe(
    z.nullable(z.record(z.string(), z.unknown())),
    z.transform((map) => Object.keys(map ?? {}).sort()),
  ),
  [],
);

const secretKeys = z.object({ type: text, data: keysOnly });

export const secrets = defineRead({
  name: 'secrets',
  words: 'the Secrets',
  schema,
  async find({ api, subject }) {
    const path = paths.secrets(subject.namespace);
    const entries = await awaitAll(
      subject.secrets.map(async (name) => {
        const found = unwrapOptional(
          await api.get(`${path}/${encodeURIComponent(name)}`, secretKeys),
        );
        return [
          name,
          { exists: found !== undefined, type: found?.type ?? '', keys: found?.data ?? [] },
        ] as const;
      }),
    );
    return Object.fromEntries(entries);
  },
});
