// Builds the packages that have changed, in the order of their dependencies.
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { removeStaleChunks } from './chunks.mjs';

const apps = join(import.meta.dirname, '../apps');

/**
 * Returns whether the build succeeded. When quiet, only errors are shown.
 * @param {{ quiet: boolean }} options
 */
export function build({ quiet }) {
  const turbo = createRequire(import.meta.url).resolve('turbo/bin/turbo');
  const { status, stdout, stderr } = spawnSync(process.execPath, [turbo, 'run', 'build', '--output-logs=errors-only'], {
    stdio: quiet ? 'pipe' : 'inherit',
    encoding: 'utf8',
    // Building is nobody else's business.
    env: { ...process.env, TURBO_TELEMETRY_DISABLED: '1' },
  });
  if (status !== 0) console.error(`${stdout ?? ''}${stderr ?? ''}The build failed; its messages are above.`);
  // Turbo lays what it restores from its cache over what is there.
  for (const name of readdirSync(apps)) removeStaleChunks(join(apps, name, 'dist'));
  return status === 0;
}

if (resolve(process.argv[1] ?? '') === import.meta.filename && !build({ quiet: false })) process.exitCode = 1;
