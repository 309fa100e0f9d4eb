// Runs an extended version of a test in tests/process/failures and prints its measurements. Each test fails if an acknowledged
// write is lost.
import { spawnSync } from 'node:child_process';
import { parseArgs } from 'node:util';

const load = { transport: 'tcp', storage: 'simplefile', 'value-bytes': '256', callers: '64' };

/** @type {Record<string, { summary: string, defaults: Record<string, string>, start: () => number }>} */
const soaks = {
  failover: {
    summary: 'kills and restarts the leader of three servers under load',
    defaults: { ...load, writes: '50000', kills: '5' },
    start: () =>
      runTest('failover', 'RAFT_SOAK', { ...loadOptions(), writes: number('writes'), kills: number('kills') }),
  },
  members: {
    summary: 'replaces all servers in steps, killing the leader in each; --writes is per step',
    defaults: { ...load, callers: '32', writes: '2000', 'election-timeout': '1000' },
    start: () => runSoakTest({ writesPerStep: number('writes'), electionTimeoutMs: number('election-timeout') }),
  },
  wiped: {
    summary: 'wipes a node after --writes, and restores it from a snapshot under load',
    defaults: { ...load, callers: '16', writes: '5000', bytes: '1GiB', pause: '5' },
    start: () => runSoakTest({ bytes: number('bytes'), pauseMs: number('pause'), writesBefore: number('writes') }),
  },
  memory: {
    summary: 'tracks memory and disk usage with snapshots enabled, and times a restart',
    defaults: { ...load, writes: '1000000', keys: '10000', 'snapshot-threshold': '100000' },
    start: () =>
      runSoakTest({
        writes: number('writes'),
        keys: number('keys'),
        flags: ['--snapshot-threshold', String(number('snapshot-threshold'))],
      }),
  },
  disk: {
    summary: 'writes over 100 times the size of the log, and tracks disk usage; --log-bytes is for all groups together',
    defaults: {
      storage: 'level',
      processes: '3',
      groups: '1',
      bytes: '13GiB',
      'log-bytes': '128MiB',
      'value-bytes': '32KiB',
      callers: '32',
    },
    start: () =>
      runSoakTest({
        processes: positive('processes'),
        groups: positive('groups'),
        bytes: number('bytes'),
        logBytes: positive('log-bytes'),
      }),
  },
  sessions: {
    summary: 'checks that increments apply exactly once while the leader is killed repeatedly',
    defaults: { increments: '20000', sessions: '32', kills: '10' },
    start: () =>
      runTest('exactly-once', 'RAFT_SOAK_SESSIONS', {
        increments: number('increments'),
        sessions: positive('sessions'),
        kills: number('kills'),
      }),
  },
};

const args = process.argv.slice(2).filter((argument) => argument !== '--');
if (args.includes('--help')) {
  console.log('pnpm soak [NAME] [flags]   NAME defaults to failover; the flags are shown with their defaults\n');
  for (const [name, { summary, defaults }] of Object.entries(soaks)) {
    const flags = Object.entries(defaults).map(([flag, value]) => `--${flag} ${value}`);
    console.log(`  ${name.padEnd(10)}${summary}\n${' '.repeat(12)}${flags.join(' ')}`);
  }
  process.exit(0);
}
const [name, ...flags] = args.length === 0 || args[0].startsWith('-') ? ['failover', ...args] : args;
if (!Object.hasOwn(soaks, name)) fail(`unknown soak test "${name}"; see pnpm soak --help`);
const { defaults, start } = soaks[name];
const values = { ...defaults, ...readFlags() };
process.exitCode = start();

function readFlags() {
  /** @type {Record<string, { type: 'string' }>} */
  const options = Object.fromEntries(Object.keys(defaults).map((flag) => [flag, { type: 'string' }]));
  try {
    return parseArgs({ args: flags, options }).values;
  } catch (error) {
    return fail(`${/** @type {Error} */ (error).message}; see pnpm soak --help`);
  }
}

/** @param {string} flag */
function number(flag) {
  const match = /^(\d+)(|KiB|MiB|GiB)$/.exec(values[flag] ?? '');
  if (match === null) fail(`--${flag} must be an integer, such as ${defaults[flag]}`);
  return Number(match[1]) * 1024 ** ['', 'KiB', 'MiB', 'GiB'].indexOf(match[2]);
}

/** @param {string} flag */
function positive(flag) {
  return number(flag) || fail(`--${flag} must be at least 1`);
}

function loadOptions() {
  const { transport = 'tcp', storage = '' } = values;
  if (!['tcp', 'grpc'].includes(transport)) fail('--transport must be tcp or grpc');
  if (!['simplefile', 'level'].includes(storage)) fail('--storage must be simplefile or level');
  return { transport, storage, callers: number('callers'), valueBytes: number('value-bytes') };
}

/** @param {object} options */
function runSoakTest(options) {
  return runTest('soak', 'RAFT_SOAK_RUN', { [name]: { ...loadOptions(), ...options } });
}

/**
 * Runs a test file that reads its options from an environment variable, and returns the exit code.
 * @param {string} test
 * @param {string} variable
 * @param {object} options
 */
function runTest(test, variable, options) {
  const command = ['run', '--reporter=default', `tests/process/failures/${test}.long.test.ts`];
  const env = { ...process.env, [variable]: JSON.stringify(options) };
  return spawnSync('vitest', command, { stdio: 'inherit', env }).status ?? 1;
}

/**
 * @param {string} message
 * @returns {never}
 */
function fail(message) {
  console.error(`soak: ${message}`);
  process.exit(2);
}
