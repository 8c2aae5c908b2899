/** The name of the Secret that holds the record of a release's last deploy. */
export const lastDeployOf = (release = 'xerv'): string =>
  `create-xerv-deploy.last-deploy.${release}`;
