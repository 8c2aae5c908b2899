import { appendFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { readUpstreamReadme, readValuesFile } from '../chart/support/upstream-readme.ts';
import { meshesAtWork, prometheusKind, useAddOnCluster } from '../support/add-on-cluster.ts';
import { kubePrometheusStack, namespaceObject, served } from '../support/add-ons.ts';
import { describeCluster, kubectl } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { runWizard } from '../support/wizard.ts';

const readme = await readUpstreamReadme();
const readmeLines = [
  ...readme.replaceAll(/\s*\\\n\s*/g, ' ').matchAll(/^ *helm ((?:un)?install|upgrade) xerv\b.*/gm),
].map(([line]) => line.trim().replace('helm ', ''));

// A cluster of its own, because these lines use the default namespace.
describeCluster("helm's lines", (shared) => {
  const addOns = useAddOnCluster(shared, { nodes: { count: 3, zones: 3 } });
  beforeAll(async () => {
    await addOns.makeKinds();
    await addOns.apply(prometheusKind);
    const selectsAll = { serviceMonitorSelector: {}, ruleSelector: {}, ruleNamespaceSelector: {} };
    await addOns.apply(
      ...meshesAtWork(),
      ...kubePrometheusStack().map((object) =>
        object.kind === 'Prometheus' && 'spec' in object
          ? { ...object, spec: { ...object.spec, ...selectsAll } }
          : object,
      ),
      namespaceObject('xerv'),
      ...served('xerv', 'redis', 6379),
      ...served('xerv', 'nats', 4222),
      ...served('xerv', 'tempo', 4317),
    );
  });

  /** Runs lines that name no namespace unless they say so, and expects their exit code. */
  async function open() {
    const place = await openWorkplace(addOns.cluster(), '');
    const run = async (line: string, code = 0, env: Record<string, string> = {}) => {
      const result = await place.run(line.split(' '), { env });
      expect(result.code, `${line}\n${result.stdout}${result.stderr}`).toBe(code);
      return result;
    };
    return { run, place, directory: place.directory };
  }

  test("of the chart's README run with --yes", { tags: 'extended', timeout: 400_000 }, async () => {
    const { run, directory } = await open();
    for (const name of ['istio', 'linkerd', 'observability'].map((one) => `values-${one}.yaml`))
      await writeFile(join(directory, name), readValuesFile(readme, name));
    const installs = readmeLines.filter((line) => line.startsWith('install'));
    const [upgrade, uninstall] = readmeLines.slice(installs.length);
    expect([installs.length, upgrade, uninstall]).toEqual([
      7,
      'upgrade xerv xerv/xerv -f values.yaml',
      'uninstall xerv',
    ]);
    for (const install of installs) {
      expect((await run(`${install} --yes`)).stdout).toContain('XERV is running');
      if (install === installs.at(-1)) {
        // The README's upgrade is for a user whose file has this name.
        const values = join(directory, 'values.yaml');
        await rename(join(directory, 'values-observability.yaml'), values);
        await appendFile(values, '\npodLabels: {team: shop}\n');
        await run(`${upgrade} --yes`);
      }
      await run(`${uninstall} --yes`);
      await kubectl(addOns.cluster(), ['delete', 'pvc', '--all', '-n', 'xerv']);
    }
  });

  test('never ignore HELM_NAMESPACE silently', { timeout: 400_000 }, async () => {
    const { run, place } = await open();
    const shop = { HELM_NAMESPACE: 'shop' };
    const installed = await run('install own xerv/xerv --yes', 0, shop);
    const found = await run('status own', 0, shop);
    for (const { stdout } of [installed, found]) expect(stdout).toContain('namespace shop');
    expect(installed.stderr).not.toContain('HELM_NAMESPACE');
    expect(found.stdout).toContain('shop is the namespace of HELM_NAMESPACE');
    expect(found.stderr).not.toContain('another release');
    const openWizard = () => runWizard(place, ['--release', 'own'], { env: shop });
    const following = openWizard();
    await following.on(/Which namespace\?/, 'enter');
    await following.on(/namespace shop[\s\S]*own runs XERV/);
    await following.quit();
    await following.exit;

    // The folder's values file is that of the first install.
    const guess = await run('install --release own --yes', 2, { HELM_NAMESPACE: 'other' });
    expect(guess.stderr).toMatch(/HELM_NAMESPACE does not change.* -n other/);
    await run('install --release own -n xerv --yes');
    expect((await run('status own', 0, shop)).stderr).toMatch(/HELM_NAMESPACE .* -n shop/);
    await run('plan own -n xerv --out plan.json');
    expect((await run('install --plan plan.json --yes', 0, shop)).stderr).toContain(
      'HELM_NAMESPACE',
    );

    const refused = await run('uninstall own --yes', 2, shop);
    const [, chosen = ''] =
      /For own in namespace xerv on .*?: create-xerv-deploy (.*)/.exec(refused.stderr) ?? [];
    await run(chosen, 2, shop);
    await run(`${chosen} --yes`, 0, shop);
    expect((await run('delete own -n shop --yes', 0, shop)).stdout).toMatch(
      /removed.* in namespace shop/,
    );
  });
});
