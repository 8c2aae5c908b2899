import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeCluster, eventually, makeNamespace } from '../support/cluster.ts';
import { applyObjects } from '../support/facts.ts';
import { findingsOf, openWorkplace, outcomeOf } from '../support/on-cluster.ts';

describeCluster('conditions that can stop helm', (cluster) => {
  test('a helm that cannot read temporary files installs all the same', async () => {
    const { run, directory } = await openWorkplace(cluster, await makeNamespace(cluster));
    const confined = join(directory, 'confined-helm');
    const script = [
      '#!/bin/sh',
      'for word in "$@"; do case "$word" in --values=/*)',
      '  echo "Error: open values: no such file or directory" >&2; exit 1;; esac; done',
      `exec "${cluster.tools.helm4}" "$@"`,
    ];
    await writeFile(confined, `${script.join('\n')}\n`, { mode: 0o755 });
    const done = await run(['install', '--yes', '-o', 'json'], {
      env: { XERV_DEPLOY_HELM: confined },
    });
    expect(outcomeOf(done), done.stdout + done.stderr).toMatchObject({ outcome: 'done' });
  });

  test('a quota without room for helm’s next record is reported before the upgrade, with a way out', async () => {
    const namespace = await makeNamespace(cluster);
    const { run, kubectl } = await openWorkplace(cluster, namespace);
    expect((await run(['install', '--no-require-api-key', '--yes'])).code).toBe(0);
    await applyObjects(cluster, [
      {
        apiVersion: 'v1',
        kind: 'ResourceQuota',
        metadata: { namespace, name: 'few' },
        // These are helm's record and that of the last deploy.
        spec: { hard: { 'count/secrets': '2' } },
      },
    ]);
    await eventually(async () => {
      const used = await kubectl('get', 'resourcequota', 'few', '-o', 'jsonpath={.status.used}');
      return used.stdout.includes('"2"') ? true : undefined;
    });
    const change = ['--log-level', 'debug'];
    const findings = findingsOf(await run(['check', '--reuse-values', ...change, '-o', 'json']));
    expect(findings.filter(({ status }) => status === 'fail')).toMatchObject([
      { check: 'XV-104', message: expect.stringContaining('helm’s next record') },
    ]);
    const skipped = await run(['upgrade', ...change, '--yes', '--skip-check', 'XV-104=test']);
    const output = (skipped.stdout + skipped.stderr).replace(/\s+/g, ' ');
    expect(output).toMatch(/Quota few has too little room/);
    expect(output).toMatch(/kubectl .*get secrets -l owner=helm,name=xerv/);
  });

  test('two installs at once: one succeeds, the other says why it did not', async () => {
    const namespace = await makeNamespace(cluster);
    const places = await Promise.all([1, 2].map(() => openWorkplace(cluster, namespace)));
    const both = await Promise.all(places.map(({ run }) => run(['install', '--yes'])));
    const lost = both.filter(({ code }) => code !== 0);
    expect(lost.length).toBeLessThan(2);
    for (const { stdout, stderr } of lost)
      expect((stdout + stderr).replace(/\s+/g, ' ')).toMatch(
        /Another helm operation|is in progress|changed in the meantime|has not finished|another command replaced|Another command created Secret/,
      );
  });
});
