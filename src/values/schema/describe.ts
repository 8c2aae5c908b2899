import type * as z from 'zod/mini';
import { type Documentation, documentation } from './documented.ts';
import { groups } from './index.ts';

/** A value or a section of the chart's values, for generated pages. */
export interface DescribedValue extends Documentation {
  readonly key: string;
  /** Full path, such as `dispatch.redis.url`. */
  readonly path: string;
  /** The default of a value. A section has none. */
  readonly fallback?: unknown;
  /** The contents of a section. A value has none. */
  readonly children?: readonly DescribedValue[];
}

/** A group of values, such as "Storage". */
export interface DescribedGroup {
  readonly title: string;
  readonly values: readonly DescribedValue[];
}

/** Every value of the chart with its documentation, by group, in reading order. */
export function describeValues(): readonly DescribedGroup[] {
  return groups.map(({ title, shape }) => ({ title, values: describeShape(shape, '') }));
}

/** All values in these sections, as a flat list. */
export function leavesOf(values: readonly DescribedValue[]): readonly DescribedValue[] {
  return values.flatMap((value) => (value.children ? leavesOf(value.children) : [value]));
}

function describeShape(shape: z.core.$ZodLooseShape, prefix: string): readonly DescribedValue[] {
  const described: DescribedValue[] = [];
  for (const [key, schema] of Object.entries(shape)) {
    const documented = documentation.get(schema);
    // Fields inside a free-form value (an entry of a list …) belong to that value.
    if (documented === undefined) continue;
    const path = prefix + key;
    const { def } = (schema as z.ZodMiniType)._zod as z.core.$ZodTypes['_zod'];
    if (def.type === 'default') {
      described.push({ key, path, ...documented, fallback: def.defaultValue });
    } else if (def.type === 'prefault') {
      const inner = (def.innerType as z.core.$ZodObject)._zod.def.shape;
      described.push({ key, path, ...documented, children: describeShape(inner, `${path}.`) });
    }
  }
  return described;
}
