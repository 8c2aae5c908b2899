import type { CommandName } from '../cli/command-table.ts';
import type { CommandContext } from '../command-context.ts';
import type { ExitCode } from '../exit-codes.ts';
import { check } from './check.ts';
import { completion } from './completion.ts';
import { explain } from './explain.ts';
import { install, upgrade } from './install.ts';
import { plan } from './plan.ts';
import { presets } from './presets.ts';
import { render } from './render.ts';
import { restart } from './restart.ts';
import { rollback } from './rollback.ts';
import { status } from './status.ts';
import { uninstall } from './uninstall.ts';

export type Command = (context: CommandContext) => Promise<ExitCode>;

/** The function of each command. main.ts opens the wizard instead if a user can answer it. */
export const commands: Readonly<Record<CommandName, Command>> = {
  install,
  upgrade,
  rollback,
  restart,
  uninstall,
  check,
  plan,
  explain,
  status,
  render,
  presets,
  completion,
};
