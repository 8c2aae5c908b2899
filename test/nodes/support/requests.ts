import { pipeline } from '../../support/pipeline.ts';

export const pipelines = '/api/v1/pipelines';
const hello = `${pipelines}/hello@v1`;
export type Request = readonly [method: string, path: string, body?: string];

/** A pipeline's life cycle, including invalid requests. */
export const requests: readonly Request[] = [
  ['GET', '/api/v1/health'],
  ['GET', '/health'],
  ['GET', '/api/v1/status'],
  ['GET', '/api/v1/metrics'],
  ['GET', '/api/v1/capabilities'],
  ['GET', pipelines],
  ['GET', hello],
  ['POST', pipelines, 'version: "1.0"'],
  ['POST', pipelines, 'name: hello\ntriggers: none'],
  ['POST', pipelines, `\ufeff${pipeline}`],
  ['POST', `${pipelines}/validate`, pipeline],
  ['POST', pipelines, pipeline.replace('1.0', '2.0')],
  ['POST', pipelines, pipeline],
  ['POST', pipelines, 'name: second'],
  ['PUT', hello, pipeline],
  ['GET', '/api/v1/status'],
  ['GET', pipelines],
  ['GET', hello.replace('@', '%40')],
  ...'pause drain start start pause resume drain start stop'
    .split(' ')
    .flatMap((action): Request[] => [
      ['POST', `${hello}/${action}`],
      ['GET', hello],
    ]),
  ['POST', '/api/v1/traces', '{}'],
  ['DELETE', hello],
  ['DELETE', hello],
  ['POST', pipelines, 'name: second'],
];
