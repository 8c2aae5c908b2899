import { timeAwake, type WakingClock } from '../../base/heartbeat.ts';
import { shareSignal } from '../../base/share-signal.ts';
import { withTimeLimit } from '../../base/time-limit.ts';
import { promptAnswerSeconds } from '../api/transport.ts';

/** How long a change waits for the API server in one outage. */
export const patienceSeconds = 60;
const pauseMilliseconds = 500;
/** A shorter outage passes without a word. */
const quietMilliseconds = 2000;

/** A call to the cluster that is safe to repeat. */
export interface Call<T> {
  readonly send: (signal: AbortSignal | undefined) => Promise<T>;
  readonly judge: (result: T) => 'answered' | 'hiccup' | 'cancelled';
  /** The result of a try that got no answer in the time that was left. */
  readonly unanswered: T;
  readonly isWrite?: boolean;
  readonly signal?: AbortSignal | undefined;
}

interface Surroundings extends WakingClock {
  readonly sleep: (milliseconds: number, signal?: AbortSignal) => Promise<void>;
  /** Ends all waiting. */
  readonly signal: AbortSignal;
}

/** A clock for deadlines, in milliseconds. It stands still while the API server is away, or this process does not run. */
export const timeWithoutOutages = (deps: WakingClock & { patience?: Patience }): number =>
  timeAwake(deps) - (deps.patience?.waited ?? 0);

/**
 * Makes the calls of one change wait for the API server. They share one budget for each outage. Once
 * that is spent, or a signal has come, each call gets one short try, so that the clean-up ends soon.
 */
export class Patience {
  /** Hears when an outage has lasted long enough to mention, and when that outage ends. */
  onOutage: ((state: 'began' | 'ended') => void) | undefined;
  /** The budget for each outage. */
  seconds = patienceSeconds;
  /** How many calls have met a hiccup. */
  hiccups = 0;
  /** Whether the signal has ended a wait. */
  wasInterrupted = false;

  readonly #surroundings: Surroundings;
  #outage: { readonly since: number; isAnnounced?: true } | undefined;
  #waitingCalls = 0;
  #earlierOutages = 0;
  /** A server without etcd's quorum may still answer reads, which must not renew the budget of writes. */
  #hasGivenUpWrites = false;

  constructor(surroundings: Surroundings) {
    shareSignal(surroundings.signal);
    this.#surroundings = surroundings;
  }

  /** The milliseconds of all outages so far. */
  get waited(): number {
    return this.#earlierOutages + this.#outageAge;
  }

  /** Whether the server is still away, and the waiting has ended. */
  get isOver(): boolean {
    if (!this.#outage) return false;
    return this.#surroundings.signal.aborted || this.#outageAge >= this.seconds * 1000;
  }

  get #outageAge(): number {
    return this.#outage ? timeAwake(this.#surroundings) - this.#outage.since : 0;
  }

  /** Sends a call, and repeats it while it meets a hiccup. */
  async outlast<T>(call: Call<T>): Promise<T> {
    const since = timeAwake(this.#surroundings);
    let result = await this.#try(call, call.unanswered);
    if (call.judge(result) === 'hiccup' && !(call.isWrite && this.#hasGivenUpWrites)) {
      this.hiccups += 1;
      this.#outage ??= { since };
      result = await this.#repeat(call, result);
    }

    const verdict = call.judge(result);
    if (call.isWrite) this.#hasGivenUpWrites = verdict === 'hiccup';
    if (verdict === 'answered' && this.#waitingCalls === 0) this.#endOutage();
    return result;
  }

  async #repeat<T>(call: Call<T>, first: T): Promise<T> {
    const { sleep, signal } = this.#surroundings;
    let result = first;
    this.#waitingCalls += 1;
    while (call.judge(result) === 'hiccup' && !this.isOver) {
      this.#announceOutage();
      await sleep(pauseMilliseconds, signal);
      if (!signal.aborted) result = await this.#try(call, result);
    }
    this.#waitingCalls -= 1;
    this.wasInterrupted ||= signal.aborted;
    return result;
  }

  async #try<T>({ send, judge, signal }: Call<T>, unanswered: T): Promise<T> {
    if (!this.#outage) return send(signal);
    const secondsLeft = Math.max(this.seconds - this.#outageAge / 1000, promptAnswerSeconds());
    const limit = this.isOver
      ? withTimeLimit(promptAnswerSeconds())
      : withTimeLimit(secondsLeft, this.#surroundings.signal);
    const result = await send(signal ? AbortSignal.any([limit, signal]) : limit);
    return limit.aborted && judge(result) === 'cancelled' ? unanswered : result;
  }

  #announceOutage(): void {
    if (!this.#outage || this.#outage.isAnnounced || this.#outageAge < quietMilliseconds) return;
    this.#outage.isAnnounced = true;
    this.onOutage?.('began');
  }

  #endOutage(): void {
    if (this.#outage?.isAnnounced) this.onOutage?.('ended');
    this.#earlierOutages = this.waited;
    this.#outage = undefined;
  }
}
