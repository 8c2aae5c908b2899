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
  /** The values that a rollback has put in the place of the last deploy. */
  #restored: Editions | undefined;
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
  rollBack(): Setting[] {
    const destination = this.previous ?? this.running;
    const changed = differences(this.running, destination);
    if (this.#isDeployNewest && !fails(this.running)) this.#restored = destination;
    this.previous = undefined;
    this.#replaceRunning(destination);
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
    this.working = this.running;
    this.deployed = withFiles(this.deployed);
    const forgotten = Object.fromEntries(applied.map((setting) => [setting, undefined]));
    this.#replaced = this.#replaced.map((values) => ({ ...values, ...forgotten }));
    this.#isDeployNewest = true;
    this.#restored = undefined;
  }

  /** The settings in which the files differ from the release. */
  outdated(): Setting[] {
    return differences(this.files, this.running);
  }

  /** Rule 6: the settings whose replaced value a deploy would bring back. */
  undoneHotfixes(): Setting[] {
    return differences(this.files, this.working).filter(
      (setting) => this.wasReplaced(setting, this.files[setting]) && !this.#isPartOfFix(setting),
    );
  }

  wasReplaced(setting: Setting, edition: number): boolean {
    return this.#replaced.some((values) => values[setting] === edition);
  }

  /** Rule 9: after a rollback of a deploy, files with any new value may change what the rollback has changed. */
  #isPartOfFix(setting: Setting): boolean {
    const isFix = differences(this.files, this.deployed).length > 0;
    const running = this.working[setting];
    return isFix && running === this.#restored?.[setting] && running !== this.deployed[setting];
  }

  #replaceRunning(values: Editions): void {
    this.#replaced.push(this.working);
    this.running = values;
    this.working = values;
    this.#isUnmarked = false;
    this.#isDeployNewest = false;
  }
}
