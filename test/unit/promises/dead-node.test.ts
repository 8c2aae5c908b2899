// A dead node is named as the cause, with what Kubernetes does next. No command makes it worse.
import { describe, expect, test } from 'vitest';
import type { Stored } from '../../support/memory/api.ts';
import {
  deleteNode,
  evict,
  keepListed,
  killNode,
  leavePending,
  reviveNode,
} from '../../support/memory/dead-node.ts';
import { type Lab, openLab, raft } from '../../support/memory/lab.ts';

const slow = { tags: 'slow' };

const installs = {
  Raft: raft,
  'a Deployment': 'install',
  'a Deployment with a volume': 'install --set persistence.enabled=true',
};
type Kind = keyof typeof installs;
type Moment = 'before' | 'after';

const change = 'upgrade --log-level warn';
const names = /Node node-0 of pod xerv\S+ stopped answering 1 minute ago \(\d{4}-.*Z\)/;
const wayOut =
  /delete Node node-0, .*out-of-service=nodeshutdown:NoExecute\. It must really be off/;

/** Two revisions have run. Then the node of the first pod dies. */
async function openOutage(kind: Kind, moment: Moment) {
  const lab = await openLab(installs[kind], 'upgrade --log-level debug');
  const dead = killNode(lab.api, 'node-0');
  const successor = moment === 'after' ? evict(lab.api, dead) : {};
  keepListed(lab.api, dead);
  return { lab, api: lab.api, dead, successor };
}

async function statusOf(lab: Lab): Promise<Stored> {
  const { code, stdout } = await lab.run('status -o json');
  return { code, ...JSON.parse(stdout) };
}

describe('status', () => {
  test.each<[Kind, Moment, RegExp]>([
    ['Raft', 'before', /only once the node returns or is removed/],
    ['Raft', 'after', /only once the node returns or is removed/],
    [
      'a Deployment',
      'before',
      /after 5 minutes without an answer.*\nTo replace it now: .* restart/,
    ],
    ['a Deployment with a volume', 'before', /after 5 minutes.*\n.*attached.*\nDo not upgrade/],
  ])('fails for %s %s the eviction, without reading Nodes', async (kind, moment, outlook) => {
    const { lab, api } = await openOutage(kind, moment);
    api.refuse(/^(?:GET|LIST) nodes/);
    const { code, diagnoses, pods } = await statusOf(lab);
    expect(code).toBe(1);
    expect(diagnoses).toHaveLength(1);
    expect(diagnoses[0].message).toMatch(names);
    expect(diagnoses[0].next).toMatch(outlook);
    expect(diagnoses[0].next).toMatch(wayOut);
    expect(diagnoses[0]).not.toHaveProperty('changes');
    expect(pods[0].reason).toBe('its node does not answer');
  });

  test.each<[Kind, string[]]>([
    ['a Deployment', []],
    ['a Deployment with a volume', ['XV-304']],
  ])('only notes a pod of %s that has a successor', slow, async (kind, checks) => {
    const { lab } = await openOutage(kind, 'after');
    const { code, diagnoses, notices, findings } = await statusOf(lab);
    expect({ code, diagnoses }).toEqual({ code: 0, diagnoses: [] });
    expect(notices).toEqual([expect.stringMatching(names)]);
    expect(findings.map(({ check }: Stored) => check)).toEqual(checks);
  });

  test('offers no restart that would stop healthy replicas', slow, async () => {
    const lab = await openLab('install --backend redis --redis-bundled --replicas 3');
    const [first] = lab.api.all('Pod').filter(({ workload }) => workload === 'Deployment/xerv');
    for (const pod of lab.api.all('Pod')) pod.spec.nodeName = pod === first ? 'node-0' : 'node-1';
    killNode(lab.api, 'node-0');
    const { diagnoses } = await statusOf(lab);
    expect(diagnoses[0].message).toMatch(names);
    expect(diagnoses[0].next).not.toContain('restart');
  });

  test('offers no restart beside the advice against it', slow, async () => {
    const lab = await openLab('install --backend redis --redis-bundled --replicas 1');
    for (const pod of lab.api.all('Pod')) pod.spec.nodeName = 'node-0';
    killNode(lab.api, 'node-0');
    const { text } = await lab.run('status');
    expect(text).toContain('Do not upgrade or restart');
    expect(text).not.toContain('To replace it now');
  });

  test('does not fail for a removed member, and promises no successor', slow, async () => {
    const lab = await openLab(`${raft} --replicas 5`);
    keepListed(lab.api, killNode(lab.api, lab.api.find('Pod', 'xerv-4')?.spec.nodeName));
    await lab.run('upgrade --replicas 3 --confirm=xerv');
    Object.assign(lab.api.find('StatefulSet', 'xerv')?.status, { replicas: 4 });
    const { code, text } = await lab.run('status');
    expect(code, text).toBe(0);
    expect(text).toMatch(/surplus pod.*xerv-4 .*its node does not answer/s);
    expect(text).not.toContain('replaces the pod');
  });

  test.each<[Stored, string]>([
    [{ key: 'node.kubernetes.io/unreachable', operator: 'Exists', tolerationSeconds: 30 }, '30 s'],
    [{ operator: 'Exists' }, 'tolerates a dead node, so Kubernetes replaces the pod only once'],
    [{ key: 'gpu', operator: 'Exists' }, '5 minutes'],
  ])('reads the time of the eviction from the toleration %o', slow, async (toleration, outlook) => {
    const { lab, dead } = await openOutage('a Deployment', 'before');
    dead.spec.tolerations = [toleration];
    expect((await statusOf(lab)).diagnoses[0].next).toContain(outlook);
  });

  test('blames no value if the other nodes lack room for the successor', async () => {
    const { lab, api, successor } = await openOutage('a Deployment', 'after');
    leavePending(api, successor, '1 node(s) had untolerated taint(s), 4 Insufficient cpu.');
    const { code, diagnoses, notices } = await statusOf(lab);
    expect(code).toBe(1);
    expect(diagnoses[0].next).not.toContain('Check the value');
    expect(notices).toEqual([expect.stringMatching(names)]);
  });
});

describe('a mark that outlasts the outage', slow, () => {
  const ends = { returned: reviveNode, 'been deleted': deleteNode };

  describe.each(Object.entries(ends))('of a node that has %s', (how, end) => {
    test('still fails status, which names the node', async () => {
      const { lab, api } = await openOutage('a Deployment with a volume', 'before');
      end(api, 'node-0');
      const { code, diagnoses } = await statusOf(lab);
      expect([code, diagnoses.length]).toEqual([1, 1]);
      expect(diagnoses[0].message).toMatch(/^Node node-0 .* (?:has returned|was deleted)/);
      expect(/ restart --context/.test(diagnoses[0].next)).toBe(how === 'returned');
    });

    test.each<[Moment, string]>([
      ['before', 'restart'],
      ['after', change],
    ])('refuses no change %s the eviction: %s', async (moment, line) => {
      const { lab, api } = await openOutage('a Deployment with a volume', moment);
      end(api, 'node-0');
      const { code, text } = await lab.run(`${line} --dry-run`);
      expect(code, text).toBe(0);
      expect(text).not.toContain('XV-304');
      expect((await lab.run('status')).text).not.toMatch(/stopped answering|does not answer/);
    });
  });

  test('lets a rollout wait until Kubernetes removes the pod of a deleted Node', async () => {
    const { lab, api, dead } = await openOutage('a Deployment', 'after');
    deleteNode(api, 'node-0');
    const keep = api.onRequest;
    api.onRequest = (request) => {
      const isRemoved = lab.waited() > 80;
      if (isRemoved) api.objects = api.objects.filter((one) => one !== dead);
      else keep(request);
      const availableReplicas = isRemoved ? 1 : 0;
      Object.assign(api.find('Deployment', 'xerv')?.status, { availableReplicas });
    };
    const { code, text } = await lab.run(`${change} --yes`);
    expect(code, text).toBe(0);
  });

  test('has a way out for users who may not read Nodes', async () => {
    const { lab, api } = await openOutage('a Deployment with a volume', 'before');
    expect((await lab.run('status')).text).not.toContain('If it has returned');
    expect((await lab.run('restart --yes')).text).not.toContain('If it has returned');

    reviveNode(api, 'node-0');
    api.refuse(/^(?:GET|LIST) nodes/);
    const restart = 'restart --skip-check XV-304=returned';
    expect((await statusOf(lab)).diagnoses[0].next).toMatch(
      new RegExp(`If it has returned, .* ${restart}`),
    );
    expect((await lab.run('restart --yes')).text).toContain('If it has returned, skip this check');
    const { code, text } = await lab.run(`${restart} --dry-run`);
    expect(code, text).toBe(0);
  });
});

describe('a pending member whose volume no node can use', () => {
  async function advise(key: string, value: string, prepare = (_: Lab) => {}) {
    const lab = await openLab(raft);
    const nodeSelectorTerms = [{ matchExpressions: [{ key, operator: 'In', values: [value] }] }];
    lab.api.patch('PersistentVolume', 'pv-data-xerv-0', {
      spec: { nodeAffinity: { required: { nodeSelectorTerms } } },
    });
    const message = "5 node(s) didn't match PersistentVolume's node affinity.";
    leavePending(lab.api, lab.api.find('Pod', 'xerv-0') ?? {}, message);
    prepare(lab);
    return [(await lab.run('status')).text, (await lab.run('check')).text];
  }
  const driver = 'topology.topolvm.io/node';

  test('gets the advice to start empty if no Node has that name', async () => {
    for (const text of await advise(driver, 'old')) {
      expect(text).toContain('which is not in the cluster');
      expect(text).toContain('delete pvc/data-xerv-0');
    }
  });

  test('keeps its PVC while the Node only lacks the label of its driver', async () => {
    for (const text of await advise(driver, 'node-0'))
      expect(text).not.toMatch(/not in the cluster|delete pvc/);
  });

  test('keeps its PVC if that Node cannot be read', async () => {
    const [status] = await advise(driver, 'node-0', ({ api }) => api.refuse(/^GET nodes\/node-0/));
    expect(status).not.toMatch(/not in the cluster|delete pvc/);
  });

  test('keeps its PVC in a zone without nodes, because the disk outlasts them', async () => {
    for (const text of await advise('topology.kubernetes.io/zone', 'c')) {
      expect(text).toContain('Add a node in zone c');
      expect(text).not.toMatch(/is lost|delete pvc/);
    }
  });
});

describe('a successor whose volume cannot follow it', () => {
  async function diagnose(key: string, values: string[], mayReadNodes = true) {
    const { lab, api, successor } = await openOutage('a Deployment with a volume', 'after');
    const nodeSelectorTerms = [{ matchExpressions: [{ key, operator: 'In', values }] }];
    const [volume = ''] = api.names('PersistentVolume');
    api.patch('PersistentVolume', volume, {
      spec: { nodeAffinity: { required: { nodeSelectorTerms } } },
    });
    leavePending(api, successor, "4 node(s) didn't match PersistentVolume's node affinity.");
    if (!mayReadNodes) api.refuse(/^(?:GET|LIST) (?:nodes|persistentvolumes)\b/);
    const { code, diagnoses } = await statusOf(lab);
    expect(code).toBe(1);
    return `${diagnoses[0].message}\n${diagnoses[0].next}`;
  }
  const zone = 'topology.kubernetes.io/zone';

  test('names the dead node of a local volume, and deletes no PVC', async () => {
    const text = await diagnose('kubernetes.io/hostname', ['node-0']);
    expect(text).toContain('can only be used on node node-0, which does not answer');
    expect(text).not.toMatch(/Make room|delete pvc/);
  });

  test('names the only node of the volume’s zone', async () => {
    expect(await diagnose(zone, ['node-0'])).toMatch(
      /in zone node-0, where node node-0 does not answer\nBring a node of zone node-0 back/,
    );
  });

  test('claims no more than it knows if another node can use the volume, or Nodes are hidden', async () => {
    const known = 'its volume was on node node-0, which does not answer';
    expect(await diagnose(zone, ['node-0', 'node-1'])).toContain(known);
    expect(await diagnose(zone, ['node-0'], false)).toContain(known);
  });
});

describe('the home screen', () => {
  test.each(['', '--plain'])(
    'names the node, and has no change to try again: %s',
    async (flags) => {
      const { lab } = await openOutage('Raft', 'before');
      const { last } = await lab.wizard([], flags);
      expect(JSON.stringify(last)).toMatch(names);
      expect(last?.options?.map(({ label }) => label)).not.toContain('Try again');
    },
  );

  test('still offers "Try again" without a failed change if that creates a missing Secret', async () => {
    const lab = await openLab('install --require-api-key');
    const { api } = lab;
    api.objects = api.objects.filter(({ metadata }) => metadata.name !== 'xerv-api-key');
    const waiting = {
      reason: 'CreateContainerConfigError',
      message: 'secret "xerv-api-key" not found',
    };
    const { status } = api.all('Pod')[0] ?? {};
    status.conditions = [{ type: 'Ready', status: 'False', reason: 'ContainersNotReady' }];
    Object.assign(status.containerStatuses.at(-1), { ready: false, state: { waiting } });
    expect((await lab.wizard([])).last?.cursor).toBe('Try again');
  });

  test('starts on "Restart" if that replaces the pod', async () => {
    const { lab } = await openOutage('a Deployment', 'before');
    expect((await lab.wizard([])).last?.cursor).toBe('Restart');
  });

  test('starts on "Try again" once the node has failed a change', slow, async () => {
    const { lab } = await openOutage('Raft', 'after');
    await lab.run(`${change} --confirm=xerv`);
    expect((await lab.wizard([])).last?.cursor).toBe('Try again');
  });
});

describe('a change', () => {
  const commands = [change, 'restart', 'rollback'];

  test.each([...commands, 'upgrade --new-api-key'])(
    'is refused if Recreate would stop the successor for nothing: %s',
    async (line) => {
      const { lab, successor } = await openOutage('a Deployment with a volume', 'after');
      for (const { state } of successor.status.containerStatuses)
        state.running.startedAt = new Date().toISOString();
      const { code, text, writes } = await lab.run(`${line} --confirm=xerv`);
      expect({ code, writes }, text).toEqual({ code: 3, writes: [] });
      expect(text).toContain('XV-304');
      expect(text).toContain('cannot replace its pods while node node-0 does not answer');
      expect(text).toMatch(wayOut);
    },
  );

  test('is refused, too, if the evicted pod was not ready when its node died', async () => {
    const { lab, dead } = await openOutage('a Deployment with a volume', 'after');
    dead.status.conditions[0].reason = 'ContainersNotReady';
    expect((await lab.run(`${change} --yes`)).text).toMatch(/XV-304[\s\S]*evicted, and has not/);
  });

  test('is refused, too, if it stops a ready pod to return to the dead pod’s template', async () => {
    const { lab } = await openOutage('a Deployment with a volume', 'after');
    await lab.run(`${change} --set updateStrategy.type=RollingUpdate --confirm=xerv`);
    const { code, text, writes } = await lab.run('rollback 2 --yes');
    expect({ code, writes }, text).toEqual({ code: 3, writes: [] });
    expect(text).toContain('It would stop its ready pod, and start none.');
  });

  test.each(commands)('is refused if Recreate would not even replace the pod: %s', async (line) => {
    const { lab } = await openOutage('a Deployment with a volume', 'before');
    const { code, text } = await lab.run(`${line} --confirm=xerv`);
    expect(code, text).toBe(3);
    expect(text).toContain('not even the successor that Kubernetes starts by itself');
  });

  test.each(['upgrade --set service.annotations.team=a', `${change} --replicas 0`])(
    'is not refused if it needs no new pod: %s',
    slow,
    async (line) => {
      const { lab } = await openOutage('a Deployment with a volume', 'after');
      const { code, text } = await lab.run(`${line} --confirm=xerv`);
      expect(code, text).toBe(0);
    },
  );

  test('fails early once Recreate waits, and the rollback brings XERV back', async () => {
    const { lab } = await openOutage('a Deployment with a volume', 'after');
    const failed = await lab.run(`${change} --skip-check XV-304=drill --confirm=xerv`);
    expect(failed.code, failed.text).toBe(4);
    expect(failed.text).toMatch(/The rollout failed: Node node-0/);
    expect(lab.waited()).toBeLessThan(45);
    expect((await statusOf(lab)).code).toBe(1);
    expect((await lab.run('upgrade --log-level error --dry-run')).code, 'does no more harm').toBe(
      0,
    );
    expect((await lab.wizard([])).last?.cursor).toBe('Roll back');
    const undone = await lab.run('rollback --yes');
    expect(undone.code, undone.text).toBe(0);
  });

  const moments: Moment[] = ['before', 'after'];
  test.each(moments.flatMap((moment) => commands.map((line) => [line, moment] as const)))(
    'of a Deployment without a volume passes the checks: %s, %s the eviction',
    slow,
    async (line, moment) => {
      const { lab } = await openOutage('a Deployment', moment);
      const { code, text } = await lab.run(`${line} --dry-run`);
      expect(code, text).toBe(0);
      expect(text).not.toContain('XV-304');
    },
  );

  test.each(['marked', 'unmarked'])('outlasts a leftover pod that is %s', slow, async (mark) => {
    const { lab, api, dead } = await openOutage('a Deployment', 'after');
    if (mark === 'unmarked') dead.status.conditions[0].reason = 'ContainersNotReady';
    const keep = api.onRequest;
    api.onRequest = (request) => {
      keep(request);
      const availableReplicas = lab.waited() < 60 ? 0 : 1;
      Object.assign(api.find('Deployment', 'xerv')?.status, { availableReplicas });
    };
    const { code, text } = await lab.run(`${change} --yes`);
    expect(code, text).toBe(0);
    expect(lab.waited()).toBeGreaterThan(59);
  });

  test.each(moments.flatMap((moment) => commands.map((line) => [line, moment] as const)))(
    'of Raft gives the node five minutes, and blames no value: %s, %s the eviction',
    slow,
    async (line, moment) => {
      const { lab } = await openOutage('Raft', moment);
      const { code, stdout } = await lab.run(`${line} --confirm=xerv -o json`);
      const { diagnoses } = JSON.parse(stdout.trim().split('\n').at(-1) ?? '');
      expect(code, stdout).toBe(4);
      expect(diagnoses).toEqual([
        expect.objectContaining({ message: expect.stringContaining('Node node-0') }),
      ]);
      expect(JSON.stringify(diagnoses)).not.toMatch(/"values"|"changes"/);
      expect(Math.round(lab.waited() / 60)).toBe(5);
    },
  );

  test.each(commands)('of Raft warns that it cannot finish: %s', async (line) => {
    const { lab } = await openOutage('Raft', 'after');
    expect((await lab.run(`${line} --dry-run`)).text).toMatch(/Node node-0 .* cannot finish until/);
  });

  test('of Raft only names the node if nothing changes', async () => {
    const { lab } = await openOutage('Raft', 'after');
    const { text } = await lab.run('upgrade --dry-run');
    expect(text).toMatch(names);
    expect(text).toContain('Already up to date');
    expect(text).not.toContain('cannot finish');
  });

  test('says why its automatic rollback has failed, too', slow, async () => {
    const { lab } = await openOutage('Raft', 'after');
    const { code, text } = await lab.run(`${change} --rollback-on-failure --confirm=xerv`);
    expect(code, text).toBe(4);
    expect(text).toMatch(/and so did the rollback[\s\S]*Node node-0[\s\S]*out-of-service/);
  });

  test('names the node before any value if the members no longer fit', slow, async () => {
    const lab = await openLab(
      'install --backend raft --replicas 5 --set podAntiAffinity.type=required',
    );
    killNode(lab.api, 'node-0');
    const { text } = await lab.run(`${change} --dry-run`);
    expect(text).toMatch(
      /Not every pod has a node .* Node node-0 does not answer\.[\s\S]*Wait until that node/,
    );
  });
});

describe('logs', () => {
  test('names the node, and fails if no other pod has a log', async () => {
    const { lab } = await openOutage('a Deployment', 'before');
    const { code, text } = await lab.run('logs');
    expect(code).toBe(1);
    expect(text).toMatch(names);
    expect(text).not.toContain('--request-timeout');
  });

  test('says that there is no previous log if no pod has restarted', async () => {
    const { lab } = await openOutage('Raft', 'before');
    expect((await lab.run('logs --previous')).text).toContain('has not restarted in any pod');
  });
});

test('an uninstall waits for a reboot, and then names the node', async () => {
  const { lab, api, dead } = await openOutage('Raft', 'after');
  api.onRequest = () => {
    if (!api.objects.includes(dead)) api.objects.push(dead);
  };
  const { code, text } = await lab.run('uninstall --confirm=xerv');
  expect(code, text).toBe(4);
  expect(text).toContain('Node node-0 of pod xerv-0 stopped answering');
  expect(lab.waited()).toBeGreaterThan(60);
});
