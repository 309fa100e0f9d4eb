// Builds all packages and copies them into lib/. This makes the repository installable as one package,
// `raft-for-typescript`. npm and pnpm run this as the `prepare` script when they install from a Git URL.
// oxlint-disable-next-line import/no-unassigned-import -- it must run before the other modules load
import './node-version.mjs';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, relative } from 'node:path';
import { compiled, writeLib } from './lib-copy.mjs';
import { packages, root } from './packages.mjs';

installDependencies();
linkPackages();
compile();
writeLib(join(root, 'lib'));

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
