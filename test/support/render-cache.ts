import { createHash, randomUUID } from 'node:crypto';
import {
  existsSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { testHome } from './home.ts';

const chart = join(import.meta.dirname, '../../charts/xerv');

/** With `--watch`, a run outlasts an edit of the chart. */
const chartEdits = readdirSync(chart, { recursive: true, encoding: 'utf8' }).map(
  (name) => statSync(join(chart, name)).mtimeMs,
);

/**
 * Most tests render the same few values, so all workers of a run share helm's answers.
 * @param key all that helm gets
 */
export async function shareRender<Answer>(
  key: readonly unknown[],
  render: () => Promise<Answer>,
  mayShare: (answer: Answer) => boolean,
): Promise<Answer> {
  const hash = createHash('sha1').update(JSON.stringify([key, chartEdits]));
  const file = join(testHome, hash.digest('hex'));
  if (existsSync(file)) return JSON.parse(readFileSync(file, 'utf8'));

  const answer = await render();
  // Windows refuses to replace a file that another worker reads.
  if (!mayShare(answer) || existsSync(file)) return answer;
  const unfinished = join(testHome, randomUUID());
  writeFileSync(unfinished, JSON.stringify(answer));
  renameSync(unfinished, file);
  return answer;
}
