import { type ServerName, serverNames, servers, urlKey } from '../base/backends.ts';
import { hasFeature } from '../base/xerv-features.ts';
import type { Values } from '../values/schema/index.ts';
import { encodeCredentials, isSentinelUrl, urlProblem } from '../values/server-url.ts';
import type { Tree } from '../values/tree.ts';
import { textQuestion, yesNoQuestion } from './kinds.ts';
import { knownFact, plainOption, secretEntries, soundsLikeUrl } from './options.ts';
import { parseSecretReference } from './parse.ts';
import {
  accept,
  onlyFor,
  type Question,
  type QuestionContext,
  type QuestionOption,
  reject,
} from './question.ts';

/** Says why XERV cannot use the bundled server. Returns undefined if it can. */
export const bundledLimit = (server: ServerName, image?: Values['image']): string | undefined =>
  server === 'nats' && !hasFeature('natsLogin', image)
    ? 'This NATS stays idle until XERV supports its login'
    : undefined;

/** Merging the layers clears an earlier address: see `withoutReplacedServer`. */
function bundledQuestion(backend: ServerName): Question {
  const { product } = servers[backend];
  const limit = bundledLimit(backend);
  return yesNoQuestion({
    id: `${backend}-bundled`,
    short: 'run for you',
    section: 'connection',
    title: `Run a ${product} for you?`,
    help: `run a ${product} for evaluation: one pod without a volume${limit ? `. ${limit}` : ''}`,
    yes: 'for evaluation: one pod without a volume',
    no: `use your own ${product}`,
    read: ({ dispatch }) => dispatch[backend].bundled.enabled,
    write: (enabled) => connection(backend, { bundled: { enabled } }),
  });
}

function secretQuestion(backend: ServerName): Question {
  const { product } = servers[backend];
  return textQuestion({
    id: `${backend}-secret`,
    short: 'Secret {}',
    section: 'connection',
    title: `Which Secret holds the ${product} URL?`,
    placeholder: 'NAME[/KEY]',
    help: `an existing Secret that holds the ${product} URL (default key: url)`,
    needs: ['secretNames'],
    options: ({ facts }) => secretOptions(backend, facts),
    read: ({ dispatch }) => readReference(dispatch[backend]),
    write: (answer) => {
      if (answer === '') return accept(connection(backend, { existingSecret: '' }));
      return parseSecretReference(answer, (name, key) =>
        connection(backend, {
          existingSecret: name,
          existingSecretKey: key,
          // Clear the URL of other layers, so that only the Secret counts.
          url: '',
        }),
      );
    },
  });
}

function readReference(server: Values['dispatch'][ServerName]): string {
  const { existingSecret: name, existingSecretKey: key } = server;
  return name === '' || key === urlKey ? name : `${name}/${key}`;
}

/** The keys of the user's Secrets; first those that sound like the URL of this server. */
function secretOptions(
  backend: ServerName,
  facts: QuestionContext['facts'],
): readonly QuestionOption[] {
  const entries = secretEntries(facts, urlKey);
  const rank = ({ name, key }: (typeof entries)[number]) =>
    Number(soundsLikeUrl(key)) * 2 + Number(`${name}/${key}`.includes(backend));
  return entries
    .sort((one, other) => rank(other) - rank(one))
    .map(({ name, key }) =>
      key === urlKey ? plainOption(name, `its key ${key}`) : plainOption(`${name}/${key}`, ''),
    );
}

function urlQuestion(backend: ServerName): Question {
  const { product, example } = servers[backend];
  return {
    id: `${backend}-url`,
    section: 'connection',
    title: `What is the ${product} URL?`,
    kind: 'secret',
    flag: `${backend}-url`,
    placeholder: 'URL',
    example: example.replace('://', '://user:password@'),
    help: `the ${product} URL; with a password, only from the variable or a file`,
    needs: ['knownServices'],
    options: ({ facts }) =>
      (knownFact(facts, 'knownServices') ?? [])
        .filter(({ kind, isCluster }) => kind === backend && !isCluster)
        .map(({ namespace, name, port }) =>
          plainOption(
            `${backend}://${name}.${namespace}.svc:${port}`,
            'found here, if it needs no password',
          ),
        ),
    // A Secret takes precedence over the URL.
    read: ({ dispatch }) => {
      const { existingSecret, url } = dispatch[backend];
      return existingSecret ? undefined : url || undefined;
    },
    // Do not repeat the answer: it may contain a password.
    write: (answer) => {
      const problem = urlProblem(backend, encodeCredentials(answer));
      if (!problem) return accept(connection(backend, { url: answer, existingSecret: '' }));
      const what = isSentinelUrl(answer) ? problem : `is not a ${product} URL`;
      return reject(`That ${what}`, `For example: ${example}`);
    },
  };
}

function connection(backend: ServerName, values: Tree): Tree {
  return { dispatch: { [backend]: values } };
}

export const connectionQuestions: readonly Question[] = serverNames.flatMap((name) => {
  const forBackend = onlyFor({
    name: `the ${servers[name].product} backend`,
    holds: ({ dispatch }) => dispatch.backend === name,
    needs: () => [`--backend ${name}`],
  });
  return [bundledQuestion, secretQuestion, urlQuestion].map((make) => ({
    ...make(name),
    ...forBackend,
  }));
});
