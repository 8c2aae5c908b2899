import type { ExitCode } from '../base/exit-codes.ts';
import type { CommandContext } from '../command-context.ts';
import type { CommandName } from '../shell/typed-command.ts';
import { apiKey } from './api-key.ts';
import { check } from './check.ts';
import { completion } from './completion.ts';
import { dockerfile } from './dockerfile.ts';
import { explain } from './explain.ts';
import { get } from './get.ts';
import { handOver } from './hand-over.ts';
import { history } from './history.ts';
import { install, upgrade } from './install.ts';
import { list } from './list.ts';
import { logs } from './logs.ts';
import { plan } from './plan.ts';
import { portForward } from './port-forward.ts';
import { presets } from './presets.ts';
import { render } from './render.ts';
import { restart } from './restart.ts';
import { rollback } from './rollback.ts';
import { show } from './show.ts';
import { status } from './status.ts';
import { uninstall } from './uninstall.ts';
import { updateFiles } from './update-files.ts';

export type CommandHandler = (context: CommandContext) => Promise<ExitCode>;

/** The function of each command. main.ts opens the wizard instead if a user can answer it. */
export const commands: Readonly<Record<CommandName, CommandHandler>> = {
  install,
  upgrade,
  rollback,
  restart,
  uninstall,
  'hand-over': handOver,
  'update-files': updateFiles,
  check,
  plan,
  explain,
  status,
  list,
  history,
  get,
  'api-key': apiKey,
  logs,
  'port-forward': portForward,
  render,
  show,
  presets,
  dockerfile,
  completion,
};
