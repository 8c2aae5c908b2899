/** CPU as in Kubernetes manifests: `500m`, `2`. Rounded down. */
function cpuText(cores: number): string {
  const milli = Math.floor(cores * 1000 + 1e-6);
  return milli % 1000 === 0 ? String(milli / 1000) : `${milli}m`;
}

/** Bytes as in Kubernetes manifests: `256Mi`, `2Gi`. Rounded down to whole MiB. */
export function bytesText(bytes: number): string {
  const mebibytes = Math.floor(bytes / 2 ** 20 + 1e-6);
  return mebibytes !== 0 && mebibytes % 1024 === 0 ? `${mebibytes / 1024}Gi` : `${mebibytes}Mi`;
}

/** Rounds to an amount that {@link amountText} prints without a loss. */
export function roundAmount(resource: string, amount: number, direction: 'up' | 'down'): number {
  const round = (units: number) =>
    direction === 'up' ? Math.ceil(units - 1e-6) : Math.floor(units + 1e-6);
  if (resource.endsWith('cpu')) return round(amount * 1000) / 1000;
  return isBytes(resource) ? round(amount / 2 ** 20) * 2 ** 20 : round(amount);
}

const isBytes = (resource: string): boolean => /memory$|storage$/.test(resource);

export function amountText(resource: string, amount: number): string {
  if (resource.endsWith('cpu')) return cpuText(amount);
  return isBytes(resource) ? bytesText(amount) : String(Math.floor(amount));
}
