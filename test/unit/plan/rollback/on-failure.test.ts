import { expect, test } from 'vitest';
import { Manifest } from '../../../../src/cluster/objects/manifest.ts';
import type { Release } from '../../../../src/cluster/types.ts';
import { onFailedInstall } from '../../../../src/plan/rollback/on-failure.ts';
import { identified } from '../../../support/identified.ts';
import { target } from '../../apply/stored-release.ts';

const manifest = new Manifest(`
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: xerv}}
---
{apiVersion: v1, kind: Service, metadata: {name: xerv}}`);

test.each([
  { install: 'makes everything', action: 'uninstall' },
  { install: 'uses a kept volume', existing: 'PersistentVolumeClaim', action: 'uninstall' },
  { install: 'adopts a Service', existing: 'Service', action: 'none' },
  { install: 'is a take-over', takesOver: true, action: 'none' },
  { install: 'replaces a copied record', copy: {} as Release, action: 'none' },
])(
  'if a failed install $install, the undo is $action',
  ({ existing, takesOver = false, copy, action }) => {
    const objects = manifest.objects.map(
      ({ kind }) =>
        ({
          ...identified(`${kind}/xerv`),
          action: kind === existing ? 'unchanged' : 'created',
          changes: [],
        }) as const,
    );
    expect(
      onFailedInstall({ takesOver, copy, manifest, target }, { objects, liveObjects: new Map() }),
    ).toMatchObject({
      action,
    });
  },
);
