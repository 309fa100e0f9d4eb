// `pnpm check` runs all static checks. CI runs it alongside the tests.
// Every step runs even if another fails, and output is shown only for failed steps.
// --no-tests leaves out the step that is also part of `pnpm test`, and --no-packages the slow check of the tarballs.
// --serial runs one step at a time.
import { spawn } from 'node:child_process';
import { availableParallelism } from 'node:os';

// Each additional checker repeats most of the work, and other steps or tests need the cores.
const tsc = 'tsc --checkers 1 -p';
const tests = ['layering and the API record', 'node scripts/test.mjs --all --reporter=dot tests/repo'];
const tarballs = ['packages as published', 'node scripts/check-packages.mjs'];
const build = ['build', 'node scripts/build.mjs'];
// Steps run in parallel, so start the slowest first.
const steps = [
  ...(process.argv.includes('--no-packages') ? [] : [tarballs]),
  ['lint', 'oxlint --type-aware --deny-warnings --report-unused-disable-directives'],
  ['types', `${tsc} tsconfig.check.json && ${tsc} apps/dashboard`],
  ['types of scripts and benchmarks', `${tsc} scripts && ${tsc} bench`],
  ...(process.argv.includes('--no-tests') ? [] : [tests]),
  ['generated code', 'pnpm --silent --filter @raft/proto run generate:check'],
  ['unused files, exports and dependencies', 'knip --no-progress'],
  ['format', 'oxfmt --check'],
];

/** @type {string[]} */
const failed = [];

/** @param {string[]} step */
async function run([name, command]) {
  const start = performance.now();
  const child = spawn(command, { shell: true, stdio: ['ignore', 'pipe', 'pipe'] });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', (text) => (output += text));
  const code = await new Promise((resolve) => void child.on('close', resolve));
  const seconds = ((performance.now() - start) / 1000).toFixed(1);
  console.log(`${code === 0 ? 'ok    ' : 'FAILED'} ${name} (${seconds} s)`);
  if (code === 0) return;
  failed.push(name);
  console.log(`$ ${command}\n${output}`);
}

async function runNext() {
  for (let step = steps.shift(); step !== undefined; step = steps.shift()) await run(step);
}

await run(build);
const concurrency = process.argv.includes('--serial') ? 1 : availableParallelism();
await Promise.all(Array.from({ length: concurrency }, runNext));
if (failed.length > 0) {
  console.log(`check failed: ${failed.join(', ')}`);
  process.exitCode = 1;
}
