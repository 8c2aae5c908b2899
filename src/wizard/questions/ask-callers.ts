import { listAt } from '../../cluster/objects/rendered.ts';
import { restrictionsAmong } from '../../facts/access/protection.ts';
import { isExposed, isInternal } from '../../questions/network.ts';
import { splitList } from '../../questions/parse.ts';
import { admitsEveryone } from '../../values/address-ranges.ts';
import type { Values } from '../../values/schema/index.ts';
import {
  currentValues,
  liveValuesOf,
  type WizardState,
  withAnswers,
  withoutAnswers,
} from '../state.ts';
import { problemOf } from './ask-text.ts';
import { findQuestion } from './path.ts';

export const keyQuestion = findQuestion('require-api-key');
const addressQuestion = findQuestion('known-addresses');

const labels = {
  key: 'Callers with the API key',
  addresses: 'Known addresses',
  login: 'My own login in front',
  anyone: 'Anyone',
} as const;

type Callers = keyof typeof labels;

/** Returns the answer that these values stand for. The check XV-701 judges whether it holds. */
function callersIn(values: Values): Callers {
  if (values.auth.enabled) return 'key';
  if (detectedLogin(values)) return 'login';
  return rangesOf(values) && !values.ingress.enabled && !values.httpRoute.enabled
    ? 'addresses'
    : 'anyone';
}

function detectedLogin(values: Values): string | undefined {
  const { ingress, httpRoute, service } = values;
  if (hasIstioLogin(values)) return 'Istio’s policy';
  const isOnlyExposure = ingress.enabled && !httpRoute.enabled && service.type === 'ClusterIP';
  return isOnlyExposure && restrictionsAmong(ingress.annotations).length > 0
    ? 'the Ingress’s annotation'
    : undefined;
}

function hasIstioLogin({ serviceMesh }: Values): boolean {
  const { enabled, action, rules } = serviceMesh.istio.authorizationPolicy;
  if (!serviceMesh.enabled || serviceMesh.provider !== 'istio' || !enabled) return false;
  // A rule without `from` and `when` matches every caller.
  const namesCallers = (rule: object) =>
    listAt(rule, 'from').length > 0 || listAt(rule, 'when').length > 0;
  if (action === 'ALLOW') return rules.every(namesCallers);
  return action === 'DENY' && rules.some(namesCallers);
}

/**
 * Returns the address ranges that the load balancer should admit, or an empty text if nothing restricts
 * the callers.
 */
function rangesOf({ service: { type, loadBalancerSourceRanges: ranges } }: Values): string {
  return type === 'LoadBalancer' && !admitsEveryone(ranges) ? ranges.join(',') : '';
}

export function callersLabel(values: Values): string {
  if (isInternal(values) && !values.auth.enabled) return `${labels.anyone} in the cluster`;
  const callers = callersIn(values);
  if (callers === 'addresses') return `${labels.addresses} (not tested)`;
  return callers === 'login' ? 'My own login (not tested)' : labels[callers];
}

/** Whether the API is exposed to anyone unless an answer in the wizard protects it. */
export function lacksProtection(state: WizardState): boolean {
  const { given } = state;
  const ids = [keyQuestion.id, addressQuestion.id].filter((id) => !given.answers.includes(id));
  const { values } = currentValues(withoutAnswers(state, ids));
  return isExposed(values) && callersIn(values) === 'anyone' && ids.includes(keyQuestion.id);
}

/** Whether flags or files newly expose the API, and the user has not said who may call it. */
export function opensApi(state: WizardState): boolean {
  const live = liveValuesOf(state);
  const isAnswered = keyQuestion.id in state.choices.answers;
  return !isAnswered && !(live && isExposed(live)) && lacksProtection(state);
}

/**
 * Asks who may call the API.
 * @returns undefined if the user goes back
 */
export async function askCallers(state: WizardState): Promise<WizardState | undefined> {
  const { values } = currentValues(state);
  const live = state.choices.intent === 'change' ? liveValuesOf(state) : undefined;
  const current = live && isExposed(live) === isExposed(values) ? callersIn(live) : undefined;

  let selected: string = preselected(state, values);
  for (;;) {
    const reply = await state.ui.choose({
      title: keyQuestion.title,
      footer: [{ text: 'Anyone who can call the API can read, add and delete pipelines.' }],
      options: hintsFor(values).map(([value, hint]) => ({
        value,
        label: labels[value],
        hint,
        note: value === current ? 'current' : undefined,
      })),
      selected,
    });
    if (reply.kind !== 'chosen') return undefined;

    selected = reply.value;
    const answered = withAnswers(
      { ...state, hasOwnLogin: selected === 'login' },
      {
        [keyQuestion.id]: String(selected === 'key'),
        // Only the answer "Anyone" removes the known addresses. The key and a login keep them.
        ...(selected === 'anyone' && rangesOf(values) && { [addressQuestion.id]: '' }),
      },
    );
    const complete = selected === 'addresses' ? await askAddresses(answered) : answered;
    if (complete) return complete;
  }
}

function preselected({ choices, hasOwnLogin }: WizardState, values: Values): Callers {
  const callers = callersIn(values);
  if (!isExposed(values)) return values.auth.enabled ? 'key' : 'anyone';
  if (callers !== 'anyone') return callers;
  if (!(keyQuestion.id in choices.answers)) return 'key';
  return hasOwnLogin ? 'login' : 'anyone';
}

/** Returns the answers that these values allow, each with its hint. */
function hintsFor(values: Values): readonly (readonly [Callers, string])[] {
  const { existingSecret } = values.auth;
  const ranges = rangesOf(values);
  const login = detectedLogin(values);
  const source = existingSecret ? `from Secret ${existingSecret}` : 'generated for you';
  const key = ['key', ranges ? `${source}; known addresses stay` : source] as const;
  if (!isExposed(values))
    return [
      key,
      [
        'anyone',
        `${isInternal(values) ? 'in the cluster' : 'also at the external IPs'}, without a key`,
      ],
    ];
  return [
    key,
    ...(values.service.type === 'LoadBalancer'
      ? [['addresses', `no key; some clouds ignore ${ranges || 'the list'}`] as const]
      : []),
    ['login', login ? `${login}, not tested` : 'you set it up; none found yet'],
    ['anyone', login ? `who gets past ${login}` : 'no protection'],
  ];
}

async function askAddresses(state: WizardState): Promise<WizardState | undefined> {
  const reply = await state.ui.type({
    title: addressQuestion.title,
    lines: [
      { text: 'IP addresses or ranges, separated by commas.' },
      { text: 'Some clouds ignore them. Run “status --probe” from another address.' },
    ],
    value: rangesOf(currentValues(state).values),
    isList: true,
    placeholder: addressQuestion.example ?? '',
    check: (text) => {
      const ranges = splitList(text);
      return ranges.length === 0 || admitsEveryone(ranges)
        ? { message: 'That lets everyone in.', next: 'Name your callers’ addresses, or go back.' }
        : problemOf(state, addressQuestion, text);
    },
  });
  if (reply.kind !== 'chosen') return undefined;
  return withAnswers(state, { [addressQuestion.id]: splitList(reply.value).join(',') });
}
