import { randomUUID } from 'node:crypto';
import { isAbsolute, normalize } from 'node:path';
import { promisify } from 'node:util';
import { gunzip, gzipSync } from 'node:zlib';
import * as z from 'zod/mini';
import { parseJson } from '../../../base/parse-json.ts';
import { notePasswords } from '../../../values/redact.ts';
import { isList, isTree, type Tree, type TreeNode } from '../../../values/tree.ts';
import { withLineBreak } from '../../../values/yaml.ts';
import { Manifest } from '../../objects/manifest.ts';
import { listOf, mapOf } from '../../objects/parts.ts';
import type { RecordChange, StoredRelease } from '../../types.ts';
import { mentionsLookup } from '../cluster-use.ts';
import { type Hook, isTestEvent, parseHooks } from '../hooks.ts';
import { type FilesNote, filesNote, maxNoteBytes } from './files-note.ts';

/**
 * Bounds decompression: records are a few hundred KB, but gzip could inflate 1 MiB to a gigabyte.
 */
const maxRecordBytes = 64 * 1024 * 1024;

/**
 * Unpacks the JSON text of a release record: base64, and gzip except from very old helms.
 * Source: helm, pkg/storage/driver/util.go.
 * @param stored the value of the key `release`, without the base64 that the API adds to Secrets
 * @returns undefined if it cannot be unpacked
 */
async function unpackRecord(stored: string): Promise<string | undefined> {
  const packed = Buffer.from(stored, 'base64');
  if (packed[0] !== 0x1f || packed[1] !== 0x8b) return packed.toString('utf8');
  const limit = { maxOutputLength: maxRecordBytes };
  const unpacked = await promisify(gunzip)(packed, limit).catch(() => undefined);
  return unpacked?.toString('utf8');
}

const text = z._default(
  z.pipe(
    z.nullable(z.string()),
    z.transform((value) => value ?? ''),
  ),
  '',
);
const map = mapOf(z.custom<TreeNode>());

const storedHook = z.looseObject({
  path: text,
  manifest: text,
  events: listOf(z.string()),
  last_run: z.nullish(z.looseObject({ phase: text })),
});

const chartFiles = listOf(z.looseObject({ name: text, data: text }));

/** The fields of helm's release record that we read. Source: helm, pkg/release. */
const recordSchema = z.looseObject({
  name: z.string(),
  namespace: text,
  version: z.number(),
  manifest: text,
  config: map,
  apply_method: z.optional(z.string()),
  hooks: listOf(storedHook),
  info: z.looseObject({
    status: z.string(),
    first_deployed: text,
    last_deployed: text,
    deleted: text,
    description: text,
    notes: text,
  }),
  chart: z.looseObject({
    metadata: z.looseObject({
      name: z.string(),
      version: text,
      appVersion: text,
      dependencies: listOf(z.unknown()),
    }),
    values: map,
    templates: chartFiles,
    files: chartFiles,
  }),
});

/**
 * Decodes a release record.
 * @param stored as for {@link unpackRecord}
 * @returns undefined if it is not a release
 */
export async function decodeRelease(stored: string): Promise<StoredRelease | undefined> {
  return parseRelease(await unpackRecord(stored));
}

/** Parses the JSON of a record, which is also the output of helm's dry run. */
export function parseRelease(json: string | undefined): StoredRelease | undefined {
  const record = parseJson(json, recordSchema);
  if (record) notePasswords(record.config);
  return record && toRelease(record);
}

function toRelease(record: z.infer<typeof recordSchema>): StoredRelease {
  const { info, chart, hooks } = record;
  return {
    name: record.name,
    namespace: record.namespace,
    revision: record.version,
    status: info.status,
    chartName: chart.metadata.name,
    chartVersion: chart.metadata.version,
    appVersion: chart.metadata.appVersion,
    updated: info.last_deployed,
    ...(info.first_deployed && { installed: info.first_deployed }),
    ...(info.deleted && { deleted: info.deleted }),
    values: record.config,
    manifest: new Manifest(record.manifest),
    description: info.description,
    notes: info.notes,
    chartValues: chart.values,
    hooks: hooks.flatMap(toHooks),
    ...(mayLookUp(record) && { mayLookUp: true }),
    ...(hasSubcharts(record) && { hasSubcharts: true }),
    ...(record.apply_method !== undefined && { applyMethod: record.apply_method }),
  };
}

/** A chart need not declare the subcharts in its folder. */
const hasSubcharts = ({ chart, manifest }: z.infer<typeof recordSchema>): boolean =>
  chart.metadata.dependencies.length > 0 || /^# Source: [^/\n]+\/charts\//m.test(manifest);

function mayLookUp({ chart, config }: z.infer<typeof recordSchema>): boolean {
  const texts = [...chart.templates, ...chart.files]
    .filter(({ name }) => name !== 'README.md')
    .map(({ data }) => Buffer.from(data, 'base64').toString());
  return [JSON.stringify([config, chart.values]), ...texts].some(mentionsLookup);
}

function toHooks({ path, manifest, events, last_run }: z.infer<typeof storedHook>): Hook[] {
  // Every record has the chart's test, which is not worth parsing.
  if (events.every(isTestEvent)) return [];
  const isUnfinished = last_run?.phase === 'Running' || last_run?.phase === 'Failed';
  return parseHooks(manifest).map((hook) => ({
    ...hook,
    ...(path && { template: path }),
    isUnfinished,
  }));
}

/** Of a file within the chart's folder: it will be written to one. */
const fileName = z
  .string()
  .check(z.refine((name) => !isAbsolute(name) && !normalize(name).startsWith('..')));
const file = z.looseObject({ name: fileName, data: text });
const files = z._default(z.nullable(z.array(file)), []);
const storedChart = z.looseObject({
  chart: z.looseObject({
    metadata: z.looseObject({}),
    values: map,
    schema: text,
    templates: files,
    files,
  }),
});

/**
 * Reads the chart that made a revision from its record.
 * @returns the content of its files by path; undefined if it cannot be read
 */
export async function decodeChart(
  stored: string,
): Promise<Readonly<Record<string, string>> | undefined> {
  const record = parseJson(await unpackRecord(stored), storedChart);
  if (!record) return undefined;
  const { metadata, values, schema, templates, files: others } = record.chart;
  const decode = (base64: string) => Buffer.from(base64, 'base64').toString();
  return {
    'Chart.yaml': JSON.stringify(metadata),
    'values.yaml': withLineBreak(JSON.stringify(values)),
    ...(schema && { 'values.schema.json': decode(schema) }),
    ...Object.fromEntries(
      [...(templates ?? []), ...(others ?? [])].map(({ name, data }) => [name, decode(data)]),
    ),
  };
}

const changeable = z.looseObject({
  manifest: z.string(),
  info: z.looseObject({ status: z.string(), description: text }),
});

/**
 * Edits the JSON text instead of parsing and writing it, because JavaScript would round large
 * numbers.
 * @returns the record in helm's encoding, or undefined if it has an unknown format
 */
export async function changeRecord(
  stored: string,
  change: RecordChange,
): Promise<string | undefined> {
  const json = await unpackRecord(stored);
  const record = parseJson(json, changeable);
  if (json === undefined || !record) return undefined;
  const { manifest, info } = record;
  const fields = [
    ['manifest', manifest, change.manifest?.(manifest)],
    ['status', info.status, change.status],
    ['description', info.description, change.description?.(info.description)],
  ] as const;
  const changed = fields.reduce<string | undefined>(
    (edited, [field, from, to]) =>
      edited && to !== undefined ? replaceField(edited, field, from, to) : edited,
    json,
  );
  if (changed === undefined) return undefined;
  const isNested = change.hook ?? change.extraObject;
  return gzipSync(isNested ? changeNested(changed, change) : changed).toString('base64');
}

/** Changes the hooks and the values. Numbers are marked texts meanwhile, so that they keep their digits. */
function changeNested(json: string, { hook, extraObject }: RecordChange): string {
  const marker = randomUUID();
  const record: Tree = JSON.parse(
    json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g, (token) =>
      token.startsWith('"') ? token : `"${marker}${token}"`,
    ),
  );
  const { hooks, config } = record;
  const changed = {
    ...record,
    ...(hook &&
      isList(hooks) && {
        hooks: hooks.map((one) =>
          isTree(one) && typeof one.manifest === 'string'
            ? { ...one, manifest: hook(one.manifest) }
            : one,
        ),
      }),
    ...(extraObject &&
      isTree(config) &&
      isList(config.extraObjects) && {
        config: { ...config, extraObjects: config.extraObjects.map(extraObject) },
      }),
  };
  return JSON.stringify(changed).replace(new RegExp(`"${marker}([^"]+)"`, 'g'), '$1');
}

/** Undefined for a text that is too large or no note. */
export function parseFilesNote(text: string): FilesNote | undefined {
  return Buffer.byteLength(text) > maxNoteBytes ? undefined : parseJson(text, filesNote);
}

/** @returns undefined unless the text contains the field with this value exactly once */
function replaceField(json: string, field: string, from: string, to: string): string | undefined {
  // Go's encoding comes from helm, the other one from tools that rewrote the record.
  for (const encode of [encodeAsGo, JSON.stringify]) {
    const pieces = json.split(`"${field}":${encode(from)}`);
    if (pieces.length === 2) return pieces.join(`"${field}":${encodeAsGo(to)}`);
  }
  return undefined;
}

/**
 * Like JSON.stringify, but also escapes <, >, & and line separators, as Go's encoding/json does.
 */
function encodeAsGo(text: string): string {
  return JSON.stringify(text).replace(
    /[<>&\u2028\u2029]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}
