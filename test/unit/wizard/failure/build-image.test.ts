import { expect, test } from 'vitest';
import { xervValues } from '../../../../src/release/rollout/causes/container-values.ts';
import { buildImage } from '../../../../src/wizard/failure/build-image.ts';
import type { WizardState } from '../../../../src/wizard/state.ts';
import type { ChoiceScreen, Reply, TextScreen } from '../../../../src/wizard/ui.ts';
import { printed } from '../../../support/printed.ts';

const back: Reply = { kind: 'back' };
const chosen = (value: string): Reply => ({ kind: 'chosen', value });

async function answer(context: string, ...replies: Reply[]) {
  const fields: TextScreen[] = [];
  let shown = '';
  const state = {
    choices: { answers: {}, edits: {} },
    secrets: {},
    cluster: { session: { target: { context, namespace: 'xerv', release: 'xerv' } } },
    ui: {
      type: async (screen: TextScreen) => {
        fields.push(screen);
        return replies.shift();
      },
      choose: async ({ lines = [] }: ChoiceScreen) => {
        shown = printed(lines.map(({ text }) => text).join('\n'));
        return replies.shift();
      },
    },
  } as unknown as WizardState;
  const neverPulled = { ...xervValues, blockingPolicy: ['image', 'pullPolicy'] };
  const built = await buildImage(state, context === 'mainframe' ? 's390x' : undefined, neverPulled);
  return { image: built?.choices.answers.image, edits: built?.choices.edits, fields, shown };
}

test.each([
  ['localhost:5000/xerv', 'localhost:5000/xerv:0.1.0'],
  [' r.example/xerv:mine ', 'r.example/xerv:mine'],
])('builds, pushes and installs one and the same image for %j', async (typed, expected) => {
  const { image, shown } = await answer('lab', chosen(typed), chosen('use'));

  expect(image).toBe(expected);
  expect(shown).toContain(`dockerfile | docker build -t ${expected} -\ndocker push ${expected}\n`);
});

test('asks for no name on kind', async () => {
  const { image, fields, shown } = await answer('kind-dev', chosen('use'));

  expect({ image, fields }).toEqual({ image: 'xerv:0.1.0', fields: [] });
  expect(shown).toContain('kind load docker-image xerv:0.1.0 --name dev');
  expect(shown).toContain('about 20 minutes of CPU time');
});

test('asks for no name on OrbStack, and only builds', async () => {
  const { image, fields, shown } = await answer('orbstack', chosen('use'));

  expect({ image, fields }).toEqual({ image: 'xerv:0.1.0', fields: [] });
  expect(shown).toMatch(/docker build -t xerv:0.1.0 -$/);
});

test('also shows the build for Rancher Desktop on containerd', async () => {
  const { shown } = await answer('rancher-desktop', chosen('use'));

  expect(shown).toMatch(/containerd.*dockerfile .*nerdctl .* -t xerv:0.1.0 /s);
});

test('changes the pull policy Never on Docker Desktop, but not on kind', async () => {
  const editsOn = async (context: string) => (await answer(context, chosen('use'))).edits;

  expect(await editsOn('docker-desktop')).toEqual({ 'image.pullPolicy': '"IfNotPresent"' });
  expect(await editsOn('kind-dev')).toEqual({});
});

test('builds for the architecture of the nodes', async () => {
  const { shown } = await answer('mainframe', chosen('r.example/xerv'), chosen('use'));

  expect(shown).toContain('docker build --platform linux/s390x -t');
});

test('going back keeps the typed name, and changes nothing', async () => {
  const { image, fields } = await answer('lab', chosen('r.example/xerv:1'), back, back);

  expect(image).toBeUndefined();
  expect(fields.map(({ value }) => value)).toEqual(['', 'r.example/xerv:1']);
  expect((await answer('minikube', back)).image).toBeUndefined();
});

test('refuses names that Docker cannot build', async () => {
  const { fields } = await answer('lab', back);

  for (const name of ['', 'Xerv', `r.example/xerv@sha256:${'a'.repeat(64)}`])
    expect(fields[0]?.check(name), name).toBeDefined();
  expect(fields[0]?.check('r.example/xerv')).toBeUndefined();
});
