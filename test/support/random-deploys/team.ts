// A team's repository and its job. This file acts on the lab, and knows nothing of what should happen.

import { rename } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'vitest';
import { parseDocument, stringify } from 'yaml';
import type { Stored } from '../memory/api.ts';
import { addRevision, deployedValues, editRecord, recordsOf } from '../memory/helm.ts';
import { type Lab, openLab } from '../memory/lab.ts';
import { outputOf } from '../memory/output-of.ts';
import { read, save } from '../memory/team.ts';
import type { Seen } from '../memory/user.ts';
import { statusOfPod } from '../memory/workloads.ts';
import { pipeline } from '../pipeline.ts';
import { runCommand } from '../run-command.ts';
import type { Model, Setting } from './model.ts';
import { fixedValues, forms, setIn } from './values.ts';

export const savedFile = 'xerv-values.yaml';
export const ignoredFile = 'secrets.yaml';

/** The files of each kind of team, in the job's order. Every job gets the URL of Redis from a variable. */
export const kinds = {
  saved: [savedFile],
  'saved+secrets': [savedFile, ignoredFile],
  'own+secrets': ['base.yaml', 'prod.yaml', ignoredFile],
} as const;

/** A team with its own files also gives these to its job. */
const extras = '--preset redis --pipeline orders.yaml --set podAnnotations.job=deploy';

export type Kind = keyof typeof kinds;

export const settingsOf = (kind: Kind): Setting[] => [
  'tag',
  'memory',
  'list',
  'url',
  ...(kind === 'saved' ? [] : (['key'] as const)),
];

export interface World {
  readonly team: Team;
  readonly model: Model;
}

export class Team {
  readonly lab: Lab;
  readonly files: readonly string[];
  readonly settings: readonly Setting[];
  /** The values of the first deploy. */
  first: Stored = {};
  /** All that the program has printed or shown since the last check. */
  readonly shown: unknown[] = [];
  /** The edition of the URL in the job's variable. */
  #url = 0;

  private constructor(lab: Lab, kind: Kind) {
    this.lab = lab;
    this.files = kinds[kind];
    this.settings = settingsOf(kind);
    // The program asks Git which files it ignores.
    lab.env.PATH = process.env.PATH ?? '';
    // A bad tag passes the trial, as an image that crashes later does.
    lab.api.onCreate = (object) => {
      if (object.kind !== 'Pod') return;
      const containers = object.spec.containers.map((one: Stored) => ({ ...one, image: 'works' }));
      object.status = statusOfPod({ ...object.spec, containers });
    };
    lab.onPrint((text) => this.shown.push(text));
  }

  /** Commits the first edition of each setting, and runs the job once. */
  static async open(kind: Kind): Promise<Team> {
    const team = new Team(await openLab(), kind);
    const { lab } = team;
    await team.git('init');
    await save(lab, '.gitignore', `/home\n${ignoredFile}\n`);

    if (team.files.includes(ignoredFile)) {
      await save(lab, ignoredFile, '');
      await team.write('key', 0);
    }
    if (team.files.includes(savedFile)) {
      const flags = [forms.tag, forms.memory, forms.url].map(({ flag }) => flag(0)).join(' ');
      await outputOf(lab, `install --backend redis --set podLabels.team=shop ${flags} --yes`);
    } else {
      await save(lab, 'base.yaml', stringify({ ...fixedValues, image: { tag: 'staging' } }));
      await save(lab, 'prod.yaml', '');
      await save(lab, 'orders.yaml', pipeline);
      await team.write('tag', 0);
      await team.write('memory', 0);
    }
    await team.commit();
    await outputOf(lab, team.job());
    await team.discard();
    team.first = team.running();
    return team;
  }

  /** The files and the variable of the job. */
  input(files = this.files): string {
    const flags = [forms.url.flag(this.#url), ...(files.includes(savedFile) ? [] : [extras])];
    return [...files.map((file) => `-f ${file}`), ...flags].join(' ');
  }

  job(files = this.files): string {
    return `install ${this.input(files)} --yes`;
  }

  /** Whether the program itself writes a change of this setting into the job's files. */
  isSaved(setting: Setting): boolean {
    return this.files.includes(savedFile) && setting !== 'url' && setting !== 'key';
  }

  /** Types a value into the place from which the job reads it. */
  async write(setting: Setting, edition: number): Promise<void> {
    if (setting === 'url') {
      this.#url = edition;
      return;
    }
    const fileInGit = this.isSaved(setting) ? savedFile : 'prod.yaml';
    const file = setting === 'key' ? ignoredFile : fileInGit;
    const document = parseDocument(await read(this.lab, file));
    setIn(document, setting, edition);
    await save(this.lab, file, document.toString());
  }

  /** Makes the revision of this flag as plain helm would: without marks, records or changes of files. */
  async upgradeWithHelm(flag: string): Promise<void> {
    const { api } = this.lab;
    const before = structuredClone(api.objects);
    await outputOf(this.lab, `upgrade ${flag} --values-out /dev/null --yes`);
    const record = this.record(recordsOf(api).length);
    api.load(before);
    addRevision(api, record);
  }

  /** Acts in a fresh clone, which lacks the ignored file. */
  async inClone(act: () => Promise<void>): Promise<void> {
    const here = join(this.lab.directory, ignoredFile);
    const away = join(this.lab.directory, 'home', ignoredFile);
    await rename(here, away);
    await act();
    await rename(away, here);
  }

  async wizard(user: (screen: Seen) => string | undefined) {
    const result = await this.lab.wizard(user);
    this.shown.push(result.screens);
    return result;
  }

  /** Returns helm's record of a revision. */
  record(revision: number): Stored {
    let found: Stored = {};
    editRecord(this.lab.api, revision, (record) => {
      found = record;
    });
    return found;
  }

  async commit(): Promise<void> {
    await this.git('add', '--all');
    await this.git('commit', '--allow-empty', '--message=Change the values');
  }

  /** Drops all uncommitted changes, as the next fresh checkout does. Ignored files stay. */
  async discard(): Promise<void> {
    await this.git('add', '--all');
    await this.git('reset', '--hard');
  }

  /** Returns the text of every file that Git does not ignore. */
  async seenByGit(): Promise<string[]> {
    const names = await this.git('ls-files', '--cached', '--others', '--exclude-standard');
    return Promise.all(names.split('\n').flatMap((name) => (name ? read(this.lab, name) : [])));
  }

  /** Returns the release's values, with the URL in the place of its Secret's name. */
  running(): Stored {
    const values = deployedValues(this.lab.api);
    // “Apply my files” takes a list away by spelling out its default.
    if (values.tolerations?.length === 0) delete values.tolerations;
    const { redis } = values.dispatch;
    const { data } = this.lab.api.find('Secret', redis.existingSecret) ?? {};
    redis.existingSecret = atob(data?.url ?? '');
    return values;
  }

  private async git(...args: string[]): Promise<string> {
    const identity = ['-c', 'user.name=Team', '-c', 'user.email=team@example.com'];
    const { code, stdout, stderr } = await runCommand('git', [...identity, ...args], {
      cwd: this.lab.directory,
      env: { GIT_CONFIG_NOSYSTEM: '1' },
    });
    expect(code, `git ${args.join(' ')}: ${stderr}`).toBe(0);
    return stdout;
  }
}
