import { DeployError } from '../base/errors.ts';
import { type ExitCode, exitCodes } from '../base/exit-codes.ts';
import { throwIfProblems } from '../base/refuse.ts';
import { type CommandContext, wantsJson } from '../command-context.ts';
import { toJson } from '../plain/json.ts';
import { formatPresets } from '../plain/reference-lines.ts';
import { readPreset, readPresets, unknownPreset } from '../plan/input/preset-files.ts';

/** `presets [NAME]`: lists the presets, or prints one as YAML. */
export async function presets(context: CommandContext): Promise<ExitCode> {
  throwIfProblems(exitCodes.usage, context.invocation.problems);
  const [name] = context.invocation.operands;
  const all = await readPresets(context.packageRoot);

  if (name === undefined) {
    if (wantsJson(context))
      context.print(
        toJson(
          all.map(({ name, title, summary, needs, warnings }) => ({
            name,
            title,
            summary,
            needs,
            warnings,
          })),
        ),
      );
    else context.show(formatPresets(all, context.palette));
    return exitCodes.done;
  }

  const preset = await readPreset(context.packageRoot, name);
  if (!preset)
    throw new DeployError(
      exitCodes.usage,
      unknownPreset(
        name,
        all.map((known) => known.name),
      ),
    );

  if (wantsJson(context)) {
    const { title, summary, needs, warnings, values } = preset;
    context.print(toJson({ name, title, summary, needs, warnings, values }));
  } else context.printYaml(preset.text);
  return exitCodes.done;
}
