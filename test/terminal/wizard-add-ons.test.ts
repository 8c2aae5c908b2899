import { expect, it } from 'vitest';
import {
  prometheusKind,
  scalersAndMonitoringAtWork,
  useAddOnCluster,
} from '../support/add-on-cluster.ts';
import { istio, served } from '../support/add-ons.ts';
import { describeCluster, eventually } from '../support/cluster.ts';
import { runCommand } from '../support/run-command.ts';
import { liveValues, newPlace, runWizard } from '../support/wizard.ts';

/** What helm gets when the rows of a screen are pasted into a shell. */
async function pasteHelm(screen: string): Promise<string[]> {
  const rows = screen.match(/^ +helm (?:.*\\\n)*.*/gm) ?? [];
  const { stdout } = await runCommand('/bin/sh', [
    '-ec',
    `helm() { echo "$@"; }\n${rows.join('\n')}`,
  ]);
  return stdout.trim().split('\n');
}

describeCluster('the wizard on a cluster without add-ons', (shared) => {
  const addOns = useAddOnCluster(shared);

  it('shows how to install them, and finds them with r', { tags: 'extended' }, async () => {
    const place = await newPlace(addOns.cluster());
    const wizard = runWizard(place);
    await wizard.on(/❯ Evaluation/, '6', 'enter');
    await wizard.on(/◆ Backend/, '3', 'enter');
    await wizard.on(/❯ Run one for me/);
    await addOns.apply(...served(place.namespace, 'cache', 6379));
    await wizard.on(/\^r check again/, 'ctrl-r');
    await wizard.on(/cache\.\S+:6379 +found/, 'up', 'enter');
    await wizard.on(/What is the password of cache/, 'enter');
    await wizard.on(/Redis at redis:\/\/cache[\s\S]*◆ Replicas/, '3', 'enter');

    await wizard.on(/Istio +not installed/, '2', 'enter');
    await wizard.on(/istioctl --context own-cluster install/, 'r');
    await wizard.on(/Still not installed: Istio/, '2', 'enter');
    await wizard.on(/KEDA +not installed/, '3', 'enter');
    const keda = await wizard.on(/Not installed: .*KEDA[\s\S]*r check again/, '2', 'enter');
    expect(await pasteHelm(keda)).toEqual([
      'repo add kedacore https://kedacore.github.io/charts',
      '--kube-context own-cluster install keda kedacore/keda -n keda --create-namespace',
      'repo add metrics-server https://kubernetes-sigs.github.io/metrics-server/',
      '--kube-context own-cluster install metrics-server metrics-server/metrics-server -n kube-system',
    ]);
    await wizard.on(/What should replicas scale on\?[\s\S]*❯ CPU/, 'enter');
    await wizard.on(/minimum[\s\S]*❯ 3/, 'enter');
    await wizard.on(/maximum[\s\S]*❯ 10/, 'enter');
    await wizard.on(/ServiceMonitor +not installed/, ' ', 'down', ' ', 'tab');
    await wizard.on(/Not installed: the Prometheus Operator/);

    await addOns.makeKinds();
    await addOns.apply(prometheusKind);
    await wizard.on(/❯ Check again/, 'r');
    await wizard.on(/Still not installed[\s\S]*is not running \(only its CRDs are installed\)/);
    await addOns.apply(...scalersAndMonitoringAtWork(addOns));
    await wizard.on(/❯ Check again/, 'r');
    const review = await wizard.on(/Install XERV on[\s\S]*r check again/);
    // Its CRDs are there now, so somebody has installed it.
    expect(review).toContain('Ask whoever installed Istio');
    expect(review).not.toContain('istioctl');
    expect(review).not.toMatch(/\by install|KEDA is not installed/);

    await addOns.apply(...istio());
    await eventually(async () => {
      const { stdout } = await place.kubectl('get', 'deployment', 'istiod', '-n', 'istio-system');
      return stdout.includes('1/1');
    }, 60_000);
    await wizard.on(/r check again/, 'r');
    await wizard.on(/\by install/, 'y');
    expect(await wizard.exit).toMatchObject({ code: 0 });
    expect(await liveValues(place)).toMatchObject({
      serviceMesh: { provider: 'istio' },
      keda: { enabled: true, minReplicaCount: 3, maxReplicaCount: 10 },
      // From the Prometheus that was installed meanwhile.
      metrics: { serviceMonitor: { enabled: true, labels: { release: 'kps' } } },
    });
  });
});
