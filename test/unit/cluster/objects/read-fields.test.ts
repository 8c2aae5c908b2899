import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { withHelmMetadata } from '../../../../src/cluster/objects/as-helm.ts';
import {
  allWorkloadsOf,
  claimsOf,
  identityLabels,
  toObjects,
} from '../../../../src/cluster/objects/manifest.ts';
import { findApi } from '../../../../src/facts/access/exposures.ts';
import { scheduledWorkloads } from '../../../../src/facts/scheduling/workloads.ts';
import { findUnreadable, nameUnreadable } from '../../../../src/facts/unreadable.ts';
import { printPath } from '../../../../src/values/path.ts';
import {
  deleteNode,
  leaves,
  type Path,
  setNode,
  type Tree,
  type TreeNode,
} from '../../../../src/values/tree.ts';
import { readYaml } from '../../../../src/values/yaml.ts';

const [statefulSet, service, claim] = readYaml(`
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: xerv, namespace: a, labels: {helm.sh/chart: xerv-0.15.0}, annotations: {a: b}}
status: {replicas: 0}
spec:
  replicas: 3
  selector: {matchLabels: {app: xerv, instance: a}}
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 1}}
  volumeClaimTemplates: [{metadata: {name: data}, spec: {resources: {requests: {storage: 1Gi}}}}]
  template:
    metadata: {labels: {app: xerv}, annotations: {a: b}}
    spec:
      nodeSelector: {pool: a}
      priorityClassName: high
      imagePullSecrets: [{name: registry}]
      tolerations: [{key: a, operator: Exists}]
      topologySpreadConstraints: [{topologyKey: zone, whenUnsatisfiable: DoNotSchedule}]
      volumes:
        - {name: a, secret: {secretName: a, items: [{key: a, path: a}]}}
        - {name: b, projected: {sources: [{configMap: {name: b}}]}}
        - {name: c, persistentVolumeClaim: {claimName: c}}
      containers:
        - name: xerv
          image: xerv:0.1.0
          args: [serve]
          env: [{name: A, value: a}, {name: B, valueFrom: {secretKeyRef: {name: b, key: b}}}]
          envFrom: [{secretRef: {name: a}}]
          ports: [{name: http, containerPort: 8080}]
          resources: {requests: {cpu: 1}, limits: {memory: 1Gi}}
          volumeMounts: [{name: a, mountPath: /a, subPath: a}]
          readinessProbe: {periodSeconds: 5}
---
apiVersion: v1
kind: Service
metadata: {name: xerv, labels: {a: b}}
status: {loadBalancer: {}}
spec: {type: NodePort, clusterIP: 10.0.0.1, selector: {app: xerv}, ports: [{name: http, port: 80, nodePort: 30000}]}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data, finalizers: [a]}
status: {phase: Bound}
spec: {storageClassName: a, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
`) as [Tree, Tree, Tree];

/** The path of every field and list item below the kind. */
function pathsOf({ apiVersion, kind, ...fields }: Tree): Path[] {
  const all = [...leaves(fields)].flatMap(({ path }) => path.map((_, at) => path.slice(0, at + 1)));
  return [...new Map(all.map((path) => [printPath(path), path])).values()];
}

function read(document: Tree) {
  const objects = toObjects(document);
  return {
    typed: [...allWorkloadsOf(objects), ...claimsOf(objects)],
    pods: scheduledWorkloads(objects).map(({ pod }) => pod),
    api: findApi(objects),
    unreadable: findUnreadable(objects).map(nameUnreadable),
  };
}

const required =
  /(?:^|Templates\[0\]\.)metadata$|(?:spec|template|claimName|containerPort|\.port)$|(?:containers|env|volumes|volumeMounts)\[\d\]\.name$/;

test.for([statefulSet, service, claim])(
  'null means unset in each optional field of a $kind',
  (object) => {
    const optional = pathsOf(object).filter(
      (path) => typeof path.at(-1) === 'string' && !required.test(printPath(path)),
    );
    expect(optional.length).toBeGreaterThan(8);
    for (const path of optional)
      expect(read(setNode(object, path, null)), printPath(path)).toEqual({
        ...read(deleteNode(object, path)),
        unreadable: [],
      });
  },
);

test.for([statefulSet, claim])('no value in any field makes a $kind vanish', async (object) => {
  const anyPath = fc.constantFrom(...pathsOf(object));
  await fc.assert(
    fc.property(anyPath, fc.jsonValue({ maxDepth: 2 }), (path, value) => {
      expect(read(setNode(object, path, value as TreeNode)).typed).toHaveLength(1);
    }),
    { numRuns: 300 },
  );
});

test.for<[string, Tree, Path, TreeNode]>([
  ['spec.replicas of StatefulSet/xerv', statefulSet, ['spec', 'replicas'], 'three'],
  [
    'spec.template.spec.tolerations[0] of StatefulSet/xerv',
    statefulSet,
    ['spec', 'template', 'spec', 'tolerations', 0],
    null,
  ],
  ['spec.ports[0].port of Service/xerv', service, ['spec', 'ports', 0, 'port'], '80'],
  ['metadata.labels.a of Service/xerv', service, ['metadata', 'labels', 'a'], 1],
  ['spec of PersistentVolumeClaim/data', claim, ['spec'], null],
  ['kind of an object', claim, ['kind'], null],
])('%s is named if it is unreadable', ([name, object, path, value]) => {
  expect(read(setNode(object, path, value)).unreadable).toEqual([name]);
});

test.for(['Service', 'Deployment'])('a custom kind named %s may have any fields', (kind) => {
  const custom = { ...service, apiVersion: 'example.com/v1', kind, spec: { selector: 'all' } };
  expect(read(custom)).toMatchObject({ typed: [], unreadable: [] });
});

test('an unreadable label does not widen the selector of the PVCs', () => {
  const object = setNode(statefulSet, ['spec', 'selector', 'matchLabels', 'instance'], 7);
  expect(identityLabels('7', toObjects(object))).toEqual({ app: 'xerv', instance: '7' });
});

test('the dry run gets the nulls and wrong types that helm would send', () => {
  const written = { metadata: { labels: { a: null, b: 1 } }, spec: { clusterIP: null } };
  const sent = toObjects({ ...service, ...written }).map((object) =>
    withHelmMetadata(object, { namespace: 'a', release: 'a' }, true),
  );
  expect(sent).toMatchObject([written]);
});
