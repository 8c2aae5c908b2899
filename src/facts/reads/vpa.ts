import * as z from 'zod/mini';
import { byLabels, byName } from '../../cluster/api/paths.ts';
import { defineRead } from '../reads.ts';
import { controller } from './common-schemas.ts';
import { type Controller, readControllers } from './controllers.ts';
import { servedVersion } from './served.ts';

const schema = z.strictObject({
  served: z.boolean(),
  recommender: z.nullable(controller),
  updater: z.nullable(controller),
  admission: z.nullable(controller),
});

const components = ['recommender', 'updater', 'admission-controller'] as const;

/**
 * The autoscaler's own manifests have fixed names and no labels. Charts choose names and labels
 * freely, but always with "vpa" or "vertical-pod-autoscaler" in the name or image.
 */
const queries = [
  ...components.map((name) => byName(`vpa-${name}`)),
  byLabels(`app.kubernetes.io/component in (${components.join(',')})`),
];

export const vpa = defineRead({
  name: 'vpa',
  words: 'the Vertical Pod Autoscaler',
  schema,
  async find({ api }) {
    if (!(await servedVersion(api, 'autoscaling.k8s.io')))
      return { served: false, recommender: null, updater: null, admission: null };
    const found = (await readControllers(api, queries)).filter(({ name, image }) =>
      /vpa|vertical-pod-autoscaler/.test(`${name} ${image}`),
    );
    const of = (component: string): Controller | null =>
      found.find(({ name, image }) => `${name} ${image}`.includes(component)) ?? null;
    return {
      served: true,
      recommender: of('recommender'),
      updater: of('updater'),
      admission: of('admission'),
    };
  },
});
