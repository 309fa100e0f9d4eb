// Runs `pnpm build` and copies the result into lib/. This makes the repository installable as one package,
// `raft-for-typescript`: package managers run the `prepare` script when they install from Git or from a folder.
// oxlint-disable-next-line import/no-unassigned-import -- it must run before the other modules load
import './node-version.mjs';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { build } from './build.mjs';
import { writeLib } from './lib-copy.mjs';
import { root } from './packages.mjs';

if (!basename(process.env['npm_execpath'] ?? '').startsWith('pnpm')) {
  // Other package managers do not know the workspace, so they have not installed the dependencies of its packages.
  pnpm('install --frozen-lockfile --prod=false --ignore-scripts');
  pnpm('build');
} else if (!build({ quiet: true })) process.exit(1);
writeLib(join(root, 'lib'));

/** @param {string} command */
function pnpm(command) {
  const { packageManager } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  // npm passes on its settings. The registry settings are needed, but these describe the application's installation.
  const unrelated =
    /^npm_config_(global|location|omit|optional|production|dry_run|force|package_lock(_only)?|workspaces?)$/;
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !unrelated.test(name)));
  const { status } = spawnSync(`npx -y ${packageManager} ${command}`, {
    cwd: root,
    env,
    shell: true,
    stdio: 'inherit',
  });
  if (status !== 0) process.exit(1);
}
