/** Prefix of all our environment variables. */
export const variablePrefix = 'XERV_DEPLOY_';

/** Paths of helm and kubectl, if they are not on the PATH. All other variables set flags. */
export const programVariables = {
  helm: `${variablePrefix}HELM`,
  kubectl: `${variablePrefix}KUBECTL`,
} as const;

/**
 * The environment variable that sets a flag.
 * @param flag its name, without the dashes
 */
export function environmentVariable({ name }: { readonly name: string }): string {
  return variablePrefix + name.toUpperCase().replaceAll('-', '_');
}
