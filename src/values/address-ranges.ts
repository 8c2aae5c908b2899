/** Whether CIDR ranges add up to all of IPv4 or IPv6, as 0.0.0.0/0 does, or its two halves. */
export function admitsEveryone(ranges: readonly string[]): boolean {
  return [false, true].some((isV6) =>
    coversBlock(ranges.filter((range) => range.includes(':') === isV6).flatMap(prefixOf), ''),
  );
}

/** The bits that all addresses of a range begin with. */
function prefixOf(range: string): string | [] {
  const [network = '', length] = range.split('/');
  return Number(length) >= 0 ? bitsOf(network).slice(0, Number(length)) : [];
}

/** Ranges cover a block of addresses if it is one of them, or if they cover both of its halves. */
function coversBlock(prefixes: readonly string[], block: string): boolean {
  if (prefixes.includes(block)) return true;
  const inside = prefixes.filter((prefix) => prefix.startsWith(block));
  return inside.length > 0 && coversBlock(inside, `${block}0`) && coversBlock(inside, `${block}1`);
}

/** Whether a CIDR range holds an address. */
export function contains(range: string, address: string): boolean {
  const [network = '', prefix] = range.split('/');
  const [start, bits] = [bitsOf(network), bitsOf(address)];
  return start.length === bits.length && bits.startsWith(start.slice(0, Number(prefix ?? 128)));
}

/** Whether a CIDR range holds all of another one. */
export function containsRange(outer: string, inner: string): boolean {
  const [network = '', length] = inner.split('/');
  return Number(length) >= Number(outer.split('/')[1]) && contains(outer, network);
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
