// Builds an earlier commit, so that it can run alongside the current code.
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, resolve } from 'node:path';

const root = resolve(import.meta.dirname, '..');

/** @param {string[]} args */
const git = (...args) =>
  execFileSync('git', ['-C', root, ...args], { maxBuffer: 256 * 1024 * 1024, stdio: ['ignore', 'pipe', 'ignore'] });

/** @param {string} name */
export function isCommit(name) {
  try {
    git('rev-parse', '--verify', `${name}^{commit}`);
    return true;
  } catch {
    return false;
  }
}

/**
 * Whether a test can run next to an earlier commit. Only a shallow clone or a copy without Git may lack it. In a complete
 * clone this throws, or rewriting the history would silently turn off the upgrade tests.
 * @param {string} commit
 */
export function knowsCommit(commit) {
  if (isCommit(commit)) return true;
  if (!existsSync(join(root, '.git')) || String(git('rev-parse', '--is-shallow-repository')).trim() === 'true')
    return false;
  throw new Error(
    `cannot test next to commit ${commit}: this clone is complete but lacks it; was the history rewritten?`,
  );
}

/**
 * Builds the server and `@raft/embedded` of an earlier commit in `directory`, which must not exist yet. Third-party packages are reused from
 * this checkout, so they must be compatible with the versions in the earlier lockfile.
 * @param {string} commit
 * @param {string} directory
 */
export function buildEarlier(commit, directory) {
  mkdirSync(directory);
  execFileSync('tar', ['-x', '-C', directory], { input: git('archive', commit) });
  mkdirSync(join(directory, 'node_modules/@raft'), { recursive: true });
  for (const name of readdirSync(join(root, 'node_modules')).filter((name) => name !== '@raft' && name !== '.cache'))
    symlinkSync(join(root, 'node_modules', name), join(directory, 'node_modules', name));
  // Workspace symlinks are relative, so their copies resolve to the earlier commit's packages.
  const files = git('ls-tree', '-r', '--name-only', commit, '--', 'proto', 'packages', 'apps').toString().split('\n');
  for (const manifest of files.filter((path) => /^[^/]+(\/[^/]+)?\/package\.json$/.test(path))) {
    // A dependency between packages that has since been removed must not resolve to the present package.
    const { name } = JSON.parse(readFileSync(join(directory, manifest), 'utf8'));
    if (name.startsWith('@raft/')) symlinkSync(join('../..', dirname(manifest)), join(directory, 'node_modules', name));
    const links = join(dirname(manifest), 'node_modules');
    if (existsSync(join(root, links)))
      cpSync(join(root, links), join(directory, links), { recursive: true, verbatimSymlinks: true });
  }
  const compiler = join(directory, 'scripts/compile.mjs');
  if (existsSync(compiler)) run(commit, directory, compiler, '--no-declarations');
  else compileEachPackage(commit, directory);
}

/**
 * Builds bde1ed08 or an older commit, whose scripts bundle the package in the working directory.
 * @type {(commit: string, directory: string) => void}
 */
function compileEachPackage(commit, directory) {
  const libraryBundler = join(directory, 'scripts/bundle-library.mjs');
  if (existsSync(libraryBundler)) {
    const names = readdirSync(join(directory, 'packages')).filter((name) => name !== 'adapters' && name !== 'testkit');
    for (const folder of ['proto', ...names.map((name) => `packages/${name}`)])
      run(commit, join(directory, folder), libraryBundler);
  } else {
    const compiler = join(dirname(createRequire(import.meta.url).resolve('typescript/package.json')), 'bin/tsc');
    const projects = ['apps/server', 'packages/embedded'].filter((folder) => existsSync(join(directory, folder)));
    // The commit's types were checked when it was made.
    run(commit, directory, compiler, '-b', '--noCheck', ...projects);
    // The compiler does not copy the generated JavaScript files.
    cpSync(join(directory, 'proto/src/generated'), join(directory, 'proto/dist/generated'), { recursive: true });
  }
  const bundler = join(directory, 'scripts/bundle.mjs');
  if (existsSync(bundler)) run(commit, join(directory, 'apps/server'), bundler);
}

/** @type {(commit: string, cwd: string, ...command: string[]) => void} */
function run(commit, cwd, ...command) {
  try {
    execFileSync(process.execPath, command, { cwd, encoding: 'utf8', stdio: 'pipe' });
  } catch (error) {
    const { stdout, stderr } = /** @type {{ stdout: string, stderr: string }} */ (error);
    throw new Error(`failed to build ${commit}: ${stdout}${stderr}`, { cause: error });
  }
}
