// @module-tag slow
import { describe, expect, test } from 'vitest';
import { placeReasons } from '../../../src/ui/place-reasons.ts';
import { openLab } from '../../support/memory/lab.ts';
import type { Seen } from '../../support/memory/user.ts';

const here = '--context lab';
const evaluation = 'install --preset evaluation';
const open = '--ingress-host xerv.example.com';
const keysOf = (screen: Seen | undefined) => screen?.actions?.map(({ key }) => key).join('');
const signed = (screen: Seen | undefined, wanted: string) =>
  screen?.lines?.filter(({ sign }) => sign === wanted).map(({ text }) => text);

describe('a tick', () => {
  test('does not stand before a warning that still applies', async () => {
    const { wizard } = await openLab(`${evaluation} ${open} --no-require-api-key`);
    const { last } = await wizard(['enter'], `${here} --log-level error`);
    expect(signed(last, 'done')?.join()).toMatch(/^\d+ checks passed\. Nothing else changes\.$/);
    expect(signed(last, 'warning')).toContain(
      'The API has no protection that this program recognises. (XV-701, as before)',
    );
  });

  test.each([
    { action: 'change', history: [evaluation], key: 'enter' },
    { action: 'install', history: [], key: 'tab' },
  ])('is not on a refused $action', async ({ history, key }) => {
    const { wizard, run } = await openLab(...history);
    const flags = '--preset evaluation --set replicaCount=3';
    const { last } = await wizard([key], `${here} ${flags}`);
    expect(last?.refusal).toBeDefined();
    expect(signed(last, 'done')).toEqual([]);
    expect(last?.text + (await run(`install ${flags} --dry-run`)).text).not.toMatch(
      /checks passed|Everything else/,
    );
  });
});

describe('a fix', () => {
  test('stands with its key between a failure and its evidence', async () => {
    const { last } = await (await openLab(evaluation)).wizard(['enter'], `${here} --replicas 3`);
    expect(last?.lines?.slice(0, 4)).toMatchObject([
      { sign: 'failed' },
      { key: 'a', text: expect.stringMatching(/^Use a backend/) },
      { key: 'f', text: expect.stringMatching(/^run one replica/i) },
      { tone: 'faint' },
    ]);
    for (const { label } of last?.actions ?? []) expect(label.split(' ').length).toBeLessThan(5);
  });

  test('has one key, also if two warnings offer it', async () => {
    const { wizard } = await openLab(evaluation);
    const flags =
      '--set monitoring.tracing.enabled=true,monitoring.tracing.endpoint=http://tempo.none.svc:4317';
    const { last } = await wizard(['enter'], `${here} ${flags}`);
    expect(last?.text.match(/turn tracing off/gi)).toHaveLength(2);
    expect(keysOf(last)).toMatch(/^fe/);
  });

  test.each(['--replicas 3', '--autoscaling hpa'])(
    'that undoes %s leaves nothing to confirm',
    async (flags) => {
      const { wizard } = await openLab(evaluation);
      const { last, screens } = await wizard(['enter', 'f'], `${here} ${flags}`);
      expect(keysOf(screens[1])).toContain('f');
      expect(JSON.stringify(last), last?.text).toContain('Already up to date');
    },
  );

  test('that undoes a ticked item leaves nothing to confirm', async () => {
    const keys = ['Change settings', 'Observability', 'space Tracing', 'enter', 'Other…'];
    const { wizard } = await openLab(evaluation);
    const { last } = await wizard([...keys, 'http://tempo:4317', 'f'], here);
    expect(JSON.stringify(last), last?.text).toContain('Already up to date');
  });

  test.each([
    '--replicas 3 --log-level error',
    '--replicas 3 --set monitoring.tracing.endpoint=http://tempo:4317',
  ])('that undoes half of %s leaves the rest to confirm', async (flags) => {
    const { last } = await (await openLab(evaluation)).wizard(['enter', 'f'], `${here} ${flags}`);
    expect(last).toMatchObject({ verb: 'upgrade', refusal: undefined });
  });
});

test('without a fix, a value that repeats the default is still stored', async () => {
  const { wizard } = await openLab(evaluation);
  const { last } = await wizard(['enter'], `${here} --set monitoring.tracing.enabled=false`);
  expect(last?.verb).toBe('upgrade');
});

test('settings that only lose their effect do not change into themselves', async () => {
  const { wizard } = await openLab('install --persistence --persistence-size 200Gi');
  const { last } = await wizard(['enter'], `${here} --autoscaling hpa`);
  expect(last?.text).toMatch(/^Volumes {2}no longer in effect: a volume, .*200Gi$/m);
  expect(last?.text).not.toContain('→ 200Gi');
});

test('the reason for a typed name stands once', async () => {
  const { wizard } = await openLab(`${evaluation} --no-require-api-key`);
  const user = ({ verb, options = [] }: Seen) =>
    verb ? undefined : (options.find(({ label }) => label === 'Anyone')?.label ?? 'enter');
  const { last } = await wizard(user, `${here} ${open}`);
  const { lines, aboveField } = placeReasons(last?.lines ?? [], last?.typed?.reasons ?? []);
  expect(aboveField[0]?.text, last?.text).toContain('This opens the API');
  expect(aboveField[1]?.text, last?.text).toContain('XV-701');
  expect(aboveField.slice(2)).toMatchObject([{ text: 'Ingress xerv' }, { key: 'f' }]);
  expect(JSON.stringify(lines)).not.toContain('XV-701');
});

test('the loss of the API key is a warning and a reason, and stands once', async () => {
  const { wizard } = await openLab(`${evaluation} ${open} --require-api-key`);
  const user = ({ verb }: Seen) => (verb ? undefined : 'enter');
  const { last } = await wizard(user, `${here} --set auth.enabled=false`);
  const { lines, aboveField } = placeReasons(last?.lines ?? [], last?.typed?.reasons ?? []);
  expect(aboveField[0]?.text, last?.text).toContain('API key off');
  expect(JSON.stringify(lines)).not.toContain('API key off');
});

describe.each(['redis', 'nats'])('a refused address of %s', (server) => {
  const flags = `${here} --backend ${server} --${server}-url ${server}://queue.none.svc`;

  test('has a key back to its question, before the key that skips', async () => {
    const { wizard } = await openLab(evaluation);
    const { screens, last } = await wizard(['enter', 'a', 'Run one for me'], flags);
    expect(keysOf(screens[1])).toMatch(/^as/);
    expect(screens[1]?.lines?.[1]).toMatchObject({
      key: 'a',
      text: expect.stringMatching(/^Give the address/),
    });
    expect(last).toMatchObject({ verb: 'upgrade', refusal: undefined });
  });

  test('in a missing Secret has that key, too', async () => {
    const { wizard } = await openLab(evaluation);
    const { last } = await wizard(['enter'], `${here} --backend ${server} --${server}-secret none`);
    expect(keysOf(last)).toMatch(/^as/);
  });
});

test('a refused address has that key below the options of a later question', async () => {
  const { wizard } = await openLab();
  const flags = `${here} --backend redis --redis-url redis://queue.none.svc`;
  const { last } = await wizard(['tab', 'e', 'Replicas'], flags);
  const advice = await last?.advise?.('0', new AbortController().signal);
  expect(
    advice?.actions.map(({ key }) => key),
    last?.title,
  ).toEqual(['a', 's']);
});

test('another missing Secret has no key to the address', async () => {
  const { wizard } = await openLab('install --backend redis --redis-bundled');
  const { last } = await wizard(['enter'], `${here} --set extraEnvFrom[0].secretRef.name=none`);
  expect(keysOf(last)).toMatch(/^s/);
});
