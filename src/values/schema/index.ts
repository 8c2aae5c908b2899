import * as z from 'zod/mini';
import { auth } from './auth.ts';
import { autoscaling } from './autoscaling.ts';
import { cluster, common } from './common.ts';
import { dispatch } from './dispatch.ts';
import { extra } from './extra.ts';
import { ingress } from './ingress.ts';
import { kedaSettings } from './keda.ts';
import { metrics } from './metrics.ts';
import { monitoring } from './monitoring.ts';
import { networkPolicy } from './network-policy.ts';
import { probes } from './probes.ts';
import { disruption, scheduling } from './scheduling.ts';
import { security } from './security.ts';
import { executor, pipeline, serverSettings } from './server.ts';
import { serviceSettings } from './service.ts';
import { serviceMesh } from './service-mesh.ts';
import { persistence, storage } from './storage.ts';
import { tests } from './tests.ts';
import { vpaSettings } from './vpa.ts';
import { resources, workloadSettings } from './workload.ts';

export { backends } from './dispatch.ts';
export { type Documentation, documentation } from './documented.ts';
export { otherKey } from './other-keys.ts';

/** The groups of values, in the order of values.yaml and the tables. */
export const groups = [
  { title: 'Common', shape: common },
  { title: 'Dispatch backend', shape: dispatch },
  { title: 'Server', shape: serverSettings },
  { title: 'API key', shape: auth },
  { title: 'Pipeline', shape: pipeline },
  { title: 'Concurrency and performance', shape: executor },
  { title: 'Storage (raft backend)', shape: storage },
  { title: 'Persistence (other backends)', shape: persistence },
  { title: 'Resources', shape: resources },
  { title: 'Service', shape: serviceSettings },
  { title: 'Ingress and Gateway API', shape: ingress },
  { title: 'Metrics', shape: metrics },
  { title: 'Monitoring', shape: monitoring },
  { title: 'Service mesh', shape: serviceMesh },
  { title: 'Network policy', shape: networkPolicy },
  { title: 'Horizontal autoscaling', shape: autoscaling },
  { title: 'KEDA', shape: kedaSettings },
  { title: 'Vertical autoscaling', shape: vpaSettings },
  { title: 'Pods', shape: workloadSettings },
  { title: 'Probes', shape: probes },
  { title: 'Scheduling', shape: scheduling },
  { title: 'Disruption budget', shape: disruption },
  { title: 'Security and service account', shape: security },
  { title: 'Environment and volumes', shape: extra },
  { title: 'Cluster', shape: cluster },
  { title: 'Tests', shape: tests },
] as const;

/**
 * All values of the chart. The TypeScript type, values.yaml, values.schema.json and the tables of
 * parameters come from here. Parsing only fills in defaults.
 */
export const valuesSchema = z.strictObject({
  ...common,
  ...dispatch,
  ...serverSettings,
  ...auth,
  ...pipeline,
  ...executor,
  ...storage,
  ...persistence,
  ...resources,
  ...serviceSettings,
  ...ingress,
  ...metrics,
  ...monitoring,
  ...serviceMesh,
  ...networkPolicy,
  ...autoscaling,
  ...kedaSettings,
  ...vpaSettings,
  ...workloadSettings,
  ...probes,
  ...scheduling,
  ...disruption,
  ...security,
  ...extra,
  ...cluster,
  ...tests,
});

/** A release's values, including all defaults. */
export type Values = z.output<typeof valuesSchema>;
