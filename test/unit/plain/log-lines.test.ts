import { expect, test } from 'vitest';
import { toTerminal } from '../../../src/base/printable.ts';
import { formatLog, formatRawLog } from '../../../src/plain/log-lines.ts';
import { createPalette } from '../../../src/plain/palette.ts';
import { expectNoSecret } from '../../support/secrets.ts';

const palette = createPalette({ colors: false, unicode: true });
const line = (text: string) => ({ pod: 'xerv-0', time: '', text });
const event = (fields: object) => JSON.stringify({ level: 'INFO', ...fields });
const span = { name: 'run', node_id: 3 };

test.each([
  [
    event({ timestamp: '2026-01-31T10:00:00.123Z', message: 'Started', port: 8080 }),
    '2026-01-31T10:00:00Z INFO  Started port=8080',
  ],
  [
    event({ message: 'Done', span, spans: [{ name: 'start', trace_id: 'a' }, span] }),
    'INFO  Done trace_id=a node_id=3 span=run',
  ],
  [event({ message: 'a\u001b[2J\n[xerv-1] b' }), 'INFO  a\\u001b[2J\n[xerv-0]   [xerv-1] b'],
  ['{"level":', '{"level":'],
  ['plain\rtext', 'plain\\u000dtext'],
])('a terminal shows %j as readable, harmless text', (text, shown) => {
  expect(toTerminal(formatLog(line(text), palette))).toBe(`[xerv-0] ${shown}`);
});

test('a pipe gets valid JSON, and passwords are always masked', () => {
  const logged = line(
    event({ message: 'No answer', url: 'redis://:hunter2@redis:6379', token: 'hunter2' }),
  );
  expectNoSecret(formatLog(logged, palette) + formatRawLog(logged), 'hunter2');
  expect(JSON.parse(formatRawLog(logged).replace('[xerv-0] ', ''))).toHaveProperty('url');
});

test('a URL followed by an @ is not a password', () => {
  const text = event({ url: 'http://shop:8080', pipeline_id: 'orders@v1' });
  expect(formatRawLog(line(text))).toBe(`[xerv-0] ${text}`);
  expect(formatLog(line(text), palette)).toContain('url=http://shop:8080 pipeline_id=orders@v1');
});
