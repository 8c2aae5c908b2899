import { CRDS } from '../../../scripts/control-plane/add-ons/install.mjs';
import { istio, keda, kubePrometheusStack, linkerd, openCrd, serviceObject } from '../add-ons.ts';
import { type Lab, openLab } from './lab.ts';

/** Opens a lab with every add-on. Istio has no default revision, Prometheus selects by a label, and no storage class is the default. */
export async function openLabWithAddOns(): Promise<Lab> {
  const lab = await openLab();
  const status = { readyReplicas: 1, conditions: [{ type: 'Available', status: 'True' }] };
  const metricsApi = (group: string, namespace: string, name: string) => ({
    kind: 'APIService',
    metadata: { name: `v1beta1.${group}` },
    spec: { service: { namespace, name } },
  });
  const objects = [
    ...CRDS,
    openCrd('linkerd.io', 'ServiceProfile', { version: 'v1alpha2' }),
    ...istio({ revision: 'canary' }),
    ...linkerd().filter(({ kind }) => kind !== 'ConfigMap'),
    ...keda(),
    ...kubePrometheusStack(),
    serviceObject('monitoring', 'tempo', 4317),
    metricsApi('metrics.k8s.io', 'kube-system', 'metrics-server'),
    metricsApi('external.metrics.k8s.io', 'keda', 'keda-operator-metrics-apiserver'),
  ];
  for (const object of objects) lab.api.put({ ...object, status });
  lab.api.patch('Service', 'tempo', {
    metadata: { labels: { 'app.kubernetes.io/name': 'tempo' } },
  });
  lab.api.patch('StorageClass', 'standard', { metadata: { annotations: null } });
  return lab;
}
