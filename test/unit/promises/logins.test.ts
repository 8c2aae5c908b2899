import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { clock } from '../../../src/base/clock.ts';
import { toApiFailure } from '../../../src/cluster/api/api-failure.ts';
import { openApi } from '../../../src/cluster/api/connection.ts';
import { classifyHelmError } from '../../../src/cluster/helm/failures.ts';
import { repeatChange } from '../../../src/cluster/helm/repeat-change.ts';
import { type Lab, openLab, raft } from '../../support/memory/lab.ts';

const pluginFailure = 'getting credentials: exec: executable sso failed with exit code 1';

/** Makes the plugin fail for some seconds, once `begins` holds. Returns the second of each failure. */
function failPlugin(lab: Lab, seconds: number, begins: () => boolean): number[] {
  const failures: number[] = [];
  const send = lab.api.send.bind(lab.api);
  let since: number | undefined;
  lab.api.send = async (request) => {
    if (begins()) since ??= lab.waited();
    if (since === undefined || lab.waited() - since >= seconds) return send(request);
    failures.push(Math.round(lab.waited() - since));
    return { answered: true, answer: { status: 500, contentType: '', body: pluginFailure } };
  };
  return failures;
}

test.each([
  ['system:unauthenticated', 'unauthorized', 401],
  ['u-ana', 'forbidden', 403],
])('Rancher’s 403 for %s counts as %s', (user, kind, status) => {
  const body = JSON.stringify({
    Code: { Code: 'Forbidden', Status: 403 },
    Message: `clusters.management.cattle.io "c-1" is forbidden: User "${user}" cannot get resource "clusters" in API group "management.cattle.io" at the cluster scope`,
  });
  expect(toApiFailure({ status: 403, contentType: '', body })).toMatchObject({ kind, status });
  const ofHelm = classifyHelmError(`Error: Kubernetes cluster unreachable: ${body}`, {});
  expect(ofHelm.kind === 'unauthorized').toBe(status === 401);
});

describe('a login plugin that fails', () => {
  test.each([raft, `${raft} --set updateStrategy.type=OnDelete`])(
    'for 20 s does not end a restart after %s',
    async (install) => {
      const lab = await openLab(install);
      // A simulated StatefulSet replaces an evicted pod at once.
      let hasEvicted = false;
      lab.api.onRequest = (request) => {
        const [, name] = /^POST pods\/(xerv-\d)/.exec(request) ?? [];
        if (name) lab.api.patch('Pod', name, { metadata: { uid: `new-${name}` } });
        hasEvicted ||= name !== undefined;
      };
      const failures = failPlugin(lab, 20, () => hasEvicted || lab.api.writes.length > 0);
      const { code, text } = await lab.run('restart --yes');
      expect(code, text).toBe(0);
      expect(failures.filter(Boolean)).toEqual([3, 11]);
    },
  );

  test('for good gets three more tries, and nothing is undone', async () => {
    const lab = await openLab(raft);
    const failures = failPlugin(lab, Infinity, () => lab.api.writes.includes('helm upgrade xerv'));
    const { code, text, writes } = await lab.run(
      'upgrade --log-level warn --rollback-on-failure --yes',
    );
    expect(code, text).toBe(4);
    expect(text).toContain('gives no credentials');
    expect(failures.filter(Boolean)).toEqual([3, 11, 25]);
    expect(writes).not.toContain('helm rollback xerv');
  });

  test('outside a change gets no more tries', async () => {
    const lab = await openLab(raft);
    const failures = failPlugin(lab, Infinity, () => true);
    expect((await lab.run('restart --yes')).code).toBe(3);
    expect(failures.filter(Boolean)).toEqual([]);
  });

  test.each([
    [Infinity, [0, 30], /^Cannot read/],
    [20, [0], /^xerv runs/],
  ])('for %d s on the home screen gets a try after 30 s', async (seconds, expected, title) => {
    const lab = await openLab(raft);
    const failures = failPlugin(lab, seconds, () => lab.waited() > 7);
    const { last } = await lab.wizard(['wait']);
    expect(failures).toEqual(expected);
    expect(last?.title).toMatch(title);
  });

  test.each([
    ['Kubernetes cluster unreachable', 4],
    ['pre-upgrade hooks failed', 1],
  ])('in helm with “%s” leads to %i runs', async (words, runs) => {
    const sleep = vi.spyOn(clock, 'sleep').mockResolvedValue();
    onTestFinished(() => sleep.mockRestore());
    const failure = classifyHelmError(`Error: ${words}: ${pluginFailure}`, {});
    const run = vi.fn(async () => ({ ok: false, failure }) as const);
    await repeatChange(run, {});
    expect(run).toHaveBeenCalledTimes(runs);
  });
});

test.each([
  ['shows a device code while the plugin waits', 13, true],
  ['drops the code after the login', 7, false],
])('the home screen %s', async (_, second, isShown) => {
  const lab = await openLab(raft);
  let prompts = 0;
  lab.api.onRequest = () => {
    const print = vi.mocked(openApi).mock.lastCall?.[1].onEveryLine;
    if (lab.waited() > second && !prompts++) print?.('Enter the code ABC');
  };
  const { last } = await lab.wizard(['wait']);
  expect(prompts).toBeGreaterThan(0);
  expect(last?.panel?.notes.some(({ text }) => text.includes('ABC'))).toBe(isShown);
});
