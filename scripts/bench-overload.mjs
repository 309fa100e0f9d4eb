// What three servers do under ten times the load that they can take, from clients that do not wait for answers. Everything is on loopback.
//   pnpm bench:overload [--transport tcp,grpc] [--times 10] [--seconds 120] [--storage simplefile]
// Fails when a leader changes, when a server takes more than a gibibyte, when the excess is not rejected within half of its time, or when writes
// are not as quick as before within five seconds after the load has ended; also when less than the load that was asked for has reached the server.
import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { startServers } from './bench/servers.mjs';

const { values: flags } = parseArgs({
  options: {
    transport: { type: 'string', default: 'tcp,grpc' },
    times: { type: 'string', default: '10' },
    seconds: { type: 'string', default: '120' },
    storage: { type: 'string', default: 'simplefile' },
  },
});
const program = join(import.meta.dirname, '../apps/client/dist/main.js');
const maxMebibytes = 1024;
const recoveryMs = 5000;
/** Half of what the callers wait for. */
const rejectionMs = 2500;
/** The last requests are still on their way when the time is over, so a little more is sent. */
const margin = 1.02;
const run = promisify(execFile);

const results = [];
for (const transport of flags.transport.split(',')) results.push(await measure(transport));
console.log(JSON.stringify(results, undefined, 2));
const isBad = ({ times, elections, mebibytes, recoveredMs, outcomes, rejectedWithinMs }) =>
  times < Number(flags.times) ||
  outcomes.unanswered > 0 ||
  elections > 0 ||
  mebibytes > maxMebibytes ||
  recoveredMs > recoveryMs ||
  !(outcomes.RAFT_OVERLOADED > 0 && rejectedWithinMs <= rejectionMs);
if (results.some(isBad)) process.exitCode = 1;

async function measure(transport) {
  const directory = await mkdtemp(join(tmpdir(), 'overload-'));
  const data = flags.storage === 'inmemory' ? {} : { directory };
  const servers = await startServers({ transport, storage: flags.storage, ...data });
  try {
    const bench = async (clients, seconds) => {
      const load = ['--clients', clients, '--duration', seconds, '--warm-up', 1].map(String);
      const place = ['--peers', servers.peers, '--transport', transport, '--output', 'json'];
      const { stdout } = await run(process.execPath, [program, 'bench', ...load, ...place]).catch((error) => error);
      return JSON.parse(stdout);
    };
    const { writesPerSecond } = await bench(256, 10);
    const usual = await bench(8, 5);
    const before = await servers.statuses();
    const leader = servers.addresses[Number(before[0].leaderId) - 1];

    let mebibytes = 0;
    const watch = setInterval(() => (mebibytes = Math.max(mebibytes, ...servers.memory())), 200);
    const perSecond = Math.round(writesPerSecond * Number(flags.times) * margin);
    const load = [
      join(import.meta.dirname, 'bench/open-loop.mjs'),
      transport,
      leader,
      String(perSecond),
      flags.seconds,
    ];
    const { stdout } = await run(process.execPath, load);
    const { drainedMs, ...offered } = JSON.parse(stdout);
    const endedAt = performance.now() - drainedMs;
    clearInterval(watch);
    let again = await bench(8, 1);
    const isSlow = ({ writes, errors, p99Ms }) => writes === 0 || errors > 0 || p99Ms > 3 * usual.p99Ms;
    while (isSlow(again) && performance.now() - endedAt < 60_000) again = await bench(8, 1);
    const after = await servers.statuses();
    return {
      transport,
      sustainablePerSecond: Math.round(writesPerSecond),
      times: Math.floor((10 * offered.offeredPerSecond) / writesPerSecond) / 10,
      ...offered,
      mebibytes: Math.round(mebibytes),
      elections: Math.max(...after.map(({ term }) => term)) - Math.max(...before.map(({ term }) => term)),
      p99BeforeMs: usual.p99Ms,
      p99AfterMs: again.p99Ms,
      // The last second was spent on writes that were quick again, and one on their warm-up.
      recoveredMs: Math.max(0, Math.round(performance.now() - endedAt - 2000)),
    };
  } finally {
    await servers.stop();
    await rm(directory, { recursive: true, force: true });
  }
}
