import type { CheckInput } from '../../facts/check-input.ts';
import { sidecars } from '../../facts/reads/controllers.ts';
import { getNode } from '../../values/tree.ts';
import { fail, orElse, pass, warn } from '../results.ts';
import type { Check, CheckResult } from '../types.ts';
import { resourcesScaledOn } from './scaled-resources.ts';
import { hasVpa } from './vertical-scaling.ts';

/** Containers and resources that the VerticalPodAutoscaler may change. */
export const verticalPolicyChecks: readonly Check[] = [
  {
    id: 'XV-420',
    category: 'scaling',
    title: 'Horizontal and vertical scaling follow different resources',
    why: 'If both follow the same resource, they fight: more pods lower the usage of each, smaller requests raise it. The chart excludes from vertical scaling whatever horizontal scaling follows.',
    fix: 'Scale horizontally on one resource, and limit vpa.containerPolicies to the other.',
    reads: 'the horizontal autoscaler’s targets; vpa.containerPolicies as you set them',
    applies: (input) =>
      hasVpa(input) &&
      input.values.vpa.updateMode !== 'Off' &&
      resourcesScaledOn(input.values).length > 0,
    run: judgeOverlap,
  },
  {
    id: 'XV-421',
    category: 'scaling',
    title: 'Mesh proxies are not resized',
    why: 'Resizing a proxy gets the pod replaced over and over. The chart leaves proxies alone unless a policy names them.',
    fix: 'Turn the proxy’s entry in vpa.containerPolicies off, or remove it.',
    reads: 'vpa.containerPolicies',
    applies: hasVpa,
    run: ({ values: { vpa } }) => {
      const named = vpa.containerPolicies.filter(
        ({ containerName, mode }) => sidecars.includes(containerName) && mode !== 'Off',
      );
      if (named.length === 0) return pass('No policy names one.');
      return warn(
        `vpa.containerPolicies resizes ${named.map((one) => one.containerName).join(', ')}.`,
        {
          evidence: named.map(
            ({ containerName }) => `containerName: ${containerName}, mode: not Off`,
          ),
          remedies: [
            {
              text: 'Leave the proxy out.',
              changes: [
                {
                  path: ['vpa', 'containerPolicies'],
                  value: vpa.containerPolicies.filter((one) => !named.includes(one)),
                },
              ],
            },
          ],
        },
      );
    },
  },
];

function judgeOverlap({ values, given }: CheckInput): CheckResult {
  const scaled = resourcesScaledOn(values);
  const words = scaled.join(' and ');
  const evidence = [`scaled horizontally on: ${words}`];
  const policies = values.vpa.containerPolicies.filter(
    ({ containerName, mode }) => mode !== 'Off' && !sidecars.includes(containerName),
  );

  const left = policies.some(({ controlledResources = ['cpu', 'memory'] }) =>
    controlledResources.some((resource) => !scaled.includes(resource)),
  );
  if (policies.length > 0 && !left)
    return fail('Nothing is left for the vertical autoscaler to set.', {
      evidence,
      remedies: [
        {
          text: 'Turn vertical autoscaling off.',
          changes: [{ path: ['vpa', 'enabled'], value: false }],
        },
        orElse('scale horizontally on one resource only.'),
      ],
    });

  const isSetByUser =
    getNode(given, ['vpa', 'containerPolicies']) !== undefined &&
    policies.some((one) => one.controlledResources?.some((resource) => scaled.includes(resource)));
  if (!isSetByUser) return pass(`The chart leaves ${words} to horizontal scaling.`, { evidence });

  const others = (['cpu', 'memory'] as const).filter((resource) => !scaled.includes(resource));
  return warn(`vpa.containerPolicies includes ${words} too, which is left to horizontal scaling.`, {
    evidence,
    remedies: [
      {
        text: `Limit vertical autoscaling to ${others.join(' and ')}.`,
        changes: [
          {
            path: ['vpa', 'containerPolicies'],
            value: values.vpa.containerPolicies.map((policy) =>
              policies.includes(policy)
                ? {
                    ...policy,
                    controlledResources: (policy.controlledResources ?? others).filter(
                      (resource) => !scaled.includes(resource),
                    ),
                  }
                : policy,
            ),
          },
        ],
      },
    ],
  });
}
