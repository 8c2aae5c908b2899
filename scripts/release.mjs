// `npm run release -- npm|chart|github`: publishes the tagged version. The release workflow runs it.
// With `--dry-run`, it only prints any blockers and the commands, for all three by default.
import { spawnSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { parse } from 'yaml';
import { run, runOrThrow } from './run.mjs';
import { root } from './setup.mjs';

const { env } = process;
const read = (/** @type {string} */ file) => readFile(join(root, file), 'utf8');
const { version, repository } = JSON.parse(await read('package.json'));
const tag = `v${version}`;
/** OWNER/NAME */
const repositoryName = new URL(repository.url).pathname.replace(/^\/|\.git$/g, '');
const changelog = (await read('CHANGELOG.md')).split(/^## /m)[1] ?? '';
const [heading = '', ...notes] = changelog.split('\n');

/** @type {Readonly<Record<string, () => Promise<void>>>} */
const targets = {
  npm: () => publish('npm', ['publish', '--provenance', '--access=public']),
  chart: publishChart,
  github: () =>
    publish(
      'gh',
      ['release', 'create', tag, 'dist/sbom.cdx.json', '--verify-tag', '--notes-file=-'],
      notes.join('\n'),
    ),
};

const { values, positionals } = parseArgs({
  options: { 'dry-run': { type: 'boolean' } },
  allowPositionals: true,
});
// npm takes the flag for itself if `--` is missing.
const isDryRun = values['dry-run'] || env.npm_config_dry_run === 'true';
const chosen = isDryRun && positionals.length === 0 ? Object.keys(targets) : positionals;

const problems = findProblems();
for (const problem of problems) console.error(problem);
if (problems.length > 0) process.exitCode = 1;
if (isDryRun || problems.length === 0) {
  await runOrThrow(process.execPath, [join(root, 'scripts/build.mjs')]);
  for (const name of chosen) await targets[name]?.();
}

/** @returns {string[]} */
function findProblems() {
  const found = [];
  if (chosen.length === 0 || chosen.some((name) => !Object.hasOwn(targets, name)))
    found.push(`Name where to publish: ${Object.keys(targets).join(', ')}. Or add --dry-run.`);
  if (heading.replace(/ \(\d{4}-\d\d-\d\d\)$/, ' (DATE)') !== `${version} (DATE)`)
    found.push(`CHANGELOG.md begins with "${heading}". Write "${version} (YYYY-MM-DD)".`);
  if (isDryRun) return found;
  if (env.GITHUB_REF !== `refs/tags/${tag}`)
    found.push(`package.json has version ${version}. To publish it, push the tag ${tag}.`);
  else if (env.GITHUB_REPOSITORY !== repositoryName)
    found.push(
      `package.json names the repository ${repositoryName}, but this is ${env.GITHUB_REPOSITORY}. Correct repository.url.`,
    );
  return found;
}

async function publishChart() {
  const chart = parse(await read('charts/xerv/Chart.yaml'));
  // Below the repository's name, because ghcr.io/OWNER/xerv is XERV's image.
  const registry = `oci://ghcr.io/${repositoryName.toLowerCase()}`;
  const user = `--username=${env.GITHUB_ACTOR ?? 'USER'}`;
  await publish('helm', ['registry', 'login', 'ghcr.io', user, '--password-stdin'], env.GH_TOKEN);
  // Two releases can share a chart version, and a push would replace the published chart.
  if (!isDryRun && (await isPublished(`${registry}/${chart.name}`, chart.version)))
    return console.log(`Chart ${chart.version} is already published.`);
  await publish('helm', ['push', 'charts/xerv.tgz', registry]);
}

/**
 * @param {string} reference
 * @param {string} chartVersion
 * @throws if the registry does not say
 */
async function isPublished(reference, chartVersion) {
  const args = ['show', 'chart', reference, `--version=${chartVersion}`];
  const { code, stderr } = await run('helm', args, { capture: true });
  if (code === 0) return true;
  // Before the first push, a registry may deny access instead.
  if (/: not found|status code 40[34]/.test(stderr)) return false;
  throw new Error(`Cannot tell whether the chart is published. Run this job again.\n${stderr}`);
}

/**
 * Prints a command and, unless this is a dry run, runs it.
 * @param {string} file
 * @param {readonly string[]} args
 * @param {string} [input]
 */
async function publish(file, args, input = '') {
  console.log(`$ ${file} ${args.join(' ')}`);
  if (isDryRun) return;
  const { error, status } = spawnSync(file, args, {
    cwd: root,
    input,
    stdio: ['pipe', 'inherit', 'inherit'],
  });
  if (error) throw error;
  if (status !== 0) process.exit(status ?? 1);
}
