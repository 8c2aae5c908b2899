// @module-tag extended
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';

const [authUrl, allowList] = ['auth-url', 'whitelist-source-range'].map(
  (key) => `nginx.ingress.kubernetes.io/${key}`,
) as [string, string];
const controllers = { nginx: 'k8s.io/ingress-nginx', traefik: 'traefik.io/ingress-controller' };

describeCluster('a move from ingress-nginx to Traefik', (cluster) => {
  test.each(['helm3', 'helm4'] as const)(
    'needs the typed name, but a rerun does not: %s',
    async (helm) => {
      const namespace = await makeNamespace(cluster);
      const { run, kubectl, directory } = await openWorkplace(cluster, namespace, { helm });
      const write = (name: string, content: object) =>
        writeFile(join(directory, name), JSON.stringify(content));
      const change = async (expected: number, ...args: string[]) => {
        const { code, stdout, stderr } = await run([...args, '--yes', '--values-out=/dev/null']);
        const text = `${stdout}${stderr}`.replace(/\s+/g, ' ');
        expect(code, text).toBe(expected);
        return text;
      };

      const items = Object.entries(controllers).map(([name, controller]) => ({
        apiVersion: 'networking.k8s.io/v1',
        kind: 'IngressClass',
        metadata: { name: `${namespace}-${name}` },
        spec: { controller },
      }));
      await write('classes.json', { apiVersion: 'v1', kind: 'List', items });
      await kubectl('apply', '-f', join(directory, 'classes.json'));
      onTestFinished(async () => {
        await kubectl('delete', 'ingressclass', ...items.map(({ metadata }) => metadata.name));
      });

      const annotations = { [authUrl]: 'https://login.example', [allowList]: '192.0.2.0/24' };
      const className = `${namespace}-nginx`;
      const ingress = { enabled: true, className, hosts: [`${namespace}.example`], annotations };
      await write('own.yaml', { ingress, auth: { enabled: false }, minReadySeconds: 0 });
      await change(0, 'install', '-f', 'own.yaml', '--confirm=xerv:access');

      const move = ['upgrade', '-f', 'own.yaml', `--set=ingress.className=${namespace}-traefik`];
      expect(await change(2, ...move)).toMatch(/This changes Ingress xerv.*--confirm=xerv:access/);

      await change(0, ...move, '--confirm=xerv:access');
      await change(0, ...move);
      await change(0, ...move, '--log-level=debug');
    },
  );
});
