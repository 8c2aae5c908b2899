// helm never gives up its fields, and server-side apply removes only fields that nobody else owns.
// So a field that is removed in Git stays in the cluster until `hand-over` has run.

import type { Owner } from './object-owner.ts';
import type { ManagedField } from './objects.ts';

interface Managed {
  readonly managedFields: readonly ManagedField[];
}

/** helm takes over an existing object only if these annotations name its release. */
export const helmAnnotations = {
  release: 'meta.helm.sh/release-name',
  namespace: 'meta.helm.sh/release-namespace',
} as const;

/**
 * Whether an entry holds what helm has set: by Update with helm 3, by Apply with helm 4. If an object has
 * no field manager left, its next server-side apply gives the old fields to `before-first-apply`.
 * Terraform's provider runs helm under its own name.
 */
export const isHelmEntry = ({ manager = '' }: ManagedField): boolean =>
  /^(?:helm$|before-first-apply$|terraform-provider-helm)/.test(manager);

/** The tools that `hand-over` knows, and the field managers with which they apply objects. */
const appliers = {
  Flux: ['kustomize-controller', 'helm-controller'],
  'Argo CD': ['argocd-controller', 'argocd-application-controller'],
};

export type GitOpsTool = keyof typeof appliers;

export const gitOpsTools = Object.keys(appliers) as readonly GitOpsTool[];

export const gitOpsToolOf = (owner: Owner | undefined): GitOpsTool | undefined =>
  gitOpsTools.find((tool) => tool === owner?.gitTool);

/** A label or an annotation is not proof of that: values can set it, too. */
export const isAppliedBy = (tool: GitOpsTool, { managedFields }: Managed): boolean =>
  managedFields.some(
    ({ manager = '', subresource }) => !subresource && appliers[tool].includes(manager),
  );
