import type { CheckInput } from '../../facts/check-input.ts';
import { istio } from '../../facts/reads/istio.ts';
import { linkerd } from '../../facts/reads/linkerd.ts';
import type { ClusterReader } from '../../facts/reads.ts';
import type { MeshMode } from '../mesh/mesh-defaults.ts';
import { controlPlaneNamespaces, findPodMesh, fitToMesh, type PodMesh } from '../mesh/pod-mesh.ts';
import { allowedMeshNamespaces } from '../mesh/selected-mesh.ts';
import { fail, pass, skip, warn } from '../results.ts';
import type { Check, CheckResult, Finding } from '../types.ts';
import { findClosedPorts, namePorts } from './network-policy-backend.ts';

export const meshPolicyCheck: Check = {
  id: 'XV-710',
  category: 'network',
  title: 'The NetworkPolicy lets the proxy reach its control plane',
  why: 'A proxy that cannot reach its control plane gets no certificate and no routes, and its pod never becomes ready. Running pods keep their connection, so the fault may show only with the next pod. The chart opens a mesh’s ports only if the values select that mesh. For a mesh that the namespace brings, the check only warns, also in `status`, a restart and a rollback.',
  fix: 'Allow the namespace of the mesh’s control plane in networkPolicy. If the namespace brings the mesh, select it with --mesh. For Istio, add --istio-mtls inherit.',
  reads:
    'networkPolicy.mesh.namespaces; the namespace of the mesh’s control plane; the mesh that the namespace asks for, and the policy’s rules',
  applies: ({ values }) => values.networkPolicy.enabled,
  run: async (input, cluster) => {
    const mesh = await findPodMesh(input.values, cluster);
    if (mesh?.cause) return judgeMeshPorts(input, mesh);
    return mesh && mesh.mode !== 'ambient' ? judgeControlPlane(mesh, cluster) : [];
  },
};

/** The part of the check that only warns. It judges objects, so it suits the live ones and those of a revision. */
export const meshPortsCheck: Check = {
  ...meshPolicyCheck,
  run: async (input, cluster) => {
    const mesh = await findPodMesh(input.values, cluster);
    return mesh?.cause ? judgeMeshPorts(input, mesh) : [];
  },
};

/** Finds the warning that the NetworkPolicy cuts off the mesh. */
export const findMeshCutOff = (findings: readonly Finding[]): Finding | undefined =>
  findings.find(({ check, status }) => check === meshPolicyCheck.id && status === 'warn');

async function judgeControlPlane(
  { provider, values }: PodMesh,
  cluster: ClusterReader,
): Promise<CheckResult> {
  const found = provider === 'istio' ? await cluster.read(istio) : await cluster.read(linkerd);
  const real = controlPlaneNamespaces(found);
  if (real.length === 0) return skip('The mesh has no control plane in this cluster.');

  const allowed = values.networkPolicy.mesh.namespaces;
  const names = allowedMeshNamespaces(values, provider);
  const missing = real.filter((name) => !names.includes(name));
  const evidence = [
    `networkPolicy.mesh.namespaces: ${allowed.join(', ') || `not set (${names.join(', ')})`}`,
    `control plane in ${real.join(', ')}`,
  ];
  if (missing.length === 0) return pass('It does.', { evidence });
  return fail(`The NetworkPolicy cuts the proxy off from ${missing.join(', ')}.`, {
    evidence,
    remedies: [
      {
        text: 'Allow the control plane.',
        changes: [{ path: ['networkPolicy', 'mesh', 'namespaces'], value: [...names, ...missing] }],
      },
    ],
  });
}

/** The ports that a mesh's traffic depends on: its tunnel into the pods, and its control plane. */
const meshPorts: Readonly<Record<MeshMode, { ingress: number[]; egress: number[] }>> = {
  sidecar: { ingress: [], egress: [15012] },
  ambient: { ingress: [15008], egress: [] },
  linkerd: { ingress: [4143], egress: [8080, 8086, 8090] },
};

const effects = { egress: 'no new pod may start', ingress: 'callers in the mesh are refused' };

/** Only warns and closes no address, because a policy outside the release may open the ports. */
function judgeMeshPorts({ objects }: CheckInput, mesh: PodMesh): CheckResult[] {
  const closed = (['egress', 'ingress'] as const)
    .map((way) => ({ way, ports: findClosedPorts(meshPorts[mesh.mode][way], objects, way) }))
    .filter(({ ports }) => ports.length > 0);
  if (closed.length === 0) return [];

  const effect = closed.map(({ way }) => effects[way]).join(', and ');
  const warning = warn(
    `The NetworkPolicy closes the mesh’s ports, so ${effect}. Another policy may still open them.`,
    {
      evidence: closed.map(({ way, ports }) => `no ${way} rule for ${namePorts(ports)}`),
      // Selecting the mesh is the whole fix, and `fitToMesh` adds that.
      remedies: [{ text: 'Select that mesh, so that the chart opens its ports.', changes: [] }],
    },
  );
  return [fitToMesh(warning, mesh)];
}
