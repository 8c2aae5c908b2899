import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Problem } from '../../../../src/base/errors.ts';
import { parseInvocation } from '../../../../src/cli/parse.ts';
import type { CommandContext } from '../../../../src/command-context.ts';
import { readValuesInput } from '../../../../src/plan/input/values-input.ts';
import { userValues } from '../../../../src/values/layers.ts';

const packageRoot = join(import.meta.dirname, '../../../../');

async function read(line: string, environment: Record<string, string> = {}) {
  const { flags } = parseInvocation(['install', ...line.split(' ')], environment);
  const problems: Problem[] = [];
  const { input } = await readValuesInput({ flags, packageRoot } as CommandContext, problems);
  return { layers: input.layers, problems };
}

describe('question flags as layers', () => {
  it('override presets, with one layer for each flag, named as typed', async () => {
    const { layers, problems } = await read('--preset observability --no-alerts --mesh istio');
    expect(problems).toEqual([]);
    expect(layers.map(({ origin }) => origin)).toEqual([
      { kind: 'preset', name: 'observability' },
      { kind: 'flag', flag: '--mesh' },
      { kind: 'flag', flag: '--no-alerts' },
    ]);
    expect(userValues(layers)).toMatchObject({
      serviceMesh: { enabled: true, provider: 'istio' },
      monitoring: { alerts: { enabled: false }, dashboards: { enabled: true } },
    });
  });

  it('are reported if they would have no effect', async () => {
    const { problems } = await read('--autoscaling hpa --min-replicas 0');
    expect(problems).toMatchObject([{ where: '--min-replicas' }]);
    expect((await read('--preset keda --min-replicas 0')).problems).toEqual([]);
  });
});
