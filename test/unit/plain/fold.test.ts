import { describe, expect, it } from 'vitest';
import { fold, foldRows } from '../../../src/plain/fold.ts';
import { runCommand } from '../../support/run-command.ts';

describe('fold', () => {
  const prose = ' • Objects: PodDisruptionBudget, ServiceAccount';

  it('breaks between words, and goes on below the first one', () => {
    expect(fold(prose, 40)).toBe(' • Objects: PodDisruptionBudget,\n   ServiceAccount');
    expect(fold('XERV install: release xerv in namespace xerv', 30)).toBe(
      'XERV install: release xerv in\n  namespace xerv',
    );
    expect(fold('    It is a directory, not a file.', 24)).toBe(
      '    It is a directory,\n    not a file.',
    );
  });

  it('goes on below the words of a numbered step', () => {
    expect(fold('    1. where the class allows it, enlarge them', 30)).toBe(
      '    1. where the class allows\n       it, enlarge them',
    );
  });

  it('goes on below the text of a row with a label', () => {
    expect(fold('  Creates      ServiceAccount, Service, Deployment', 40)).toBe(
      '  Creates      ServiceAccount, Service,\n               Deployment',
    );
  });

  it('leaves alone what fits, and what goes to no terminal', () => {
    expect(fold(prose, 80)).toBe(prose);
    expect(fold(prose, undefined)).toBe(prose);
    expect(fold(`one\n${prose}\n`, 80)).toBe(`one\n${prose}\n`);
  });

  it('never breaks a command', () => {
    const command = 'kubectl --context playground -n xerv describe pod xerv-0';
    expect(fold(`    See why: ${command}`, 40)).toBe(`    See why:\n    ${command}`);
    const row = `  From your machine  ${command}`;
    expect(fold(row, 40)).toBe(row);
    expect(fold('Cancelled while helm was running; helm was told to stop.', 40)).toBe(
      'Cancelled while helm was running; helm\n  was told to stop.',
    );
  });

  it('does not count colours', () => {
    const sign = '\u001b[31m✗ Error:\u001b[39m';
    const text = `${sign} \u001b[1mnothing is there\u001b[22m`;
    expect(fold(text, 25)).toBe(text);
    expect(fold(text, 20)).toBe(`${sign} \u001b[1mnothing is\n  there\u001b[22m`);
    // A faint line begins with its colour, and then its indent.
    expect(fold('\u001b[2m    | nothing is there\u001b[22m', 20)).toBe(
      '\u001b[2m    | nothing is\n      there\u001b[22m',
    );
  });

  it('gives a word that is too long a line of its own', () => {
    const word = 'x'.repeat(30);
    expect(fold(`  see ${word} now`, 20)).toBe(`  see\n  ${word}\n  now`);
  });
});

describe('foldRows', () => {
  it('continues a command as a shell reads it', async () => {
    const words = ['get', '--preset', 'production-raft', '--skip', "XV-203=it's  fine", '--raw'];
    const path = `/api/${'v'.repeat(30)}`;
    const quoted = words.map((word) => `'${word.replaceAll("'", `'\\''`)}'`).join(' ');
    const rows = foldRows(`  See why: kubectl ${quoted.replace("'get'", 'get')} ${path}`, 40);
    const [before, ...command] = rows.split('\n');
    expect(before).toBe('  See why:');
    expect(command.length).toBeGreaterThan(2);
    for (const row of command) expect(row.length).toBeLessThanOrEqual(40);
    const script = `kubectl() { printf '%s\\n' "$@"; }\n${command.join('\n')}`;
    const { stdout } = await runCommand('/bin/sh', ['-c', script]);
    expect(stdout.trimEnd().split('\n')).toEqual([...words, path]);
  });

  it.each([
    `kubectl apply -f https://example.com/${'releases/'.repeat(12)}install.yaml`,
    `kubectl patch pvc data -p '{"note": "${'two  spaces $HOME '.repeat(5)}"}'`,
    'helm --kube-context lab upgrade --install keda kedacore/keda -n keda --create-namespace',
    'helm repo add prometheus-community https://prometheus-community.github.io/helm-charts',
    'npx create-xerv-deploy rollback --context a-long-name -n another-long-name --note "a  b"',
  ])('keeps the arguments of %s, however the rows are indented', async (command) => {
    const programs = ['kubectl', 'helm', 'npx'].map((name) => `${name}() { printf '%s\\n' "$@"; }`);
    const paste = (...rows: string[]) =>
      runCommand('/bin/sh', ['-c', [...programs, ...rows].join('\n')]);
    const rows = foldRows(command, 60).split('\n');
    for (const row of rows) expect(row.length).toBeLessThanOrEqual(60);
    const { stdout } = await paste(command);
    expect(await paste(...rows.map((row) => `   ${row}`))).toMatchObject({ stdout, stderr: '' });
  });

  it('wraps a step that names a command as text', () => {
    expect(foldRows('2. helm upgrade --install xerv (3 created, 2 changed)', 42)).not.toContain(
      '\\',
    );
  });

  it('shows a command that it cannot break so that no part of it runs', async () => {
    const command = `kubectl get --raw /$API/${'v'.repeat(60)} > /dev/null && echo saved`;
    const text = foldRows(command, 50);
    const pasted = await runCommand('/bin/sh', ['-c', `kubectl() { :; }\n${text}`]);
    expect(pasted).toMatchObject({ stdout: '', stderr: '' });
    const [advice, ...rows] = text.split('\n');
    expect(advice).toBe('# Widen the terminal to copy this:');
    expect(rows.map((row) => row.slice(2)).join('')).toBe(command);
    for (const row of rows) expect(row.length).toBeLessThanOrEqual(50);
  });
});
