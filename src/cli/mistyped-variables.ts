import {
  environmentVariable,
  programVariables,
  variablePrefix,
} from '../base/environment-variable.ts';
import { suggest } from '../base/suggest.ts';
import { flagTable } from './flag-table.ts';
import { helmFlags } from './helm/flags.ts';

const known = [...flagTable.map(environmentVariable), ...Object.values(programVariables)];

/** Warns of each unknown variable that resembles one of ours. Its value may be a password, and is never shown. */
export function warnOfMistypedVariables(
  environment: Readonly<Record<string, string | undefined>>,
): string[] {
  return Object.entries(environment).flatMap(([name, value]) => {
    const upperCase = name.toUpperCase();
    if (!value || !upperCase.startsWith(variablePrefix)) return [];
    // Windows finds a variable whatever the case of its name.
    if (known.includes(upperCase) && environment[upperCase] === value) return [];
    const meant = findMeant(upperCase);
    return meant ? `Warning: ${name} is unknown and has no effect. Did you mean ${meant}?` : [];
  });
}

function findMeant(variable: string): string | undefined {
  const ofHelm = helmFlags.find(({ names }) =>
    names.some((name) => environmentVariable({ name }) === variable),
  );
  if (ofHelm?.ours && !ofHelm.convert) return environmentVariable({ name: ofHelm.ours });
  // The shared prefix would make all short names look alike.
  const withoutPrefix = (name: string) => name.slice(variablePrefix.length);
  const near = suggest(withoutPrefix(variable), known.map(withoutPrefix));
  return near && variablePrefix + near;
}
