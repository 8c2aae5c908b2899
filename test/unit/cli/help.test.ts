import { describe, expect, it } from 'vitest';
import { exitCodes } from '../../../src/base/exit-codes.ts';
import { commandTable } from '../../../src/cli/command-table.ts';
import type { Flag } from '../../../src/cli/flag.ts';
import { flagsOf, flagTable, flagText } from '../../../src/cli/flag-table.ts';
import { helpFor } from '../../../src/cli/help.ts';
import { parseInvocation } from '../../../src/cli/parse.ts';
import { commandNames } from '../../../src/shell/typed-command.ts';

const helpOf = (...args: string[]) => helpFor([...args, '--help']) ?? '';
const shape = ({ name, short, kind }: Flag) => ({ name, short, kind });

describe('help', () => {
  it('names every command and every exit code', () => {
    for (const name of commandNames) expect(helpOf()).toContain(`  ${name} `);
    for (const code of Object.values(exitCodes))
      expect(helpOf()).toMatch(new RegExp(`^  ${code} `, 'm'));
  });

  it('lists each command once, below its task', () => {
    const listed = helpOf().match(/(?<=^ {2})[a-z-]+(?= {2})/gm);
    expect(listed?.toSorted()).toEqual(commandNames.toSorted());
    expect(helpOf()).toMatch(/\n\nUse the API:\n {2}api-key .*\n {2}port-forward .*\n\n/);
  });

  it.each(['--help', '-h'])('%s gives three examples that the program accepts', (flag) => {
    const [, block = ''] = /Examples:\n(.*?)\n\n/s.exec(helpFor([flag], 80, true) ?? '') ?? [];
    const examples = block.split('\n').map((line) => line.trim().split(' ').slice(1));
    expect(examples).toHaveLength(3);
    for (const args of examples)
      expect(parseInvocation(args, {})).toMatchObject({ command: args[0], problems: [] });
  });

  it.each(commandNames)('of %s shows each of its flags', (name) => {
    for (const flag of flagsOf(commandTable[name].groups))
      expect(helpOf(name)).toContain(flagText(flag));
  });

  it.each(['', ...commandNames])('of %j is ASCII, and fits 80 columns', (name) => {
    expect(helpOf(name)).toMatch(/^[\n -~]+$/);
    const lines = helpOf(name).split('\n');
    expect(lines.filter((line) => line.length > 80)).toEqual([]);
  });

  it.each([60, 80, 140])('keeps every word at %i columns', (columns) => {
    const text = helpFor(['install', '--help'], columns)?.replaceAll(/\s+/g, ' ');
    for (const flag of flagsOf(commandTable.install.groups)) expect(text).toContain(flag.help);
  });

  it.each(['', ...commandNames])('of %j fits 48 lines with -h on a terminal', (name) => {
    const short = helpFor([name, '-h'], 80, true) ?? '';
    expect(short.split('\n').length).toBeLessThanOrEqual(48);
    expect(short).not.toMatch(/.{81}/);
    expect(short).toContain('Examples:');
    expect(short).toContain('--help');
    expect(helpFor([name, '-h'])).toBe(helpOf(name));
    expect(helpFor([name, '--help'], 80, true)).toBe(helpOf(name));
  });

  it('names the flags of the five choices with install -h', () => {
    expect(helpFor(['install', '-h'], 80, true)).toMatch(
      /Choices: --backend, --replicas, --mesh, --autoscaling, --service-monitor/,
    );
  });

  it('a flag in two groups is parsed the same way in both', () => {
    for (const flag of flagTable) {
      const twins = flagTable.filter(({ name }) => name === flag.name);
      for (const twin of twins) expect(shape(twin)).toEqual(shape(flag));
    }
  });
});
