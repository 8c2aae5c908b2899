import { expect, test } from 'vitest';
import { childEnvironment } from '../../../../src/cluster/process/child-environment.ts';

const access = { kubeconfig: '/home/me/.kube/config' };

test('removes our own variables and those that change the target of helm', () => {
  const env = childEnvironment(
    {
      PATH: '/bin',
      HELM_KUBECONTEXT: 'production',
      HELM_KUBETOKEN: 'token',
      HELM_KUBEAPISERVER: 'https://elsewhere',
      HELM_NAMESPACE: 'elsewhere',
      HELM_DEBUG: 'true',
      XERV_DEPLOY_REDIS_URL: 'redis://:password@redis',
      xerv_deploy_nats_url: 'nats://:password@nats',
      UNSET: undefined,
    },
    access,
  );
  expect(env).toEqual({
    PATH: '/bin',
    GOGC: '400',
    GOMEMLIMIT: '512MiB',
    NO_COLOR: '1',
    HELM_COLOR: 'never',
    HELM_NO_PLUGINS: '1',
    KUBERC: 'off',
    KUBECTL_KUBERC: 'false',
    KUBECONFIG: '/home/me/.kube/config',
  });
});

test('keeps what plugins, proxies and helm need', () => {
  const kept = {
    HOME: '/home/me',
    HTTPS_PROXY: 'http://proxy:3128',
    AWS_PROFILE: 'work',
    HELM_DRIVER: 'configmap',
    HELM_CACHE_HOME: '/cache',
    HELM_MAX_HISTORY: '3',
  };
  expect(childEnvironment(kept, access)).toMatchObject(kept);
});

test('sets the resolved kubeconfig', () => {
  expect(childEnvironment({ KUBECONFIG: '/other' }, access).KUBECONFIG).toBe(access.kubeconfig);
  expect(
    childEnvironment({ KUBECONFIG: '/missing' }, { kubeconfig: undefined }),
  ).not.toHaveProperty('KUBECONFIG');
});

test('turns garbage collection off for short commands, but respects GOGC of the user', () => {
  expect(childEnvironment({}, access).GOGC).not.toBe('off');
  expect(childEnvironment({}, access, 'short')).toMatchObject({ GOGC: 'off' });
  expect(childEnvironment({}, access, 'proxy')).toMatchObject({ GOMEMLIMIT: '128MiB' });
  expect(childEnvironment({ GOGC: '50' }, access, 'short').GOGC).toBe('50');
});
