import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { parse } from 'yaml';
import * as z from 'zod/mini';
import { helmYaml } from '../../values/yaml.ts';
import type { ChartMetadata, ChartSource } from '../types.ts';

const text = z._default(
  z.pipe(
    z.nullable(z.union([z.string(), z.number(), z.boolean()])),
    z.transform((value) => String(value ?? '')),
  ),
  '',
);

const chartSchema = z.looseObject({
  name: z.string(),
  version: text,
  appVersion: text,
  dependencies: z.catch(z.array(z.looseObject({ name: text })), []),
});

/**
 * Parses a Chart.yaml, or the output of `helm show chart`.
 *
 * @returns undefined if it is not valid
 */
export function parseChartMetadata(content: string): ChartMetadata | undefined {
  let plain: unknown;
  try {
    plain = parse(content, { ...helmYaml, logLevel: 'silent', uniqueKeys: false });
  } catch {
    return undefined;
  }
  const parsed = z.safeParse(chartSchema, plain);
  if (!parsed.success) return undefined;
  const { name, version, appVersion, dependencies } = parsed.data;
  const dependsOnXerv = dependencies.some((one) => one.name === 'xerv');
  return { name, version, appVersion, ...(dependsOnXerv && { dependsOnXerv }) };
}

/** We read chart directories ourselves, which saves starting helm. */
export async function isChartDirectory({ reference }: ChartSource): Promise<boolean> {
  return stat(reference).then(
    (found) => found.isDirectory(),
    () => false,
  );
}

/** @returns undefined if the chart directory lacks the file */
export async function readChartFile(
  { reference }: ChartSource,
  name: string,
): Promise<string | undefined> {
  return readFile(join(reference, name), 'utf8').catch(() => undefined);
}
