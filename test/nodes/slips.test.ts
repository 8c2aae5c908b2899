// @module-tag extended
// A slip is a mistake in the values that the API server accepts, so that only a node shows it.
// These tests meet each slip on a real node. The unit tests replay recordings of the same slips.
import { it } from 'vitest';
import { describeCluster } from '../support/cluster.ts';
import { outcomeOf } from '../support/on-cluster.ts';
import { slips, slowlyKilledSidecar } from '../support/slips.ts';
import { upgradeWith } from './support/slip-file.ts';
import { openPlace } from './support/xerv.ts';

interface BlamedValue {
  readonly path: string;
  /** Where the user has set it, such as "mine.yaml, line 3". */
  readonly source?: string;
}

/** The fields of a diagnosis in the JSON output that these tests read. */
interface Diagnosis {
  readonly cause: string;
  readonly message: string;
  /** The advice. */
  readonly next?: unknown;
  /** The values behind the field that fails. */
  readonly values?: readonly BlamedValue[];
  /** The values that have changed since the last revision that ran. */
  readonly changes?: readonly BlamedValue[];
}

const blamedValues = ({ values = [], changes = [] }: Diagnosis) => [...values, ...changes];

/** `args[0]` is inside `args`, and `resources.limits` is inside `resources`. */
const isInside = (path: string, parent: string) =>
  path.startsWith(`${parent}.`) || path.startsWith(`${parent}[`);

/** A diagnosis may blame the mistaken value itself, one of its fields, or the map or list that holds it. */
function findBlamed(diagnosis: Diagnosis, slipPath: string): BlamedValue {
  const blamed = blamedValues(diagnosis).find(
    ({ path }) => path === slipPath || isInside(path, slipPath) || isInside(slipPath, path),
  );
  if (!blamed)
    throw new Error(`The failure does not name ${slipPath}: ${JSON.stringify(diagnosis)}`);
  return blamed;
}

function firstDiagnosis(output: { readonly diagnoses?: unknown }): Diagnosis {
  const [first] = output.diagnoses as Diagnosis[];
  if (!first) throw new Error(`There is no diagnosis: ${JSON.stringify(output)}`);
  return first;
}

/** Matches the container `xerv`, but not the pod `xerv-0`. */
const wholeName = (container: string) => new RegExp(`\\b${container}(?![\\w-])`);

describeCluster('an upgrade with a mistake in the values of a pod', (cluster) => {
  it.concurrent.for(slips)(
    'names $path for $name, and status agrees',
    async (slip, { expect, onTestFinished }) => {
      const place = await openPlace(cluster, { onTestFinished }, { pauses: true });
      const upgrade = await upgradeWith(cluster, place, slip);
      // If the pod only waits, nothing but the time limit ends the upgrade.
      const timeout = slip.waits ? '45s' : '150s';

      const failed = await place.run([...upgrade, `--timeout=${timeout}`]);

      expect(failed.code, failed.stdout + failed.stderr).toBe(4);
      const diagnosis = firstDiagnosis(outcomeOf(failed));
      const blamed = findBlamed(diagnosis, slip.path);
      expect.soft(blamed.source).toMatch(new RegExp(`${slip.name}\\.yaml, line \\d+`));
      expect.soft(JSON.stringify(diagnosis.next)).toContain(blamed.path);
      if (slip.container) expect.soft(diagnosis.message).toMatch(wholeName(slip.container));

      const status = await place.run(['status', '--output=json']);

      expect.soft(status.code, status.stdout).not.toBe(0);
      const statusDiagnosis = firstDiagnosis(JSON.parse(status.stdout));
      expect.soft(statusDiagnosis.cause, status.stdout).toBe(diagnosis.cause);
      expect(blamedValues(statusDiagnosis).map(({ path }) => path)).toContain(blamed.path);
    },
  );

  it.concurrent('fails if a liveness probe with default timings kills a sidecar', {
    tags: 'extended',
  }, async ({ expect, onTestFinished }) => {
    const place = await openPlace(cluster, { onTestFinished });
    const upgrade = await upgradeWith(cluster, place, slowlyKilledSidecar);

    const failed = await place.run(upgrade);

    expect(failed.code, failed.stdout + failed.stderr).toBe(4);
    expect(outcomeOf(failed).message).toContain('its liveness probe fails');
  });
});
