import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { type Rendering, render } from '../support/render.ts';

/** Typical existing releases and their values. */
const releases = {
  memory: ['persistence.enabled=true'],
  raft: ['dispatch.backend=raft', 'replicaCount=3'],
  redis: ['dispatch.backend=redis', 'dispatch.redis.url=redis://redis:6379'],
  'a long name': ['dispatch.backend=raft', `fullnameOverride=${'x'.repeat(63)}`],
} as const;

/** Fields that an upgrade cannot or must not change: a new name would orphan the data. */
function identityOf(rendering: Rendering): object {
  const { kind, metadata, spec } = rendering.workload;
  return {
    names: rendering.names.filter((name) =>
      /^(Deployment|StatefulSet|Service|PersistentVolumeClaim)\//.test(name),
    ),
    workload: `${kind}/${metadata.name}`,
    selector: spec.selector,
    serviceName: spec.serviceName,
    podManagementPolicy: spec.podManagementPolicy,
    volumeClaimTemplates: spec.volumeClaimTemplates,
    claims: rendering.objects
      .filter((object) => object.kind === 'PersistentVolumeClaim')
      .map((claim) => [claim.metadata.name, claim.metadata.annotations, claim.spec]),
  };
}

const sets = (values: readonly string[]) => values.flatMap((value) => ['--set', value]);

test.each(Object.entries(releases))('immutable fields stay the same: %s', async (name, values) => {
  const identity = identityOf(await render({}, { args: sets(values) }));
  const path = new URL('../fixtures/chart-identity.json', import.meta.url);
  // Changes here need an upgrade step in the changelog.
  const known = JSON.parse(await readFile(path, 'utf8')) as Record<string, object>;
  expect(JSON.parse(JSON.stringify(identity))).toEqual(known[name]);
});
