/** The prefix of Kubernetes' logging library: severity and date, time, thread, file and line. */
export const klogLine = /^[IWEF]\d{4} \d{2}:\d{2}:\d{2}\.\d+\s+\d+ [^\s:]+:\d+\] /;

/** The start of kubectl's own error messages, which we report as the failure of the request. */
const kubectlError =
  /^(error: |Error from server|Error in configuration|Unable to connect to|The connection to the server|The (?:\S+ ".*"|request) is invalid)/i;

/** True for kubectl's own errors, false for other output such as a plugin's login prompt. */
export function isKubectlError(line: string): boolean {
  return kubectlError.test(line);
}

/** What a login plugin has printed in its latest try, for a screen that shows it until the login works. */
export class LoginOutput {
  lines: readonly string[] = [];
  onLine: (() => void) | undefined;
  #isOver = false;

  add(line: string): void {
    if (!line.trim()) return;
    this.lines = [...new Set([...(this.#isOver ? [] : this.lines), line.trim()])];
    this.#isOver = false;
    this.onLine?.();
  }

  /** The words of a failed try stay until the next try prints its own. */
  endTry(hasFailed: boolean): void {
    this.#isOver = true;
    if (!hasFailed) this.lines = [];
  }
}

interface StderrFilter {
  write(chunk: string): void;
  /** The last 20 lines of all output, without klog's prefixes. */
  lastOutput(): string;
  forgetOutput(): void;
}

/**
 * Separates credential plugins' messages for the user, such as a device login's address and code,
 * from kubectl's log. The proxy logs every failed request, and we report that failure anyway. If a
 * klog entry has several lines, they follow in the same write, after an empty line.
 *
 * @param onLine gets each line for the user
 */
export function createStderrFilter(onLine: (line: string) => void): StderrFilter {
  const kept: string[] = [];
  let rest = '';
  return {
    write(chunk) {
      const lines = (rest + chunk).split('\n');
      rest = lines.pop() ?? '';
      let inEntry = false;
      for (const [index, raw] of lines.entries()) {
        const line = raw.trimEnd();
        kept.push(line.replace(klogLine, ''));
        if (klogLine.test(line)) inEntry = lines[index + 1]?.trim() === '';
        else if (!inEntry && !isKubectlError(line)) onLine(line);
      }
      kept.splice(0, kept.length - 20);
    },
    forgetOutput: () => void kept.splice(0),
    lastOutput: () =>
      [...kept, rest]
        .join('\n')
        .trim()
        .replace(/^error: /, ''),
  };
}
