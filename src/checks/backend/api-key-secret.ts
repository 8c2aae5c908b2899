import { readSecret, secretText } from '../../cluster/api/read-secret.ts';
import { isInRelease } from '../../facts/own-objects.ts';
import { unwrapOptional } from '../../facts/reads.ts';
import { commandOf } from '../../shell/command.ts';
import { apiKeySecretIn, findApiKeyFault, minApiKeyLength } from '../../values/api-key.ts';
import { fail, orElse, pass, skip } from '../results.ts';
import type { Check } from '../types.ts';

const usable = `at least ${minApiKeyLength} ASCII characters without spaces`;

export const apiKeySecretCheck: Check = {
  id: 'XV-211',
  category: 'backend',
  title: 'The Secret holds a usable API key',
  why: `The pods do not start unless the API key has ${usable}.`,
  fix: 'Put a longer key into the Secret, or let the installer generate one with --api-key-secret "".',
  reads: 'the API key in its Secret; it is never shown or saved',
  stopsHelm: true,
  nextPod: {},
  applies: ({ values, effective, target }) =>
    values.auth.enabled && apiKeySecretIn(effective, target.release) !== undefined,
  run: async (input, cluster) => {
    const { effective, target, plannedSecrets = [] } = input;
    const { name = '', key = '', isGenerated } = apiKeySecretIn(effective, target.release) ?? {};
    if (plannedSecrets.some((one) => one.name === name)) return pass('The key is generated.');
    if (isInRelease(input, { kind: 'Secret', name }))
      return skip(`The release creates Secret ${name}. Its key was not checked.`);

    const found = await cluster.ask(`Secret ${name}`, async (api) =>
      unwrapOptional(await readSecret(api, target.namespace, name)),
    );
    const stored = found?.data[key];
    // XV-202 reports that.
    if (stored === undefined) return skip(`There is no ${name}/${key} to check.`);

    const fault = findApiKeyFault(secretText(stored));
    if (!fault) return pass(`Secret ${name} has one.`);
    return fail(`The API key in Secret ${name} ${fault}, so the pods would not start.`, {
      evidence: [`Secret ${name}, key ${key}`],
      remedies: isGenerated
        ? [{ text: 'Replace it.', flags: commandOf('', '--new-api-key') }]
        : [
            { text: `Put a key of ${usable} into it.` },
            {
              ...orElse('use a generated key.'),
              changes: [{ path: ['auth', 'existingSecret'], value: '' }],
            },
          ],
    });
  },
};
