import { catalogue } from '../../checks/catalogue.ts';
import { replaceCommands } from '../../shell/command.ts';

/** Words that somebody new to XERV or Kubernetes may not know. A screen explains those it uses. */
const glossary: readonly (readonly [RegExp, string, string])[] = [
  [/\bpipelines?\b/i, 'pipeline', 'a workflow that you describe in YAML and give to XERV'],
  [/\bpresets?\b/i, 'preset', 'ready-made settings for a common way to run XERV'],
  [/\bbackend\b/i, 'backend', 'where work waits until XERV runs it'],
  [/\breplicas?\b/i, 'replica', 'one copy of XERV, in a pod of its own'],
  [/\braft\b/i, 'raft', 'a fixed set of pods with volumes; XERV 0.1.0 shares no data'],
  [/\bStorageClass\b/, 'StorageClass', 'a kind of disk that your cluster offers'],
  [/\bvolumes?\b/i, 'volume', 'a disk that stays when its pod restarts'],
  [/\bPVCs?\b/, 'PVC', 'a claim on a volume; without it the data can be deleted'],
  [/\bStatefulSet\b/, 'StatefulSet', 'starts the pods, each with a fixed name and volume'],
  [/\bSecrets?\b/, 'Secret', 'where Kubernetes keeps passwords and certificates'],
  [/\bmesh\b/i, 'mesh', 'encrypts and routes the traffic between pods: Istio or Linkerd'],
  [/\bmTLS\b/, 'mTLS', 'encryption where both sides show a certificate'],
  [/\bHPA\b/, 'HPA', 'scales pods based on their CPU usage; part of Kubernetes'],
  [/\bKEDA\b/, 'KEDA', 'scales pods based on queued work; an add-on'],
  [/\bPrometheus\b/, 'Prometheus', 'collects metrics and raises alerts'],
  [/\bServiceMonitor\b/, 'ServiceMonitor', 'tells the Prometheus Operator which pods to scrape'],
  [/\btracing\b/i, 'tracing', 'records how long each part of a request takes'],
  [/\bIngress\b/, 'Ingress', 'gives the API a host name outside the cluster'],
  [/\bHTTPRoute\b/, 'HTTPRoute', 'the same through a Gateway, the successor of Ingress'],
  [/\bAPI key\b/, 'API key', 'a long password that callers send with each request'],
  [/\bTLS\b/, 'TLS', 'encrypts requests in transit, as in https'],
  [/\bnamespace\b/i, 'namespace', 'a part of the cluster with its own names and permissions'],
  [/\brevisions?\b/i, 'revision', 'one state of the release; every change creates a new one'],
  [/\blast deploy\b/, 'last deploy', 'the newest install or upgrade from your values files'],
  [/\bhotfix\b/, 'hotfix', 'a change without your files, by a flag, the wizard or helm'],
  [/\bboth changed\b/, 'both changed', 'the value has changed in your files, and by a hotfix'],
  [/\bfailing now\b/, 'failing now', 'the value is new in a revision that does not work'],
];

/** A word with its meaning. */
export interface Definition {
  readonly label: string;
  readonly text: string;
}

/** The words of a text that need an explanation, and why its checks matter. */
export function explainWords(screen: string): readonly Definition[] {
  const text = replaceCommands(screen, () => '');
  return [
    ...glossary.flatMap(([pattern, label, meaning]) =>
      pattern.test(text) ? [{ label, text: meaning }] : [],
    ),
    ...catalogue.flatMap(({ id, why }) => (text.includes(id) ? [{ label: id, text: why }] : [])),
  ];
}
