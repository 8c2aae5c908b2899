import { revisionLabels } from '../base/labels.ts';
import { getNode, isTree } from '../values/tree.ts';
import { reservationManager } from './objects/field-managers.ts';
import type { RunInPod } from './process/run-in-pod.ts';
import type { Api, ApiResult, Helm, HelmFailure, HelmResult, ReleaseStorage } from './types.ts';

/** What this process has written to the cluster. Exit codes and "Nothing was changed" follow from it. */
export interface Writes {
  /**
   * Notes a write before it is sent, because its answer may get lost.
   * @param what is empty for a write that leaves nothing behind, such as the reservation of a Secret
   * @returns a function that retracts the note, for a write that certainly did not happen
   */
  readonly note: (what: string) => () => void;
  /** Notes that a file was written, so that no message says that nothing was changed at all. */
  readonly noteFile: () => void;
  /** Whether the current change has written anything. */
  readonly any: () => boolean;
  /** Like `any`, but with a wizard's earlier changes. */
  readonly anyInProcess: () => boolean;
  /** One sentence on what the current change has written. */
  readonly describe: (ifNothing?: string) => string;
  /** Ends the current change, for a wizard that may make another one. */
  readonly endChange: () => void;
}

export function createWrites(): Writes {
  const notes = new Set<{ readonly what: string }>();
  let hasEarlier = false;
  let hasFile = false;
  const anyInProcess = () => hasEarlier || notes.size > 0;
  return {
    note: (what) => {
      const note = { what };
      notes.add(note);
      return () => void notes.delete(note);
    },
    noteFile: () => {
      hasFile = true;
    },
    any: () => notes.size > 0,
    anyInProcess,
    describe: (ifNothing) => {
      const written = new Set([...notes].flatMap(({ what }) => what || []));
      if (written.size > 0) return `Changed so far: ${[...written].join(', ')}.`;
      if (notes.size === 0 && ifNothing !== undefined) return ifNothing;
      return `Nothing ${anyInProcess() ? 'else ' : ''}was changed${hasFile ? ' in the cluster' : ''}.`;
    },
    endChange: () => {
      hasEarlier = anyInProcess();
      notes.clear();
    },
  };
}

/** For steps that run without consent: a write there is a bug, and must fail. */
export const forbiddenWrites: Writes = {
  ...createWrites(),
  describe: (ifNothing = 'Nothing was changed in the cluster.') => ifNothing,
  note: (what) => {
    throw new Error(`A step tried to change ${what || 'the cluster'} without consent.`);
  },
};

/** Wraps an API so that it notes each write that the server does not refuse. */
export function noteApiWrites(api: Api, writes: Writes): Api {
  const tracking = async <T>(what: string, send: () => Promise<ApiResult<T>>) => {
    const retract = writes.note(what);
    const result = await send();
    if (!result.ok && (result.failure.swap || (result.failure.status ?? 500) < 500)) retract();
    return result;
  };
  return {
    ...api,
    post: (path, body, ...rest) =>
      tracking(objectAt(path, body), () => api.post(path, body, ...rest)),
    postYaml: (path, ...rest) => tracking(objectAt(path), () => api.postYaml(path, ...rest)),
    patch: (path, body, ...rest) => {
      if (!isMarkLeft(body)) return tracking(objectAt(path), () => api.patch(path, body, ...rest));
      // The note still refuses a write without consent.
      writes.note('')();
      return api.patch(path, body, ...rest);
    },
    apply: (path, ...rest) => tracking(objectAt(path), () => api.apply(path, ...rest)),
    delete: (path, ...rest) => tracking(objectAt(path), () => api.delete(path, ...rest)),
  };
}

/** A rollback removes this mark if helm changes nothing, so the mark must not raise the exit code. */
function isMarkLeft(body: unknown): boolean {
  const labels = getNode(body, ['metadata', 'labels']);
  return isTree(labels) && Object.keys(labels).join() === revisionLabels.left;
}

/** Wraps `runInPod` so that it notes each command that may write, unless the server refuses it. */
export function notePodWrites(runInPod: RunInPod, writes: Writes): RunInPod {
  return async (command, signal) => {
    if (command.readOnly) return runInPod(command, signal);
    const undoNote = writes.note(`pod ${command.pod}`);
    const result = await runInPod(command, signal);
    if (!result.ran && (result.isForbidden || result.swap)) undoNote();
    return result;
  };
}

/** The words for the resources that the program writes itself. */
const nouns: Readonly<Record<string, string>> = {
  deployments: 'Deployment',
  horizontalpodautoscalers: 'HorizontalPodAutoscaler',
  namespaces: 'namespace',
  persistentvolumeclaims: 'PVC',
  persistentvolumes: 'volume',
  pods: 'pod',
  secrets: 'Secret',
  statefulsets: 'StatefulSet',
};

/** Names an object as a review does, such as `Secret xerv-redis`. Any other kind gets kubectl's name. */
function objectAt(path: string, body?: unknown): string {
  const [resource = '', name = getNode(body, ['metadata', 'name'])] = path
    .replace(/\?.*/, '')
    .replace(/^\/(?:api|apis\/[^/]+)\/[^/]+\/(?:namespaces\/[^/]+\/)?/, '')
    .split('/');
  if (path.endsWith(`fieldManager=${reservationManager}`)) return '';
  if (String(name).startsWith('sh.helm.release.')) return 'helm’s record';
  const noun = nouns[resource];
  return noun ? `${noun} ${name}` : `${resource}/${name}`;
}

/** helm's message when another helm process wrote the new record. */
export const isLostRace = ({ detail }: HelmFailure): boolean =>
  /release: already exists|another operation .* is in progress/.test(detail);

/** Wraps helm so that it notes each run, unless that fails before its first write. */
export function noteHelmWrites(
  helm: Helm,
  releases: Pick<ReleaseStorage, 'history'>,
  writes: Writes,
): Helm {
  const tracking =
    <Options extends { readonly release: string; readonly namespace: string }>(
      run: (options: Options) => Promise<HelmResult<string>>,
    ) =>
    async (options: Options) => {
      const { release: name, namespace } = options;
      const retract = writes.note(`release ${name}`);
      const startedAt = Date.now();
      const result = await run(options);
      if (result.ok) return result;

      // helm first writes its record, with the time of this machine.
      const read = await releases.history({ namespace, name });
      const isUntouched = read.ok && !(Date.parse(read.value?.newest.updated ?? '') >= startedAt);
      if (isUntouched || result.failure.neverRan || isLostRace(result.failure)) retract();
      return result;
    };

  return {
    ...helm,
    upgradeInstall: tracking(helm.upgradeInstall),
    rollback: tracking(helm.rollback),
    uninstall: async (options) => {
      const retract = writes.note(`release ${options.release}`);
      const result = await helm.uninstall(options);
      // helm continues after errors, and may leave no record to read.
      if (!result.ok && result.failure.neverRan) retract();
      return result;
    },
  };
}
