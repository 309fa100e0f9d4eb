// pnpm test [FILE|FOLDER …] [-t NAME]   runs the given tests, or by default the quick tests (see vitest.config.ts)
// pnpm test --all                       runs every test, as CI does; same as pnpm test:all
import { spawnSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { build } from './build.mjs';

const wanted = process.argv.slice(2);
const all = wanted.indexOf('--all');
if (all >= 0) wanted.splice(all, 1);
else if (wanted.length === 0) wanted.push('--project=quick');

if (!build({ quiet: true })) process.exit(1);
const vitest = join(createRequire(import.meta.url).resolve('vitest/package.json'), '../vitest.mjs');
process.exitCode = spawnSync(process.execPath, [vitest, 'run', ...wanted], { stdio: 'inherit' }).status ?? 1;
