import { expect, test } from 'vitest';
import { qualifiedContextName, shortContextNames } from '../../../src/plan/target/short-context.ts';
import { eksContext as eks } from '../../support/cloud-names.ts';

test.each<[string, Record<string, string>]>([
  ['EKS', { [eks('blue')]: 'blue', 'arn:aws-cn:eks:cn-north-1:1:cluster/red': 'red' }],
  ['eksctl', { 'ops@corp.invalid@blue.eu-west-1.eksctl.io': 'blue' }],
  ['GKE', { 'gke_shop_europe-west4_blue': 'blue', 'gke_shop_us-east1-b_red': 'red' }],
  ['OpenShift', { 'shop/api-blue-corp-invalid:6443/kube:admin': 'blue-corp-invalid' }],
  ['Connect gateway', { connectgateway_shop_global_blue: 'blue' }],
  ...['ops@host.eu.eksctl.io', 'shop/api-host:6443/admin'].map(
    (host): [string, Record<string, string>] => [
      `a vCluster on ${host}`,
      { [`vcluster_blue_team_${host}`]: `vcluster_blue_team_${host}` },
    ],
  ),
  [
    'chosen names',
    { 'admin@blue': 'admin@blue', 'a/b/c': 'a/b/c', gke_my_old_lab: 'gke_my_old_lab' },
  ],
  ['two accounts', { [eks('blue', 'eu', '1')]: 'blue/1', [eks('blue', 'eu', '2')]: 'blue/2' }],
  [
    'regions and accounts',
    {
      [eks('blue', 'eu', '1')]: 'blue/eu/1',
      [eks('blue', 'eu', '2')]: 'blue/eu/2',
      [eks('blue', 'us', '1')]: 'blue/us',
    },
  ],
  ['two projects', { 'gke_one_us-east1_blue': 'blue/one', 'gke_two_us-east1_blue': 'blue/two' }],
  ['two users', { 'shop/api-blue:6443/admin': 'blue/admin', 'shop/api-blue:6443/dev': 'blue/dev' }],
  ['two tools', { [eks('blue', 'eu', '1')]: 'blue/1', 'ops@blue.eu.eksctl.io': 'blue/ops' }],
  ['a project that says production', { 'gke_shop-prod_us-east1_blue': 'blue/shop-prod' }],
  ['a user that says production', { 'live-ops@blue.eu.eksctl.io': 'blue/live-ops' }],
  ['a context with the cluster’s name', { blue: 'blue', [eks('blue', 'eu')]: 'blue/eu' }],
  [
    'a context with the longer name, too',
    { blue: 'blue', 'blue/eu': 'blue/eu', [eks('blue', 'eu')]: eks('blue', 'eu') },
  ],
  ['two ports', { 'a/blue:443/dev': 'a/blue:443/dev', 'a/blue:6443/dev': 'a/blue:6443/dev' }],
])('short names for %s', (_, names) => {
  expect(Object.fromEntries(shortContextNames(Object.keys(names)))).toEqual(names);
});

test.each<[string, readonly string[], string | undefined]>([
  ['one cluster of EKS', [eks('main', 'eu', '1')], 'main/eu/1'],
  ['one account', [eks('main', 'eu', '1'), eks('tools', 'eu', '1')], 'main/eu/1'],
  ['one cluster of GKE', ['gke_shop_us-east1_main'], 'main/us-east1/shop'],
  ['two users', ['shop/api-main:6443/admin', 'shop/api-main:6443/dev'], 'main/shop/admin'],
  ['two accounts', [eks('main', 'eu', '1'), eks('tools', 'eu', '2')], undefined],
  ['a chosen name', ['main'], undefined],
])('the header’s name in a kubeconfig with %s', (_, names, qualified) => {
  expect(qualifiedContextName(names[0] ?? '', names)).toBe(qualified);
});
