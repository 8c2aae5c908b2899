/**
 * @typedef {object} Program
 * @property {string} package the Go package of its main function
 * @property {string} build the folder with the go.mod that pins its versions
 * @property {string} module where that package and the files lie
 * @property {string[]} [files] folders and files of the module that come along: its own manifests
 * @property {boolean} [isUnoptimized] compiles faster, and runs slower
 */

/**
 * @param {string} name
 * @returns {Program}
 */
const fluxController = (name) => ({
  package: `github.com/fluxcd/${name}`,
  build: 'flux',
  module: `github.com/fluxcd/${name}`,
  files: ['config/crd/bases'],
  isUnoptimized: true,
});

/**
 * The add-ons' own programs. Those of `main` share most of what is compiled.
 * @type {Readonly<Record<ProgramName, Program>>}
 */
export const PROGRAMS = {
  'pilot-discovery': {
    package: 'istio.io/istio/pilot/cmd/pilot-discovery',
    build: 'main',
    module: 'istio.io/istio',
    files: ['manifests/charts/base', 'manifests/charts/istio-control/istio-discovery'],
  },
  istioctl: {
    package: 'istio.io/istio/istioctl/cmd/istioctl',
    build: 'main',
    module: 'istio.io/istio',
  },
  'keda-operator': {
    package: 'github.com/kedacore/keda/v2/cmd/operator',
    build: 'main',
    module: 'github.com/kedacore/keda/v2',
    files: ['config/crd/bases', 'config/webhooks/validation_webhooks.yaml'],
  },
  'keda-webhooks': {
    package: 'github.com/kedacore/keda/v2/cmd/webhooks',
    build: 'main',
    module: 'github.com/kedacore/keda/v2',
  },
  'prometheus-operator': {
    package: 'github.com/prometheus-operator/prometheus-operator/cmd/operator',
    build: 'prometheus-operator',
    module: 'github.com/prometheus-operator/prometheus-operator',
    files: ['example/prometheus-operator-crd'],
  },
  'kube-state-metrics': {
    package: 'k8s.io/kube-state-metrics/v2',
    build: 'kube-state-metrics',
    module: 'k8s.io/kube-state-metrics/v2',
    isUnoptimized: true,
  },
  'vpa-admission-controller': {
    package: 'k8s.io/autoscaler/vertical-pod-autoscaler/pkg/admission-controller',
    build: 'main',
    module: 'k8s.io/autoscaler/vertical-pod-autoscaler',
    files: ['deploy/vpa-v1-crd-gen.yaml'],
  },
  'source-controller': fluxController('source-controller'),
  'kustomize-controller': fluxController('kustomize-controller'),
  // Flux releases it with a fork of helm. This build uses helm itself.
  'helm-controller': fluxController('helm-controller'),
  // All of Argo CD's programs are in this one. Version 3.2.12 does not compile as a dependency.
  argocd: {
    package: 'github.com/argoproj/argo-cd/v3/cmd',
    build: 'argo-cd',
    module: 'github.com/argoproj/argo-cd/v3',
    files: ['manifests/crds/application-crd.yaml', 'manifests/crds/appproject-crd.yaml'],
    isUnoptimized: true,
  },
};

/**
 * @typedef {'pilot-discovery' | 'istioctl' | 'keda-operator' | 'keda-webhooks'
 *   | 'prometheus-operator' | 'kube-state-metrics' | 'vpa-admission-controller' | 'source-controller'
 *   | 'kustomize-controller' | 'helm-controller' | 'argocd'} ProgramName
 */
