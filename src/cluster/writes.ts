import { getNode } from '../values/tree.ts';
import { reservationManager } from './objects/field-managers.ts';
import type { RunInPod } from './process/run-in-pod.ts';
import type { Api, ApiResult, Helm, HelmFailure, HelmResult, ReleaseStorage } from './types.ts';

/** What this process has written to the cluster. Exit codes and "Nothing was changed" follow from it. */
export interface Writes {
  /**
   * Notes a write before it is sent, because its answer may get lost.
   * @returns a function that retracts the note, for a write that certainly did not happen
   */
  readonly note: (what: string) => () => void;
  readonly any: () => boolean;
  /** One sentence on what was written. */
  readonly describe: (ifNothing?: string) => string;
}

export function createWrites(): Writes {
  const notes = new Set<{ readonly what: string }>();
  return {
    note: (what) => {
      const note = { what };
      notes.add(note);
      return () => void notes.delete(note);
    },
    any: () => notes.size > 0,
    describe: (ifNothing = 'Nothing was changed.') => {
      const written = new Set([...notes].map(({ what }) => what));
      return written.size === 0 ? ifNothing : `Changed so far: ${[...written].join(', ')}.`;
    },
  };
}

/** For steps that run without consent: a write there is a bug, and must fail. */
export const forbiddenWrites: Writes = {
  ...createWrites(),
  note: (what) => {
    throw new Error(`A step tried to change ${what} without consent.`);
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
    patch: (path, ...rest) => tracking(objectAt(path), () => api.patch(path, ...rest)),
    apply: (path, ...rest) => tracking(objectAt(path), () => api.apply(path, ...rest)),
    delete: (path, ...rest) => tracking(objectAt(path), () => api.delete(path, ...rest)),
  };
}

/** Wraps `runInPod` so that it notes each command that may write, unless the server refuses it. */
export function notePodWrites(runInPod: RunInPod, writes: Writes): RunInPod {
  return async (command, signal) => {
    if (command.readOnly) return runInPod(command, signal);
    const takeBack = writes.note(`pods/${command.pod}`);
    const result = await runInPod(command, signal);
    if (!result.ran && (result.isForbidden || result.swap)) takeBack();
    return result;
  };
}

/** As kubectl names it, such as `secrets/xerv-redis`. */
function objectAt(path: string, body?: unknown): string {
  const [resource, name = getNode(body, ['metadata', 'name'])] = path
    .replace(/\?.*/, '')
    .replace(/^\/(?:api|apis\/[^/]+)\/[^/]+\/(?:namespaces\/[^/]+\/)?/, '')
    .split('/');
  if (path.endsWith(`fieldManager=${reservationManager}`))
    return `a temporary reservation of ${resource}/${name}`;
  return String(name).startsWith('sh.helm.release.') ? 'helm’s record' : `${resource}/${name}`;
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
