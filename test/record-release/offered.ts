import { readFile } from 'node:fs/promises';
import { expect } from 'vitest';
import { parse, stringify } from 'yaml';
import { importBundled } from '../../scripts/import-bundled.mjs';
import type { Flag } from '../../src/cli/flag.ts';
import { coalesce } from '../../src/values/merge.ts';
import type { Workplace } from '../support/on-cluster.ts';
import { pipeline } from '../support/pipeline.ts';
import {
  type CommandLine,
  type FlagCase,
  type Flags,
  readReleased,
  releasedFile,
} from '../support/released.ts';

/** A valid value for each flag with free text that the previous release did not have. */
const newExamples: Flags = {};

/** The operands of each command that needs one, and that the previous release did not have. */
const newOperands: Readonly<Record<string, readonly string[]>> = {};

/** These do not fit into one line with all other flags. They have tests of their own. */
const testedApart = ['help', 'version', 'kubeconfig', 'plan', 'facts', 'resume', 'fresh'];

type Tables = typeof import('../../src/cli/command-table.ts') &
  typeof import('../../src/cli/flag-table.ts') &
  typeof import('../../src/base/exit-codes.ts');

/** What a release offers, by file name. The example inputs come from the previous release. */
export async function recordOffered(
  place: Workplace,
  source: string,
): Promise<Record<string, unknown>> {
  const contents = ['cli/command-table', 'cli/flag-table', 'base/exit-codes']
    .map((name) => `export * from './src/${name}.ts';`)
    .join('');
  const tables: Tables = await importBundled({ stdin: { contents, resolveDir: source } });
  const list = async (command: string, key: string) => {
    const { stdout } = await place.run([command, '-o', 'json']);
    return JSON.parse(stdout).map((entry: Record<string, string>) => entry[key]);
  };
  const read = (path: string) => readFile(`${source}/${path}`, 'utf8');
  const defaults = parse(await read('charts/xerv/values.yaml'));
  const marked = parse(await readFile(releasedFile('chart-values.yaml'), 'utf8'));
  return {
    'command-line.json': await commandLine(tables),
    'pipeline.yaml': pipeline,
    'flag-values.json': await flagValues(place),
    'names.json': {
      presets: await list('presets', 'name'),
      checks: await list('explain', 'id'),
      exitCodes: Object.values(tables.exitCodes),
    },
    'chart-values.yaml': stringify(coalesce(defaults, marked), { version: '1.1' }),
    'check-output.schema.json': await read('docs/check-output.schema.json'),
    'plan-output.schema.json': await read('docs/plan-output.schema.json'),
  };
}

async function commandLine({ commandTable, flagsOf }: Tables): Promise<CommandLine> {
  const previous = await readReleased<CommandLine>('command-line.json');
  const examples: Flags = Object.assign({}, ...Object.values(previous.flags), newExamples);
  const commands = Object.values(commandTable);
  const flags = commands
    .flatMap(({ groups }) => groups)
    .map((group) => {
      const own = flagsOf([group]).filter(({ name }) => !testedApart.includes(name));
      return [group, Object.fromEntries(own.flatMap((flag) => spellings(flag, examples)))];
    });
  return {
    flags: Object.fromEntries(flags),
    commands: Object.fromEntries(
      commands.map(({ name, groups }) => [
        name,
        { operands: previous.commands[name]?.operands ?? newOperands[name], groups },
      ]),
    ),
    refusals: previous.refusals,
  };
}

/** Each way to write a flag, with its valid values. */
function spellings({ name, short, kind, choices, hasOpposite }: Flag, examples: Flags) {
  const value = kind === 'boolean' || (choices ?? examples[`--${name}`]);
  if (value === undefined)
    throw new Error(
      `--${name} is new. Add a valid value to newExamples in ${import.meta.filename}.`,
    );
  const isNegated = hasOpposite || `--no-${name}` in examples;
  const names = [
    `--${name}`,
    ...(short ? [`-${short}`] : []),
    ...(isNegated ? [`--no-${name}`] : []),
  ];
  return names.map((one) => [one, value]);
}

async function flagValues({ run }: Workplace): Promise<FlagCase[]> {
  const cases = await readReleased<FlagCase[]>('flag-values.json');
  return Promise.all(
    cases.map(async (one) => {
      const args = Object.entries(one.flags).map(([flag, value]) =>
        value === true ? flag : `${flag}=${value}`,
      );
      const input = JSON.stringify(one.base ?? {});
      const { code, stdout, stderr } = await run(['render', '-f', '-', ...args], { input });
      expect(code, stderr).toBe(0);
      // The values head the manifests as an indented comment.
      return { ...one, values: parse(stdout.match(/(?<=^# {3}).*/gm)?.join('\n') ?? '') };
    }),
  );
}
