import { expect, test } from 'vitest';
import { render, renderError, renderNotes } from '../support/render.ts';

const pipeline = { existingSecret: '123', existingSecretKey: 'orders.yaml' };
const hook = (address: string, ...after: string[]) => ({
  exec: {
    command: [
      'sh',
      '-c',
      expect.any(String),
      'load-pipeline',
      `http://${address}/api/v1`,
      '/etc/xerv-pipeline.yaml',
      ...after,
    ],
  },
});

test.concurrent('a pod mounts the pipeline, posts it where XERV listens, and still stops XERV', async () => {
  const { container, podTemplate } = await render(
    { pipeline, server: { host: '::', apiPort: 8000 } },
    { helm: 'helm3' },
  );
  expect(podTemplate.spec.volumes).toContainEqual({
    name: 'pipeline',
    secret: { secretName: '123', items: [{ key: 'orders.yaml', path: 'pipeline.yaml' }] },
  });
  expect(container).toHaveProperty('lifecycle.postStart', hook('[::1]:8000'));
  expect(container).toHaveProperty(
    'lifecycle.preStop.exec.command.2',
    expect.stringContaining('kill -INT 1'),
  );
});

test.concurrent.each([
  [{ exec: { command: ['echo', '$a; b'] } }, ['echo', '$a; b']],
  [{ sleep: { seconds: 3 } }, ['sleep', '3']],
])('the user’s hook %j runs afterwards', async (postStart, after) => {
  const preStop = { sleep: { seconds: 1 } };
  const { container } = await render({ pipeline, lifecycle: { postStart, preStop } });
  expect(container).toHaveProperty('lifecycle', {
    postStart: hook('127.0.0.1:8080', ...after),
    preStop,
  });
});

test.concurrent('refuses a hook or a volume that would replace the pipeline’s', async () => {
  const error = await renderError({
    pipeline,
    lifecycle: { postStart: { httpGet: { port: 80 } } },
    extraVolumes: [{ name: 'pipeline', emptyDir: {} }],
  });
  expect(error).toContain('lifecycle.postStart.httpGet cannot run');
  expect(error).toContain('extraVolumes has a volume named pipeline');
});

test.concurrent('the notes name its Secret and suggest no second pipeline', async () => {
  const notes = await renderNotes({ pipeline });
  expect(notes).toContain('Every pod loads the pipeline in Secret 123');
  expect(notes).not.toContain('/pipelines');
});
