/** A kubeconfig as k3s writes it: every cluster's context is called `default`. */
export const formatKubeconfig = (server: string, token = 'first', more: object = {}): string =>
  JSON.stringify({
    'current-context': 'default',
    clusters: [{ name: 'default', cluster: { server } }],
    users: [{ name: 'default', user: { token } }],
    contexts: [{ name: 'default', context: { cluster: 'default', user: 'default' } }],
    ...more,
  });
