import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { bundledChartVersion } from '../../../src/base/bundled-chart.ts';
import { openLab, raft, unpullable } from '../../support/memory/lab.ts';

// A fragment cannot show what is missing or said twice, so `outputs/` holds whole outputs.
// After a change, run this file with `--update`, and read the diff as a user would.

// The clock stands still, so that a busy machine prints the same ages and durations.
beforeEach(
  () => void vi.useFakeTimers({ toFake: ['Date', 'performance'], now: Date.UTC(2026, 5, 15) }),
);
afterEach(() => void vi.useRealTimers());

/** Replaces what depends on the chart's version, the time zone, the platform or chance. */
function stabilise(text: string): string {
  return text
    .replaceAll(bundledChartVersion, 'X.Y.Z')
    .replace(/\d\d Jun(?:,| at) \d\d:\d\d/g, 'DD Mon, hh:mm')
    .replaceAll('.\\xerv-values', './xerv-values')
    .replace(/(?<=xerv-(?:trial-)?)[\da-f]{6,}/g, (hash) => 'x'.repeat(hash.length));
}

async function expectOutput(name: string, text: string): Promise<void> {
  await expect(stabilise(text)).toMatchFileSnapshot(`outputs/${name}.txt`);
}

const upgrade = 'upgrade --memory 2Gi';
const brokenInstall = `install ${unpullable}`;

test.each([
  { name: 'plan', before: [raft], line: 'plan --reuse-values --memory 2Gi' },
  { name: 'install', before: [], line: `${raft} --yes` },
  { name: 'upgrade', before: [raft], line: `${upgrade} --yes` },
  { name: 'rollback', before: [raft, upgrade], line: 'rollback --yes' },
  { name: 'uninstall', before: [raft], line: 'uninstall --yes' },
  { name: 'failed-install', before: [], line: `${brokenInstall} --yes` },
  { name: 'failed-trial', before: [raft], line: `upgrade ${unpullable} --yes` },
  { name: 'status', before: [raft], line: 'status' },
  { name: 'status-after-failure', before: [brokenInstall], line: 'status' },
  { name: 'history', before: [raft, upgrade], line: 'history' },
])('the output of $name', async ({ name, before, line }) => {
  const lab = await openLab();
  for (const earlier of before) await lab.run(`${earlier} --yes`);
  lab.streams.sharesStderr = true;
  const { text, code } = await lab.run(line);
  await expectOutput(name, `$ create-xerv-deploy ${line}\n${text}[exit code ${code}]\n`);
});

test("the wizard's review of turning metrics off", async () => {
  const { api, run, wizard } = await openLab();
  const group = 'monitoring.coreos.com';
  for (const kind of ['ServiceMonitor', 'PrometheusRule']) {
    const plural = `${kind.toLowerCase()}s`;
    api.put({
      kind: 'CustomResourceDefinition',
      metadata: { name: `${plural}.${group}` },
      spec: { group, names: { kind, plural }, versions: [{ name: 'v1', served: true }] },
    });
  }
  const installed = await run('install --service-monitor --alerts --yes');
  expect(installed.code, installed.text).toBe(0);

  const keys = ['Change settings', 'Observability', 'm', 'Should XERV expose metrics?', 'No'];
  const { last } = await wizard(keys, '--context lab');
  await expectOutput('wizard-metrics-off', `${last?.title}\n\n${last?.text}\n`);
});

test("the wizard's review of an install on kept volumes", async () => {
  const { wizard } = await openLab(raft, 'uninstall --keep-data');
  const { last } = await wizard(
    ({ verb }) => (verb ? undefined : 'tab'),
    '--context lab --backend raft --replicas 3',
  );
  await expectOutput('wizard-install', `${last?.title}\n\n${last?.text}\n`);
});
