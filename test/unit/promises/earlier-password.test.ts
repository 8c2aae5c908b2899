// No pull updates a file that Git ignores, so a colleague's copy is outdated after a rotation.

import { expect, test } from 'vitest';
import { openLab } from '../../support/memory/lab.ts';
import { outputOf } from '../../support/memory/output-of.ts';
import { save } from '../../support/memory/team.ts';

const slow = { tags: 'slow' };
const job = 'install -f secrets.yaml --yes';

async function rotate(server = 'redis') {
  const lab = await openLab();
  const deploy = async (login: string, flags = '', host = 'queue.example') => {
    const url = `${server}://:${login}@${host}`;
    await save(lab, 'secrets.yaml', `dispatch: {backend: ${server}, ${server}: {url: "${url}"}}`);
    return outputOf(lab, `${job} ${flags}`);
  };
  await deploy('old-word');
  return { deploy, rotation: await deploy('new-word') };
}

test('a deploy says that it returns to the previous password, and a rotation does not', async () => {
  const { deploy, rotation } = await rotate();
  expect(rotation).not.toContain('previous Redis password');
  const text = await deploy('old-word', '--dry-run');
  expect(text).toContain('This returns to the previous Redis password');
  expect(text).not.toContain('-word');
});

test('so does a deploy for NATS', slow, async () => {
  const { deploy } = await rotate('nats');
  expect(await deploy('old-word', '--dry-run')).toContain('previous NATS password');
});

test('at another address, only the old password gets the warning', slow, async () => {
  const { deploy } = await rotate();
  expect(await deploy('old-word', '--dry-run', 'moved.example')).toContain('previous Redis');
  expect(await deploy('new-word', '--dry-run', 'moved.example')).not.toContain('previous Redis');
});
