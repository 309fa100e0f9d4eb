// Copies the compiled output of all packages into lib/ and rewrites the imports between them to relative paths. This
// makes the repository installable as one package, `raft-for-typescript`. npm and pnpm run this as the `prepare` script
// when they install from a Git URL.
// oxlint-disable-next-line import/no-unassigned-import -- it must run before the other modules load
import './node-version.mjs';
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join, relative } from 'node:path';
import { packages, root } from './packages.mjs';

const lib = join(root, 'lib');

/** Packages without a tsconfig.json are only aliases for one of these. */
const compiled = packages.filter(({ folder }) => existsSync(join(folder, 'tsconfig.json')));

installDependencies();
linkPackages();
compile();
rmSync(lib, { recursive: true, force: true });
for (const { folder } of compiled) copy(folder);
const { version, type } = packages[0].manifest;
writeFileSync(join(lib, 'package.json'), `${JSON.stringify({ version, type })}\n`);

/** When npm installs from a local path, it only creates a symlink and does not install the dependencies. */
function installDependencies() {
  if (existsSync(join(root, 'node_modules/typescript'))) return;
  const { packageManager } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const command = `npx -y ${packageManager} install --frozen-lockfile --ignore-scripts`;
  const { status } = spawnSync(command, { cwd: root, shell: true, stdio: 'inherit' });
  if (status !== 0) process.exit(1);
}

/** npm does not support pnpm workspaces, so the packages must be linked manually to resolve each other. */
function linkPackages() {
  for (const { folder, manifest } of packages) {
    const link = join(root, 'node_modules', manifest.name);
    if (existsSync(link)) continue;
    mkdirSync(dirname(link), { recursive: true });
    // On Windows, a symlink needs administrator rights and a junction does not. Other systems ignore the type.
    symlinkSync(relative(dirname(link), folder), link, 'junction');
  }
}

function compile() {
  const compiler = join(dirname(createRequire(import.meta.url).resolve('typescript/package.json')), 'bin/tsc');
  run(root, join(root, 'proto/scripts/copy-generated.mjs'));
  run(root, compiler, '-b', root);
  for (const { folder, manifest } of compiled)
    run(folder, join(root, 'scripts', manifest.bin ? 'bundle.mjs' : 'bundle-library.mjs'));
  // Build the live dashboard, which is served by @raft/monitor and by the `raft-server` bundle.
  run(root, join(root, 'apps/dashboard/scripts/build.mjs'));
  for (const folder of ['packages/monitor', 'apps/server']) {
    run(join(root, folder), join(root, 'packages/monitor/scripts/page.mjs'));
  }
}

/** @type {(cwd: string, ...command: string[]) => void} */
function run(cwd, ...command) {
  const { status } = spawnSync(process.execPath, command, { cwd, stdio: 'inherit' });
  if (status !== 0) process.exit(1);
}

/** @param {string} folder */
function copy(folder) {
  const target = join(lib, basename(folder));
  cpSync(join(folder, 'dist'), target, {
    recursive: true,
    filter: (path) => !/\.(map|tsbuildinfo|bundle)$/.test(path),
  });
  for (const name of readdirSync(target, { recursive: true, encoding: 'utf8' }).filter((path) =>
    /\.(js|d\.ts)$/.test(path),
  )) {
    const file = join(target, name);
    const text = readFileSync(file, 'utf8')
      .replaceAll(
        /(['"])(@raft\/[a-z-]+)(\/[a-z-]+)?\1/g,
        (_, quote, to, entry = '') => quote + importPathOf(to, entry, file) + quote,
      )
      .replace(/^\/\/# sourceMappingURL=.*\n?/m, '');
    writeFileSync(file, text);
  }
}

/**
 * Returns the relative import path from a file in lib/ to a package's entry point.
 * @param {string} name
 * @param {string} entry
 * @param {string} from
 */
function importPathOf(name, entry, from) {
  const { folder, manifest } = packages.find((one) => one.manifest.name === name) ?? {};
  const target = manifest?.exports?.[`.${entry}`];
  if (folder === undefined || target === undefined)
    throw new Error(
      `${from} imports ${name}${entry}, which is not an entry point; if that file is stale, run node scripts/clean.mjs`,
    );
  const file = join(lib, basename(folder), relative('dist', target.default));
  const specifier = relative(dirname(from), file).replaceAll('\\', '/');
  return specifier.startsWith('.') ? specifier : `./${specifier}`;
}
