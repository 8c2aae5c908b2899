import * as z from 'zod/mini';
import { section, value } from './documented.ts';
import { istioSettings } from './istio.ts';
import { linkerdSettings } from './linkerd.ts';

export const serviceMesh = {
  serviceMesh: section(
    'Encrypts the traffic between pods, and controls who may talk to whom. The mesh must already be installed.',
    {
      enabled: value(
        z.boolean(),
        false,
        'Join a mesh. Without it nothing in this section is created.',
      ),
      provider: value(
        z.enum(['', 'istio', 'linkerd']),
        '',
        'The mesh that runs in your cluster: istio or linkerd.',
      ),
      istio: istioSettings,
      linkerd: linkerdSettings,
    },
  ),
};
