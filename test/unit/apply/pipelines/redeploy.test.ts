import { expect, test } from 'vitest';
import { Xerv } from '../../../../scripts/control-plane/simulation/xerv.mjs';
import { redeploy } from '../../../../src/apply/pipelines/redeploy.ts';
import { createApi } from '../../../../src/cluster/api/api.ts';
import { pipeline } from '../../../support/pipeline.ts';
import { makePod } from '../../../support/snapshots.ts';
import { fakeTransport } from '../../cluster/fake-transport.ts';

const saved = { pod: 'xerv-0', process: 'old', pipeline: 'hello@v1', definition: pipeline };
const another = pipeline.replace('hello', 'another');
const containers = [{ name: 'xerv', ports: [{ name: 'http', containerPort: 8080 }] }];
const pod = makePod('xerv-0', { ready: true, spec: { containers } });
const runInPod = async () => ({ ran: false, why: 'exec is forbidden' }) as const;

interface Row {
  readonly pod: string;
  readonly holds?: string;
  /** The HTTP status with which the pod refuses each method. */
  readonly refuses?: Readonly<Record<string, number>>;
  readonly isPosted: boolean;
  readonly isLeft: boolean;
}

test.each<Row>([
  { pod: 'is free', isPosted: true, isLeft: false },
  { pod: 'has it already', holds: pipeline, isPosted: false, isLeft: false },
  { pod: 'has another pipeline', holds: another, isPosted: false, isLeft: true },
  { pod: 'cannot be asked', refuses: { GET: 403 }, isPosted: false, isLeft: true },
  { pod: 'rejects it', refuses: { POST: 400 }, isPosted: true, isLeft: true },
  { pod: 'has just received it', refuses: { POST: 409 }, isPosted: true, isLeft: false },
])('if the pod $pod, a pipeline is posted: $isPosted, and left: $isLeft', async (row) => {
  const xerv = new Xerv();
  if (row.holds) xerv.answer({ method: 'POST', url: '/api/v1/pipelines' }, row.holds);
  const posted: string[] = [];
  const transport = fakeTransport(({ method, path, body: input = '' }) => {
    if (method === 'POST') posted.push(input);
    const refusal = row.refuses?.[method];
    if (refusal) return { status: refusal, json: { error: { message: 'No.' } } };
    const { status, body } = xerv.answer({ method, url: path.replace(/^.*\/proxy/, '') }, input);
    return typeof body === 'string' ? { status, body } : { status, json: body };
  });
  const access = { api: createApi(transport, 1_000), runInPod };
  const left = await redeploy(access, 'xerv', [saved], [pod]);
  expect(posted).toEqual(row.isPosted ? [pipeline] : []);
  expect(left).toMatchObject(row.isLeft ? [{ saved }] : []);
});
