// pnpm test                             runs the quick tests: *.test.ts
// pnpm test --all                       also runs *.slow.test.ts, as .ci/run does; same as pnpm test:all
// pnpm test FILE|FOLDER … [-t NAME]     runs the given tests of any tier
// pnpm test:long [FILE|FOLDER …]        runs every test, or the given ones, in every mode and with a new seed
// pnpm test:long --exhaustive           also tries every position of the sweeps, which takes hours
// As the `test` script of a package, it selects only from that package's tests.
import { randomInt } from 'node:crypto';
import { relative, resolve } from 'node:path';
import { BaseSequencer, createVitest, parseCLI } from 'vitest/node';
import { root } from './packages.mjs';

const folder = relative(root, process.cwd()).replaceAll('\\', '/');
const args = process.argv.slice(2).filter((arg) => arg !== '--');
const isExhaustive = args.includes('--exhaustive');
const isLong = isExhaustive || args.includes('--long');
const { filter, options } = parseCLI([
  'vitest',
  'run',
  ...args.filter((arg) => !/^--(all|long|exhaustive)$/.test(arg)),
]);
// The parser has printed the help or the version.
if ('help' in options || 'version' in options) process.exit(0);
if (options.watch === true) {
  console.error('pnpm test does not watch files; use pnpm exec vitest FILE');
  process.exit(2);
}

if (isLong) {
  process.env['RAFT_LONG'] = isExhaustive ? 'exhaustive' : '1';
  process.env['RAFT_SEED'] ??= String(randomInt(1_000_000_000));
}
// Vitest does not apply this flag to projects, but it does apply the variable.
if (options.maxWorkers !== undefined) process.env['VITEST_MAX_WORKERS'] = String(options.maxWorkers);
const seed = process.env['RAFT_SEED'];
if (seed !== undefined) console.log(`RAFT_SEED=${seed}`);

/**
 * Spreads the background tests among the tests on the real clock, whose idle time they use. The files of `shared`
 * stay together at the end, because Vitest reuses a process only for consecutive files.
 */
class Interleaved extends BaseSequencer {
  /** @override @param {import('vitest/node').TestSpecification[]} files */
  async sort(files) {
    const sorted = await super.sort(files);
    const others = sorted.filter(({ project }) => project.name !== 'background');
    // The model checker takes the longest.
    const background = sorted
      .filter((file) => !others.includes(file))
      .toSorted((a, b) => Number(b.moduleId.includes('/explore.')) - Number(a.moduleId.includes('/explore.')));
    const gap = others.filter(({ project }) => project.name !== 'shared').length / (background.length + 1);
    for (const [index, file] of background.entries()) others.splice(index + Math.floor(index * gap), 0, file);
    return others;
  }
}

/**
 * Returns patterns that match the files outside a folder.
 * @param {string} path
 */
const outside = (path) => path.split('/').map((name, at, all) => [...all.slice(0, at), `!(${name})`, '**'].join('/'));

const isSelected = filter.length > 0 || options.testNamePattern !== undefined;
const skippedTiers = isLong ? [] : args.includes('--all') ? ['long'] : isSelected ? [] : ['slow', 'long'];
const { exclude = [], ...others } = options;
const paths = filter.map((path) => (path.startsWith('.') ? resolve(path) : path));
process.chdir(root);
Object.assign(process.env, { NODE_ENV: 'test', VITEST: 'true' });
const vitest = await createVitest('test', {
  sequence: { sequencer: Interleaved },
  includeTaskLocation: filter.some((path) => /:\d+$/.test(path)),
  // The tests of several packages can run at the same time.
  outputFile: { json: resolve('reports', folder, 'tests.json') },
  ...others,
  globalSetup: ['./scripts/build-for-tests.mjs'],
  watch: false,
});
// Vitest does not apply its `exclude` option to projects either.
for (const { config } of vitest.projects) {
  config.exclude = [...config.exclude, ...exclude, ...skippedTiers.map((tier) => `**/*.${tier}.test.ts`)];
  if (folder !== '') config.exclude.push(...outside(folder));
  config.includeTaskLocation = vitest.config.includeTaskLocation;
}
await vitest.start(paths).catch((/** @type {unknown} */ error) => {
  process.exitCode = 1;
  // The reporter has already said that no file matches.
  if (/** @type {{ code?: string }} */ (error).code !== 'VITEST_FILES_NOT_FOUND') console.error(error);
});

const failed = vitest.state.getTestModules().filter((module) => module.state() === 'failed');
const selections = failed.map(
  ({ moduleId }) => relative(process.cwd(), moduleId) + (isExhaustive ? ' --exhaustive' : ''),
);
// An unhandled error belongs to no file, so only the whole run repeats it.
if (vitest.state.getUnhandledErrors().length > 0) selections.push(args.filter((arg) => arg !== '--long').join(' '));
if (selections.length > 0) console.log('To repeat the failures:');
for (const selection of selections) {
  console.log(`  ${seed === undefined ? '' : `RAFT_SEED=${seed} `}pnpm ${isLong ? 'test:long' : 'test'} ${selection}`);
}
await vitest.exit();
