// helm and Kubernetes read YAML with go-yaml v2 (resolve.go), and convert it to JSON with
// sigs.k8s.io/yaml. Their numbers are those that Go can parse, not those of any version of YAML.

/** Reads an unquoted value that may be a number. `.inf` and `.nan` stay text, because JSON lacks them. */
export function resolveValue(text: string): number | string {
  const number = parseInteger(text) ?? parseDecimal(text);
  return number === undefined ? text : Number(number);
}

/** Reads an unquoted key that may be a number. JSON needs text, so helm prints that number again. */
export function resolveKey(text: string): string {
  const number = parseInteger(text) ?? parseDecimal(text);
  return typeof number === 'number' ? printFloat32(number) : String(number ?? text);
}

export const fitsInt64 = (integer: bigint): boolean => BigInt.asIntN(64, integer) === integer;

/** After a leading point, an underscore must stand between digits. Otherwise it may stand anywhere but first. */
function withoutUnderscores(text: string): string {
  return text.replace(/^[-+\d]/.test(text) ? /_/g : /(?<=\d)_(?=\d)/g, '');
}

function parseInteger(text: string): bigint | undefined {
  // go-yaml also accepts a sign after `0b`.
  const literal = withoutUnderscores(text).replace(/^0b([-+])/, '$10b');
  const [, sign, digits] =
    /^([-+]?)(0b[01]+|0o?[0-7]+|0x[\da-f]+|0|[1-9]\d*)$/i.exec(literal) ?? [];
  if (digits === undefined) return undefined;
  const size = BigInt(digits.replace(/^0(?=\d)/, '0o'));
  const integer = sign === '-' ? -size : size;
  return fitsInt64(integer) || (sign === '' && size < 2n ** 64n) ? integer : undefined;
}

function parseDecimal(text: string): number | undefined {
  const literal = withoutUnderscores(text);
  const isDecimal = /^[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:e[-+]?\d+)?$/i.test(literal);
  return isDecimal && Number.isFinite(Number(literal)) ? Number(literal) : undefined;
}

/** Prints the fewest digits that identify a 32-bit float, in Go's format `g`. */
function printFloat32(number: number): string {
  if (number < 0 || Object.is(number, -0)) return `-${printFloat32(-number)}`;
  const float = Math.fround(number);
  if (float === Infinity) return '.inf';

  let decimals = 0;
  while (Math.fround(Number(float.toExponential(decimals))) !== float) decimals += 1;
  const shortest = float.toExponential(decimals);
  const exponent = Number(shortest.split('e')[1]);
  if (exponent >= -4 && exponent < 6) return String(Number(shortest));
  return shortest.replace(/(?<=[-+])\d$/, '0$&');
}
