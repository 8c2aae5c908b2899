import { existsSync } from 'node:fs';
import { environmentVariable, programVariables } from '../base/environment-variable.ts';
import { contentWarning, placeholderFor } from '../base/hidden-content.ts';
import type { Flag } from '../cli/flag.ts';
import { flagTable } from '../cli/flag-table.ts';
import { helmFlags } from '../cli/helm/flags.ts';
import { isContent } from '../files/is-content.ts';
import { applySets, listSetFiles } from '../values/set.ts';

const fileFlags = flagTable.filter(({ placeholder = '' }) => /(?:FILE|CHART)$/.test(placeholder));

/** Paths that helm and the clouds' login plugins quote in their errors. */
const childVariables = [
  ...['HELM_REGISTRY_CONFIG', 'HELM_REPOSITORY_CONFIG', 'HELM_REPOSITORY_CACHE', 'HELM_PLUGINS'],
  ...['HELM_CACHE_HOME', 'HELM_CONFIG_HOME', 'HELM_DATA_HOME', 'HELM_CONTENT_CACHE'],
  ...['DOCKER_CONFIG', 'SSL_CERT_FILE', 'SSL_CERT_DIR', 'NODE_EXTRA_CA_CERTS'],
  ...['AWS_CONFIG_FILE', 'AWS_SHARED_CREDENTIALS_FILE', 'AWS_WEB_IDENTITY_TOKEN_FILE'],
  ...['AWS_CA_BUNDLE', 'AZURE_FEDERATED_TOKEN_FILE', 'AZURE_CLIENT_CERTIFICATE_PATH'],
  ...['GOOGLE_APPLICATION_CREDENTIALS', 'CLOUDSDK_AUTH_CREDENTIAL_FILE_OVERRIDE'],
];

/**
 * Replaces content with a placeholder in the variables that name files. KUBECONFIG has rules of
 * its own: see `findKubeconfigFiles`.
 * @returns a warning for each variable that only other programs read
 */
export function hideContentInVariables(environment: Record<string, string | undefined>): string[] {
  const hide = (name: string, flag?: Flag) => {
    const value = environment[name] ?? '';
    const isList = flag?.kind === 'list' && value.includes('\n');
    const isFine = isList && value.split(/\s*\n\s*/).every((line) => namesFiles(line, flag));
    const hidden = isFine ? value : hideValue(value, name, flag);
    if (hidden !== value) environment[name] = hidden;
    return hidden !== value;
  };
  for (const flag of fileFlags) {
    hide(environmentVariable(flag), flag);
    // npm turns the flags that it keeps for itself into variables, and our advice repeats them.
    hide(`npm_config_${flag.name.replaceAll('-', '_')}`, flag);
  }
  for (const name of Object.values(programVariables)) hide(name);
  return childVariables.filter((name) => hide(name)).map(contentWarning);
}

/** Replaces content with a placeholder in the values of flags that name files, and in operands. */
export function hideContentInArguments(given: readonly string[]): readonly string[] {
  const args = joinSplitContent(given);
  return args.map((argument, index) => {
    const own = readFlag(argument);
    if (own) {
      const { prefix, value, file } = own;
      return file && value ? prefix + hideValue(value, `--${file.name}`, file) : argument;
    }
    const before = readFlag(args[index - 1] ?? '');
    // The parser takes "---" for a flag, unless a placeholder replaces it.
    if (before?.awaitsValue && before.file)
      return hideValue(argument, `--${before.file.name}`, before.file);
    if (before?.awaitsValue && !argument.startsWith('--')) return argument;
    // `joinSplitSets` repairs `--set-json PATH {…}`.
    const isSplitSet = /^--set(?:-string|-json)?$/.test(args[index - 2] ?? '');
    if (isSplitSet && !/=./s.test(args[index - 1] ?? '')) return argument;
    return argument.match(/^[\w.[\]-]+=[^=]/) && !argument.includes('\n')
      ? argument
      : hideValue(argument, `argument ${index + 1}`);
  });
}

/** Without quotes, the shell splits `$(cat FILE)` into words. They end at the next flag of ours. */
function joinSplitContent(given: readonly string[]): readonly string[] {
  const args: string[] = [];
  let isInside = false;
  for (const word of given) {
    const own = readFlag(word);
    if (own?.isOurs) isInside = false;
    const before = readFlag(args.at(-1) ?? '');
    const separate = before?.awaitsValue && before.file ? word : '';
    const value = own?.file ? own.value : separate;
    args.push(isInside ? `${args.pop()}\n${word}` : word);
    isInside ||= /^(?:[\w.-]+:|\{|---|#)$/.test(value) && !existsSync(value);
  }
  return args;
}

function readFlag(argument: string) {
  const [prefix, long, short] = /^(?:--([a-z][\w-]*)(?:=|$)|-([a-z])=?)/i.exec(argument) ?? [];
  if (prefix === undefined) return undefined;
  const helms = helmFlags.find(({ names }) => names.includes(long ?? short ?? ''));
  const isMeant = (flag: Flag) =>
    short ? flag.short === short : [long, helms?.ours].includes(flag.name);
  const ours = flagTable.filter(isMeant);
  const hasValue = ours.some(({ kind }) => kind !== 'boolean') || helms?.hasValue;
  return {
    prefix,
    value: argument.slice(prefix.length),
    isOurs: ours.length > 0,
    file: fileFlags.find(isMeant),
    awaitsValue: hasValue && argument === prefix && !prefix.endsWith('='),
  };
}

function hideValue(value: string, source: string, flag?: Flag): string {
  if (flag?.name !== 'set-file') return isContent(value) ? placeholderFor(source) : value;
  if (filesOf(value, flag)?.every(isReadable)) return value;
  // The padding of base64 is not an assignment.
  const [assignment = ''] = /^[\w.[\]\\/-]+=(?!=?$)/.exec(value) ?? [];
  const parts = [value, value.slice(assignment.length), ...value.split('=')];
  const isList = /^[^\n]*=\{[\w./,-]+\}[^\n]*$/.test(value);
  const holdsContent = (isList ? (filesOf(value, flag) ?? parts) : parts).some(isContent);
  return holdsContent ? `${assignment || 'PATH='}${placeholderFor(source)}` : value;
}

const isReadable = (path: string) => path === '-' || existsSync(path);

/** Whether a line of a variable names files. One that is missing counts if its name looks like one. */
function namesFiles(line: string, flag: Flag): boolean {
  const isName = (path: string) => /^\S+\.(?:ya?ml|json|txt|pem|crt)$/.test(path);
  const isFile = (path: string) => isReadable(path) || (isName(path) && !isContent(path));
  return filesOf(line, flag)?.every(isFile) ?? false;
}

/** @returns undefined if the value is not valid */
function filesOf(value: string, { name }: Flag): readonly string[] | undefined {
  if (name !== 'set-file') return [value];
  const sets = [{ kind: name, expression: value }] as const;
  return applySets({}, sets, () => '').problems.length === 0 ? listSetFiles(sets) : undefined;
}
