import * as z from 'zod/mini';
import { defaultApiKeyKey, minApiKeyLength } from '../api-key.ts';
import { section, setting, value } from './documented.ts';
import { object, optionalImage, optionalName, secretKey } from './formats.ts';

export const auth = {
  auth: section(
    'Makes callers of the API send a key. XERV then listens only inside its pod, behind HAProxy. Only GET /api/v1/health and GET /api/v1/metrics need no key.',
    {
      enabled: value(
        z.boolean(),
        false,
        'Require the key, in the header Authorization: Bearer or X-API-Key.',
      ),
      existingSecret: value(
        optionalName,
        '',
        `Secret that holds the API key: at least ${minApiKeyLength} ASCII characters without spaces. Empty: RELEASE-api-key, which the installer creates. With plain helm, create it yourself.`,
      ),
      existingSecretKey: value(
        secretKey,
        defaultApiKeyKey,
        'Key of that Secret that holds the API key.',
      ),
      image: value(
        optionalImage,
        'docker.io/library/haproxy:3.2.27-alpine',
        'Image of the proxy; must contain sh, sleep, grep and haproxy 2.6 or newer.',
      ),
      resources: setting(
        value(
          object,
          { requests: { cpu: '25m', memory: '32Mi' }, limits: { cpu: '500m', memory: '128Mi' } },
          'Requests and limits of the proxy.',
        ),
      ),
    },
  ),
};
