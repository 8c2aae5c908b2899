import * as z from 'zod/mini';
import { apiService, conditionOf } from '../../cluster/objects/objects.ts';
import { redact } from '../../values/redact.ts';
import { defineRead, unwrap } from '../reads.ts';

/** APIs that an add-on serves, such as v1beta1.metrics.k8s.io. */
const schema = z.array(
  z.strictObject({
    name: z.string(),
    available: z.boolean(),
    reason: z.string(),
    /** `namespace/name` of its Service. */
    service: z.string(),
  }),
);

export const apiServices = defineRead({
  name: 'apiServices',
  words: 'the APIServices',
  schema,
  async find({ api }) {
    const path = '/apis/apiregistration.k8s.io/v1/apiservices';
    return unwrap(await api.list(path, apiService)).flatMap(({ metadata, spec, status }) => {
      // Without a Service, the API server itself serves the API.
      if (!spec.service) return [];
      const available = conditionOf(status, 'Available');
      const isAvailable = available?.status === 'True';
      return [
        {
          name: metadata.name,
          available: isAvailable,
          reason: isAvailable ? '' : redact(available?.message ?? available?.reason ?? ''),
          service: `${spec.service.namespace}/${spec.service.name}`,
        },
      ];
    });
  },
});
