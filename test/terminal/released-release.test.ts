import { readFile, writeFile } from 'node:fs/promises';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { isNewer } from '../../src/base/versions.ts';
import type { HistoryEntry } from '../../src/release/record/history-entry.ts';
import { withoutHeaders } from '../../src/values/file/header.ts';
import { getNode, type Tree } from '../../src/values/tree.ts';
import { describeCluster, kubectl, kubectlJson, makeNamespace } from '../support/cluster.ts';
import { openWorkplace, outcomeOf, type Workplace } from '../support/on-cluster.ts';
import {
  isInGate,
  type ReleasedRevision,
  readReleased,
  releasedFile,
  releasesWith,
} from '../support/released.ts';

interface KubernetesObject {
  readonly metadata: { readonly name: string; readonly uid: string };
}

const hasApiKey = (values: Tree) => getNode(values, ['auth', 'enabled']) === true;

/** The recordings hold no password, so this stands for the key that the program had generated. */
const apiKey = {
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: 'xerv-api-key' },
  stringData: { 'api-key': '0123456789abcdef'.repeat(4) },
};

describeCluster('a release that an earlier version installed', (cluster) => {
  /**
   * Brings helm's record and its objects into a namespace, as that version left them in `flows`.
   * @param revisions by default only the first one, without marks or notes
   * @param installed the time of the install, to which a record of the last deploy belongs
   * @returns the values of the first revision
   */
  async function restore(
    version: string,
    namespace: string,
    revisions?: readonly ReleasedRevision[],
    installed?: string,
  ): Promise<Tree> {
    const text = await readFile(releasedFile('release.yaml', version), 'utf8');
    const record = parse(text.replaceAll(/\bflows\b/g, namespace));
    const first = {
      labels: { name: 'xerv', owner: 'helm', status: 'deployed', version: '1' },
      notes: {},
      values: record.config,
    };
    const secrets = (revisions ?? [first]).map(({ labels, notes, values }, index) => {
      const info = {
        ...record.info,
        status: labels.status,
        first_deployed: installed ?? record.info.first_deployed,
      };
      const revision = { ...record, version: index + 1, info, config: values };
      return {
        apiVersion: 'v1',
        kind: 'Secret',
        type: 'helm.sh/release.v1',
        metadata: { name: `sh.helm.release.v1.xerv.v${revision.version}`, labels },
        stringData: { ...notes, release: gzipSync(JSON.stringify(revision)).toString('base64') },
      };
    });
    const owner = {
      'meta.helm.sh/release-name': 'xerv',
      'meta.helm.sh/release-namespace': namespace,
    };
    const objects = parseAllDocuments(record.manifest).flatMap((document) => {
      const object = document.toJS();
      const annotations = { ...object?.metadata.annotations, ...owner };
      return object ? [{ ...object, metadata: { ...object.metadata, annotations } }] : [];
    });
    await apply(namespace, [...secrets, ...(hasApiKey(record.config) ? [apiKey] : []), ...objects]);
    return record.config;
  }

  async function apply(namespace: string, items: readonly object[]): Promise<void> {
    const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
    const args = ['apply', '-n', namespace, '--server-side', '--field-manager=helm', '-f', '-'];
    const { code, stderr } = await kubectl(cluster, args, { input });
    expect(code, stderr).toBe(0);
  }

  /** The revisions as `history` lists them, oldest first. */
  async function historyOf({ run }: Workplace): Promise<HistoryEntry[]> {
    const { stdout } = await run(['history', '-o', 'json']);
    const revisions: HistoryEntry[] = JSON.parse(stdout).revisions;
    return revisions.toSorted((one, other) => one.revision - other.revision);
  }

  for (const version of releasesWith('release.yaml'))
    test(`${version}: keeps its volumes and values in an upgrade`, {
      tags: isInGate('release.yaml', version) ? [] : 'extended',
    }, async () => {
      const namespace = await makeNamespace(cluster);
      const recorded = await restore(version, namespace);
      const { run, kubectl: here } = await openWorkplace(cluster, namespace);
      /** Names and uids: a volume or workload that was recreated has another one. */
      const identities = async () => {
        const kinds = 'statefulsets,persistentvolumeclaims,services';
        const { items } = await kubectlJson<{ items: KubernetesObject[] }>(cluster, [
          ...['get', kinds, '-n', namespace],
        ]);
        return items.map(({ metadata: { name, uid } }) => `${name} ${uid}`).sort();
      };

      await here('rollout', 'status', 'statefulset/xerv', '--timeout=120s');
      const status = await run(['status', '-o', 'json']);
      expect(JSON.parse(status.stdout)).toMatchObject({
        health: 'healthy',
        backend: 'raft',
        release: { revision: 1 },
      });
      const before = await identities();
      expect(before).toHaveLength(6);

      const pods = async () =>
        (await here('get', 'pods', '-o=jsonpath={.items[*].metadata.uid}')).stdout;
      const podsBefore = await pods();
      const plain = await run(['upgrade', '--yes']);
      expect(plain.code, plain.stdout + plain.stderr).toBe(0);
      const announcesPause = /set\s+minReadySeconds\s+to\s+0/.test(plain.stdout);
      expect(announcesPause, plain.stdout).toBe(isNewer('0.11.0', version));
      const pause = await here('get', 'statefulset/xerv', '-o=jsonpath={.spec.minReadySeconds}');
      expect(pause.stdout).toBe('10');
      // Pods of 0.4.0 and older restart for a new mount, and pods with the API key for their proxy.
      const keepsPods = isNewer(version, '0.4.0') && !hasApiKey(recorded);
      if (keepsPods) expect(await pods()).toBe(podsBefore);

      const upgraded = await run(['upgrade', '--log-level', 'warn', '--yes', '-o', 'json']);
      expect(outcomeOf(upgraded), upgraded.stderr).toMatchObject({ outcome: 'done' });
      expect(await identities()).toEqual(before);
      const plan = await run(['plan', '--reuse-values', '-o', 'json']);
      expect(JSON.parse(plan.stdout).values).toMatchObject({
        dispatch: { backend: 'raft' },
        monitoring: { logging: { level: 'warn' } },
        replicaCount: 3,
        storage: { class: 'fast-ssd', size: '5Gi' },
      });

      const back = await run(['rollback', '1', '--confirm=xerv', '-o', 'json']);
      expect(outcomeOf(back), back.stderr).toMatchObject({ outcome: 'done' });
      expect(await identities()).toEqual(before);

      const removed = await run(['uninstall', '--yes', '-o', 'json']);
      expect(outcomeOf(removed), removed.stderr).toMatchObject({ outcome: 'done' });
      const volumes = before.filter((one) => one.startsWith('data-xerv-'));
      expect(volumes).toHaveLength(3);
      expect(await identities()).toEqual(volumes);
    });

  for (const version of releasesWith('revisions.json'))
    test(`${version}: its marks and what it knew of the last deploy still count`, {
      tags: isInGate('revisions.json', version) ? [] : 'extended',
    }, async () => {
      const namespace = await makeNamespace(cluster);
      const lastDeploy = releasesWith('last-deploy.json').includes(version)
        ? await readReleased<{ data: { record: string } }>('last-deploy.json', version)
        : undefined;
      const installed = lastDeploy && JSON.parse(atob(lastDeploy.data.record)).installed;
      await restore(version, namespace, await readReleased('revisions.json', version), installed);
      if (lastDeploy) await apply(namespace, [lastDeploy]);
      const place = await openWorkplace(cluster, namespace);
      const { run, directory } = place;

      expect(await historyOf(place)).toMatchObject([
        { state: 'ran' },
        { state: 'failed' },
        { state: 'ran' },
        { halfway: true },
        { state: 'ran', halfway: false },
      ]);

      const file = 'written-values.yaml';
      // The header names the release that was recorded, in another namespace.
      const values = withoutHeaders(await readFile(releasedFile(file, version), 'utf8'));
      await writeFile(`${directory}/${file}`, values);
      const plan = await run(['plan', '-f', file, '--preset', 'production-raft']);
      expect((plan.stdout + plan.stderr).replaceAll(/\s+/g, ' ')).toMatch(
        /undoes a hotfix: .*monitoring/,
      );

      // The last upgrade failed before it touched XERV, so there is nothing to undo.
      const back = await run(['rollback', '--yes']);
      expect(back.code, back.stderr).toBe(0);
      expect(await historyOf(place)).toHaveLength(5);
    });

  test('0.22.0: a revision that timed out during a pull counts as failed', async () => {
    const namespace = await makeNamespace(cluster);
    await restore('0.22.0', namespace, await readReleased('revisions-pulling.json', '0.22.0'));

    const history = await historyOf(await openWorkplace(cluster, namespace));

    expect(history.map(({ state }) => state)).toEqual(['ran', 'failed', 'ran']);
  });

  test.each(releasesWith('saved-pipelines.json'))(
    '%s: the next upgrade deploys the pipelines that a failed one has saved',
    async (version) => {
      const namespace = await makeNamespace(cluster);
      await restore(version, namespace);
      await apply(namespace, [await readReleased('saved-pipelines.json', version)]);
      const { run, kubectl: here } = await openWorkplace(cluster, namespace);
      await here('rollout', 'status', 'statefulset/xerv', '--timeout=120s');

      const upgraded = await run(['upgrade', '--yes', '-o', 'json']);

      expect(outcomeOf(upgraded), upgraded.stderr).toMatchObject({
        outcome: 'done',
        xerv: [[], [], ['hello@v1']].map((pipelines) => ({ pipelines })),
      });
    },
  );
});
