import { hash } from 'node:crypto';
import { Xerv } from './xerv.mjs';

/**
 * How the process of a container ends.
 * @typedef {{exitCode: number, reason: string, lastOutput?: string, message?: string}} Ending
 */

/** A container of a pod, with its status in the API. */
export class Container {
  /** The output of the current or last process. @type {string[]} */
  log = [];
  /** The output of the process in `lastState`. @type {string[]} */
  previousLog = [];
  xerv = new Xerv();
  /** The key that it requires. It keeps the one that it started with. @type {string | undefined} */
  apiKey;

  /**
   * @param {any} spec
   * @param {string} podUid
   * @param {string} reason why it does not run yet
   */
  constructor(spec, podUid, reason) {
    this.spec = spec;
    this.podUid = podUid;
    /** @type {any} */
    this.status = {
      name: spec.name,
      image: spec.image,
      imageID: '',
      ready: false,
      started: false,
      restartCount: 0,
      state: { waiting: { reason } },
      lastState: {},
    };
  }

  get isRunning() {
    return this.status.state.running !== undefined;
  }

  start() {
    const { name, image } = this.spec;
    const startedAt = new Date().toISOString();
    if (this.status.lastState.terminated) this.status.restartCount += 1;
    const repository = image.replace(/(@.*|:[^/:]*)$/, '');
    Object.assign(this.status, {
      imageID: `${repository}@sha256:${sha256(image)}`,
      containerID: `containerd://${sha256(`${this.podUid} ${name} ${this.status.restartCount}`)}`,
      started: true,
      state: { running: { startedAt } },
    });
    this.log = [];
    this.xerv = new Xerv({ isCrate: /:[^/]*\bcrate\b[^/]*$/.test(image) });
    if (this.apiKey !== undefined) return;
    this.write('INFO xerv: starting version=0.1.0');
    this.write('INFO xerv: configuration loaded');
    this.write('INFO xerv: listening address=0.0.0.0:8080');
  }

  /** @param {Ending} ending */
  end({ exitCode, reason, lastOutput, message }) {
    const { containerID, state } = this.status;
    const { startedAt } = state.running;
    if (lastOutput) this.write(lastOutput);
    const finishedAt = new Date().toISOString();
    const terminated = { exitCode, reason, message, startedAt, finishedAt, containerID };
    Object.assign(this.status, { ready: false, started: false, state: { terminated } });
  }

  /**
   * It is not started, or not again.
   * @param {string} reason
   * @param {string} message
   */
  wait(reason, message) {
    const { state } = this.status;
    if (state.terminated) {
      this.status.lastState = state;
      this.previousLog = this.log;
    }
    this.status.state = { waiting: { reason, message } };
  }

  /** @param {string} line */
  write(line) {
    this.log.push(`${new Date().toISOString()} ${line}`);
  }
}

/** @param {string} text */
function sha256(text) {
  return hash('sha256', text);
}
