// `npm run record-release -- COMMIT`: builds that commit, and records what its program offers and
// stores in test/fixtures/release-VERSION.
import { existsSync } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { buildCommit } from './build-commit.mjs';
import { run, runOrThrow } from './run.mjs';
import { root, say } from './setup.mjs';

const [commit, ...others] = process.argv.slice(2);
if (!commit || commit.startsWith('-') || others.length > 0)
  refuse('Usage: npm run record-release -- COMMIT');
const manifest = await run('git', ['show', `${commit}:package.json`], { cwd: root, capture: true });
if (manifest.code !== 0) refuse(`Cannot read ${commit}: ${manifest.stderr.trim()}`);
const { version } = JSON.parse(manifest.stdout);
const fixtures = `test/fixtures/release-${version}`;
if (existsSync(join(root, fixtures)))
  refuse(`${fixtures} exists. A release is recorded only once.`);

await using source = await mkdtempDisposable(join(tmpdir(), 'xerv-release-'));
say(`Building release ${version}`);
const hash = await runOrThrow('git', ['rev-parse', '--short', `${commit}^0`], { cwd: root });
await buildCommit(commit, source.path);
const release = JSON.stringify({ source: source.path, version, commit: hash.trim() });
const args = ['scripts/test.mjs', '--config', 'test/record-release/vitest.config.mts'];
// As after a global install: otherwise the release writes its temporary path into its files.
const PATH = [join(source.path, 'test/support/bin'), process.env.PATH].join(delimiter);
const env = { ...process.env, PATH, XERV_DEPLOY_RECORDED_RELEASE: release };
process.exitCode = (await run(process.execPath, args, { cwd: root, env })).code;
if (process.exitCode === 0) say(`Recorded ${fixtures}. Now follow test/fixtures/releases.md.`);

/**
 * @param {string} message
 * @returns {never}
 */
function refuse(message) {
  console.error(message);
  process.exit(2);
}
