// Writes lib/: what all packages were compiled to, side by side, each importing the others by their place instead of their name. With it the
// repository is itself a package, `raft-for-typescript`: npm and pnpm run this as `prepare` when they install it from a Git address.
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join, relative } from 'node:path';
import { packages, root } from './packages.mjs';

const lib = join(root, 'lib');

/** Others only lead to one of these. */
const compiled = packages.filter(({ folder }) => existsSync(join(folder, 'tsconfig.json')));

installDependencies();
linkPackages();
compile();
rmSync(lib, { recursive: true, force: true });
for (const { folder } of compiled) copy(folder);
const { version, type } = packages[0].manifest;
writeFileSync(join(lib, 'package.json'), `${JSON.stringify({ version, type })}\n`);

/** npm only makes a link to a folder that it is given as a path, and installs nothing there. */
function installDependencies() {
  if (existsSync(join(root, 'node_modules/typescript'))) return;
  const { packageManager } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const command = `npx -y ${packageManager} install --frozen-lockfile --ignore-scripts`;
  const { status } = spawnSync(command, { cwd: root, shell: true, stdio: 'inherit' });
  if (status !== 0) process.exit(1);
}

/** npm does not know the workspaces of pnpm: after it has installed the dependencies, the packages do not find each other yet. */
function linkPackages() {
  for (const { folder, manifest } of packages) {
    const link = join(root, 'node_modules', manifest.name);
    if (existsSync(link)) continue;
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(relative(dirname(link), folder), link);
  }
}

function compile() {
  const compiler = join(dirname(createRequire(import.meta.url).resolve('typescript/package.json')), 'bin/tsc');
  run(root, join(root, 'proto/scripts/copy-generated.mjs'));
  run(root, compiler, '-b', root);
  for (const { folder, manifest } of compiled) if (manifest.bin) run(folder, join(root, 'scripts/bundle.mjs'));
  // The live page, which @raft/monitor serves, and so does `raft-server`, which bundles it.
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
        (_, quote, to, entry = '') => quote + placeOf(to, entry, file) + quote,
      )
      .replace(/^\/\/# sourceMappingURL=.*\n?/m, '');
    writeFileSync(file, text);
  }
}

/**
 * The entry point of a package, as a file in lib/ imports it.
 * @param {string} name
 * @param {string} entry
 * @param {string} from
 */
function placeOf(name, entry, from) {
  const { folder, manifest } = packages.find((one) => one.manifest.name === name) ?? {};
  const target = manifest?.exports?.[`.${entry}`];
  if (folder === undefined || target === undefined)
    throw new Error(
      `${from} imports ${name}${entry}, which is not an entry point; if that file is stale, run node scripts/clean.mjs`,
    );
  const file = join(lib, basename(folder), relative('dist', target.default));
  const place = relative(dirname(from), file).replaceAll('\\', '/');
  return place.startsWith('.') ? place : `./${place}`;
}
