import { expect, test } from 'vitest';
import { createApi } from '../../../src/cluster/api/api.ts';
import { readTargetState, type TargetReader } from '../../../src/release/record/target-state.ts';
import { checkInput, runCheck, statusesOf } from '../../support/check-input.ts';
import { printed } from '../../support/printed.ts';
import { fakeTransport } from '../cluster/fake-transport.ts';

test.each([
  { what: 'the proxy', name: 'auth', status: 'warn' },
  {
    what: 'a bundled server',
    name: 'redis',
    labels: { 'xerv.io/bundled': 'redis' },
    status: 'warn',
  },
  { what: 'the proxy in a project', name: 'auth', namespace: 'shop', status: 'pass' },
  { what: 'a fixed ID', name: 'auth', ids: { runAsUser: 2000 }, status: 'pass' },
  { what: 'XERV alone', name: 'xerv', status: 'pass' },
])(
  'XV-809 gives $status for the IDs on OpenShift: $what',
  async ({ name, labels = {}, namespace = 'default', ids, status }) => {
    const spec = { securityContext: { runAsNonRoot: true, ...ids }, containers: [{ name }] };
    const objects = [
      {
        apiVersion: 'apps/v1',
        kind: 'Deployment',
        metadata: { name, labels, annotations: {} },
        spec: { template: { spec } },
      },
    ];
    const facts = { server: { gitVersion: 'v1.33.0', minor: 33, distribution: 'openshift' } };
    expect(await statusesOf('XV-809', { objects, facts, target: { namespace } })).toEqual([status]);
  },
);

const serving = (name: string) => ({ groups: [{ name, versions: [] }] });

test.each([
  ['project.openshift.io', true],
  ['apps', false],
])('with the API group %s, XV-101 offers a project: %s', async (group, isOffered) => {
  const answers = {
    selfsubjectaccessreviews: { status: { allowed: false } },
    '/apis': serving(group),
  };
  const [result] = await runCheck('XV-101', { answers });
  expect(result?.remedies?.[0]?.text.includes('new-project xerv')).toBe(isOffered);
});

test.each([
  { namespace: 'hidden', isOffered: true },
  { namespace: 'present', isOffered: false },
])(
  'a refusal in a $namespace namespace offers a project: $isOffered',
  async ({ namespace, isOffered }) => {
    const transport = fakeTransport(({ path }) => {
      if (path === '/apis') return { json: serving('project.openshift.io') };
      if (path.endsWith('/present')) return { json: { metadata: { name: namespace }, status: {} } };
      return { status: 403, json: { kind: 'Status', message: 'forbidden' } };
    });
    const history = async () => ({ ok: false, failure: { kind: 'forbidden', message: 'no' } });
    const deps = {
      api: createApi(transport, 1000),
      releases: { history },
    } as unknown as TargetReader;
    const { problems } = await readTargetState(deps, checkInput({ target: { namespace } }).target);
    expect(printed(problems)[0]?.next?.includes(`oc new-project ${namespace} --context test`)).toBe(
      isOffered,
    );
  },
);
