const CHANGES = '  artifacthub.io/changes: |\n';

/**
 * Updates the version, the icon (as a data URI) and the list of changes in Chart.yaml.
 *
 * @param {string} chartYaml current text; its last entry must be the changes
 * @param {{ version: string, oldestKubernetes: string }} versions
 * @param {string} icon SVG
 * @param {string} changelog Markdown
 * @returns {string}
 */
export function withChartMetadata(chartYaml, { version, oldestKubernetes }, icon, changelog) {
  const begin = chartYaml.indexOf(CHANGES);
  if (begin === -1) throw new Error(`Chart.yaml does not end with ${CHANGES.trim()}`);
  const uri = `data:image/svg+xml;base64,${Buffer.from(icon.trim()).toString('base64')}`;
  const changes = chartChanges(changelog).map(
    (change) => `    - kind: changed\n      description: ${JSON.stringify(change)}\n`,
  );
  const head = chartYaml
    .slice(0, begin)
    .replace(/^version: .*$/m, `version: ${version}`)
    .replace(/^kubeVersion: .*$/m, `kubeVersion: ">=${oldestKubernetes}.0-0"`)
    .replace(/^icon: .*$/m, `icon: ${uri}`);
  return `${head}${CHANGES}${changes.join('')}`;
}

/**
 * Finds the changelog's newest entries about the chart, presets or companions, as single lines of
 * plain text. A release that leaves the chart alone keeps the entries of the release before it.
 *
 * @param {string} changelog
 * @returns {readonly string[]}
 */
export function chartChanges(changelog) {
  const releases = changelog.split(/^## /m).slice(1);
  return releases.map(chartEntries).find((entries) => entries.length > 0) ?? [];
}

/** @param {string} release one section of the changelog */
function chartEntries(release) {
  return release
    .split(/^- /m)
    .slice(1)
    .map((entry) => entry.split(/\n(?=\S)/)[0] ?? '')
    .map((entry) => entry.replace(/\s+/g, ' ').replace(/[`*]/g, '').trim())
    .filter((entry) => /^(the )?(chart|presets?|companions?)\b/i.test(entry));
}
