// @module-tag slow
import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { type OutcomeEvent, withAdvice, withFirstSteps } from '../../../src/release/outcome.ts';
import { eksContext } from '../../support/cloud-names.ts';
import { type Lab, openLab } from '../../support/memory/lab.ts';

const context = eksContext();
const place = `--context ${context} -n xerv`;
const exposed = '--ingress-host xerv.example.com';
const keyed = `--require-api-key ${exposed}`;
const open = `--no-require-api-key ${exposed}`;

/** Opens a cluster with EKS's names, at a terminal of 80 columns. */
async function openOnEks({ hasAddress = true } = {}): Promise<Lab> {
  const lab = await openLab();
  const kubeconfig = lab.env.KUBECONFIG ?? '';
  writeFileSync(kubeconfig, readFileSync(kubeconfig, 'utf8').replaceAll('"lab"', `"${context}"`));
  Object.assign(lab.streams, { columns: 80, hasLiveLine: true });
  lab.api.onRequest = () => {
    for (const ingress of hasAddress ? lab.api.all('Ingress') : [])
      ingress.status = { loadBalancer: { ingress: [{ hostname: 'balancer.example.com' }] } };
  };
  return lab;
}

function inWizard({ wizard }: Lab, flags: string) {
  let screens = 0;
  return wizard(({ verb, typed }) => {
    if (++screens > 20) return undefined;
    return verb ? (typed?.word ?? 'y') : 'enter';
  }, `${place} --preset evaluation ${flags}`);
}

const inCommand = ({ run }: Lab, flags: string) =>
  run(
    `install ${place} --preset evaluation ${flags} ${flags === open ? '--confirm=xerv:access' : '--yes'}`,
  );

const fromVerdict = (text: string) => text.slice(text.indexOf('✓ Installed'));

const labelsOfCommands = (text: string) =>
  fromVerdict(text).match(/(?<=^ {2})\S.*?(?= +create-xerv-deploy )/gm);

describe.each([
  { where: 'the wizard', install: inWizard, lookAgain: 'Open the wizard' },
  { where: 'the command', install: inCommand, lookAgain: 'Status' },
])('a first install in $where', ({ install, lookAgain }) => {
  test.each([
    { flags: keyed, hasAddress: true, reach: 'API key', hint: 'header X-API-Key' },
    { flags: keyed, hasAddress: false, reach: 'Open the API', hint: 'get and send the API key' },
    { flags: open, hasAddress: true, reach: 'Test the address', hint: 'asks for no password' },
    { flags: '', hasAddress: false, reach: 'Open the API', hint: 'In the cluster' },
  ])(
    'with “$flags” fits 80×24, and offers “$reach”',
    async ({ flags, reach, hint, ...ingress }) => {
      const { code, stdout, wrapped } = await install(await openOnEks(ingress), flags);
      const screen = fromVerdict(wrapped);

      expect(code, stdout).toBe(0);
      expect(labelsOfCommands(stdout)).toEqual([reach, lookAgain, 'After an edit']);
      expect(fromVerdict(stdout)).toContain(hint);
      expect(screen.includes('API key')).toBe(flags !== open);
      expect(screen.includes('From outside')).toBe(flags !== '');
      expect(screen.split(`--context ${context} `), screen).toHaveLength(4);

      // The last row is the shell's prompt.
      const rows = screen.split('\n');
      expect(rows.length, screen).toBeLessThanOrEqual(24);
      expect(rows.filter((row) => row.length > 80)).toEqual([]);
    },
  );

  test('does not show the key', async () => {
    const lab = await openOnEks();
    const { text } = await install(lab, keyed);
    const secret = lab.api.objects.find(({ metadata }) => metadata.name === 'xerv-api-key');
    expect(text).not.toContain(Buffer.from(secret?.data['api-key'], 'base64').toString());
  });
});

test('a release without pods gets no command that needs one', async () => {
  const lab = await openOnEks({ hasAddress: false });
  const { stdout } = await inCommand(lab, '--require-api-key --replicas 0');
  expect(labelsOfCommands(stdout)).toEqual(['API key', 'Status', 'After an edit']);
});

test('a pipe and JSON keep every command', async () => {
  const all = /API key .*First request .*Add a pipeline .*Test the address .*Status .*After an/s;
  for (const flags of [keyed, `${keyed} -o json`]) {
    const lab = await openOnEks();
    delete lab.streams.hasLiveLine;
    expect((await inCommand(lab, flags)).stdout).toMatch(all);
  }
});

test('the advice around the commands stays', () => {
  const firstSteps = { advice: ['before'], stepsIn: () => ['short'] };
  const made = { next: ['before', 'one', 'two'], brief: { firstSteps } };
  const event = withAdvice(made as unknown as OutcomeEvent, ['after']);
  expect(event.next).toEqual(['before', 'one', 'two', 'after']);
  expect(withFirstSteps(event, 'command').next).toEqual(['before', 'after', 'short']);
});
