import type { ManualChoice } from '../../facts/check-input.ts';
import type { Tree } from '../../values/tree.ts';
import type { Skips } from '../input/skips.ts';
import type { Plan } from '../plan.ts';
import type { LiveState } from '../target/live-state.ts';

export interface RollbackRequest {
  /** What happens to manual changes that the rollback would revert. Without a choice, they stop it. */
  readonly manualChanges?: ManualChoice | undefined;
  /** The revision to roll back to. The default is the last earlier revision that ran. */
  readonly revision: number | undefined;
  readonly skips: Skips;
  readonly description?: string | undefined;
  /** Called once if the plan has to wait for a running helm, for up to a minute. */
  readonly onWait?: (message: string) => void;
  /** The result of `readSettled`, if the caller has just read it. */
  readonly liveState?: LiveState | undefined;
  /** False if the user's own files take the place of the values file. */
  readonly writesValuesFile?: boolean;
  /** Set for `--rollback-on-failure`: what the failed change had planned. */
  readonly failed?: Pick<Plan['change'], 'valuesFile' | 'live'> & {
    readonly kept: Tree | undefined;
  };
}
