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

export function amountText(resource: string, amount: number): string {
  if (resource.endsWith('cpu')) return cpuText(amount);
  return /memory$|storage$/.test(resource) ? bytesText(amount) : String(Math.floor(amount));
}
