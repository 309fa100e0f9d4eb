// pnpm test                             runs the quick tests: *.test.ts
// pnpm test --all                       also runs *.slow.test.ts, as .ci/run does; same as pnpm test:all
// pnpm test FILE|FOLDER … [-t NAME]     runs the given tests of any tier
// pnpm test:long [FILE|FOLDER …]        runs every test, or the given ones, at full size and with a new seed
import { randomInt } from 'node:crypto';
import { relative } from 'node:path';
import { createVitest, parseCLI } from 'vitest/node';

const args = process.argv.slice(2);
const isLong = args.includes('--long');
const { filter, options } = parseCLI(['vitest', 'run', ...args.filter((arg) => arg !== '--long' && arg !== '--all')]);

if (isLong) {
  process.env['RAFT_LONG'] = '1';
  process.env['RAFT_SEED'] ??= String(randomInt(1_000_000_000));
}
// Vitest does not apply this flag to projects, but it does apply the variable.
if (options.maxWorkers !== undefined) process.env['VITEST_MAX_WORKERS'] = String(options.maxWorkers);
const seed = process.env['RAFT_SEED'];
if (seed !== undefined) console.log(`RAFT_SEED=${seed}`);

const isSelected = filter.length > 0 || options.testNamePattern !== undefined;
const skippedTiers = args.includes('--all') ? ['long'] : isLong || isSelected ? [] : ['slow', 'long'];
const { exclude = [], ...others } = options;
Object.assign(process.env, { NODE_ENV: 'test', VITEST: 'true' });
const vitest = await createVitest('test', { ...others, globalSetup: ['./scripts/build-for-tests.mjs'], watch: false });
// Vitest does not apply its `exclude` option to projects either.
for (const { config } of vitest.projects) {
  config.exclude = [...config.exclude, ...exclude, ...skippedTiers.map((tier) => `**/*.${tier}.test.ts`)];
}
await vitest.start(filter).catch((/** @type {unknown} */ error) => {
  process.exitCode = 1;
  // The reporter has already said that no file matches.
  if (/** @type {{ code?: string }} */ (error).code !== 'VITEST_FILES_NOT_FOUND') console.error(error);
});

const failed = vitest.state.getTestModules().filter((module) => module.state() === 'failed');
if (failed.length > 0) console.log('To repeat the failures:');
for (const { moduleId } of failed) {
  const command = `pnpm ${isLong ? 'test:long' : 'test'} ${relative(process.cwd(), moduleId)}`;
  console.log(`  ${seed === undefined ? '' : `RAFT_SEED=${seed} `}${command}`);
}
await vitest.exit();
