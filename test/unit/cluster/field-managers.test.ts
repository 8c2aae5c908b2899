import { expect, test } from 'vitest';
import { isController } from '../../../src/cluster/objects/field-managers.ts';

test('an autoscaler’s change is not a manual change, on k3s too', () => {
  const managers = ['kube-controller-manager', 'k3s', 'kubectl-edit', 'k9s'];
  expect(managers.filter(isController)).toEqual(['kube-controller-manager', 'k3s']);
});
