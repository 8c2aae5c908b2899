// Besides the cluster, helm contacts only the chart's host. Its failures must not read as the cluster's.

import { cmd } from '../../shell/command.ts';
import { redact } from '../../values/redact.ts';
import { tellsOfHiccup } from '../hiccups/recognise.ts';
import type { HelmFailure } from '../types.ts';

const hostOf = (url: string): string => (URL.canParse(url) ? new URL(url).host : '');

const registryPath = /\/v2\/.+\/(?:tags\/list|manifests\/|blobs\/)/;
const wantsLogin =
  /basic credential not found|credential required for basic auth|status code 40[13]\b| : 40[13] \w/;

/** helm 3.12 and 3.13 put no URL in quotes. */
const oldWantsLogin = /pull access denied|unexpected status from \w+ request to \S+ 40[13]\b/;

/** The program passes helm no flag for a connection, so users fetch such a chart themselves. */
const pullWith = (flag: string): string =>
  `Download the chart with helm pull ${flag}, and give that archive to --chart.`;

/**
 * Explains why helm could not download a chart.
 * @param server the URL of the API server
 * @returns undefined if the failure is about something else
 */
export function explainFetchFailure(
  detail: string,
  chart = '',
  server = '',
): Pick<HelmFailure, 'message' | 'next'> | undefined {
  if (chart.startsWith('oci://') && oldWantsLogin.test(detail))
    return explainLogin(hostOf(chart), chart);

  const url = /(?:"|failed to fetch )(https?:\/\/[^"\s]+)"? ?: /.exec(detail)?.[1] ?? '';
  const [host, cluster] = [hostOf(url), hostOf(server)];
  if (!chart || !host || host === cluster) return undefined;
  const shown = redact(host);

  if (tellsOfHiccup(detail) && (cluster || host === hostOf(chart)))
    return {
      message: `helm cannot fetch the chart from ${shown}.`,
      next: 'Check --chart, and that this machine can reach that host (VPN, proxy).',
    };

  // The API server quotes the same words about a webhook.
  const isChartHost = host === hostOf(chart) || registryPath.test(url) || /\.tgz(?:\?|$)/.test(url);
  if (!isChartHost) return undefined;
  if (wantsLogin.test(detail)) return explainLogin(host, chart);
  if (detail.includes('x509: certificate signed by unknown authority'))
    return {
      message: `helm does not trust the authority that signed the certificate of ${shown}.`,
      next: pullWith('--ca-file FILE'),
    };
  if (detail.includes('server gave HTTP response to HTTPS client'))
    return { message: `${shown} answers only without TLS.`, next: pullWith('--plain-http') };
  return undefined;
}

function explainLogin(host: string, chart: string): Pick<HelmFailure, 'message' | 'next'> {
  return {
    message: `${redact(host)} wants a login for the chart, or does not accept yours.`,
    next: chart.startsWith('oci://')
      ? `Check --chart, and log in: ${cmd`helm registry login ${redact(hostOf(chart))}`}`
      : pullWith('--username USER'),
  };
}
