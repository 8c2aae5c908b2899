import { setTimeout as sleep } from 'node:timers/promises';
import { keySourceOf, refuseKey } from './auth.mjs';
import { Container } from './container.mjs';
import { loadPipeline, readPipeline, validatePipeline, validatesPipeline } from './pipeline.mjs';
import { isFinal, isRestarted, makePodStatus } from './pod-status.mjs';
import { mountVolumes } from './volumes.mjs';
import { createRecorder, write } from './write.mjs';

/** @typedef {import('./container.mjs').Ending} Ending */

/** @type {Ending} */
const SUCCESS = { exitCode: 0, reason: 'Completed' };
/** @type {Ending} */
const ERROR = {
  exitCode: 1,
  reason: 'Error',
  lastOutput: 'ERROR xerv: cannot open the data directory: Permission denied (os error 13)',
};

/** @type {Ending} */
const START_ERROR = {
  exitCode: 128,
  reason: 'StartError',
  message: 'failed to create containerd task: exec: no such file or directory',
};
/** No image has this command, with which a trial only pulls. */
const MISSING_COMMAND = '/create-xerv-deploy-only-pulls-this-image';

/**
 * The words for what pods can do (see the README), with the ending of those that fail.
 * @type {Record<string, Ending | undefined>}
 */
const BEHAVIOURS = {
  'slow-start': undefined,
  'never-ready': undefined,
  'crash-loop': ERROR,
  'oom-killed': { exitCode: 137, reason: 'OOMKilled' },
  failed: ERROR,
  'slow-stop': undefined,
  'stuck-terminating': undefined,
};
const WORDS = Object.keys(BEHAVIOURS);
const WORD_IN_TAG = new RegExp(`:[^/]*(${WORDS.join('|')})[^/]*$`);

/** The kubelet's retry interval, in milliseconds. */
const RETRY = 10_000;
/** Sooner, so that tests need not wait after they create a missing Secret. */
const SECRET_RETRY = 2000;

let podCount = 0;

/** A pod on its node: follows the kubelet's life cycle, and reports its status to the API. */
export class Pod {
  startTime = new Date().toISOString();
  podIP = '';
  /** The last status that the API has. @type {any} */
  reported;
  #reporting = Promise.resolve();
  #isStopping = false;
  #end = new AbortController();
  /** Resolves once the pod's node is on. */
  #nodeIsOn = Promise.resolve();
  /** @type {(() => void) | undefined} */
  #turnOn;

  /**
   * @param {import('../api.mjs').Client} client
   * @param {any} object as the API has it
   * @param {string} hostIP
   */
  constructor(client, object, hostIP) {
    const { metadata, spec } = object;
    this.client = client;
    this.object = object;
    this.hostIP = hostIP;
    this.path = `/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}`;
    this.record = createRecorder(client, { ...object, kind: 'Pod' }, 'kubelet');
    const make = (/** @type {any[]} */ specs, /** @type {string} */ reason) =>
      specs.map((one) => new Container(one, metadata.uid, reason));
    this.initContainers = make(spec.initContainers ?? [], 'PodInitializing');
    this.containers = make(
      spec.containers,
      spec.initContainers ? 'PodInitializing' : 'ContainerCreating',
    );
  }

  get hasEnded() {
    return this.#end.signal.aborted;
  }

  get isFrozen() {
    return this.#turnOn !== undefined;
  }

  /** Its node is off, so the API hears nothing more of the pod, and nothing deletes it. */
  freeze() {
    if (this.isFrozen) return;
    this.#nodeIsOn = new Promise((resolve) => {
      this.#turnOn = resolve;
    });
  }

  /** Its node is back, and the pod goes on where it stopped. */
  thaw() {
    this.#turnOn?.();
    this.#turnOn = undefined;
    return this.#report();
  }

  /** Runs the pod from its start until `end` is called. */
  async live() {
    const { activeDeadlineSeconds } = this.object.spec;
    if (activeDeadlineSeconds) this.#expire(activeDeadlineSeconds);
    await this.#report();
    await this.#mountVolumes();
    podCount += 1;
    this.podIP = `10.244.${(podCount >> 8) % 256}.${podCount % 256}`;
    for (const container of this.initContainers) {
      if (!(await this.#pull(container))) return;
      container.start();
      const mayFail = this.object.spec.restartPolicy === 'Never';
      const ending = (mayFail && BEHAVIOURS[this.#wordFor(container)]) || SUCCESS;
      // Those that always restart are sidecars, which stay up.
      if (container.spec.restartPolicy !== 'Always') container.end(ending);
      const hasFailed = !container.isRunning && ending !== SUCCESS;
      container.status.ready = !hasFailed;
      await this.#report();
      if (hasFailed) return;
    }
    await Promise.all(this.containers.map((container) => this.#run(container)));
  }

  /** @param {any} object its current state in the API */
  async change(object) {
    this.object = object;
    if (isFinal(object.status) && !isFinal(this.reported)) this.#takeOver(object.status);
    const { deletionTimestamp, annotations, uid } = object.metadata;
    const isHeld =
      this.#does('stuck-terminating') && annotations?.['test.xerv.io/release'] !== 'true';
    if (!deletionTimestamp || isHeld || this.#isStopping) return;
    this.#isStopping = true;
    const stopDelay = annotations?.['test.xerv.io/stop-delay'];
    await sleep(stopDelay || this.#does('slow-stop') ? this.#delay(stopDelay) : 50);
    await this.#nodeIsOn;
    this.end();
    const body = { gracePeriodSeconds: 0, preconditions: { uid } };
    await write(this.client, 'DELETE', this.path, body);
  }

  end() {
    this.#end.abort();
  }

  /** Someone has ended the pod through its status, to simulate an eviction. @param {any} status */
  #takeOver({ containerStatuses = [], initContainerStatuses = [] }) {
    this.end();
    const statuses = [...containerStatuses, ...initContainerStatuses];
    for (const container of [...this.containers, ...this.initContainers]) {
      const { name } = container.spec;
      container.status = statuses.find((one) => one.name === name) ?? { state: {}, lastState: {} };
    }
  }

  /** @param {Container} container */
  async #run(container) {
    const word = this.#wordFor(container);
    if (word && !WORDS.includes(word)) {
      const message = `no behaviour is called "${word}"; there are ${WORDS.join(', ')}`;
      await this.#refuse(container, 'CreateContainerConfigError', message);
      return;
    }
    if (!(await this.#pull(container))) return;
    const { restartPolicy } = this.object.spec;
    for (;;) {
      const pipeline = await this.#mountPipeline(container);
      const refusal = await this.#readApiKey(container);
      container.start();
      if (container.spec.command?.[0] === MISSING_COMMAND) {
        container.end(START_ERROR);
        return this.#report();
      }
      const rejection = pipeline === undefined ? undefined : this.#usePipeline(container, pipeline);
      const ending = refusal ?? rejection ?? BEHAVIOURS[word] ?? SUCCESS;
      this.#event('Normal', 'Started', `Started container ${container.spec.name}`, container);
      await this.#report();
      if (ending === SUCCESS && restartPolicy === 'Always') return this.#passProbe(container, word);
      await this.#pause(100);
      container.end(ending);
      await this.#report();
      if (!isRestarted(restartPolicy, ending.exitCode)) return;
      await this.#backOff(container);
    }
  }

  /**
   * @param {Container} container
   * @param {string} definition
   * @returns {Ending | undefined} how the container ends, if XERV rejects the pipeline
   */
  #usePipeline(container, definition) {
    if (validatesPipeline(container)) return validatePipeline(definition);
    const failedHook = loadPipeline(container, definition);
    if (failedHook)
      this.#event('Warning', 'FailedPostStartHook', 'PostStartHook failed', container);
    return failedHook;
  }

  /** Ends the pod when its `activeDeadlineSeconds` are over. @param {number} seconds */
  async #expire(seconds) {
    await this.#pause(seconds * 1000);
    await this.#nodeIsOn;
    if (isFinal(this.reported)) return;
    this.end();
    const message = 'Pod was active on the node longer than the specified deadline';
    const status = { phase: 'Failed', reason: 'DeadlineExceeded', message };
    const body = { metadata: { uid: this.object.metadata.uid }, status };
    await write(this.client, 'PATCH', `${this.path}/status`, body);
  }

  /**
   * @param {Container} container
   * @param {string} word
   */
  async #passProbe(container, word) {
    await this.#pause(word === 'slow-start' ? this.#delay() : 50);
    while (word === 'never-ready') {
      const message = 'Readiness probe failed: HTTP probe failed with statuscode: 503';
      this.#event('Warning', 'Unhealthy', message, container);
      await this.#pause(RETRY);
    }
    container.status.ready = true;
    await this.#report();
  }

  /** Waits until no damaged file system keeps the pod from starting. */
  async #mountVolumes() {
    for (;;) {
      const failure = await mountVolumes(this.client, this.object);
      if (!failure) return;
      if (!this.isFrozen) this.record('Warning', 'FailedMount', failure);
      await this.#pause(RETRY);
    }
  }

  /** Waits until the Secret with the release's pipeline exists. @param {Container} container */
  async #mountPipeline(container) {
    for (;;) {
      const { definition, missing } = await readPipeline(this.client, this.object, container);
      if (!missing) return definition;
      this.#event(
        'Warning',
        'FailedMount',
        `MountVolume.SetUp failed for volume "pipeline" : ${missing}`,
        container,
      );
      await this.#pause(RETRY);
    }
  }

  /**
   * Waits until the Secret with the API key exists.
   * @param {Container} container
   * @returns {Promise<Ending | undefined>} how the container ends, if it refuses the key
   */
  async #readApiKey(container) {
    const source = keySourceOf(container.spec);
    if (!source) return undefined;
    const { namespace } = this.object.metadata;
    const { name, key } = source;
    for (;;) {
      const { status, body } = await this.client.get(
        `/api/v1/namespaces/${namespace}/secrets/${name}`,
      );
      const encoded = status === 200 ? body.data?.[key] : undefined;
      if (encoded !== undefined) {
        container.apiKey = Buffer.from(encoded, 'base64').toString().trim();
        return refuseKey(container.apiKey);
      }
      const message =
        status === 200
          ? `couldn't find key ${key} in Secret ${namespace}/${name}`
          : `secret "${name}" not found`;
      await this.#refuse(container, 'CreateContainerConfigError', message);
      await this.#pause(SECRET_RETRY);
    }
  }

  /** @param {Container} container */
  async #backOff(container) {
    const { name, namespace, uid } = this.object.metadata;
    const what = container.spec.name;
    const where = `${name}_${namespace}(${uid})`;
    await this.#pause(100);
    const message = `Back-off restarting failed container ${what} in pod ${where}`;
    this.#event('Warning', 'BackOff', message, container);
    container.wait(
      'CrashLoopBackOff',
      `back-off 10s restarting failed container=${what} pod=${where}`,
    );
    await this.#report();
    // The first restarts come soon.
    await this.#pause(container.status.restartCount < 2 ? 800 : RETRY);
  }

  /**
   * @param {Container} container
   * @returns {Promise<boolean>} whether its image can be pulled
   */
  async #pull(container) {
    const { image } = container.spec;
    if (!image.includes('unpullable')) return true;
    const cause = `failed to pull and unpack image "${image}": failed to resolve reference "${image}": ${image}: not found`;
    this.#event('Warning', 'Failed', `Failed to pull image "${image}": ${cause}`, container);
    await this.#refuse(container, 'ErrImagePull', cause);
    await this.#pause(300);
    const message = `Back-off pulling image "${image}": ErrImagePull: ${cause}`;
    await this.#refuse(container, 'ImagePullBackOff', message);
    return false;
  }

  /**
   * The container does not start.
   * @param {Container} container
   * @param {string} reason
   * @param {string} message
   */
  async #refuse(container, reason, message) {
    container.wait(reason, message);
    this.#event('Warning', 'Failed', `Error: ${reason}`, container);
    await this.#report();
  }

  /** Reports reach the API one after the other. */
  #report() {
    this.#reporting = this.#reporting.then(async () => {
      await this.#nodeIsOn;
      if (this.hasEnded) return;
      this.reported = makePodStatus(this);
      const { uid } = this.object.metadata;
      const body = { metadata: { uid }, status: this.reported };
      await write(this.client, 'PATCH', `${this.path}/status`, body);
    });
    return this.#reporting;
  }

  /**
   * @param {'Normal' | 'Warning'} type
   * @param {string} reason
   * @param {string} message
   * @param {Container} container
   */
  #event(type, reason, message, { spec }) {
    if (this.isFrozen) return;
    const part = this.object.spec.containers.includes(spec) ? 'containers' : 'initContainers';
    this.record(type, reason, message, `spec.${part}{${spec.name}}`);
  }

  /** What the container should do. @param {Container} container */
  #wordFor({ spec }) {
    const { annotations = {}, labels = {} } = this.object.metadata;
    const word = annotations['test.xerv.io/behaviour'] ?? labels['test.xerv.io/behaviour'];
    const name = annotations['test.xerv.io/container'] ?? this.object.spec.containers[0].name;
    if (word && spec.name === name) return word;
    return WORD_IN_TAG.exec(spec.image)?.[1] ?? '';
  }

  /** @param {string} word */
  #does(word) {
    return this.containers.some((container) => this.#wordFor(container) === word);
  }

  /** How long a slow pod takes. @param {string} [text] a duration, such as `3s` */
  #delay(text = this.object.metadata.annotations?.['test.xerv.io/delay'] ?? '5s') {
    const [, count, unit = ''] = /^(\d+)(ms|s|m)$/.exec(text) ?? [];
    const milliseconds = { ms: 1, s: 1000, m: 60_000 }[unit];
    if (!milliseconds) throw new Error(`The delay of ${this.path} is not a duration: ${text}`);
    return Number(count) * milliseconds;
  }

  /**
   * Never resolves if the pod ends meanwhile.
   * @param {number} milliseconds
   */
  #pause(milliseconds) {
    return sleep(milliseconds, undefined, { signal: this.#end.signal }).catch(
      () => new Promise(() => {}),
    );
  }
}
