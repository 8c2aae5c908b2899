import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { chartDefaults, typedValues } from '../../../src/values/chart-values.ts';
import { coalesce } from '../../../src/values/merge.ts';
import { valuesSchema } from '../../../src/values/schema/index.ts';
import { getNode, setNode } from '../../../src/values/tree.ts';
import { arbitraryValues } from '../../support/arbitrary-values.ts';

test('values over the defaults are complete without the schema', { tags: 'slow' }, async () => {
  await fc.assert(
    fc.property(await arbitraryValues(), (values) => {
      const effective = coalesce(chartDefaults, values);
      expect(typedValues(effective)).toEqual(effective);
      expect(valuesSchema.parse(effective)).toEqual(effective);
    }),
    { numRuns: 100 },
  );
});

describe('values removed with null', () => {
  const afterNull = (path: string) => {
    const effective = coalesce(chartDefaults, setNode({}, path.split('.'), null));
    return getNode(typedValues(effective) as object as typeof effective, path.split('.'));
  };

  test.each([
    ['autoscaling.targetCPUUtilizationPercentage', ''],
    ['serviceAccount.create', false],
  ])('%s is empty, as for the templates', (path, empty) => {
    expect(afterNull(path)).toBe(empty);
  });

  test.each(['replicaCount', 'dispatch.backend'])(
    '%s cannot be empty, so it gets its default',
    (path) => {
      expect(afterNull(path)).toBe(getNode(chartDefaults, path.split('.')));
    },
  );
});
