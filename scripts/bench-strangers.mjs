// What strangers cost others: eight clients write to three servers, alone and then in a crowd that is idle, stops within requests, and reads no
// answers. Everything is on loopback.
//   pnpm bench:strangers [--transport tcp,grpc] [--idle 10000] [--half 10000] [--readers 500] [--values 1] [--seconds 20] [--no-times]
// Fails when a write fails or a connection is left afterwards; and, unless --no-times, when the leader changes or the 99th percentile is more
// than three times that of the same clients alone. Each process of the crowd needs as many open files as it has connections (ulimit -n).
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs, promisify } from 'node:util';
import { startServers } from './bench/servers.mjs';

const { values: flags } = parseArgs({
  options: {
    transport: { type: 'string', default: 'tcp,grpc' },
    idle: { type: 'string', default: '10000' },
    half: { type: 'string', default: '10000' },
    readers: { type: 'string', default: '500' },
    values: { type: 'string', default: '1' },
    seconds: { type: 'string', default: '20' },
    'no-times': { type: 'boolean', default: false },
  },
});
const program = join(import.meta.dirname, '../apps/client/dist/main.js');
const isTimed = !flags['no-times'];
/** With --no-times, this replaces every timeout that could expire because the machine stalls. */
const longTimeoutMs = 60_000;
const longTimeouts = (...names) => (isTimed ? [] : names.flatMap((name) => [name, String(longTimeoutMs)]));
/** How long the servers may take to close a connection after the client has closed it. */
const releaseMs = isTimed ? 10_000 : longTimeoutMs;

const results = [];
for (const transport of flags.transport.split(',')) results.push(await measure(transport));
console.log(JSON.stringify(results, undefined, 2));
const isBad = ({ errors, elections, connectionsLeft, p99Ms, p99AloneMs }) =>
  errors > 0 || connectionsLeft > 0 || (isTimed && (elections > 0 || p99Ms > 3 * p99AloneMs));
if (results.some(isBad)) process.exitCode = 1;

async function measure(transport) {
  const timeouts = longTimeouts('--handshake-timeout', '--silence-timeout', '--peer-timeout');
  const servers = await startServers({ transport, flags: timeouts });
  const crowds = [];
  try {
    const client = async (...args) => {
      const place = [
        '--peers',
        servers.peers,
        '--transport',
        transport,
        '--output',
        'json',
        ...longTimeouts('--timeout'),
      ];
      // `bench` fails when a write does, and reports all the same.
      const { stdout } = await promisify(execFile)(process.execPath, [program, ...args, ...place]).catch(
        (error) => error,
      );
      return JSON.parse(stdout);
    };
    const bench = () => client('bench', '--clients', '8', '--duration', flags.seconds, '--warm-up', '2');
    for (let at = 0; at < Number(flags.values); at++) await client('set', `long/${at}`, 'x'.repeat(100_000));
    const alone = isTimed ? await bench() : undefined;
    const [before, files] = [await servers.statuses(), servers.files()];
    const memoryBefore = sum(servers.memory());

    crowds.push(await crowd('idle', flags.idle));
    const idle = crowds[0].connected;
    const idleMemory = sum(servers.memory()) - memoryBefore;
    const writing = bench();
    // The other crowds arrive after the warm-up, so that the latencies include their arrival.
    if (isTimed) await sleep(2000);
    crowds.push(...(await Promise.all([crowd('half', flags.half), crowd('reader', flags.readers)])));
    const among = await writing;
    const memory = Math.max(...servers.memory());
    const after = await servers.statuses();

    for (const { child } of crowds) child.stdin.end();
    const releasedBy = performance.now() + releaseMs;
    while (servers.files() > files && performance.now() < releasedBy) await sleep(100);
    return {
      transport,

      p99AloneMs: alone?.p99Ms,
      p99Ms: among.p99Ms,
      writesPerSecond: [alone, among].map((run) => run?.writesPerSecond),
      errors: among.errors,
      elections: Math.max(...after.map(({ term }) => term)) - Math.max(...before.map(({ term }) => term)),
      idleConnections: idle,
      kibibytesPerIdleConnection: Math.round((1024 * idleMemory) / idle),
      crowds: Object.fromEntries(crowds.map(({ kind, connected }) => [kind, connected])),
      mebibytesOfLargestServer: Math.round(memory),
      connectionsLeft: Math.max(0, servers.files() - files),
    };
  } finally {
    for (const { child } of crowds) child.kill('SIGKILL');
    await servers.stop();
  }

  async function crowd(kind, count) {
    const args = [
      join(import.meta.dirname, 'bench/crowd.mjs'),
      kind,
      transport,
      count,
      flags.values,
      ...servers.addresses,
    ];
    const child = spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'inherit'] });
    const [line] = await once(child.stdout, 'data');
    console.error(`${transport}: ${Number(line)} connections of kind ${kind}`);
    return { kind, child, connected: Number(line) };
  }
}

function sum(values) {
  return values.reduce((all, value) => all + value, 0);
}
