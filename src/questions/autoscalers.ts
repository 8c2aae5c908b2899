import { serverNames, serverOf } from '../base/backends.ts';
import { scalerOf } from '../values/scale.ts';
import type { Purpose } from './question.ts';

export const scalableBackend: Purpose = {
  name: 'a backend without fixed members',
  holds: ({ dispatch }) => dispatch.backend !== 'raft',
  // The chart would scale the memory backend, but XV-203 refuses that.
  needs: ({ dispatch }) => [!serverOf(dispatch.backend) && `--backend ${serverNames.join(' or ')}`],
  check: 'XV-401',
};

function autoscaler(name: string, ...kinds: readonly ('hpa' | 'keda')[]): Purpose {
  return {
    name,
    holds: (values) => kinds.some((kind) => kind === scalerOf(values)),
    needs: (values) => [...scalableBackend.needs(values), `--autoscaling ${kinds.join(' or ')}`],
    check: 'XV-401',
  };
}

export const anyAutoscaler = autoscaler('an autoscaler', 'hpa', 'keda');
export const hpaScaler = autoscaler('the HorizontalPodAutoscaler', 'hpa');
export const kedaScaler = autoscaler('KEDA', 'keda');
