import { createApi } from '../../src/cluster/api/api.ts';

const isCollection = (path: string) =>
  path.replace(/^\/(?:api|apis\/[^/]+)\/[^/]+\/|\?.*/g, '').split('/').length % 2 === 1;

/** The API of a cluster without objects. */
export const emptyApi = createApi(
  {
    send: async ({ path }) => ({
      answered: true,
      answer: {
        contentType: 'application/json',
        ...(isCollection(path)
          ? { status: 200, body: '{"items":[]}' }
          : { status: 404, body: '{"kind":"Status","reason":"NotFound","message":"not found"}' }),
      },
    }),
    close: async () => {},
  },
  1_000,
);
