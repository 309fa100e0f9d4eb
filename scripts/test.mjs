// pnpm test                             runs the quick tests: *.test.ts
// pnpm test --all                       also runs *.slow.test.ts, as .ci/run does; same as pnpm test:all
// pnpm test FILE|FOLDER … [-t NAME]     runs the given tests of any tier
// pnpm test:long [FILE|FOLDER …]        runs what the gate does not, or the given tests, in every mode; skips the files
//                                       that have already passed with the same code and seed
// pnpm test:long --fresh                forgets the earlier results of the selected files
// pnpm test:long --shard 2/8            runs one part
// pnpm test:long --exhaustive           runs every file, every release and every position of the sweeps, which takes hours
// As the `test` script of a package, it selects only from that package's tests.
import { relative, resolve } from 'node:path';
import { createVitest, parseCLI } from 'vitest/node';
import { repeatsGate } from './files.mjs';
import { root } from './packages.mjs';
import { Inputs } from './test-run/inputs.mjs';
import { Journal } from './test-run/journal.mjs';
import { Sequencer } from './test-run/sequencer.mjs';

const folder = relative(root, process.cwd()).replaceAll('\\', '/');
const args = process.argv.slice(2).filter((arg) => arg !== '--');
const isExhaustive = args.includes('--exhaustive');
const isLong = isExhaustive || args.includes('--long');
const { filter, options } = parseCLI([
  'vitest',
  'run',
  ...args.filter((arg) => !/^--(all|long|exhaustive|fresh)$/.test(arg)),
]);
// The parser has printed the help or the version.
if ('help' in options || 'version' in options) process.exit(0);
if (options.watch === true) {
  console.error('pnpm test does not watch files; use pnpm exec vitest FILE');
  process.exit(2);
}

const selectsLines = filter.some((path) => /:\d+$/.test(path));
const inputs = isLong ? new Inputs() : undefined;
if (inputs !== undefined) {
  process.env['RAFT_LONG'] = isExhaustive ? 'exhaustive' : '1';
  process.env['RAFT_SEED'] ??= String(inputs.seed);
}
// Vitest does not apply this flag to projects, but it does apply the variable.
if (options.maxWorkers !== undefined) process.env['VITEST_MAX_WORKERS'] = String(options.maxWorkers);
const seed = process.env['RAFT_SEED'];
if (seed !== undefined) console.log(`RAFT_SEED=${seed}`);

const journal = inputs && openJournal(inputs);
const fresh = args.includes('--fresh');
if (fresh && journal === undefined) {
  console.error('cannot use --fresh: this run does not record its results');
  process.exit(2);
}

/**
 * Returns undefined if an option, such as -t, --bail or --retry, could make a file pass that would otherwise fail.
 * @param {Inputs} files
 */
function openJournal(files) {
  const harmless = /^(--|color|run|exclude|project|shard|maxWorkers|reporter|silent|outputFile|experimental)$/;
  const option = selectsLines ? 'FILE:LINE' : Object.keys(options).find((name) => !harmless.test(name));
  if (option !== undefined) return void console.log(`With the option ${option}, results are not recorded or reused.`);
  const variables = Object.entries(process.env)
    .filter(([name, value]) => value && /^(RAFT_(?!PORT_RANGE)|CONTRACT_MODES)/.test(name))
    .map((variable) => variable.join('='));
  return new Journal(files, [process.version, variables.toSorted()]);
}

/** Omits the passed files only after sharding, so that a file stays in its shard. */
class ResumingSequencer extends Sequencer {
  /** @override @param {import('vitest/node').TestSpecification[]} selected */
  async sort(selected) {
    const files =
      isLong && !isExhaustive && !isSelected ? selected.filter(({ moduleId }) => !repeatsGate(moduleId)) : selected;
    if (files.length < selected.length)
      console.log(`Leaving ${selected.length - files.length} files to pnpm test:all, where they run unchanged`);
    const remaining = journal?.resume(files, { fresh }) ?? files;
    // In any other run, this option would also let an empty suite pass.
    if (selected.length > 0 && remaining.length === 0) this.ctx.config.passWithNoTests = true;
    return super.sort(remaining);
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
  sequence: { sequencer: ResumingSequencer },
  includeTaskLocation: selectsLines,
  // The tests of several packages can run at the same time.
  outputFile: { json: resolve('reports', folder, 'tests.json') },
  ...others,
  ...(journal && { allowOnly: false, onUnhandledError: (error) => journal.onUnhandledError(error) }),
  globalSetup: ['./scripts/test-run/global-setup.mjs'],
  watch: false,
});
// As an option, the journal would replace the configured reporters, and --reporter would replace the journal.
if (journal !== undefined) Reflect.get(vitest, 'reporters').push(journal);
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

if (journal !== undefined) {
  if (!journal.summarize()) process.exitCode = 1;
  const { outputFile } = vitest.config;
  const report = typeof outputFile === 'string' ? outputFile : outputFile['json'];
  if (report !== undefined && !('reporter' in options)) journal.completeReport(report);
}

const failed = vitest.state.getTestModules().filter((module) => module.state() === 'failed');
// If the failure was not recorded, an earlier pass would skip the file.
const flags = (isExhaustive ? ' --exhaustive' : '') + (isLong && journal === undefined ? ' --fresh' : '');
const selections = failed.map(({ moduleId }) => relative(process.cwd(), moduleId) + flags);
// An unhandled error belongs to no file, so only the whole run repeats it.
if (vitest.state.getUnhandledErrors().length > 0) selections.push(args.filter((arg) => arg !== '--long').join(' '));
if (selections.length > 0) console.log('To repeat the failures:');
for (const selection of selections) {
  console.log(`  ${seed === undefined ? '' : `RAFT_SEED=${seed} `}pnpm ${isLong ? 'test:long' : 'test'} ${selection}`);
}
await vitest.exit();
