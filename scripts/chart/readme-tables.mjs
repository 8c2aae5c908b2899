/**
 * @typedef {import('../../src/values/schema/describe.ts').DescribedGroup} DescribedGroup
 * @typedef {import('../../src/values/schema/describe.ts').DescribedValue} DescribedValue
 */

/**
 * Replaces the generated tables of a README, each between its markers.
 *
 * @param {string} readme current text
 * @param {readonly DescribedGroup[]} groups
 * @param {readonly import('../../src/values/presets.ts').Preset[]} presets
 * @returns {string}
 */
export function withTables(readme, groups, presets) {
  const rows = presets.map(({ name, summary }) => `| \`${name}\` | ${cell(summary)} |`);
  const parameters = groups.map(parameterTable).join('\n\n');
  const withPresets = replaceBlock(
    readme,
    'presets',
    ['| Preset | What you get |', '| --- | --- |', ...rows].join('\n'),
  );
  return replaceBlock(withPresets, 'parameters', parameters);
}

/**
 * @param {string} readme
 * @param {string} name of the block, in its markers
 * @param {string} text
 */
function replaceBlock(readme, name, text) {
  const first = `<!-- ${name}: made by \`npm run generate\` -->`;
  const last = `<!-- end of ${name} -->`;
  const begin = readme.indexOf(first);
  const end = readme.indexOf(last);
  if (begin === -1 || end < begin) throw new Error(`the README lacks ${first} … ${last}`);
  return `${readme.slice(0, begin + first.length)}\n\n${text}\n\n${readme.slice(end)}`;
}

/** @param {DescribedGroup} group */
function parameterTable({ title, values }) {
  return [
    `### ${title}`,
    '',
    '| Parameter | Description | Default |',
    '| --- | --- | --- |',
    ...values.flatMap(rowsOf),
  ].join('\n');
}

/**
 * A section gets a row, too, because its description names the subject of its values.
 * @param {DescribedValue} value
 * @returns {readonly string[]}
 */
function rowsOf({ path, description, fallback, children }) {
  return children
    ? [`| **${path}** | ${cell(description)} | |`, ...children.flatMap(rowsOf)]
    : [`| \`${path}\` | ${cell(description)} | \`${cell(shown(fallback))}\` |`];
}

/** @param {unknown} fallback */
function shown(fallback) {
  return typeof fallback === 'string' && fallback !== '' ? fallback : JSON.stringify(fallback);
}

/** @param {string} text */
function cell(text) {
  return text.replaceAll('|', '\\|').replace(/<(\w+)>/g, '&lt;$1&gt;');
}
