import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { count, oneOf, positive } from './harness/flags.mjs';
import { freeAddresses, kill, startWorker, waitFor } from './harness/processes.mjs';
import { failuresOf, sum } from './harness/report.mjs';

/** @import { Commands, MemberOptions } from './workers/group-member.mjs' */
/** @typedef {import('../scripts/child.mjs').Child<Commands> & { id: string }} Member */
/** @typedef {Map<number, { id: string, term: number }>} Leaders */

export const description = `Runs many Raft groups in three processes, each with one transport and one database. Measures them once they
are quiescent: after startup, after one process is killed, and after it restarts. Fails if a quiescent group sends a
message, or if a leader that was not killed loses its leadership.`;

export const flags = {
  groups: count(10_000, 'Raft groups'),
  storage: oneOf(['inmemory', 'level'], 'storage backend'),
  heartbeat: count(100, 'heartbeat interval in milliseconds; the election timeout is 5 to 10 times as long'),
  seconds: positive(15, 'duration of each measurement'),
};

/**
 * @param {import('./harness/flags.mjs').Values<typeof flags>} values
 * @param {string} directory
 */
export async function run({ groups, storage, heartbeat, seconds }, directory) {
  const bootstrap = Object.fromEntries((await freeAddresses(3)).map((address, index) => [index + 1, address]));
  /** @type {Member[]} */
  const members = [];
  /** @param {string} id */
  const add = async (id) => {
    const member = await startMember({ id, bootstrap, directory: join(directory, id), groups, storage, heartbeat });
    members[Number(id) - 1] = { id, ...member };
    return member.call('start');
  };
  const phases = {
    start: () => Promise.all(['1', '2', '3'].map(add)),
    kill: () => kill(members.splice(2).map(({ child }) => child)),
    restart: () => add('3'),
  };

  const results = [];
  /** @type {Leaders} */
  let previous = new Map();
  for (const [phase, begin] of Object.entries(phases)) {
    console.error(`phase: ${phase}`);
    const startedAt = performance.now();
    await begin();
    // Twice the longest election timeout without a message means that no timer is running.
    const { leaders, quietSince } = await untilQuiescent(members, groups, 20 * heartbeat);
    const deposed = [...previous].filter(
      ([group, { id, term }]) => members.some((alive) => alive.id === id) && leaders.get(group)?.term !== term,
    );
    previous = leaders;
    const idle = await measureIdle(members, seconds);
    const writeMs = Math.max(...(await Promise.all(members.map(({ call }) => call('write')))));
    // The writes woke their groups. Wait for them, so that the next phase starts from a quiescent state.
    await untilQuiescent(members, groups, 5 * heartbeat);
    results.push({
      phase,
      processes: members.length,
      leaders: leaders.size,
      deposed: deposed.length,
      quiescentAfterMs: quietSince - startedAt,
      ...idle,
      writeMs,
    });
  }
  await kill(members.map(({ child }) => child));
  const failures = failuresOf({
    'a quiescent group sent a message': results.some(({ idleMessages }) => idleMessages > 0),
    'a leader that was not killed lost its leadership': results.some(({ deposed }) => deposed > 0),
  });
  return { results, failures };
}

/**
 * Waits until every group has a leader and no message has been sent for `quietMs`.
 * @param {Member[]} members
 * @param {number} groups
 * @param {number} quietMs
 */
function untilQuiescent(members, groups, quietMs) {
  let sentBefore = -1;
  let quietSince = 0;
  const probe = async () => {
    const sent = sum((await usageOf(members)).map((usage) => usage.sent));
    if (sent !== sentBefore) quietSince = performance.now();
    sentBefore = sent;
    if (performance.now() - quietSince < quietMs) return undefined;
    /** @type {Leaders} */
    const leaders = new Map();
    for (const { id, call } of members) {
      for (const { group, term } of await call('leaders'))
        if (term > (leaders.get(group)?.term ?? 0)) leaders.set(group, { id, term });
    }
    return leaders.size === groups && { leaders, quietSince };
  };
  return waitFor('all groups to become quiescent', probe, 120_000);
}

/**
 * Returns the total number of messages, and the highest CPU and memory usage of any process.
 * @param {Member[]} members
 * @param {number} seconds
 */
async function measureIdle(members, seconds) {
  const before = await usageOf(members);
  await sleep(1000 * seconds);
  const after = await usageOf(members);
  return {
    idleMessages: sum(after.map(({ sent }, index) => sent - before[index].sent)),
    cpuPercent: Math.max(...after.map(({ cpuUs }, index) => (100 * (cpuUs - before[index].cpuUs)) / (seconds * 1e6))),
    memoryMiB: Math.max(...after.map(({ rss }) => rss / 2 ** 20)),
  };
}

/** @param {Member[]} members */
const usageOf = (members) => Promise.all(members.map(({ call }) => call('usage')));

/** @type {(options: MemberOptions) => ReturnType<typeof startWorker<Commands>>} */
const startMember = (options) => startWorker('group-member', options);
