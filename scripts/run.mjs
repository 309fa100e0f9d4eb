// Runs a built binary in this process, so that it receives signals directly and sets the exit code:
//   node scripts/run.mjs [--build] apps/client/dist/main.js …arguments
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from './build.mjs';

let [first, ...rest] = process.argv.slice(2);
if (first === '--build') {
  if (!existsSync('packages/core/dist')) console.error('Building for the first time …');
  if (!build({ quiet: true })) process.exit(1);
  [first, ...rest] = rest;
}
const program = resolve(first ?? '');
if (!existsSync(program)) {
  console.error(`${first} does not exist; run "pnpm build" first.`);
  process.exit(1);
}
process.argv = [process.execPath, program, ...rest];
await import(pathToFileURL(program).href);
