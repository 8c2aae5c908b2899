/** Whether CIDR ranges add up to all of IPv4 or IPv6, as 0.0.0.0/0 does, or its two halves. */
export function admitsEveryone(ranges: readonly string[]): boolean {
  const shareOf = (isV6: boolean) =>
    ranges
      .filter((range) => range.includes(':') === isV6)
      .reduce((sum, range) => sum + (2 ** -Number(range.split('/')[1]) || 0), 0);
  return shareOf(false) >= 1 || shareOf(true) >= 1;
}

/** Whether a CIDR range holds an address. */
export function contains(range: string, address: string): boolean {
  const [network = '', prefix] = range.split('/');
  const [start, bits] = [bitsOf(network), bitsOf(address)];
  return start.length === bits.length && bits.startsWith(start.slice(0, Number(prefix ?? 128)));
}

function bitsOf(address: string): string {
  const binary = (parts: readonly string[], radix: number, width: number) =>
    parts
      .map((part) =>
        Number.parseInt(part || '0', radix)
          .toString(2)
          .padStart(width, '0'),
      )
      .join('');
  if (!address.includes(':')) return binary(address.split('.'), 10, 8);
  const [head = '', tail = ''] = address.split('::').map((half) => binary(half.split(':'), 16, 16));
  return head.padEnd(128 - tail.length, '0') + tail;
}
