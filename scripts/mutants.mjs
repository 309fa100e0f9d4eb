// pnpm test:mutants [--only TEXT] … [--by quick|simulator|slow] [--seeds N] [--all] [--part K/N]
//   --seeds: of the simulator of whole clusters, default 80
// Breaks a copy of the sources in one place at a time (tests/mutants/*.json and packages/core/test/mutants/mutants.json) and shows what
// notices: a quick test of the package, the simulator of whole clusters (on files for the storage of files), the simulator of the consensus, or a
// slow test. With --all each of them is asked, else the first that notices is enough; with --by only those are that begin so.
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { mutants } from './mutants-list.mjs';

/** @import { Mutant } from './mutants-list.mjs' */

const { values } = parseArgs({
  args: process.argv.slice(2).filter((argument) => argument !== '--'),
  options: {
    only: { type: 'string', multiple: true, default: [''] },
    by: { type: 'string', default: '' },
    seeds: { type: 'string', default: '80' },
    all: { type: 'boolean', default: false },
    part: { type: 'string', default: '1/1' },
  },
});

const root = resolve(import.meta.dirname, '..');
const copy = mkdtempSync(join(tmpdir(), 'raft-mutants-'));
const timeoutMs = 240_000;
const notCopied = new Set(['.git', 'node_modules', 'reports']);

function prepare() {
  for (const part of readdirSync(root).filter((name) => !notCopied.has(name)))
    cpSync(join(root, part), join(copy, part), { recursive: true, verbatimSymlinks: true });
  // Other people's packages are those of the original; ours, links within the repository, lead into the copy.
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

/**
 * Types are not checked: a mutant may leave a name unused.
 * @param {string} folder
 */
function compile(folder) {
  const flags = ['--noCheck', '--composite', 'false', '--incremental', 'false', '--tsBuildInfoFile', 'null'];
  execFileSync('tsc', ['-p', join(copy, folder), ...flags], { stdio: 'pipe' });
  // The programs contain the packages that they use.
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
  // A mutant may keep a worker of the test runner in an endless loop, in which it does not hear that it should end.
  if (ended.error !== undefined && ended.pid > 0) process.kill(-ended.pid, 'SIGKILL');
  return ended;
}

/**
 * Each gives what noticed, or undefined.
 * @type {{ name: string, runsBuild?: boolean, ask: (mutant: Mutant) => string | undefined }[]}
 */
const allKillers = [
  { name: 'quick test', ask: (mutant) => failing(mutant, 'quick') },
  // The simulator's own disks have no files: so it is given some, and a disk that loses what was not synced.
  {
    name: 'simulator of clusters',
    runsBuild: true,
    ask: ({ file }) => (packageOf(file) === 'packages/storage-file' ? stormsOnFiles() : storms()),
  },
  {
    name: 'simulator of the consensus',
    runsBuild: true,
    ask: ({ file }) => (packageOf(file) === 'packages/core' ? storms('core', '900') : undefined),
  },
  { name: 'slow test', runsBuild: true, ask: (mutant) => failing(mutant, 'slow') },
];
const killers = allKillers.filter(({ name }) => name.startsWith(values.by));

function storms(level = 'node', seeds = values.seeds) {
  const { status, stdout } = run('node', [
    ...['packages/testkit/dist/simulator/main.js', '--level', level, '--seeds', seeds, '--brief'],
  ]);
  return status === 0 ? undefined : (/seed \d+.*/.exec(stdout)?.[0] ?? 'does not come to an end');
}

/**
 * @param {Mutant} mutant
 * @param {string} project
 */
function failing(mutant, project) {
  const failed = runTests(testsOf(mutant), project);
  if (failed === undefined) return undefined;
  toProve.set(failed.file, project);
  return `${failed.file.replace(/.*\//, '')}: ${failed.what}`;
}

/** Files with tests that failed, and have not been seen to pass without the mutant. */
const toProve = new Map();
const proven = new Set();

/** A busy machine may be too slow for a test: so each that noticed something has to pass without it. */
function proveTests() {
  for (const [file, project] of toProve) {
    const failed = proven.has(file) ? undefined : runTests([file], project);
    if (failed !== undefined) throw new Error(`a test fails without any mutant: ${file}: ${failed.what}`);
    proven.add(file);
  }
  toProve.clear();
}

function stormsOnFiles() {
  return runTests(['packages/testkit/test/simulator/own-storage.slow.test.ts', '--testNamePattern=in files'], 'slow')
    ?.what;
}

/**
 * What fails, if anything does: the file and what it says.
 * @param {string[]} paths
 * @param {string} project
 */
function runTests(paths, project) {
  // Where vitest.config.ts says.
  const report = join(copy, 'reports/tests.json');
  rmSync(report, { force: true });
  // Power cuts take long, and tell nothing of a mutant that the faults of a simulated disk do not.
  const { status } = run('vitest', [
    'run',
    '--project',
    project,
    '--passWithNoTests',
    '--bail=1',
    '--exclude=**/power.slow.test.ts',
    ...paths,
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
    throw new Error(`the text of "${mutant.name}" is not once in ${mutant.file}`);
  writeFileSync(
    path,
    original.replace(mutant.find, () => mutant.replace),
  );
  let isBuilt = false;
  const found = [];
  for (const { name, runsBuild = false, ask } of killers) {
    // Quick tests read the sources.
    if (runsBuild && !isBuilt) compile(packageOf(mutant.file));
    isBuilt ||= runsBuild;
    const notice = ask(mutant);
    if (notice !== undefined) found.push(`${name}: ${notice}`);
    if (found.length > 0 && !values.all) break;
  }
  writeFileSync(path, original);
  if (isBuilt) compile(packageOf(mutant.file));
  // Also when it has passed before.
  if (found.some((notice) => /^(?:quick|slow) test: .*(?:timed out|timeout)/i.test(notice))) proven.clear();
  proveTests();
  return found;
}

const counts = { killed: 0, bySimulators: 0, survivors: 0 };
try {
  execFileSync(process.execPath, [join(root, 'scripts/build.mjs')], { stdio: 'inherit' });
  prepare();
  const simulates = killers.some(({ name }) => name.startsWith('simulator'));
  const before = simulates ? (storms() ?? stormsOnFiles()) : undefined;
  if (before !== undefined) throw new Error(`the simulator fails without any mutant: ${before}`);
  const [part, parts] = values.part.split('/').map(Number);
  const chosen = mutants()
    .filter(({ name }) => values.only.some((text) => name.includes(text)))
    .filter((_, place) => place % parts === part - 1);
  for (const mutant of chosen) {
    const found = examine(mutant);
    if (found.length === 0) counts.survivors++;
    else counts.killed++;
    if (found.some((notice) => notice.startsWith('simulator'))) counts.bySimulators++;
    console.log(`${found.length > 0 ? 'killed  ' : 'SURVIVES'}  ${mutant.name} (${mutant.why})`);
    for (const notice of found) console.log(`          by ${notice.slice(0, 200)}`);
  }
} finally {
  rmSync(copy, { recursive: true, force: true });
}
const total = counts.killed + counts.survivors;
console.log(`${counts.killed} of ${total} mutants killed, ${counts.bySimulators} of them by a simulator`);
process.exitCode = counts.survivors === 0 && total > 0 ? 0 : 1;
