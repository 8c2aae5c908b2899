import { expect, test } from 'vitest';
import { environmentVariable } from '../../../src/base/environment-variable.ts';
import { flagTable } from '../../../src/cli/flag-table.ts';
import {
  hideContentInArguments,
  hideContentInVariables,
} from '../../../src/commands/hide-content.ts';

const yaml = 'users:\n- user:\n    token: made-up-token\n';
const json = '{"token":"made-up-token","url":"https://localhost/?a=b"}';
const base64 = (text: string) => Buffer.from(text).toString('base64');
const contents = [
  ...[yaml, `---\n${yaml}`, json, 'token: made-up-token'],
  ...[base64(yaml), base64(json), base64(json).replace(/.{20}/g, '$&\n')],
];
const hidden = /^(?:-[\w-]+=?)?(?:a=)?<content in [\w -]+>$/;

const fileFlags = flagTable.filter(({ placeholder = '' }) => /FILE|CHART/.test(placeholder));

test.each(fileFlags)('--$name and its variable keep no content', (flag) => {
  for (const content of contents) {
    const value = flag.name === 'set-file' ? `a=${content}` : content;
    const environment = { [environmentVariable(flag)]: value };
    hideContentInVariables(environment);
    const [, ...values] = hideContentInArguments([
      `--${flag.name}`,
      value,
      `--${flag.name}=${value}`,
    ]);
    for (const one of [...values, ...Object.values(environment)]) expect(one).toMatch(hidden);
  }
});

test.each(contents)('operands, other spellings and programs keep no content: %#', (content) => {
  const environment = { XERV_DEPLOY_HELM: content, HELM_REGISTRY_CONFIG: content };
  expect(hideContentInVariables(environment)).toEqual([expect.stringContaining('HELM_REGISTRY')]);
  const args = hideContentInArguments([
    content,
    `-f${content}`,
    `--filename=package.json,${content}`,
  ]);
  for (const one of [...args, ...Object.values(environment)]) expect(one).toMatch(hidden);
});

test('content that the shell has split into words is hidden, too', () => {
  expect(hideContentInArguments(['-f', ...yaml.trim().split(/\s+/), '--yes'])).toEqual([
    '-f',
    '<content in --values>',
    '--yes',
  ]);
});

test('paths, and flags that take text, stay as they are', () => {
  const args = [
    ...['upgrade', 'e2e', 'oci://localhost:5000/xerv', '-f', 'missing.yaml', '-f', '-'],
    ...['--values-out', '{env}.yaml', '--set-file', 'a={package.json,missing},b=c'],
    ...['--set-json', json, '--set-json', 'a', json, `--set=a=${yaml}`, '--description', yaml],
  ];
  expect(hideContentInArguments(args)).toEqual(args);
  const lists = {
    XERV_DEPLOY_VALUES: 'package.json\nmissing.yaml\n-',
    XERV_DEPLOY_SET_FILE: 'a=package.json\nb=README.md',
  };
  const environment = { ...lists };
  hideContentInVariables(environment);
  expect(environment).toEqual(lists);
});
