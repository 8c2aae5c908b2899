import { findMissingUnit, parseQuantity, plainQuantity } from '../values/quantity.ts';
import { textQuestion } from './kinds.ts';
import { plainOption } from './options.ts';
import { refuseMisspeltUnit, refuseWithoutUnit } from './parse.ts';
import { type Answer, accept, type Question, reject } from './question.ts';

type Resource = 'cpu' | 'memory';

/** Accepted formats of each resource: the common ones of Kubernetes' quantities. */
const forms: Readonly<Record<Resource, { readonly form: RegExp; readonly example: string }>> = {
  cpu: { form: /^(\d+m|\d+(\.\d{1,3})?)$/, example: '500m:2' },
  memory: { form: /^\d+(\.\d+)?(Ki|Mi|Gi|Ti|m|k|M|G|T)?$/, example: '1Gi:4Gi' },
};

/**
 * Names the limit even if it equals the request, or a change would hide that the limit moves.
 * Avoids `1Gi to 4Gi`, which reads like an old and a new amount.
 */
export const describeRequest = (request: string, limit: string): string =>
  `${request} (limit ${limit})`;

function resourceQuestion(
  resource: Resource,
  words: Pick<Question, 'title' | 'help'>,
  amounts: Readonly<Record<'trial' | 'worker' | 'production', string>>,
): Question {
  return textQuestion({
    ...words,
    id: resource,
    short: (amounts) => {
      const [request = '', limit = request] = amounts.split(':');
      return `${resource === 'cpu' ? 'CPU' : 'memory'} ${describeRequest(request, limit)}`;
    },
    section: 'resources',
    placeholder: 'REQUEST[:LIMIT]',
    options: ({ values: { dispatch } }) => [
      plainOption(amounts.trial, meaning(amounts.trial, 'for evaluation')),
      // Many small workers can share a queue only if it is outside XERV.
      ...(dispatch.backend === 'redis' || dispatch.backend === 'nats'
        ? [plainOption(amounts.worker, meaning(amounts.worker, 'one worker among many'))]
        : []),
      plainOption(amounts.production, meaning(amounts.production, 'production')),
    ],
    read: ({ resources: { requests, limits } }) => {
      const [request, limit] = [requests, limits].map((amounts) =>
        plainQuantity(amounts[resource]),
      );
      if (!request || !limit) return undefined;
      return request === limit ? request : `${request}:${limit}`;
    },
    write: (answer) => parseAmounts(resource, answer),
  });
}

function meaning(amounts: string, purpose: string): string {
  const [request, limit] = amounts.split(':');
  return `request ${request}, limit ${limit}: ${purpose}`;
}

function parseAmounts(resource: Resource, answer: string): Answer {
  const { form, example } = forms[resource];
  const [request = '', limit = request, ...rest] = answer.split(':');
  const isValid = [request, limit].every((one) => form.test(one) && parseQuantity(one) > 0);
  if (!isValid || rest.length > 0)
    return (
      refuseMisspeltUnit(answer, (meant) => parseAmounts(resource, meant)) ??
      reject('That is not an amount', `REQUEST[:LIMIT], for example: ${example}`)
    );
  const [missing] = [request, limit].flatMap((one) => findMissingUnit(resource, one) ?? []);
  if (missing) {
    // The example keeps both amounts, because one alone would also set the limit.
    const meant = answer.split(':').map((one) => findMissingUnit(resource, one)?.meant ?? one);
    return refuseWithoutUnit({ ...missing, meant: meant.join(':') });
  }
  if (parseQuantity(request) > parseQuantity(limit))
    return reject(`A pod cannot request ${request} with a limit of ${limit}`);
  return accept({
    resources: { requests: { [resource]: request }, limits: { [resource]: limit } },
  });
}

export const resourceQuestions: readonly Question[] = [
  resourceQuestion(
    'cpu',
    {
      title: 'How much CPU should each pod have?',
      help: 'CPU request and limit of a pod; one amount sets both',
    },
    { trial: '100m:1', worker: '200m:1', production: '500m:2' },
  ),
  resourceQuestion(
    'memory',
    {
      title: 'How much memory should each pod have?',
      help: 'memory request and limit of a pod; one amount sets both',
    },
    { trial: '256Mi:1Gi', worker: '512Mi:2Gi', production: '1Gi:4Gi' },
  ),
];
