// pnpm test:mutants [--only TEXT] … [--by quick|simulator|slow] [--seeds N] [--all] [--part K/N]
// pnpm test:mutants --sample N --in PATH … [--tests PATH] … [--seed S]
//
// Mutation testing: applies one mutant at a time (from tests/mutants/*.json)
// to a copy of the sources, and reports what kills it. The killers are tried in order: the package's quick tests, the
// cluster simulator (on real files for the file backend), the Raft core simulator, the recovery simulator, and the slow
// and long tests. A slow or long test that the mutant names runs before the simulators.
//
//   --seeds  the number of seeds for the cluster and recovery simulators (default 80)
//   --all    run every killer instead of stopping at the first that detects the mutant
//   --by     run only the killers whose name starts with this text
//
// --sample instead negates N randomly drawn conditions of the sources in --in. Only the merge gate's tests can kill them:
// the tests in each --tests path in turn, or by default the tests of the package.
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { mutants } from './mutants-list.mjs';
import { sampleMutants } from './mutants-sample.mjs';

/** @import { Mutant } from './mutants-list.mjs' */

const { values } = parseArgs({
  args: process.argv.slice(2).filter((argument) => argument !== '--'),
  options: {
    only: { type: 'string', multiple: true, default: [''] },
    by: { type: 'string', default: '' },
    seeds: { type: 'string', default: '80' },
    all: { type: 'boolean', default: false },
    sample: { type: 'string' },
    in: { type: 'string', multiple: true },
    tests: { type: 'string', multiple: true },
    seed: { type: 'string' },
    part: { type: 'string', default: '1/1' },
  },
});
const isSample = values.sample !== undefined;
if (!isSample && (values.in ?? values.tests ?? values.seed) !== undefined)
  throw new Error('--in, --tests and --seed require --sample');

const root = resolve(import.meta.dirname, '..');
const copy = mkdtempSync(join(tmpdir(), 'raft-mutants-'));
const timeoutMs = 240_000;
const notCopied = new Set(['.git', 'node_modules', 'reports']);

function prepare() {
  for (const part of readdirSync(root).filter((name) => !notCopied.has(name)))
    cpSync(join(root, part), join(copy, part), { recursive: true, verbatimSymlinks: true });
  // Third-party packages are shared with the original. Workspace symlinks are relative, so they resolve to the copy.
  mkdirSync(join(copy, 'node_modules'));
  for (const name of readdirSync(join(root, 'node_modules')).filter((name) => name !== '@raft'))
    symlinkSync(join(root, 'node_modules', name), join(copy, 'node_modules', name));
  cpSync(join(root, 'node_modules/@raft'), join(copy, 'node_modules/@raft'), {
    recursive: true,
    verbatimSymlinks: true,
  });
}

/** @param {string} file */
const packageOf = (file) => /^(packages\/[^/]+|proto)\//.exec(file)?.[1] ?? '';

/** @param {Mutant} mutant */
const testsOf = ({ tests, file }) => tests ?? [`${packageOf(file)}/test`];

/** @type {(path: string) => string} */
const tierOf = (path) => (/\.(slow|long)\.test\.ts$/.test(path) ? 'slow' : 'quick');
const testFiles = execFileSync('git', ['ls-files', '-co', '--exclude-standard', '*.test.ts'], { cwd: root })
  .toString()
  .split('\n')
  .filter((file) => !isSample || !file.endsWith('.long.test.ts'));

/**
 * Compiles without type checking, because a mutant may leave a variable unused.
 * @param {string} folder
 */
function compile(folder) {
  if (folder !== '')
    execFileSync('node', [join(copy, 'scripts/bundle-library.mjs')], { cwd: join(copy, folder), stdio: 'pipe' });
  // Rebuild the binaries, because they bundle the packages that they use.
  for (const app of ['apps/server', 'apps/client'])
    execFileSync('node', ['../../scripts/bundle.mjs'], { cwd: join(copy, app), stdio: 'pipe' });
}

/**
 * @param {string} command
 * @param {string[]} args
 */
function run(command, args, cwd = copy) {
  const options = { cwd, detached: true, timeout: timeoutMs, maxBuffer: 64 * 1024 * 1024 };
  const ended = spawnSync(command, args, { ...options, encoding: 'utf8' });
  // A mutant can trap a test worker in an infinite loop where it ignores SIGTERM, so kill the whole process group.
  if (ended.error !== undefined && ended.pid > 0) process.kill(-ended.pid, 'SIGKILL');
  return ended;
}

/**
 * Each killer returns a description of the failure, or undefined if the mutant survives.
 * @type {{ name: string, runsBuild?: boolean, detect: (mutant: Mutant) => string | undefined }[]}
 */
const allKillers = [
  { name: 'quick test', detect: (mutant) => failing(mutant, 'quick') },
  // The simulator's default storage does not use files, so test the file backend on a disk that loses unsynced data.
  {
    name: 'simulator of clusters',
    runsBuild: true,
    detect: ({ file }) => (packageOf(file) === 'packages/storage-file' ? simulateOnFiles() : simulate()),
  },
  {
    name: 'simulator of the Raft core',
    runsBuild: true,
    detect: ({ file }) => (packageOf(file) === 'packages/core' ? simulate('core', '900') : undefined),
  },
  { name: 'simulator of recovery', runsBuild: true, detect: () => simulate('recovery') },
  { name: 'slow test', runsBuild: true, detect: (mutant) => failing(mutant, 'slow') },
];
/** @type {typeof allKillers} */
const gateKillers = (values.tests ?? [undefined]).flatMap((path) =>
  ['quick', 'slow'].map((tier) => ({
    name: `${tier} test`,
    runsBuild: tier === 'slow',
    detect: (mutant) => failing(path === undefined ? mutant : { ...mutant, tests: [path] }, tier),
  })),
);
const killers = (isSample ? gateKillers : allKillers).filter(({ name }) => name.startsWith(values.by));

/**
 * A mutant that names a slow test is probably killed by it, so that test goes before the simulators.
 * @param {Mutant} mutant
 */
function killersOf(mutant) {
  if (!testsOf(mutant).some((path) => tierOf(path) === 'slow')) return killers;
  return killers.toSorted((a, b) => Number(a.name.startsWith('simulator')) - Number(b.name.startsWith('simulator')));
}

function simulate(level = 'node', seeds = values.seeds) {
  const { status, stdout } = run('node', [
    ...['packages/testkit/dist/simulator/main.js', '--level', level, '--seeds', seeds, '--brief'],
  ]);
  return status === 0 ? undefined : (/seed \d+.*/.exec(stdout)?.[0] ?? 'did not finish');
}

/**
 * @param {Mutant} mutant
 * @param {string} tier
 */
function failing(mutant, tier) {
  const failed = runTests(testsOf(mutant), tier, mutant.title);
  if (failed === undefined) return undefined;
  toVerify.set(`${failed.file} ${mutant.title}`, { file: failed.file, tier, title: mutant.title });
  return `${failed.file.replace(/.*\//, '')}: ${failed.what}`;
}

/** Test files that failed with a mutant and have not yet been verified to pass without it. */
const toVerify = new Map();
const verified = new Set();

/** Tests can time out on a busy machine, so verify that each test that killed a mutant passes without it. */
function verifyTests() {
  for (const [key, { file, tier, title }] of toVerify) {
    const failed = verified.has(key) ? undefined : runTests([file], tier, title);
    if (failed !== undefined) throw new Error(`a test fails without any mutant: ${file}: ${failed.what}`);
    verified.add(key);
  }
  toVerify.clear();
}

function simulateOnFiles() {
  return runTests(['packages/testkit/test/simulator/own-storage.long.test.ts'], 'slow', 'in files')?.what;
}

/**
 * Returns the file and message of the first failed test, or undefined if all tests pass.
 * @param {string[]} paths
 * @param {string} tier
 * @param {string} [title]
 */
function runTests(paths, tier, title) {
  const files = testFiles
    .filter((file) => tierOf(file) === tier && paths.some((path) => file.includes(path)))
    // Skip the power-loss tests: they are slow, and simulated disk faults kill the same mutants.
    .filter((file) => !file.endsWith('/power.long.test.ts'));
  if (files.length === 0) return undefined;
  // This path is set in vitest.config.ts.
  const report = join(copy, 'reports/tests.json');
  rmSync(report, { force: true });
  const { status } = run('vitest', [
    'run',
    '--passWithNoTests',
    '--bail=1',
    ...(title === undefined ? [] : [`--testNamePattern=${title}`]),
    // Only the mutated file changes between runs, and transforming the others would take most of the time.
    '--experimental.fsModuleCache',
    `--experimental.fsModuleCachePath=${join(copy, 'reports/modules')}`,
    ...files,
  ]);
  return status === 0
    ? undefined
    : (failedTest(report) ?? { file: paths.join(' '), what: 'an error outside any test' });
}

/** @param {string} report */
function failedTest(report) {
  try {
    /** @type {import('vitest/reporters').JsonTestResults} */
    const { testResults } = JSON.parse(readFileSync(report, 'utf8'));
    const failed = testResults.flatMap(({ name, assertionResults }) =>
      assertionResults
        .filter(({ status }) => status === 'failed')
        .map(({ fullName, failureMessages }) => ({
          file: relative(copy, name),
          what: `${fullName}: ${failureMessages?.[0]?.split('\n', 1)[0] ?? ''}`,
        })),
    );
    return failed[0];
  } catch {
    return undefined;
  }
}

/** @param {Mutant} mutant */
function examine(mutant) {
  const path = join(copy, mutant.file);
  const original = readFileSync(path, 'utf8');
  if (original.split(mutant.find).length !== 2)
    throw new Error(`the "find" text of mutant "${mutant.name}" must occur exactly once in ${mutant.file}`);
  writeFileSync(
    path,
    original.replace(mutant.find, () => mutant.replace),
  );
  let isBuilt = false;
  const found = [];
  for (const { name, runsBuild = false, detect } of killersOf(mutant)) {
    // Quick tests run from the sources and need no build.
    if (runsBuild && !isBuilt) compile(packageOf(mutant.file));
    isBuilt ||= runsBuild;
    const failure = detect(mutant);
    if (failure !== undefined) found.push(`${name}: ${failure}`);
    if (found.length > 0 && !values.all) break;
  }
  writeFileSync(path, original);
  if (isBuilt) compile(packageOf(mutant.file));
  // After a timeout, verify the test again even if it passed earlier, because the machine may have become busy.
  if (found.some((failure) => /^(?:quick|slow) test: .*(?:timed out|timeout)/i.test(failure))) verified.clear();
  verifyTests();
  return found;
}

const counts = { killed: 0, bySimulators: 0, survivors: 0 };
try {
  execFileSync(process.execPath, [join(root, 'scripts/build.mjs')], { stdio: 'inherit' });
  prepare();
  const simulates = killers.some(({ name }) => name.startsWith('simulator'));
  const before = simulates ? (simulate() ?? simulate('recovery') ?? simulateOnFiles()) : undefined;
  if (before !== undefined) throw new Error(`the simulator fails without any mutant: ${before}`);
  const [part, parts] = values.part.split('/').map(Number);
  const { seed = String(Date.now()) } = values;
  if (isSample) console.log(`--seed ${seed}`);
  const chosen = (isSample ? sampleMutants(values.in ?? [], Number(values.sample), seed) : mutants())
    .filter(({ name }) => values.only.some((text) => name.includes(text)))
    .filter((_, index) => index % parts === part - 1);
  for (const mutant of chosen) {
    const found = examine(mutant);
    if (found.length === 0) counts.survivors++;
    else counts.killed++;
    if (found.some((failure) => failure.startsWith('simulator'))) counts.bySimulators++;
    console.log(`${found.length > 0 ? 'killed  ' : 'SURVIVES'}  ${mutant.name} (${mutant.why})`);
    for (const failure of found) console.log(`          by ${failure.slice(0, 200)}`);
  }
} finally {
  rmSync(copy, { recursive: true, force: true });
}
const total = counts.killed + counts.survivors;
console.log(`${counts.killed} of ${total} mutants killed, ${counts.bySimulators} of them by a simulator`);
process.exitCode = counts.survivors === 0 && total > 0 ? 0 : 1;
