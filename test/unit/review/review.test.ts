import { expect, test } from 'vitest';
import type { UninstallPlan } from '../../../src/apply/uninstall/uninstall-plan.ts';
import type { Finding } from '../../../src/checks/types.ts';
import { advise } from '../../../src/cli/own-command.ts';
import { Manifest } from '../../../src/cluster/objects/manifest.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { reviewLines, reviewScreen } from '../../../src/review/layout.ts';
import { uninstallLines } from '../../../src/review/uninstall-review.ts';
import { startedAs } from '../../../src/shell/command.ts';

const finding = (check: string, status: string, more: object = {}) =>
  ({ check, status, message: `about ${check}`, ...more }) as Finding;
const lines = ['1', '2', '3', '4', '5', '6'];
const plan = {
  review: {
    choices: [{ label: 'Backend', text: 'Raft' }],
    otherValues: lines,
    remarks: ['a notice'],
  },
  findings: [
    ...['XV-1', 'XV-2', 'XV-3', 'XV-4', 'XV-5'].map((check) => finding(check, 'warn')),
    finding('XV-6', 'pass'),
    finding('XV-7', 'fail', { evidence: lines, remedies: [{ text: 'Do it.' }] }),
    finding('XV-8', 'fail', { evidence: lines, remedies: [{ text: 'And this.' }] }),
  ],
  change: {
    target: {},
    steps: [{ kind: 'write-values' }, { kind: 'helm', writes: true }],
    manifest: { text: '', objects: [] },
    valuesFile: { shown: 'values.yaml' },
    running: [],
    recorded: [],
    createNamespace: false,
  },
  preview: {
    action: 'install',
    objects: lines.map((name) => ({ object: `Secret/${name}`, action: 'changed' })),
    data: [{ claim: 'data-0', size: '1Gi', fate: 'deleted' }],
    disruption: [{ workload: 'Deployment/xerv', message: '1 pod to restart' }],
    steps: [{ step: 'helm upgrade' }],
  },
} as unknown as Plan;
const withReview = (review: Partial<Plan['review']>): Plan => ({
  ...plan,
  review: { ...plan.review, ...review },
});

test('the wizard’s review shows failures, then the table, then the warnings, and truncates long lists', () => {
  const texts = reviewScreen(plan).map(({ text }) => text);
  expect(texts).toEqual([
    'about XV-7 (XV-7)',
    ...['Do it.', '│ 1', '│ 2', '│ 3', '│ 4', '│ 2 more in the details', 'about XV-8 (XV-8)', ''],
    '7 warnings below',
    'Deployment/xerv: 1 pod to restart',
    ...['Raft', '1, 2, 3, 4, 2 more in the details'],
    '',
    'Secret/1, Secret/2, Secret/3, Secret/4, 2 more in the details',
    'values.yaml',
    '',
    '1 volume of 1Gi: DELETED, the data is lost (data-0)',
    ...['a notice', 'about XV-1 (XV-1)', 'about XV-2 (XV-2)', 'about XV-3 (XV-3)'],
    ...['about XV-4 (XV-4)', 'about XV-5 (XV-5)'],
  ]);
});

test('the wizard’s review names the hooks of each run of helm', () => {
  const step = { step: 'helm', why: '', writes: true, hooks: ['Job/a'] };
  const screen = reviewScreen({ ...plan, preview: { ...plan.preview, steps: [step, step] } });
  expect(screen.map(({ text }) => text).join('; ')).toContain('Job/a; then again: Job/a');
});

test('the wizard’s review folds the topics that are off, and names new volumes once', () => {
  const choices = [
    { topic: 'volumes' as const, label: 'Volumes', text: '1Gi each' },
    { label: 'Mesh', text: 'none', isUnused: true },
    { label: 'Autoscaling', text: 'none: Raft has fixed members', isUnused: true },
  ];
  const rowsWith = (fate: string) => {
    const preview = { ...plan.preview, data: [{ claim: 'data-0', size: '1Gi', fate }] };
    const shown = reviewScreen({ ...withReview({ choices }), preview } as unknown as Plan);
    return shown.map(({ label, text }) => `${label}: ${text}`).join('\n');
  };
  expect(rowsWith('created')).toContain(
    'Volumes: 1Gi each; class cannot change later\nNot used: mesh, autoscaling\nValues',
  );
  expect(rowsWith('created')).not.toContain('Data');
  expect(rowsWith('used')).toContain('Data: 1 volume of 1Gi: already there');
});

test('the wizard’s review gives advice without the commands that its keys and options replace', () => {
  const remarks = [advise('To start over, roll back', startedAs(undefined, 'rollback', '2'))];
  const shown = (lines: typeof reviewLines) =>
    lines(withReview({ remarks })).map((one) => one.text);
  expect(shown(reviewScreen)).toContain('To start over, roll back.');
  expect(shown(reviewLines)).toContain(remarks[0]);
});

test('a command’s review is complete, and ends with what to know before answering', () => {
  const texts = reviewLines(plan).map(({ text }) => text);
  expect(texts[0]).toBe('Raft');
  expect(texts).toContain(lines.join(', '));
  expect(texts.slice(-6)).toEqual([
    'a notice',
    ...['XV-1', 'XV-2', 'XV-3', 'XV-4', 'XV-5'].map((check) => `about ${check} (${check})`),
  ]);
});

test('the second uninstall, for the data, lists no objects to remove', () => {
  const volume = { kind: 'known', name: 'pv-1', reclaimPolicy: 'Delete' };
  const claim = { name: 'data-xerv-0', size: '1Gi', owner: 'stateful-set', volume };
  const target = { release: 'xerv' };
  const plan = { target, removes: [], secrets: [], claims: [claim], warnings: [] };
  const shown = uninstallLines(
    { ...plan, ownPipelines: [], holders: [] } as unknown as UninstallPlan,
    true,
  );
  expect(shown.map(({ label }) => label)).toEqual(['Deletes']);
});

test('without a planned restart, the loss of pipelines is possible, not certain', () => {
  const forgotten = { pipelines: [], unsaved: [], unasked: [], isComplete: false };
  const warningFor = (restarts: number) => {
    const disruption = [{ workload: 'StatefulSet/xerv', restarts, atOnce: 1, message: '' }];
    const preview = { ...plan.preview, disruption, forgotten };
    return reviewLines({ ...plan, preview }).find(({ text }) => text.includes('clears'))?.text;
  };
  expect(warningFor(1)).toMatch(/^Stopping the pods clears/);
  expect(warningFor(0)).toMatch(/^If a pod must restart for its volume to grow, that clears/);
});

test('the review of an install leaves the limit of requests to the checks', () => {
  const limited = {
    ...withReview({ limits: 'XERV has limits.' }),
    findings: [finding('XV-705', 'warn')],
  };
  for (const lines of [reviewScreen, reviewLines])
    expect(JSON.stringify(lines(limited))).not.toContain('XV-705');
});

test('a review counts no passed checks for a new pipeline, which no check reads', () => {
  const manifestWith = (secretName: string) => {
    const spec = { containers: [], volumes: [{ name: 'pipeline', secret: { secretName } }] };
    const workload = { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'xerv' } };
    return new Manifest(JSON.stringify({ ...workload, spec: { template: { spec } } }));
  };
  const reviewAfter = (secretName?: string) =>
    JSON.stringify(
      reviewScreen({
        ...plan,
        findings: plan.findings.filter(({ status }) => status !== 'fail'),
        change: {
          ...plan.change,
          live: secretName && { manifest: manifestWith(secretName) },
          running: secretName ? manifestWith(secretName).objects : [],
          manifest: manifestWith('new'),
        },
        preview: { ...plan.preview, pipeline: 'every pod loads orders' },
      } as Plan),
    );
  expect(reviewAfter('new')).toContain('1 check passed');
  expect(reviewAfter('old')).not.toContain('passed');
  expect(reviewAfter()).not.toContain('passed');
});
