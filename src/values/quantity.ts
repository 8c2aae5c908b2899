/** Suffixes of Kubernetes quantities (k8s.io/apimachinery/pkg/api/resource). */
const factors: Readonly<Record<string, number>> = {
  '': 1,
  n: 1e-9,
  u: 1e-6,
  m: 1e-3,
  k: 1e3,
  M: 1e6,
  G: 1e9,
  T: 1e12,
  P: 1e15,
  E: 1e18,
  Ki: 2 ** 10,
  Mi: 2 ** 20,
  Gi: 2 ** 30,
  Ti: 2 ** 40,
  Pi: 2 ** 50,
  Ei: 2 ** 60,
};

/** Converts a quantity such as `50Gi` to a number; NaN if it is invalid. */
export function parseQuantity(quantity: string | number): number {
  const match = /^([+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+$)?)([A-Za-z]*)$/.exec(
    String(quantity).trim(),
  );
  const factor = factors[match?.[2] ?? ''];
  return match?.[1] && factor !== undefined ? Number(match[1]) * factor : Number.NaN;
}

/** Writes whole thousands of `m` as the API server stores them: `2000m` becomes `2`. */
export function plainQuantity(quantity: string | number): string {
  return String(quantity).replace(/^(\d+)000m$/, '$1');
}

/** How Kubernetes reads an amount that lacks its unit, and what the user probably meant. */
export interface MissingUnit {
  readonly says: string;
  readonly meant: string;
}

/**
 * Finds an implausible amount whose unit is missing or wrong, such as `100` or `512m` of memory, or
 * 500 CPUs. Any amount in thousandths of a CPU counts as intended.
 */
export function findMissingUnit(
  resource: 'cpu' | 'memory' | 'storage',
  quantity: string | number,
): MissingUnit | undefined {
  const text = String(quantity).trim();
  const amount = parseQuantity(text);
  const [number = ''] = /^[\d.]+/.exec(text) ?? [];
  if (resource === 'cpu')
    return amount >= 100 && !text.endsWith('m')
      ? { says: `${amount} CPUs`, meant: `${number}m` }
      : undefined;
  if (!(amount > 0 && amount < 2 ** 20)) return undefined;
  if (text.endsWith('m'))
    return {
      says: `${Number(amount.toPrecision(12))} bytes, because m means thousandths`,
      meant: `${number}Mi`,
    };
  const unit = resource === 'memory' && Number(number) >= 64 ? 'Mi' : 'Gi';
  return { says: `${amount} bytes`, meant: `${number}${unit}` };
}

/** Writes a size such as `2GB` or `512 mb` with the unit of Kubernetes. Any other text stays as it is. */
export function respellUnit(text: string): string {
  const [, number, prefix] = /^(\d+(?:\.\d+)?) ?([MGT])i?B?$/i.exec(text) ?? [];
  return prefix && Number.isNaN(parseQuantity(text)) ? `${number}${prefix.toUpperCase()}i` : text;
}

export const smallestOf = (sizes: readonly string[]): string | undefined =>
  sizes.toSorted((a, b) => parseQuantity(a) - parseQuantity(b))[0];

/** Whether the first size is smaller than the second. False if either cannot be parsed. */
export function isSmaller(a: string, b: string): boolean {
  return parseQuantity(a) < parseQuantity(b);
}
