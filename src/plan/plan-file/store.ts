import * as z from 'zod/mini';
import { DeployError } from '../../base/errors.ts';
import { exitCodes } from '../../base/exit-codes.ts';
import { parseJson } from '../../base/parse-json.ts';
import { type ReadOptions, readTextFile } from '../../files/read-text.ts';
import { parseVersionedJson } from '../../files/versioned-json.ts';
import { type PlanFile, planFile } from './schema.ts';

/** A saved plan as text. */
export function formatPlanFile(plan: PlanFile): string {
  return `${JSON.stringify(z.parse(planFile, plan), null, 2)}\n`;
}

/**
 * Reads a saved plan; `-` is standard input.
 * @throws DeployError (usage) if the file is unreadable, not a plan, or of another version
 */
export async function readPlanFile(
  path: string,
  { stdin }: Pick<ReadOptions, 'stdin'>,
): Promise<PlanFile> {
  return parsePlanFile(await readTextFile(path, { stdin }), path);
}

/** @param path where the text came from, for the error */
export function parsePlanFile(text: string, path: string): PlanFile {
  return parseVersionedJson(text, planFile, (why) => notAPlan(path, why));
}

/** Whether any version of this program has saved the text as a plan. */
export const isPlanFile = (text: string): boolean =>
  parseJson(text, z.object({ format: planFile.shape.format })) !== undefined;

function notAPlan(path: string, why: string): DeployError {
  return new DeployError(exitCodes.usage, {
    message: `${path} is not a saved plan.`,
    why,
    next: 'Make one with plan --out FILE.',
    where: path,
  });
}
