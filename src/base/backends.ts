interface Server {
  /** Name in messages. */
  readonly product: string;
  /** Schemes of its URLs, with their default ports. */
  readonly schemes: Readonly<Record<string, number>>;
  /** Schemes that verify a certificate. */
  readonly encrypted: readonly string[];
  readonly example: string;
  /** Whether the URL may contain a token instead of a user name. */
  readonly takesToken: boolean;
  /** The official image, for the bundled server. Its start script needs the shell of Alpine. */
  readonly image: string;
}

/** Backends that need a server. Flags and values use the same names. */
export const serverNames = ['redis', 'nats'] as const;
export type ServerName = (typeof serverNames)[number];

/**
 * Facts about these servers. The chart reads the same ones from the generated
 * charts/xerv/files/servers.json.
 */
export const servers: Readonly<Record<ServerName, Server>> = {
  redis: {
    product: 'Redis',
    schemes: { redis: 6379, rediss: 6379 },
    encrypted: ['rediss'],
    example: 'redis://redis:6379',
    takesToken: false,
    // 7.2 is the last series under the BSD licence.
    image: 'docker.io/library/redis:7.2.17-alpine',
  },
  // https://docs.nats.io/using-nats/developer/connecting/token
  nats: {
    product: 'NATS',
    schemes: { nats: 4222, tls: 4222, ws: 80, wss: 443 },
    encrypted: ['tls', 'wss'],
    example: 'nats://nats:4222',
    takesToken: true,
    image: 'docker.io/library/nats:2.15.3-alpine',
  },
};

/** Default key of the URL in a Secret. */
export const urlKey = 'url';

/** The server that a backend needs; undefined if it needs none. */
export function serverOf(backend: unknown): ServerName | undefined {
  return serverNames.find((name) => name === backend);
}

export function defaultPort(name: ServerName): number {
  return servers[name].schemes[name] ?? 0;
}

/** How many of its members Raft needs. The chart's `_disruption.tpl` computes the same number. */
export const majorityOf = (members: number): number => Math.floor(members / 2) + 1;
