import { listAt, mapAt, textAt } from '../../cluster/objects/rendered.ts';
import { authContainer } from '../../cluster/objects/xerv-workloads.ts';
import { type CheckInput, takesValues } from '../../facts/check-input.ts';
import { dryRun } from '../../facts/reads/change.ts';
import { server } from '../../facts/reads/server.ts';
import { bundledServerOf } from '../../values/bundled-server.ts';
import {
  type DryRunResult,
  isPodResult,
  passedAdmission,
  podSecurity,
} from '../cluster/refusals.ts';
import { fail, pass, skip, unknown, warn } from '../results.ts';
import { hasPods } from '../shared/workloads.ts';
import type { Check, CheckResult, Remedy, ValueChange } from '../types.ts';
import { judgeDryRun } from './way-back.ts';

/** Pod Security, and the user IDs that OpenShift allows. */
export const podSecurityChecks: readonly Check[] = [
  {
    id: 'XV-103',
    category: 'pods',
    title: 'Pod Security admits the pods',
    why: 'The API server accepts the workload, then refuses its pods: the install looks fine, but no pod ever appears.',
    fix: 'Use the chart’s own security contexts, which meet the level restricted, or ask the namespace’s owner for another level.',
    reads:
      'the API server’s answer to a pod of each template; warnings for the workload; the namespace’s labels',
    anyChart: true,
    nextPod: {},
    applies: () => true,
    run: async (input, cluster) =>
      judgeDryRun(await cluster.read(dryRun, 'what Pod Security says'), input, cluster, (answers) =>
        judgePodSecurity(answers, input),
      ),
  },
  {
    id: 'XV-809',
    category: 'pods',
    title: 'The cluster allows the pods’ user',
    why: 'OpenShift assigns each namespace a range of user IDs and refuses pods that ask for others, unless their ServiceAccount may use an SCC such as anyuid. On OpenShift the chart sets no IDs. But OpenShift assigns none in its own namespaces, such as default, so the API key’s proxy and a bundled server cannot start there.',
    fix: 'Remove the fixed user and group ids from the security contexts, so that OpenShift chooses them. Install into a project of your own.',
    reads:
      'podSecurityContext and securityContext, as rendered and as you set them; whether the cluster is OpenShift; the namespace',
    applies: ({ objects }) => hasPods(objects),
    run: async ({ objects, given, target }, cluster) => {
      const { distribution } = await cluster.read(server, 'what kind of cluster this is');
      if (distribution !== 'openshift') return pass('The cluster allows any user ID.');
      if (openShiftNamespaces.includes(target.namespace))
        return judgeUnassignedIds(objects, target.namespace);
      const rendered = renderedIds(objects);
      if (rendered.length === 0) return pass('OpenShift chooses the pods’ IDs.');
      return warn('OpenShift refuses pods with fixed IDs, unless an SCC allows them.', {
        evidence: rendered,
        remedies: [
          {
            text: 'Let OpenShift choose them.',
            changes: givenIds(given).map((path) => ({ path, value: undefined })),
          },
        ],
      });
    },
  },
];

/** The chart's defaults for these values meet the restricted level; the user's may not. */
const securityPaths = [['podSecurityContext'], ['securityContext']] as const;

function podSecurityFix(input: CheckInput): Remedy {
  if (!takesValues(input))
    return {
      text: 'Ask the namespace’s owner for another level, or upgrade with values that meet this one.',
    };
  const changes = securityPaths.flatMap((path): ValueChange[] =>
    Object.hasOwn(input.given, path[0]) ? [{ path, value: undefined }] : [],
  );
  return changes.length > 0
    ? { text: 'Use the chart’s own security contexts, which meet the restricted level.', changes }
    : { text: 'Change what the message names, or ask the namespace’s owner for another level.' };
}

function judgePodSecurity(
  results: readonly DryRunResult[],
  input: CheckInput,
): readonly CheckResult[] {
  const pods = results.filter(isPodResult);
  const refused = results.filter(({ reason }) => reason === 'pod-security');
  const details = (evidence: readonly string[]) => ({
    evidence: [...new Set(evidence)],
    remedies: [podSecurityFix(input)],
  });

  if (refused.length > 0)
    return [
      fail(
        `Pod Security refuses the pods in namespace ${input.target.namespace}.`,
        details(refused.map(({ object, message }) => `${object}: ${message}`)),
      ),
    ];

  const warned = results.flatMap(({ object, warnings }) =>
    warnings.filter((text) => podSecurity.test(text)).map((text) => `${object}: ${text}`),
  );
  if (warned.length > 0)
    return [warn('Pod Security only warns about the pods; they can run today.', details(warned))];

  if (pods.some(({ elsewhere }) => elsewhere)) {
    return [
      pass(
        `Namespace ${input.target.namespace} does not exist yet and would have no Pod Security label.`,
      ),
    ];
  }
  // Something else refused the pod first; other checks report it.
  const unclear = pods.filter((pod) => !passedAdmission(pod));
  if (unclear.length > 0 && input.isRestart)
    return [skip('No pod got as far as Pod Security (XV-102).')];
  if (unclear.length > 0)
    return unclear.map(({ object, message }) =>
      unknown(`Could not find out what Pod Security says of ${object}.`, { evidence: [message] }),
    );
  return [pass(pods.length > 0 ? 'Pod Security admits the pods.' : 'No pods are rendered.')];
}

/**
 * OpenShift applies no SCC here, so it neither assigns nor refuses IDs.
 * Source: openshift/openshift-docs, snippets/default-projects.adoc
 */
const openShiftNamespaces = [
  'default',
  'kube-public',
  'kube-system',
  'openshift',
  'openshift-infra',
  'openshift-node',
];

/** The images of the proxy and the bundled servers have root or a named user, and runAsNonRoot refuses both. */
function judgeUnassignedIds(objects: CheckInput['objects'], namespace: string): CheckResult {
  const evidence = objects.flatMap((object) => {
    const spec = mapAt(object, 'spec', 'template', 'spec');
    return listAt(spec, 'containers').flatMap((container) => {
      const name = textAt(container, 'name');
      if (name !== authContainer && !bundledServerOf(object)) return [];
      const context = { ...mapAt(spec, 'securityContext'), ...mapAt(container, 'securityContext') };
      if (!context.runAsNonRoot || typeof context.runAsUser === 'number') return [];
      return [
        `${object.kind} ${object.metadata.name}: container ${name} has runAsNonRoot, but no runAsUser`,
      ];
    });
  });
  if (evidence.length === 0) return pass(`OpenShift allows any user ID in namespace ${namespace}.`);
  return warn(
    `OpenShift assigns no user ID in namespace ${namespace}, so some containers cannot start.`,
    {
      evidence,
      remedies: [{ text: 'Install into a project of your own. “oc new-project” creates one.' }],
    },
  );
}

const ids = ['runAsUser', 'runAsGroup', 'fsGroup'];

/** Fixed IDs in the rendered pods, as text. */
function renderedIds(objects: CheckInput['objects']): string[] {
  return objects.flatMap((object) => {
    const spec = mapAt(object, 'spec', 'template', 'spec');
    return [spec, ...listAt(spec, 'containers')].flatMap((part) =>
      ids.flatMap((key) => {
        const value = mapAt(part, 'securityContext')[key];
        return typeof value === 'number'
          ? [`${object.kind} ${object.metadata.name}: ${key}: ${value}`]
          : [];
      }),
    );
  });
}

/** Paths where the user set IDs. */
const givenIds = (given: CheckInput['given']) =>
  ['podSecurityContext', 'securityContext'].flatMap((section) =>
    ids.flatMap((key) => (key in mapAt(given, section) ? [[section, key]] : [])),
  );
