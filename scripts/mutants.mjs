// pnpm test:mutants [--only TEXT] … [--random N [--seed S]] [--part K/N]
// pnpm test:mutants --sample N --in PATH … [--tests PATH] … [--seed S]
//
// Mutation testing: plants one bug of tests/mutants/*.json at a time in a copy of the sources, and reports the test that
// kills it. Only the merge gate's tests count, with the gate's seed and sizes. --random draws N of the bugs.
//
// --sample instead negates N randomly drawn conditions of the sources in --in. It runs the tests in --tests, or by
// default the tests of the package.
import { execFileSync, spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { parseArgs } from 'node:util';
import { build } from './build.mjs';
import { gateTestsOf, mutants, packageOf, problemsOf } from './mutants-list.mjs';
import { draw, sampleMutants } from './mutants-sample.mjs';
import { root } from './packages.mjs';
import { needsBuild } from './test-run/needs-build.mjs';

/** @import { Mutant } from './mutants-list.mjs' */

const { values } = parseArgs({
  args: process.argv.slice(2).filter((argument) => argument !== '--'),
  options: {
    only: { type: 'string', multiple: true, default: [''] },
    random: { type: 'string' },
    sample: { type: 'string' },
    in: { type: 'string', multiple: true },
    tests: { type: 'string', multiple: true },
    seed: { type: 'string' },
    part: { type: 'string', default: '1/1' },
  },
});
const isSample = values.sample !== undefined;
const isRandom = values.random !== undefined;
if (isSample && isRandom) throw new Error('cannot use both --sample and --random');
if (!isSample && (values.in ?? values.tests) !== undefined) throw new Error('--in and --tests require --sample');
if (!isSample && !isRandom && values.seed !== undefined) throw new Error('--seed requires --sample or --random');

const { seed = String(Date.now()), tests } = values;
if (isSample || isRandom) console.log(`--seed ${seed}`);
const all = isSample
  ? sampleMutants(values.in ?? [], Number(values.sample), seed).map((mutant) => ({
      ...mutant,
      ...(tests && { tests }),
    }))
  : mutants();
const problems = all.flatMap(problemsOf);
if (problems.length > 0) {
  console.error(problems.join('\n'));
  process.exit(1);
}
const named = all.filter(({ name }) => values.only.some((text) => name.includes(text)));
const [part, parts] = values.part.split('/').map(Number);
const drawn = isRandom ? draw(named, Number(values.random), seed) : named;
const chosen = drawn.filter((_, index) => index % parts === part - 1);
if (!build({ quiet: true })) process.exit(1);

const copy = mkdtempSync(join(tmpdir(), 'raft-mutants-'));
const timeoutMs = 240_000;
const notCopied = new Set(['.git', '.turbo', 'node_modules', 'reports']);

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

/**
 * Rebuilds the mutant's package, and the binaries, which bundle the packages that they use.
 * @param {Mutant} mutant
 */
function compile({ file }) {
  const args = ['scripts/compile.mjs', '--no-declarations', packageOf(file), 'apps/server', 'apps/client'];
  execFileSync(process.execPath, args, { cwd: copy, stdio: 'pipe' });
}

/**
 * Returns the first failure and the files that it may come from, or undefined if all tests pass.
 * @param {string[]} files
 * @param {string} [title]
 */
function runTests(files, title) {
  if (files.length === 0) return undefined;
  // This path is set in vitest.config.ts.
  const report = join(copy, 'reports/tests.json');
  rmSync(report, { force: true });
  const args = [
    'run',
    '--bail=1',
    ...(title === undefined ? [] : [`--testNamePattern=${title}`]),
    // Only the mutated file changes between runs, and transforming the others would take most of the time.
    `--fsModuleCachePath=${join(copy, 'reports/modules')}`,
    ...files,
  ];
  const env = { ...process.env, RAFT_LONG: undefined, RAFT_SEED: undefined, CONTRACT_MODES: undefined };
  const options = { cwd: copy, env, detached: true, timeout: timeoutMs };
  const { status, error, pid } = spawnSync('vitest', args, { ...options, stdio: 'ignore' });
  // A mutant can trap a test worker in an infinite loop where it ignores SIGTERM, so kill the whole process group.
  if (error !== undefined && pid > 0) process.kill(-pid, 'SIGKILL');
  if (status === 0) return undefined;
  return failedTest(report) ?? { files, what: error?.message ?? 'an error outside any test' };
}

/** @param {string} report */
function failedTest(report) {
  if (!existsSync(report)) return undefined;
  /** @type {import('vitest/node').JsonTestResults} */
  const { testResults } = JSON.parse(readFileSync(report, 'utf8'));
  return testResults
    .flatMap(({ name, assertionResults }) =>
      assertionResults
        .filter(({ status }) => status === 'failed')
        .map(({ fullName, failureMessages }) => ({
          files: [relative(copy, name)],
          what: `${relative(copy, name)}: ${fullName}: ${failureMessages?.[0]?.split('\n', 1)[0] ?? ''}`,
        })),
    )
    .at(0);
}

const verified = new Set();

/**
 * Throws unless the tests that killed a mutant pass without it.
 * @param {{ files: string[], what: string }} failure
 * @param {string} [title]
 */
function verify({ files, what }, title) {
  const key = JSON.stringify([files, title]);
  // After a timeout, verify the tests again even if they passed earlier, because the machine may have become busy.
  if (verified.has(key) && !/timed? ?out/i.test(what)) return;
  const failure = runTests(files, title);
  if (failure !== undefined) throw new Error(`a test fails without any mutant: ${failure.what}`);
  verified.add(key);
}

/**
 * Describes the failure that kills the mutant, or returns undefined if it survives.
 * @param {Mutant} mutant
 */
function examine(mutant) {
  const path = join(copy, mutant.file);
  const original = readFileSync(path, 'utf8');
  writeFileSync(
    path,
    original.replace(mutant.find, () => mutant.replace),
  );
  const files = gateTestsOf(mutant);
  const slow = files.filter((file) => file.endsWith('.slow.test.ts'));
  const quick = files.filter((file) => !slow.includes(file));
  // Quick tests run from the sources and need no build.
  let failure = runTests(quick, mutant.title);
  const compiles = failure === undefined && needsBuild(slow);
  if (compiles) compile(mutant);
  failure ??= runTests(slow, mutant.title);
  writeFileSync(path, original);
  if (compiles) compile(mutant);
  if (failure !== undefined) verify(failure, mutant.title);
  return failure?.what;
}

let killed = 0;
try {
  prepare();
  for (const mutant of chosen) {
    const failure = examine(mutant);
    console.log(`${failure === undefined ? 'SURVIVES' : 'killed  '}  ${mutant.name} (${mutant.why})`);
    if (failure === undefined) continue;
    killed++;
    console.log(`          by ${failure.slice(0, 250)}`);
  }
} finally {
  rmSync(copy, { recursive: true, force: true });
}
console.log(`${killed} of ${chosen.length} mutants killed by the tests of the merge gate`);
process.exitCode = killed === chosen.length && killed > 0 ? 0 : 1;
