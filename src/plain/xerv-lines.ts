import type { XervAnswer } from '../release/pods/ask-xerv.ts';

/** What XERV in all pods says, in a sentence or two. */
export function summariseXerv(answers: readonly XervAnswer[]): string[] {
  const answered = answers.filter((one) => one.answered);
  const silent = answers.filter((one) => !one.answered);
  const pipelines = new Set(answered.flatMap((one) => one.pipelines));
  const where =
    answers.length === 1
      ? ''
      : ` in ${silent.length === 0 ? `all ${answers.length}` : `${answered.length} of ${answers.length}`} pods`;
  const uptime = describeUptime(Math.min(...answered.map(({ uptimeSeconds }) => uptimeSeconds)));
  const deployed =
    pipelines.size > 0
      ? `Its pipelines: ${[...pipelines].join(', ')}.`
      : 'It has no pipelines yet.';
  return [
    ...(answered.length > 0 ? [`XERV answers${where} (${uptime}). ${deployed}`] : []),
    ...[...new Set(silent.map(({ why }) => why))].map((why) => {
      const pods = silent.filter((one) => one.why === why).map(({ pod }) => pod);
      return `Could not check XERV in ${pods.join(', ')}: ${why}.`;
    }),
  ];
}

/** What XERV in one pod says, for the end of that pod's line. */
export function describeAnswer(answer: XervAnswer): string {
  if (!answer.answered) return `not checked: ${answer.why}`;
  return answer.pipelines.length > 0 ? `pipelines: ${answer.pipelines.join(', ')}` : 'no pipelines';
}

function describeUptime(seconds: number): string {
  if (seconds < 10) return 'just started';
  if (seconds < 120) return `up for ${seconds} s`;
  if (seconds < 2 * 3600) return `up for ${Math.floor(seconds / 60)} minutes`;
  return seconds < 48 * 3600
    ? `up for ${Math.floor(seconds / 3600)} hours`
    : `up for ${Math.floor(seconds / 86_400)} days`;
}
