import { describe, expect, it } from 'vitest';
import { wrap, wrapForScreen } from '../../../src/plain/wrap.ts';
import { cmd } from '../../../src/shell/command.ts';
import { tooWide } from '../../../src/shell/print.ts';
import { printed } from '../../support/printed.ts';

describe('fold', () => {
  const prose = ' • Objects: PodDisruptionBudget, ServiceAccount';

  it('breaks between words, and aligns with the first one', () => {
    expect(wrap(prose, 40)).toBe(' • Objects: PodDisruptionBudget,\n   ServiceAccount');
    expect(wrap('XERV install: release xerv in namespace xerv', 30)).toBe(
      'XERV install: release xerv in\n  namespace xerv',
    );
    expect(wrap('    It is a directory, not a file.', 24)).toBe(
      '    It is a directory,\n    not a file.',
    );
  });

  it('aligns with the text of a numbered step', () => {
    expect(wrap('    1. where the class allows it, enlarge them', 30)).toBe(
      '    1. where the class allows\n       it, enlarge them',
    );
  });

  it('aligns with the text of a labelled row', () => {
    expect(wrap('  Creates      ServiceAccount, Service, Deployment', 40)).toBe(
      '  Creates      ServiceAccount, Service,\n               Deployment',
    );
  });

  it('does not wrap text that fits, or output that is not for a terminal', () => {
    expect(wrap(prose, 80)).toBe(prose);
    expect(wrap(prose, undefined)).toBe(prose);
    expect(wrap(`one\n${prose}\n`, 80)).toBe(`one\n${prose}\n`);
  });

  it('continues a command in a sentence as a shell reads it', () => {
    const command = cmd`kubectl --context playground -n xerv describe pod xerv-0`;
    expect(wrap(`    See why: ${command} or wait`, 40)).toBe(
      '    See why:\n    kubectl --context playground \\\n      -n xerv describe pod xerv-0\n    or wait',
    );
    expect(wrap(`    See why: ${command}`, 60)).toBe(`    See why:\n    ${printed(command)}`);
    expect(wrap('Cancelled while helm was running; helm was told to stop.', 40)).toBe(
      'Cancelled while helm was running; helm\n  was told to stop.',
    );
  });

  it('keeps the command of a row in its column, so that a shell can read it', () => {
    const row = (script: string) =>
      `  Status             ${cmd`node ${script} status --context playground -n xerv`}`;
    expect(wrap(row('/home/me/clone/bin/create-xerv-deploy.js'), 80).split('\n')).toEqual([
      '  Status             node /home/me/clone/bin/create-xerv-deploy.js status \\',
      '                       --context playground -n xerv',
    ]);
    const far = `/${'folder/'.repeat(9)}create-xerv-deploy.js`;
    expect(wrap(row(far), 80).split('\n')).toEqual([
      '  Status             node \\',
      `      ${far} \\`,
      '      status --context playground -n xerv',
    ]);
  });

  it.each([
    [60, '      '],
    [64, '    '],
    [66, '  '],
  ])('gives up indent to keep a flag beside a value of %i characters', (length, indent) => {
    const context = 'c'.repeat(length);
    const command = cmd`kubectl --context ${context} describe-all`;
    const rest = [`${indent}--context ${context} \\`, `${indent}describe-all`];
    expect(wrap(`  Status             ${command}`, 80).split('\n')).toEqual([
      '  Status             kubectl \\',
      ...rest,
    ]);
    expect(wrap(`    See why: ${command}`, 80).split('\n').slice(-2)).toEqual(rest);
  });

  it('separates a flag from its value only if no row holds both', () => {
    const context = 'c'.repeat(76);
    const row = `  Status             ${cmd`kubectl --context ${context} describe-all`}`;
    expect(wrap(row, 80).split('\n')).toEqual([
      '  Status             kubectl --context \\',
      `  ${context} \\`,
      '  describe-all',
    ]);
  });

  it('takes a lone dash for a value', () => {
    expect(wrapForScreen(cmd`kubectl apply --server-side -f - -n xerv`, 33, 'posix')).toBe(
      'kubectl apply --server-side \\\n  -f - -n xerv',
    );
  });

  it('does not count colours', () => {
    const sign = '\u001b[31m✗ Error:\u001b[39m';
    const text = `${sign} \u001b[1mnothing is there\u001b[22m`;
    expect(wrap(text, 25)).toBe(text);
    expect(wrap(text, 20)).toBe(`${sign} \u001b[1mnothing is\n  there\u001b[22m`);
    // A faint line begins with its colour, and then its indent.
    expect(wrap('\u001b[2m    | nothing is there\u001b[22m', 20)).toBe(
      '\u001b[2m    | nothing is\n      there\u001b[22m',
    );
  });

  it('gives a word that is too long a line of its own', () => {
    const word = 'x'.repeat(30);
    expect(wrap(`  see ${word} now`, 20)).toBe(`  see\n  ${word}\n  now`);
  });
});

describe('foldRows', () => {
  const command = cmd`kubectl --context playground -n xerv describe pod xerv-0`;

  it('gives a long command rows of its own', () => {
    expect(wrapForScreen(`  See why: ${command}`, 40, 'posix')).toBe(
      '  See why:\nkubectl --context playground -n xerv \\\n  describe pod xerv-0',
    );
  });

  it('wraps a step that names a command as text', () => {
    const step = '2. helm upgrade --install xerv (3 created, 2 changed)';
    expect(wrapForScreen(step, 42, 'posix')).not.toContain('\\');
  });

  it('shows nothing of a command that it cannot break', () => {
    expect(wrapForScreen(command, 12, 'posix')).toBe(tooWide);
    const long = cmd`kubectl apply -f ${`https://example.com/${'releases/'.repeat(9)}a.yaml`}`;
    expect(wrapForScreen(long, 80, 'posix')).toBe(tooWide);
  });

  it('shows one hint for commands that run in turn, if one of them is too wide', () => {
    const [wide, narrow] = [cmd`kubectl apply -f ${'a'.repeat(90)}`, cmd`linkerd check`];
    const text = ['Install it.', wide, narrow, wide, 'Then look.', narrow, narrow].join('\n');
    expect(wrapForScreen(text, 80, 'posix').split('\n')).toEqual([
      'Install it.',
      'Press ctrl+l to see these commands, which are too wide to show here.',
      'Then look.',
      'linkerd check',
      'linkerd check',
    ]);
  });
});
