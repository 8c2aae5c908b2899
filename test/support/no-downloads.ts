// No test may ask the makers' sites, so vitest's configs replace each address that the user has not
// replaced. Nothing can listen on port 0. `npm test` installs the programs before it starts vitest.
for (const name of ['GO', 'KUBERNETES', 'ETCD', 'HELM4', 'HELM3'])
  process.env[`XERV_DEPLOY_${name}_URL`] ||= 'http://127.0.0.1:0/';
