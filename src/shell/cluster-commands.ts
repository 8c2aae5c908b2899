import { type Command, commandOf, mapCalls } from './command.ts';
import type { TypedCommand } from './typed-command.ts';

/** What a printed command must contain so that it acts on the same target when a user pastes it. */
export interface CommandTarget {
  /** Empty without a kubeconfig context. */
  readonly context: string;
  /** Empty for cluster-scoped objects. */
  readonly namespace: string;
  readonly release: string;
  /** The user's values for the flags that printed commands repeat, if any. */
  readonly flags: RepeatedFlags | undefined;
  /** How the user starts this program, if not by its plain name: a {@link Command}. */
  readonly program?: string | undefined;
  /** What the user typed. It may hold a password, so it is a function, which no JSON can contain. */
  readonly typed?: (() => TypedCommand) | undefined;
  /** Set by `--no-hooks`, from a flag, a variable or a saved plan. */
  readonly skipsHooks?: boolean;
  /** The merged values, once they are read. They show which `--set` holds a password. */
  readonly values?: () => object;
  /** The typed command on another target, for code that does not know the flags. */
  readonly retype?: (target: CommandTarget) => Command;
  /** Whether the way to start this program gives a flag that value anyway. */
  readonly implies?: (flag: string, value: string) => boolean;
}

export type RepeatedFlags = Readonly<Record<string, readonly string[]>>;

/** Our cluster flags, and what other programs call them. */
const clusterFlags = {
  kubectl: { kubeconfig: 'kubeconfig', context: 'context', as: 'as', 'as-group': 'as-group' },
  helm: {
    kubeconfig: 'kubeconfig',
    context: 'kube-context',
    as: 'kube-as-user',
    'as-group': 'kube-as-group',
  },
  flux: { kubeconfig: 'kubeconfig', context: 'context', as: 'as', 'as-group': 'as-group' },
  linkerd: { kubeconfig: 'kubeconfig', context: 'context', as: 'as', 'as-group': 'as-group' },
  istioctl: { kubeconfig: 'kubeconfig', context: 'context' },
} as const;

type Program = keyof typeof clusterFlags;

/** A kubectl command that a user can paste. */
export function kubectlCommand(target: CommandTarget, ...args: readonly string[]): Command {
  return join('kubectl', toCluster('kubectl', target), namespaceFlag(target), args);
}

/** A command of OpenShift's CLI that a user can paste. It names no namespace. */
export function ocCommand(target: CommandTarget, ...args: readonly string[]): Command {
  return join('oc', args, toCluster('kubectl', target));
}

/** Leads a command that was made without a target to the target's cluster. */
export function onCluster(target: CommandTarget, command: Command): Command {
  return mapCalls(command, (call) => {
    const { program, args } = call;
    const isLocal =
      !Object.hasOwn(clusterFlags, program) || (program === 'helm' && args[0] === 'repo');
    return isLocal ? call : { ...call, args: [...toCluster(program as Program, target), ...args] };
  });
}

function toCluster(program: Program, { context, flags }: CommandTarget): string[] {
  const given: RepeatedFlags = { context: [context], ...flags };
  return Object.entries(clusterFlags[program]).flatMap(([ours, theirs]) =>
    flag(theirs, given[ours]),
  );
}

export function flag(name: string, values: readonly string[] = []): string[] {
  return values.flatMap((value) => (value === '' ? [] : [`--${name}`, value]));
}

export function namespaceFlag({ namespace }: CommandTarget): string[] {
  return namespace === '' ? [] : ['-n', namespace];
}

function join(program: string, ...parts: readonly (readonly string[])[]): Command {
  return commandOf(program, ...parts.flat());
}
