import * as z from 'zod/mini';
import { defineRead, unwrap } from '../reads.ts';
import { labels } from './common-schemas.ts';

/** Labels of every namespace, by name. */
const schema = z.record(z.string(), labels);

export const namespaces = defineRead({
  name: 'namespaces',
  words: 'the namespaces',
  schema,
  async find({ api }) {
    const all = unwrap(await api.listMetadata('/api/v1/namespaces'));
    return Object.fromEntries(all.map(({ name, labels }) => [name, { ...labels }]));
  },
});
