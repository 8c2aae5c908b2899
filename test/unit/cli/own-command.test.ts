import { expect, test } from 'vitest';
import { readFlagValues } from '../../../src/cli/flag-values.ts';
import {
  adviceForKeys,
  advise,
  commandTarget,
  ownCommand,
  readRepeatedFlags,
  typedCommand,
} from '../../../src/cli/own-command.ts';
import { parseInvocation } from '../../../src/cli/parse.ts';
import { kubectlCommand, onCluster } from '../../../src/shell/cluster-commands.ts';
import { chain, cmd, inTurn } from '../../../src/shell/command.ts';
import { printed } from '../../support/printed.ts';
import { expectNoSecret } from '../../support/secrets.ts';

const target = { context: 'admin@lab (eu)', namespace: 'xerv', release: 'flow', flags: undefined };

test('commands target the same cluster, and can be pasted', () => {
  expect(printed(kubectlCommand(target, 'describe', 'pod', 'flow-0'))).toBe(
    "kubectl --context 'admin@lab (eu)' -n xerv describe pod flow-0",
  );
  expect(printed(onCluster(target, cmd`helm rollback flow 2`))).toBe(
    "helm --kube-context 'admin@lab (eu)' rollback flow 2",
  );
  expect(printed(ownCommand(target, 'status'))).toBe(
    "create-xerv-deploy status --context 'admin@lab (eu)' -n xerv --release flow",
  );
});

test('defaults are left out', () => {
  expect(
    printed(
      ownCommand({ context: '', namespace: 'xerv', release: 'xerv', flags: undefined }, 'status'),
    ),
  ).toBe('create-xerv-deploy status -n xerv');
});

const given = {
  kubeconfig: ['sites/north east.yaml'],
  as: ['ci'],
  'as-group': ['ops', 'dev'],
  chart: ['./charts/xerv'],
  'values-out': ['north.yaml'],
  'dry-run': [true],
};
const site = {
  context: 'default',
  namespace: 'xerv',
  release: 'xerv',
  flags: readRepeatedFlags(readFlagValues(new Map(Object.entries(given)))),
};

test('commands repeat the user’s settings, with each program’s own flags', () => {
  expect(printed(kubectlCommand(site, 'get', 'pods'))).toBe(
    "kubectl --kubeconfig 'sites/north east.yaml' --context default --as ci --as-group ops --as-group dev -n xerv get pods",
  );
  expect(printed(onCluster(site, cmd`helm history xerv`))).toBe(
    "helm --kubeconfig 'sites/north east.yaml' --kube-context default --kube-as-user ci --kube-as-group ops --kube-as-group dev history xerv",
  );
  const where = "--kubeconfig 'sites/north east.yaml' --as ci --as-group ops --as-group dev";
  expect(printed(ownCommand(site, 'uninstall'))).toBe(
    `create-xerv-deploy uninstall --context default -n xerv ${where}`,
  );
  const what = '--chart ./charts/xerv --values-out north.yaml';
  expect(printed(ownCommand(site, 'upgrade'))).toBe(
    `create-xerv-deploy upgrade --context default -n xerv ${where} ${what}`,
  );
  expect(printed(ownCommand(site, 'render'))).toBe(`create-xerv-deploy render -n xerv ${what}`);
});

test('every program in a shell line targets the cluster', () => {
  const eu = { context: 'eu', namespace: 'xerv', release: 'xerv', flags: { as: ['ci'] } };
  expect(
    printed(
      onCluster(
        eu,
        inTurn(
          cmd`helm repo add keda https://example.com/charts`,
          cmd`helm upgrade --install keda kedacore/keda`,
          chain(cmd`linkerd install --crds`, '|', cmd`kubectl apply -f -`),
          chain(cmd`istioctl install -y`, '&&', cmd`kubectl get pods`),
        ),
      ),
    ).split('\n'),
  ).toEqual([
    'helm repo add keda https://example.com/charts',
    'helm --kube-context eu --kube-as-user ci upgrade --install keda kedacore/keda',
    'linkerd --context eu --as ci install --crds | kubectl --context eu --as ci apply -f -',
    'istioctl --context eu install -y && kubectl --context eu --as ci get pods',
  ]);
});

test('in a pod, kubectl and helm are given no context', () => {
  const pod = { context: 'in-cluster', namespace: 'xerv', release: 'xerv', flags: { context: [] } };
  expect(printed(kubectlCommand(pod, 'get', 'pods'))).toBe('kubectl -n xerv get pods');
  expect(printed(ownCommand(pod, 'status'))).toBe(
    'create-xerv-deploy status --context in-cluster -n xerv',
  );
});

test('a password in the chart’s address is not repeated', () => {
  const flags = readFlagValues(new Map([['chart', ['https://me:hunter2@charts.example/x.tgz']]]));
  expectNoSecret(readRepeatedFlags(flags), 'hunter2');
});

/** The target of the commands that are printed for a typed line, on the cluster lab. */
const targetOf = (line: string, environment: Readonly<Record<string, string>> = {}) =>
  commandTarget(parseInvocation(line.split(' '), environment), { context: 'lab' });

test('a printed command is the typed one with the change that helps', () => {
  const typed = targetOf('upgrade -f a.yaml --replicas 4 --no-alerts --dry-run -n flows');
  expect(printed(typedCommand(typed, { replicas: ['3'], 'dry-run': [], confirm: ['xerv'] }))).toBe(
    'create-xerv-deploy upgrade -f a.yaml --replicas 3 --no-alerts --confirm=xerv --context lab -n flows',
  );
  expect(printed(typedCommand(targetOf('rollback 3 --yes')))).toBe(
    'create-xerv-deploy rollback 3 --yes --context lab -n xerv',
  );
});

test('another command keeps the values, but neither consent nor output', () => {
  expect(
    printed(typedCommand(targetOf('upgrade --preset redis --yes -o json'), {}, 'install')),
  ).toBe('create-xerv-deploy install --preset redis --context lab -n xerv');
  expect(printed(typedCommand(targetOf('rollback 3 --yes'), {}, 'status'))).toBe(
    'create-xerv-deploy status --context lab -n xerv',
  );
});

test('a printed command has no password, and JSON output has nothing of what was typed', () => {
  const target = targetOf('install --set api.token=hunter2,image.tag=a', {
    XERV_DEPLOY_REDIS_URL: 'redis://:hunter2@redis:6379',
  });
  expect(printed(typedCommand(target))).toBe(
    "create-xerv-deploy install --set 'api.token=[secret],image.tag=a' --context lab -n xerv",
  );
  expectNoSecret(target, 'hunter2');
  const pasted = parseInvocation(['install', '--set', 'api.token=[secret],image.tag=a'], {});
  expect(pasted.problems).toMatchObject([{ where: '--set' }]);
});

test('the wizard omits commands from its advice if a key replaces them', () => {
  const own = ownCommand(targetOf('install'), 'upgrade', '--set', 'resources.limits.memory=SIZE');
  const look = kubectlCommand(target, 'get', 'pods');
  const advice = advise('Allow it more memory', own);
  expect(printed(advice)).toBe(printed(`Allow it more memory: ${own}`));
  expect(adviceForKeys(`${advice}\nSee why: ${look}`)).toBe(
    `Allow it more memory.\nSee why: ${look}`,
  );
  expect(adviceForKeys(`Run this: ${own}`)).toBe(`Run this: ${own}`);
});
