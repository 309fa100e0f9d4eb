import { parseArgs } from 'node:util';
import { isMainThread, Worker } from 'node:worker_threads';
import { runBatch } from '../../packages/testkit/src/simulator/batch/batch.js';
import { serveTasks } from '../../packages/testkit/src/simulator/batch/tasks.js';
import { MAX_SEED } from '../../packages/testkit/src/simulator/shared/options.js';
import { integerFlag } from './flags.js';
import { levels } from './levels.js';

const usage = `pnpm simulate [--level node|kv|core|membership|recovery|directory|scratch|memory|node-tables|rows|node-versions|membership-versions|
                       node-careless|membership-careless|downtime|operator|retries|tasks]
              [--seeds N] [--from SEED] [--nodes N] [--workers N] [--faults 0,1,…|none] [--demand-coverage] [--hashes]
              [--log] [--brief] [--seed-timeout MS] [--checkpoints]
Runs one cluster per seed under simulated faults, and stops at the first failure. The clusters consist of whole nodes,
or with --level core of bare Raft cores. With --level membership, applications run on a platform; directory,
scratch and memory also select their storage. With --level recovery, they must serve a steady load again soon after
each fault. Without --level, the seeds run at the levels node, kv and recovery; --faults, --hashes and --log
select only the node level. So does --checkpoints, which gives the state machines of node or kv on-disk state and sync().
kv adds leases, locks, transactions, watches, leader jobs, and repairs of planted differences to the node level.
The two -versions levels deploy and roll back the releases of a definition with versions and alarms, and
node-tables deploys the releases of a definition with tables that logs commands.
rows logs rows on members whose code differs, and switches to and from replicate: 'commands'.
The two -careless levels generate handwritten state machines that await in random places and share their buffers.
downtime stops whole clusters and steps their wall clocks, while keys and leases expire.
retries checks that propose and proposeMany apply each command once, through the session of the node.
tasks runs the queue and the workers of @raft/tasks through crashes, deploys and a restore.
operator follows the manual's membership procedures, with ordinary slips, on the real connection layer.`;

function parse() {
  return parseArgs({
    // pnpm also passes the "--" that separates its own flags.
    args: process.argv.slice(2).filter((argument) => argument !== '--'),
    options: {
      level: { type: 'string' },
      seeds: { type: 'string', default: '1000' },
      from: { type: 'string', default: '1' },
      nodes: { type: 'string' },
      workers: { type: 'string' },
      faults: { type: 'string' },
      'demand-coverage': { type: 'boolean', default: false },
      checkpoints: { type: 'boolean', default: false },
      hashes: { type: 'boolean', default: false },
      log: { type: 'boolean', default: false },
      brief: { type: 'boolean', default: false },
      'seed-timeout': { type: 'string', default: '300000' },
      help: { type: 'boolean', default: false },
    },
  }).values;
}

async function main(): Promise<number> {
  try {
    const values = parse();
    if (values.help) {
      console.log(usage);
      return 0;
    }
    const { nodes, workers, faults } = values;
    const batch = {
      level: values.level ?? 'node',
      seeds: integerFlag('seeds', values.seeds, 1, MAX_SEED + 1),
      from: integerFlag('from', values.from, 0, MAX_SEED),
      nodes: nodes === undefined ? undefined : integerFlag('nodes', nodes, 1, 9),
      workers: workers === undefined ? undefined : integerFlag('workers', workers, 1, 64),
      onlyFaults:
        faults === undefined
          ? undefined
          : faults === 'none'
            ? []
            : faults.split(',').map((number) => integerFlag('faults', number, 0, MAX_SEED)),
      demandCoverage: values['demand-coverage'],
      checkpoints: values.checkpoints,
      hashes: values.hashes,
      printLog: values.log,
      brief: values.brief,
      seedTimeoutMs: integerFlag('seed-timeout', values['seed-timeout'], 1, MAX_SEED),
      command: 'pnpm simulate',
    };
    const isAboutOneLevel =
      values.level !== undefined || faults !== undefined || values.hashes || values.log || values.checkpoints;
    const engine = { levels, startWorker: () => new Worker(new URL(import.meta.url)) };
    for (const level of isAboutOneLevel ? [batch.level] : ['node', 'kv', 'recovery']) {
      const code = await runBatch({ ...batch, level }, engine, console.log);
      if (code !== 0) return code;
    }
    return 0;
  } catch (error) {
    console.error(`${error instanceof Error ? error.message : String(error)}\n${usage}`);
    return 2;
  }
}

if (isMainThread) process.exitCode = await main();
else serveTasks(levels);
