// What a team means, by the rules of docs/last-deploy.md. The model reads no file and no cluster,
// and shares no code with the program.

export type Setting = 'tag' | 'memory' | 'list' | 'url' | 'key';

/** Each new value gets the next number. Every setting starts at 0. The pods of a negative tag never start. */
export type Editions = Readonly<Record<Setting, number>>;

export const firstEditions: Editions = { tag: 0, memory: 0, list: 0, url: 0, key: 0 };

export const fails = ({ tag }: Editions): boolean => tag < 0;

const settings = Object.keys(firstEditions) as Setting[];

const differences = (one: Editions, other: Editions): Setting[] =>
  settings.filter((setting) => one[setting] !== other[setting]);

interface Rollback {
  readonly left: Editions;
  readonly destination: Editions;
  readonly undoesDeploy: boolean;
}

export class Model {
  /** What the job gets from Git, from its ignored file and from its variable. */
  files = firstEditions;
  /** The values of the newest revision, even if it has failed. */
  running = firstEditions;
  /** The values of the newest revision that has not failed. */
  working = firstEditions;
  /** The values of the last successful deploy. */
  deployed = firstEditions;
  /** The values of the previous revision. It is undefined after a rollback, so no rollback undoes another. */
  previous: Editions | undefined;

  /** The values that have stopped running since the last deploy. */
  #replaced: Partial<Editions>[] = [];
  /** Whether the last deploy has made or confirmed the newest revision. */
  #isDeployNewest = true;
  /** The rollback by hand that last changed a setting. */
  readonly #rollbacks = new Map<Setting, Rollback>();
  /** Whether plain helm has made the newest revision, so that nothing has marked it as one that ran. */
  #isUnmarked = false;
  #editions = 0;

  newEdition(): number {
    return ++this.#editions;
  }

  edit(setting: Setting, edition: number): void {
    this.files = { ...this.files, [setting]: edition };
  }

  hotfix(setting: Setting, edition: number): void {
    this.previous = this.working;
    this.#replaceRunning({ ...this.running, [setting]: edition });
  }

  hotfixWithHelm(setting: Setting, edition: number): void {
    const skipsPrevious = this.#isUnmarked;
    this.hotfix(setting, edition);
    if (skipsPrevious) this.previous = undefined;
    this.#isUnmarked = true;
  }

  /** Returns the settings that the rollback changes. */
  rollBack({ isAutomatic = false } = {}): Setting[] {
    const destination = this.previous ?? this.running;
    const changed = differences(this.running, destination);
    const undoesDeploy = this.#isDeployNewest || fails(this.running);
    const rollback = { left: this.running, destination, undoesDeploy };
    this.previous = undefined;
    this.#replaceRunning(destination);
    if (!isAutomatic) for (const setting of changed) this.#rollbacks.set(setting, rollback);
    return changed;
  }

  deploy(): void {
    if (!fails(this.files)) {
      this.apply(settings);
      return;
    }
    this.previous = this.working;
    this.running = this.files;
  }

  /** Deploys only these settings. The others stay what they are, be they hotfixes or edits. */
  apply(applied: readonly Setting[]): void {
    const withFiles = (values: Editions): Editions => ({
      ...values,
      ...Object.fromEntries(applied.map((setting) => [setting, this.files[setting]])),
    });
    if (this.outdated().length > 0) this.previous = this.working;
    this.running = withFiles(this.running);
    this.#setWorking(this.running);
    this.deployed = withFiles(this.deployed);
    const forgotten = Object.fromEntries(applied.map((setting) => [setting, undefined]));
    this.#replaced = this.#replaced.map((values) => ({ ...values, ...forgotten }));
    this.#isDeployNewest = true;
  }

  /** The settings in which the files differ from the release. */
  outdated(): Setting[] {
    return differences(this.files, this.running);
  }

  /** Rules 2 and 3: the settings whose replaced value a deploy would bring back. */
  undoneHotfixes(): Setting[] {
    return differences(this.files, this.working).filter(
      (setting) => this.wasReplaced(setting, this.files[setting]) && !this.#isPartOfFix(setting),
    );
  }

  /** XERV may be down after a failed deploy, so the next one needs consent only to repeat what a rollback took back. */
  needsConsent(): boolean {
    return this.undoneHotfixes().some(
      (setting) =>
        !fails(this.running) ||
        (this.#wasTakenBack(setting, this.files[setting]) &&
          this.files[setting] !== this.running[setting]),
    );
  }

  wasReplaced(setting: Setting, edition: number): boolean {
    return (
      this.#wasTakenBack(setting, edition) ||
      this.#replaced.some((values) => values[setting] === edition)
    );
  }

  #wasTakenBack(setting: Setting, edition: number): boolean {
    return this.#rollbacks.get(setting)?.left[setting] === edition;
  }

  /** Rule 3: files that change one of the values which a rollback took back of a deploy may repeat the others. */
  #isPartOfFix(setting: Setting): boolean {
    const rollback = this.#rollbacks.get(setting);
    if (!rollback?.undoesDeploy || !this.#wasTakenBack(setting, this.files[setting])) return false;
    const { left, destination } = rollback;
    return differences(left, destination).some((one) => this.files[one] !== left[one]);
  }

  #setWorking(values: Editions): void {
    for (const setting of differences(this.working, values)) this.#rollbacks.delete(setting);
    this.working = values;
  }

  #replaceRunning(values: Editions): void {
    this.#replaced.push(this.working);
    this.running = values;
    this.#setWorking(values);
    this.#isUnmarked = false;
    this.#isDeployNewest = false;
  }
}
