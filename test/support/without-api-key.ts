import { onTestFinished, vi } from 'vitest';
import * as apiKey from '../../src/plan/values/default-api-key.ts';

const { defaultApiKey } = apiKey;

/**
 * Until the test ends, silent values give a release no API key, and stay silent. Most tests are
 * about something else. Unlike a flag or a variable, this never turns a running key off.
 */
export function withoutDefaultApiKey(): void {
  const spy = vi
    .spyOn(apiKey, 'defaultApiKey')
    .mockImplementation((values, chartDefaults, former) =>
      former?.enabled ? defaultApiKey(values, chartDefaults, former) : undefined,
    );
  onTestFinished(() => spy.mockRestore());
}

/** Brings the program's own default back. */
export function withDefaultApiKey(): void {
  vi.spyOn(apiKey, 'defaultApiKey').mockRestore();
}
