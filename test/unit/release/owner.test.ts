import { expect, test } from 'vitest';
import type { Step } from '../../../src/apply/steps/step.ts';
import { Manifest } from '../../../src/cluster/objects/manifest.ts';
import { gitOwnerOf, ownerOf } from '../../../src/cluster/objects/object-owner.ts';
import type { ReadApi, Release } from '../../../src/cluster/types.ts';
import { ownedProblems } from '../../../src/plan/owned-release.ts';
import { printed } from '../../support/printed.ts';

const marks = { labels: {}, annotations: {}, ownerReferences: [] };

test.each([
  [
    'Flux (HelmRelease flows/queue)',
    'flux suspend helmrelease queue -n flows',
    {
      labels: {
        'helm.toolkit.fluxcd.io/name': 'queue',
        'helm.toolkit.fluxcd.io/namespace': 'flows',
      },
    },
  ],
  [
    'Flux (Kustomization flux-system/apps)',
    'flux suspend kustomization apps -n flux-system',
    {
      labels: {
        'kustomize.toolkit.fluxcd.io/name': 'apps',
        'kustomize.toolkit.fluxcd.io/namespace': 'flux-system',
      },
    },
  ],
  [
    'Argo CD (Application team/queue)',
    'argocd app set team/queue --sync-policy none',
    { annotations: { 'argocd.argoproj.io/tracking-id': 'team_queue:apps/Deployment:flows/xerv' } },
  ],
  ['Terraform', undefined, { managedFields: [{ manager: 'terraform-provider-helm_v2.17.0_x5' }] }],
  [
    'XervCluster main',
    undefined,
    { ownerReferences: [{ apiVersion: 'a/v1', kind: 'XervCluster', name: 'main', uid: '1' }] },
  ],
])('%s', (name, pause, mark) => {
  expect(printed(ownerOf({ ...marks, ...mark }))).toMatchObject({ name, ...(pause && { pause }) });
});

test('only tools with a Git repository restore what kubectl deletes', () => {
  const labels = { 'argocd.argoproj.io/instance': 'shop' };
  expect(gitOwnerOf({ ...marks, labels })).toBe('Argo CD (Application shop)');
  const managedFields = [{ manager: 'terraform-provider-helm_v2.17.0_x5' }];
  expect(gitOwnerOf({ ...marks, managedFields })).toBeUndefined();
});

test('helm and people own nothing', () => {
  const managedFields = [{ manager: 'helm' }, { manager: 'kubectl-client-side-apply' }];
  const labels = { 'app.kubernetes.io/managed-by': 'Helm' };
  expect(ownerOf({ ...marks, labels, managedFields })).toBeUndefined();
});

const api = { list: async () => ({ ok: true, value: [] }) } as unknown as ReadApi;
const target = {
  context: 'lab',
  server: '',
  identity: '',
  namespace: 'flows',
  release: 'xerv',
  flags: undefined,
};
const releaseWith = (labels: string) =>
  ({
    manifest: new Manifest(
      `apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: xerv, labels: ${labels}}\nspec: {}\n`,
    ),
  }) as Release;
const flux = releaseWith(
  '{helm.toolkit.fluxcd.io/name: xerv, helm.toolkit.fluxcd.io/namespace: flows}',
);
const helm: Step = { step: 'helm', writes: true, why: '', run: async () => undefined };
const guided: Step = { ...helm, isGuided: true };

test('no multi-step change starts if Flux manages the release', async () => {
  expect(printed(await ownedProblems(api, target, flux, [guided, helm]))).toMatchObject([
    {
      message: expect.stringContaining('Flux (HelmRelease flows/xerv) manages release xerv'),
      next: expect.stringContaining('suspend helmrelease xerv'),
    },
  ]);
  expect(await ownedProblems(api, target, flux, [helm])).toEqual([]);
  expect(await ownedProblems(api, target, releaseWith('{}'), [guided, helm])).toEqual([]);
});
