/** A Service that an address may refer to. */
export interface ServiceAddress {
  readonly namespace: string;
  readonly name: string;
  /** Undefined if the address has no port. */
  readonly port: number | undefined;
}

/**
 * Finds the Services of this cluster that an address, or a comma-separated list of them, may refer
 * to: `redis`, `redis.data`, `redis.data.svc`, `redis.data.svc.cluster.local`, or one pod
 * (`redis-0.redis.data.svc`). A name with two parts may also be an outside host (`example.com`);
 * only the cluster can tell. IP addresses and longer names are outside.
 *
 * @param address with or without scheme, user, port and path
 * @param namespace where the address is used
 */
export function servicesOf(address: string, namespace: string): ServiceAddress[] {
  return address.split(',').flatMap((part) => {
    const bare = hostOf(part);
    const match = /^([a-z0-9][a-z0-9.-]*?)\.?(?::(\d{1,5}))?$/i.exec(bare);
    const host = match?.[1]?.toLowerCase();
    if (!host || host === 'localhost' || /^[\d.]+$/.test(host)) return [];
    const port = match?.[2] === undefined ? undefined : Number(match[2]);
    const labels = host.split('.');
    const [name = '', namespaceLabel] = labels;
    if (namespaceLabel === undefined) return [{ namespace, name, port }];
    if (labels.length === 2) return [{ namespace: namespaceLabel, name, port }];
    const svcIndex = labels.lastIndexOf('svc');
    const [service, serviceNamespace] = labels.slice(svcIndex - 2, svcIndex);
    return svcIndex >= 2 && service && serviceNamespace
      ? [{ namespace: serviceNamespace, name: service, port }]
      : [];
  });
}

/** An address without scheme, credentials and path. */
export function hostOf(url: string): string {
  return url
    .trim()
    .replace(/^[a-z][\w+.-]*:\/\//i, '')
    .replace(/[/?#].*$/s, '')
    .replace(/^.*@/s, '');
}
