import { expect, test } from 'vitest';
import { openLab, raft, unpullable } from '../../support/memory/lab.ts';

const bundled = 'install --backend redis --redis-bundled';
const ownRedis = '--redis-url redis://redis.example.com:6379';
const newImage = 'upgrade --xerv-version 0.1.1';

test.each([
  { release: raft, line: newImage, isTried: true },
  { release: 'install', line: `${newImage} --backend raft --replicas 3`, isTried: true },
  {
    release: 'install --persistence',
    line: 'upgrade --set image.pullPolicy=Always',
    isTried: true,
  },
  { release: bundled, line: `${newImage} ${ownRedis}`, isTried: true },
  { release: `${bundled} --replicas 3`, line: `${newImage} --replicas 1`, isTried: true },
  { release: bundled, line: `upgrade ${ownRedis}` },
  { release: bundled, line: newImage },
  {
    release: `${raft} --no-require-api-key`,
    line: `${newImage} --set command[0]=serve`,
    warns: true,
  },
  { release: raft, line: newImage, podsAnswer: 422, warns: true },
])(
  'after $release, $line is tried: $isTried',
  async ({ release, line, podsAnswer, isTried = false, warns = false }) => {
    const { api, run } = await openLab(release);
    if (podsAnswer) api.refuse(/^POST pods\/xerv-trial/, podsAnswer);
    const consent = line.includes('--backend raft') ? '--confirm=xerv:backend' : '--yes';
    const { code, writes, text } = await run(`${line} ${consent}`);
    expect(code, text).toBe(0);
    expect({
      isTried: writes[0]?.startsWith('POST pods/'),
      warns: text.includes('untried'),
    }).toEqual({ isTried, warns });
  },
);

test('without the right to create pods, the plan keeps the trial, and warns', async () => {
  const { api, run } = await openLab(raft);
  api.refuse(/^POST pods\/xerv-trial/);
  expect((await run(`${newImage} --dry-run`)).text).toMatch(/1\. try the new image[\s\S]*untried/);
});

test('an image that cannot be pulled stops no pod', async () => {
  const { api, run } = await openLab(raft);
  const pods = structuredClone(api.all('Pod'));
  expect(await run(`upgrade ${unpullable} --yes`)).toMatchObject({ code: 4 });
  expect(api.all('Pod')).toEqual(pods);
});
