import { expect, test } from 'vitest';
import { describeCluster, makeNamespace } from '../support/cluster.ts';
import { openWorkplace } from '../support/on-cluster.ts';
import { newPlace, runWizard } from '../support/wizard.ts';

const keda = ['--preset', 'redis', '--preset', 'keda', '--redis-url', 'redis://redis.example:6379'];
const idsIn = (text: string) => text.match(/XV-\d+/g);

describeCluster('the review of an install', (cluster) => {
  const open = async () => openWorkplace(cluster, await makeNamespace(cluster));

  test('has one row for each topic, the totals, and XERV’s limits once', async () => {
    const { run } = await open();
    const sizes = ['--replicas', '3', '--cpu', '500m', '--memory', '1Gi', '--storage-size', '2Gi'];
    const { stdout } = await run(['install', '--backend', 'raft', ...sizes, '--dry-run']);

    const labels = stdout.match(/(?<=^ {2})[A-Z][a-z]+(?: [a-z]+)?(?= {2})/gm) ?? [];
    expect(labels).toEqual([...new Set(labels)]);
    expect(labels).toEqual(expect.arrayContaining(['Backend', 'Replicas', 'Mesh', 'Autoscaling']));
    expect(stdout).toMatch(/^ {2}Observability +\S/m);
    expect(stdout).toMatch(
      /3 pods, 1.58 CPU, 3.09Gi memory, 6Gi storage\n +available on the nodes: .*CPU/,
    );
    expect(stdout).not.toMatch(/^ {2}Observability .*metrics/m);
    expect(stdout).toMatch(/^ {2}Volumes +class standard \(default\), 2Gi each/m);
    expect(stdout).toContain('does not run pipelines yet');
    expect(stdout).not.toContain('later XERV');
  });

  test('has one message for each cause, while JSON keeps every check', async () => {
    const { run } = await open();
    expect(idsIn((await run(['install', ...keda, '--yes'])).stderr)).toEqual(['XV-405']);
    const { stdout } = await run(['check', ...keda]);
    expect(idsIn(stdout)).toEqual(['XV-405', 'XV-210', 'XV-413']);
    expect(stdout).toContain('--keda-triggers cpu');
    const json = await run(['install', ...keda, '--yes', '-o', 'json']);
    expect(idsIn(json.stdout)).toEqual(['XV-102', 'XV-405']);
  });
});

describeCluster('the review of a change', (cluster) => {
  test('shows the change, and the wizard accepts y only while the risks are visible', async () => {
    const place = await newPlace(cluster);
    const { run } = place;
    await run(['install', '--backend', 'raft', '--replicas', '3', '--cpu', '500m:2', '--yes']);
    const review = async (...args: string[]) =>
      (await run(['upgrade', ...args, '--dry-run'])).stdout;

    const unlimited = await review('--set', 'resources.limits.cpu=null');
    expect(unlimited).toMatch(
      /Resources +CPU 500m \(limit 2\) → CPU 500m with no limit\n +Changes/,
    );
    expect(unlimited).toContain('Nothing else changes');
    expect(unlimited).not.toMatch(/Backend|XV-210/);
    expect(await review('--replicas', '4')).toContain('(XV-205)');
    expect(await review('--xerv-version', '0.2.0')).not.toContain('XV-210');

    const flags = ['--xerv-version', '0.2.0', '--storage-size', '80Gi', '--replicas', '4'];
    const wizard = runWizard(place, [...flags, '--log-level', 'debug'], { columns: 80, rows: 16 });
    await wizard.on(/❯ Review my changes/, 'enter');
    const pages = ['page-down', 'page-down', 'page-down'] as const;
    expect(await wizard.on(/Scroll to the end/, 'y', ...pages)).not.toContain('y upgrade');
    const end = await wizard.on(/\by upgrade/, 'up');
    expect(end).toMatch(/cannot shrink again[\s\S]*XV-205/);
    expect(await wizard.on(/Scroll to the end/, 'ctrl-c')).not.toContain('y upgrade');
    expect(await wizard.exit).toMatchObject({ code: 130 });
  });
});
