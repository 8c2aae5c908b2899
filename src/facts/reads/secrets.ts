import { X509Certificate } from 'node:crypto';
import * as z from 'zod/mini';
import { parseJson } from '../../base/parse-json.ts';
import { paths } from '../../cluster/api/paths.ts';
import { text } from '../../cluster/objects/parts.ts';
import { awaitAll, defineRead, unwrapOptional } from '../reads.ts';
import { names } from './common-schemas.ts';

/** What a certificate tells every client. */
const certificate = z.strictObject({ hosts: names, expires: z.string() });

/**
 * The Secrets that the rendered objects need: whether they exist, and their keys. Never a value.
 */
const schema = z.record(
  z.string(),
  z.strictObject({
    exists: z.boolean(),
    type: z.string(),
    keys: names,
    /** Set if `tls.crt` holds a certificate. Facts files up to 0.5.0 lack it. */
    certificate: z.optional(certificate),
    /** Set for a pull Secret that holds no login. Facts files up to 0.23.0 lack it. */
    lacksLogin: z.optional(z.literal(true)),
  }),
);

/** Drops the values while parsing. */
const secretSummary = z.pipe(
  z.object({ type: text, data: z.nullish(z.record(z.string(), z.unknown())) }),
  z.transform(({ type, data }) => {
    const certificate = parseCertificate(data?.['tls.crt']);
    return {
      type,
      keys: Object.keys(data ?? {}).sort(),
      ...(certificate && { certificate }),
      ...(lacksLogin(data?.['.dockerconfigjson']) && { lacksLogin: true as const }),
    };
  }),
);

const dockerConfig = z.object({
  auths: z.nullish(z.record(z.string(), z.record(z.string(), z.unknown()))),
  credsStore: text,
  credHelpers: z.nullish(z.record(z.string(), z.unknown())),
});

/**
 * Whether a Docker config names a registry or a credential helper, but holds no login. A node cannot
 * ask the helper. An empty config does not count, because it is a placeholder that someone fills later.
 */
function lacksLogin(base64: unknown): boolean {
  if (typeof base64 !== 'string') return false;
  const config = parseJson(Buffer.from(base64, 'base64').toString(), dockerConfig);
  if (!config) return false;
  const { auths, credsStore, credHelpers } = config;
  const isEmpty = !credsStore && Object.keys({ ...auths, ...credHelpers }).length === 0;
  // The kubelet ignores an identity token, beside which Docker stores no password.
  const logins = Object.values(auths ?? {}).filter(({ identitytoken }) => !identitytoken);
  return !isEmpty && !logins.some((login) => Object.values(login).some(Boolean));
}

/** Reads the first certificate of a chain, which is the server's own. */
function parseCertificate(base64: unknown): z.infer<typeof certificate> | undefined {
  if (typeof base64 !== 'string') return undefined;
  try {
    const {
      subjectAltName = '',
      subject = '',
      validTo,
    } = new X509Certificate(Buffer.from(base64, 'base64'));
    const alternatives = subjectAltName.match(/(?<=(?:^|, )DNS:)[^,]+/g);
    // Some clients still accept the common name of a certificate that has no other names.
    const hosts = alternatives ?? subject.match(/(?<=^CN=).+/gm) ?? [];
    return {
      hosts: hosts.map((host) => host.toLowerCase()),
      expires: new Date(validTo).toISOString(),
    };
  } catch {
    return undefined;
  }
}

export const secrets = defineRead({
  name: 'secrets',
  words: 'the Secrets',
  schema,
  async find({ api, subject }) {
    const path = paths.secrets(subject.namespace);
    const entries = await awaitAll(
      subject.secrets.map(async (name) => {
        const found = unwrapOptional(
          await api.get(`${path}/${encodeURIComponent(name)}`, secretSummary),
        );
        return [
          name,
          {
            ...found,
            exists: found !== undefined,
            type: found?.type ?? '',
            keys: found?.keys ?? [],
          },
        ] as const;
      }),
    );
    return Object.fromEntries(entries);
  },
});
