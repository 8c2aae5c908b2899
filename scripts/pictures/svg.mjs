/** @typedef {{elements: string[], seconds: number}} Frame */

/**
 * Draws a terminal's screen as SVG elements with real text, in a dark theme.
 * @param {import('@xterm/headless').Terminal} terminal
 * @returns {string[]}
 */
export function drawScreen({ buffer: { active }, cols, rows }) {
  return Array.from({ length: rows }, (_, row) =>
    runsOf(active.getLine(active.baseY + row), cols).flatMap((run) => drawRun(run, row)),
  ).flat();
}

/**
 * Plays frames in a loop. It uses CSS, because a browser runs no script in an image. Without
 * animation, the first frame stays.
 * @param {readonly Frame[]} frames
 * @param {{title: string, columns: number, rows: number}} options title: for screen readers
 * @returns {string}
 */
export function toAnimatedSvg(frames, { title, columns, rows }) {
  const width = round(columns * cell.width + 2 * margin);
  const height = rows * cell.height + 2 * margin;
  /** @param {number} index */
  const startOf = (index) => frames.slice(0, index).reduce((sum, { seconds }) => sum + seconds, 0);
  const duration = startOf(frames.length);
  return `${[
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" role="img">`,
    `<title>${escapeXml(title)}</title>`,
    '<style>',
    'text { white-space: pre }',
    '@keyframes play {',
    ...frames.map(
      (_, index) =>
        `${round((100 * startOf(index)) / duration)}% { transform: translateY(${-index * height}px) }`,
    ),
    '}',
    `@media (prefers-reduced-motion: no-preference) { #frames { animation: play ${round(duration)}s step-end infinite } }`,
    '</style>',
    `<rect width="100%" height="100%" rx="8" fill="${theme.background}"/>`,
    // The inner viewport hides the other frames, however the image is scaled.
    `<svg width="${width}" height="${height}">`,
    `<g id="frames" font-family="ui-monospace, SFMono-Regular, Menlo, Consolas, 'DejaVu Sans Mono', monospace" font-size="${fontSize}" xml:space="preserve">`,
    ...frames.map(
      ({ elements }, index) =>
        `<g transform="translate(0 ${index * height})">${elements.join('')}</g>`,
    ),
    '</g>',
    '</svg>',
    '</svg>',
  ].join('\n')}\n`;
}

const cell = { width: 8.4, height: 19 };
const fontSize = 14;
const margin = 14;
const theme = {
  background: '#16181d',
  foreground: '#d7dae0',
  /** The 16 ANSI colours in their usual order. */
  palette: [
    '#3b4048',
    '#f07178',
    '#8ecf7c',
    '#e6c07b',
    '#6cb6ff',
    '#d2a8ff',
    '#56d4dd',
    '#d7dae0',
    '#7d8590',
    '#ff8b92',
    '#a9e39a',
    '#ffd68a',
    '#8dc8ff',
    '#e2c5ff',
    '#7ee7ee',
    '#ffffff',
  ],
};

/**
 * @typedef {{text: string, column: number, color: string, bold: boolean, dim: boolean, inverse: boolean}} Run
 * Neighbouring characters of the same style.
 */

/**
 * @param {import('@xterm/headless').IBufferLine | undefined} line
 * @param {number} columns
 * @returns {Run[]}
 */
function runsOf(line, columns) {
  /** @type {Run[]} */
  const runs = [];
  for (let column = 0; column < columns; column++) {
    const at = line?.getCell(column);
    if (!at || at.getWidth() === 0) continue;
    const run = {
      text: at.getChars() || ' ',
      column,
      color: colorOf(at),
      bold: at.isBold() !== 0,
      dim: at.isDim() !== 0,
      inverse: at.isInverse() !== 0,
    };
    const last = runs.at(-1);
    if (last && hasSameStyle(last, run)) last.text += run.text;
    else runs.push(run);
  }
  return runs
    .map((run) => (run.inverse ? run : { ...run, text: run.text.trimEnd() }))
    .filter(({ text }) => text !== '');
}

/** @param {import('@xterm/headless').IBufferCell} at */
function colorOf(at) {
  if (at.isFgRGB()) return `#${at.getFgColor().toString(16).padStart(6, '0')}`;
  if (at.isFgPalette()) return theme.palette[at.getFgColor()] ?? theme.foreground;
  return theme.foreground;
}

/**
 * @param {Run} one
 * @param {Run} other
 */
function hasSameStyle(one, other) {
  return (
    one.color === other.color &&
    one.bold === other.bold &&
    one.dim === other.dim &&
    one.inverse === other.inverse
  );
}

/**
 * @param {Run} run
 * @param {number} row
 */
function drawRun({ text, column, color, bold, dim, inverse }, row) {
  // Position each run by its column, because fonts differ in width.
  const start = text.length - text.trimStart().length;
  const x = round(margin + (column + (inverse ? 0 : start)) * cell.width);
  const y = margin + row * cell.height + 14;
  const columns = Array.from(inverse ? text : text.trimStart()).length;
  const length = round(columns * cell.width);
  const style = `${bold ? ' font-weight="bold"' : ''}${dim ? ' opacity="0.6"' : ''}`;
  const fill = inverse ? theme.background : color;
  const drawn = `<text x="${x}" y="${y}" fill="${fill}" textLength="${length}"${style}>${escapeXml(inverse ? text : text.trimStart())}</text>`;
  if (!inverse) return [drawn];
  const box = `<rect x="${x}" y="${y - 14}" width="${length}" height="${cell.height}" fill="${color}"/>`;
  return [box, drawn];
}

/** @param {number} number */
function round(number) {
  return Math.round(number * 10) / 10;
}

/** @param {string} text */
function escapeXml(text) {
  return text
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;');
}
