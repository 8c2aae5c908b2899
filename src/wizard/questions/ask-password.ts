import { type ServerName, servers } from '../../base/backends.ts';
import type { QuestionId } from '../../base/question-id.ts';
import type { UnsavedUrl } from '../../files/session-files.ts';
import { describeUnsavedUrl } from '../sessions/unsaved.ts';
import { type WizardState, withAnswers } from '../state.ts';
import { askText, withText } from './ask-text.ts';
import { findQuestion } from './path.ts';

export async function askPassword(
  state: WizardState,
  server: ServerName,
  host: string,
): Promise<WizardState | undefined> {
  const { takesToken } = servers[server];
  const reply = await state.ui.type({
    title: `What is the password of ${host}?`,
    lines: [
      ...(takesToken ? [{ text: 'Type USER:PASSWORD, or a token.' }] : []),
      { text: 'It goes into a Secret. Leave it empty if there is none.' },
    ],
    isSecret: true,
    check: () => undefined,
  });
  if (reply.kind !== 'chosen') return undefined;
  const url = withLogin(`${server}://${host}`, reply.value, takesToken);
  return withText(state, findQuestion(`${server}-url`), url);
}

/** Asks for the part of a URL that a session did not save. An empty answer is not accepted. */
export async function askUnsaved(
  state: WizardState,
  server: ServerName,
  unsaved: UnsavedUrl,
): Promise<WizardState | undefined> {
  const { address, lacks } = unsaved;
  if (address === undefined) return undefined;
  const question = findQuestion(`${server}-url`);
  const note = describeUnsavedUrl(server, unsaved);
  const askUrl = (value: string) => askText(state, question, { note, value });
  if (!state.cluster) return askWhetherPassword(state, server, address, () => askUrl(address));
  if (lacks === 'url') return askUrl('');
  const hasUser = lacks === 'login';
  const message = hasUser ? 'Type USER:PASSWORD.' : 'Type the password.';
  const isComplete = (text: string) => (hasUser ? /.:./.test(text) : text !== '');
  const reply = await state.ui.type({
    title: `What is the password of ${address}?`,
    lines: [{ text: `It was not saved. ${message} It goes into a Secret.` }],
    isSecret: true,
    check: (text) =>
      isComplete(text)
        ? undefined
        : { message, next: 'For another server or no password, go back.' },
  });
  if (reply.kind !== 'chosen') return undefined;
  const startsWithUser = hasUser || servers[server].takesToken;
  return withText(state, question, withLogin(address, reply.value, startsWithUser));
}

/**
 * Without a cluster the wizard can create no Secret, so it has no use for a password. The values only
 * name the Secret.
 * @param name the server, as the question calls it
 * @param askAddress asks where a server without a password is
 */
export async function askWhetherPassword(
  state: WizardState,
  server: ServerName,
  name: string,
  askAddress: () => Promise<WizardState | undefined>,
): Promise<WizardState | undefined> {
  const secret = `${state.choices.release}-${server}`;
  let selected = 'yes';
  for (;;) {
    const reply = await state.ui.choose({
      title: `Does ${name} need a password?`,
      options: [
        { value: 'yes', label: 'Yes', hint: `you put its URL into Secret ${secret} later` },
        { value: 'no', label: 'No', hint: 'its address goes into the values file' },
      ],
      selected,
    });
    if (reply.kind !== 'chosen') return undefined;
    selected = reply.value;
    if (selected === 'yes')
      return withAnswers(state, { [`${server}-secret` satisfies QuestionId]: secret });
    const answered = await askAddress();
    if (answered) return answered;
  }
}

export function withLogin(address: string, typed: string, startsWithUser: boolean): string {
  if (typed === '') return address;
  const encoded = encodeURIComponent(typed);
  const login = startsWithUser ? encoded.replace('%3A', ':') : `:${encoded}`;
  return address.replace('://', `://${login}@`);
}
