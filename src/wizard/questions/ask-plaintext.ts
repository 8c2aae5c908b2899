import type { Finding } from '../../checks/types.ts';
import { isIstio } from '../../questions/mesh.ts';
import { isExposed } from '../../questions/network.ts';
import { withoutFixes } from '../choices/change-of-mind.ts';
import { act } from '../review/check-fixes.ts';
import { currentValues, type WizardState } from '../state.ts';
import { checkOptions } from './check-options.ts';
import type { Stop } from './walk.ts';

const strictCheck = 'XV-505';

const takenFixes = ({ choices: { fixes = [] } }: WizardState) =>
  fixes.filter(({ check }) => check === strictCheck);

const unanswered = (state: WizardState) => withoutFixes(state, takenFixes(state));

/** Returns the finding that strict mTLS may refuse the outside address, as it was before any answer. */
async function findRefusal(answered: WizardState): Promise<Finding | undefined> {
  const state = unanswered(answered);
  const { values } = currentValues(state);
  if (!isIstio(values) || !isExposed(values)) return undefined;
  const check = checkOptions(state, ['mesh'], ['fail', 'warn']);
  const findings = await check(state, state.context.signal);
  return findings.find((finding) => finding.check === strictCheck);
}

/** Offers the fix of the check, because no question opens the API's port alone. */
async function askPlaintext(state: WizardState): Promise<WizardState | undefined> {
  const finding = await findRefusal(state);
  if (!finding) return state;

  const port = currentValues(state).values.server.apiPort;
  const reply = await state.ui.choose({
    title: 'Should Istio let in callers from outside the mesh?',
    lines: [{ text: `${finding.message} (${finding.check})` }],
    footer: [{ text: 'With Yes, any pod in the cluster can reach that port, too.' }],
    options: [
      { value: 'yes', label: 'Yes', hint: `port ${port} also accepts plaintext` },
      {
        value: 'no',
        label: 'No',
        hint:
          finding.status === 'fail'
            ? 'the outside address will not work'
            : 'works only if the controller or gateway is in the mesh',
      },
    ],
    selected: state.keepsStrictMtls ? 'no' : 'yes',
  });
  if (reply.kind !== 'chosen') return undefined;

  const answered = { ...unanswered(state), keepsStrictMtls: reply.value === 'no' };
  return answered.keepsStrictMtls ? answered : act(answered, 'fix', [finding]);
}

/** Asks what to do if strict mTLS may refuse every request to the outside address. */
export const plaintextStop = (isOpen: (state: WizardState) => boolean): Stop => ({
  isAsked: async (state) => isOpen(state) && (await findRefusal(state)) !== undefined,
  ask: askPlaintext,
});
