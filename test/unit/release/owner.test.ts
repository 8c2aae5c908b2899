import { expect, test } from 'vitest';
import type { Step } from '../../../src/apply/steps/step.ts';
import { gitOwnerOf, type Owner, ownerOf } from '../../../src/cluster/objects/object-owner.ts';
import type { Draft } from '../../../src/plan/draft.ts';
import { ownedProblems } from '../../../src/plan/target/owned-release.ts';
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

const target = { context: 'lab', namespace: 'flows', release: 'xerv', flags: undefined };
const labels = {
  'helm.toolkit.fluxcd.io/name': 'xerv',
  'helm.toolkit.fluxcd.io/namespace': 'flows',
};
const flux = ownerOf({ ...marks, labels }) as Owner;
const helm: Step = {
  kind: 'helm',
  name: 'helm',
  writes: true,
  why: '',
  run: async () => undefined,
};
const guided: Step = { ...helm, kind: 'guided' };

function problemsOf(owner: Owner | undefined, steps: Step[], skipped: string[] = []) {
  const skips = new Map(skipped.map((id) => [id, 'paused']));
  const draft = { state: { owner }, live: {}, session: { target }, skips };
  return printed(ownedProblems(draft as unknown as Draft, steps));
}

test('no multi-step change starts if Flux manages the release', () => {
  expect(problemsOf(flux, [guided, helm])).toMatchObject([
    {
      message: expect.stringContaining('Flux (HelmRelease flows/xerv) manages release xerv'),
      next: expect.stringContaining('suspend helmrelease xerv'),
    },
  ]);
  expect(problemsOf(flux, [helm])).toEqual([]);
  expect(problemsOf(undefined, [guided, helm])).toEqual([]);
});

test('it starts if Flux is suspended', () => {
  expect(problemsOf({ ...flux, isSuspended: true }, [guided])).toEqual([]);
});

test('the user’s word that the tool is paused counts only where the tool cannot be asked', () => {
  expect(problemsOf(flux, [guided])[0]?.next).toContain('--skip-check XV-905=paused');
  expect(problemsOf(flux, [guided], ['XV-905'])).toEqual([]);
  const [refusal] = problemsOf({ ...flux, isSuspended: false }, [guided], ['XV-905']);
  expect(refusal?.next).toMatch(/suspend helmrelease xerv -n flows$/);
});
