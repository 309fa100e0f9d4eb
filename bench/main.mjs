// The entry point of `pnpm bench`, which builds the packages first. Each benchmark is a module in this folder that
// exports `description`, `flags` and `run`.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describeFlags, parseFlags, text, toggle, UsageError } from './harness/flags.mjs';
import { clientProgram, killAll } from './harness/processes.mjs';
import { describeMachine, formatReport } from './harness/report.mjs';

/**
 * @typedef {object} Benchmark
 * @property {string} description
 * @property {import('./harness/flags.mjs').Flags} flags
 * @property {(values: object, directory: string) => Promise<import('./harness/report.mjs').Report>} run Gets the
 *   parsed flags and a temporary directory.
 */

const benchmarks = {
  table: 'throughput and latency by number of callers, compared with another commit, TLS or etcd',
  library: 'writes and reads of the three kinds of definitions and raw bytes, compared with hashicorp/raft',
  values: 'CPU time of a command on one value, by its shape and size, compared with JSON.stringify',
  survey: 'CPU time of each feature through each interface, compared with a Map of JSON texts and SQLite',
  transfers: 'transactions on tables through connect(), compared with replicated PostgreSQL',
  tasks: 'throughput, latency and drain rate of durable tasks, compared with graphile-worker and pg-boss',
  import: 'CPU time of raft-client call --lines for 100,000 and 1,000,000 rows with a unique index',
  viewers: 'writes per second, event-loop pauses and stale results under thousands of subscriptions',
  coordination: 'lock handoffs, compared with etcd and Redis',
  web: 'requests per second of Express with sessions and a rate limit, compared with Redis',
  etcd: 'writes and reads through --etcd-listen, compared with etcd under the same load generator',
  failover: 'the wait for a write after the leader is killed, paused or stopped, compared with etcd',
  maintenance: 'restart and backup time, next to etcd',
  memory: 'peak memory and event-loop pauses with many keys, large values and churn',
  'large-state': 'pauses and memory of a large state during a snapshot, a backup, a check, a join and a restart',
  restart: 'time that a node with large tables takes to stop and to restart, at best and at worst',
  archive: 'time and memory of a change feed and a restore, with a day and a week of history',
  versions: 'rolling deploys that migrate 100,000 objects or 1,000,000 rows, and alarms',
  storage: 'append rate and recovery time of a storage backend',
  'idle-groups': 'CPU time, memory and messages of thousands of idle Raft groups',
  'active-groups': 'throughput, CPU time and messages of writes to up to 1,000 Raft groups, on both transports',
};

const commonFlags = {
  json: toggle('print JSON instead of Markdown'),
  output: text('PATH', 'also write the report to PATH.md and PATH.json'),
};

const help = `pnpm bench NAME [flags]   runs a benchmark on this machine; "pnpm bench NAME --help" lists its flags
pnpm bench [flags]        measures a running cluster; "pnpm raft-client bench --help" lists the flags

${Object.entries(benchmarks)
  .map(([name, summary]) => `  ${name.padEnd(14)}${summary}`)
  .join('\n')}`;

/** @param {string | undefined} argument */
const isHelp = (argument) => argument === '--help' || argument === '-h';

const [first, ...rest] = process.argv.slice(2).filter((argument) => argument !== '--');
if (isHelp(first)) {
  console.log(help);
} else if (first === undefined || first.startsWith('-')) {
  // The client runs in this process, so that it gets the signals and sets the exit code.
  process.argv.splice(1, 1, clientProgram, 'bench');
  await import(pathToFileURL(clientProgram).href);
} else {
  try {
    await runBenchmark(first, rest);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    console.error(`bench: ${error.message}`);
    process.exitCode = 2;
  }
}

/**
 * @param {string} name
 * @param {string[]} args
 */
async function runBenchmark(name, args) {
  if (!Object.hasOwn(benchmarks, name)) throw new UsageError(`unknown benchmark "${name}"; see pnpm bench --help`);
  /** @type {Benchmark} */
  const benchmark = await import(`./${name}.mjs`);
  const flags = { ...benchmark.flags, ...commonFlags };
  if (args.some(isHelp)) {
    console.log(`pnpm bench ${name} [flags]\n\n${benchmark.description}\n\n${describeFlags(flags)}`);
    return;
  }
  const values = parseFlags(flags, args);
  const report = await benchmark.run(values, temporaryDirectory());

  const context = { command: ['pnpm bench', name, ...args].join(' '), machine: describeMachine() };
  const { results, notes = [], failures = [] } = report;
  const markdown = `\`${context.command}\` on ${context.machine}\n\n${[formatReport(report), ...notes].join('\n\n')}\n`;
  const json = `${JSON.stringify({ ...context, results, notes, failures }, undefined, 2)}\n`;
  process.stdout.write(values.json ? json : markdown);
  if (values.output !== undefined) {
    mkdirSync(dirname(values.output), { recursive: true });
    writeFileSync(`${values.output}.md`, markdown);
    writeFileSync(`${values.output}.json`, json);
  }
  for (const failure of failures) console.error(`bench ${name} failed: ${failure}`);
  if (failures.length > 0) process.exitCode = 1;
}

/** Creates a directory that is removed when the process exits, including after an error or a signal. */
function temporaryDirectory() {
  const directory = mkdtempSync(join(tmpdir(), 'raft-bench-'));
  process.on('SIGINT', () => process.exit(130));
  process.on('SIGTERM', () => process.exit(143));
  process.on('exit', () => {
    killAll();
    rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
  });
  return directory;
}
