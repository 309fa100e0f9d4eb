import { startCluster } from './harness/cluster.mjs';
import { positive, storageFlag, transportFlag } from './harness/flags.mjs';
import { residentMiB, runNode, workerProgram } from './harness/processes.mjs';
import { failuresOf } from './harness/report.mjs';

export const description = `Measures the throughput of three servers, then sends a multiple of it from clients that do not wait for
responses. Fails unless the servers reject the excess promptly, keep their leader, stay below 1 GiB of memory each, and
return to their normal latency within five seconds afterward. Requires Linux.`;

export const flags = {
  transport: transportFlag,
  storage: storageFlag,
  times: positive(10, 'offered load, as a multiple of the throughput of 256 callers'),
  seconds: positive(120, 'duration of the overload'),
};

const maxServerMiB = 1024;
const maxRecoveryMs = 5000;
/** Half of the timeout of the requests. */
const maxRejectionMs = 2500;
/** The last requests are still in transit when the time is up, so send slightly more than required. */
const margin = 1.02;

/**
 * @param {import('./harness/flags.mjs').Values<typeof flags>} values
 * @param {string} directory
 */
export async function run({ transport, storage, times, seconds }, directory) {
  const cluster = await startCluster({ directory, transport, storage });
  const capacity = await cluster.load({ callers: 256, seconds: Math.min(10, seconds), warmUp: 1 });
  const normal = await cluster.load({ callers: 8, seconds: Math.min(5, seconds), warmUp: 1 });
  const termBefore = await cluster.term();

  let serverMiB = 0;
  const sampler = setInterval(() => (serverMiB = Math.max(serverMiB, ...cluster.processes.map(residentMiB))), 200);
  const perSecond = Math.round(capacity.perSecond * times * margin);
  const output = await runNode([workerProgram('open-loop'), transport, await cluster.leader(), perSecond, seconds]);
  clearInterval(sampler);
  /** @type {{ offeredPerSecond: number, outcomes: Record<string, number>, rejectionP99Ms: number, drainMs: number }} */
  const { offeredPerSecond, outcomes, rejectionP99Ms, drainMs } = JSON.parse(output);
  const endedAt = performance.now() - drainMs;

  const probe = { callers: 8, seconds: 1, warmUp: 1 };
  let after;
  let isSlow;
  do {
    after = await cluster.load(probe);
    isSlow = after.perSecond === 0 || after.errors > 0 || after.p99Ms > 3 * normal.p99Ms;
  } while (isSlow && performance.now() - endedAt < 60_000);
  // The last probe found the normal latency, so its duration is not part of the recovery.
  const recoveryMs = Math.max(0, performance.now() - endedAt - 1000 * (probe.seconds + probe.warmUp));
  const elections = (await cluster.term()) - termBefore;
  await cluster.stop();

  const result = {
    sustainablePerSecond: capacity.perSecond,
    offeredPerSecond,
    ...outcomes,
    rejectionP99Ms,
    serverMiB,
    elections,
    p99BeforeMs: normal.p99Ms,
    p99AfterMs: after.p99Ms,
    recoveryMs,
  };
  const failures = failuresOf({
    'less than the requested load reached the leader': offeredPerSecond < times * capacity.perSecond,
    'some requests got no response': outcomes.unanswered > 0,
    'no request was rejected with RAFT_OVERLOADED': outcomes.RAFT_OVERLOADED === undefined,
    [`rejections took more than ${maxRejectionMs} ms`]: rejectionP99Ms > maxRejectionMs,
    [`a server used more than ${maxServerMiB} MiB`]: serverMiB > maxServerMiB,
    [`recovery took more than ${maxRecoveryMs} ms`]: recoveryMs > maxRecoveryMs,
    'the leader changed': elections > 0,
  });
  return { results: [result], failures };
}
