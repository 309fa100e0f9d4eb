import type { NodeId } from '@raft/core';
import { membersOf } from '../../packages/core/src/consensus/configuration.js';
import { ownVerification } from '../../packages/core/src/consensus/extensions/safety/unverified-stores.js';
import { Rng } from '../../packages/testkit/src/simulator/shared/rng.js';
import { describeServer } from './describe.js';
import { write } from './events.js';
import { Violation } from './properties.js';
import { defaults } from './server.js';
import type { Operation, Server } from './server.js';
import { copy } from './values.js';

const MAX_TIMEOUTS = 60;
const MAX_OPERATIONS = 10_000;

/** Completes all operations in order and without faults, including those that they cause. */
export function settle(servers: readonly Server[], active: readonly Server[] = servers): void {
  const queue: [Server, Operation][] = [];
  const flush = (server: Server): void => {
    for (const operation of server.flush().started) {
      const target = typeof operation === 'string' ? server : servers.find(({ id }) => id === operation.to);
      if (target !== undefined) queue.push([target, operation]);
    }
  };
  active.forEach(flush);
  for (const [server, operation] of queue) {
    if (queue.length > MAX_OPERATIONS) throw new Error('the servers never stop sending messages');
    server.complete(operation);
    flush(server);
  }
}

/**
 * Drops the messages in flight, and then runs copies of the servers on their real timers, without faults. Every member
 * must commit a new write, and membership changes and readmissions must finish. The same must hold if any one server
 * stays down, as long as the others are a quorum.
 */
export function checkRecovery(all: readonly Server[]): void {
  // Founders wait for each other on purpose.
  const isFounded = all.every(({ lostDisks, state }) => lostDisks > 0 || state.founding === undefined);
  for (const down of [undefined, ...(isFounded ? all : [])]) {
    const running = all.filter((server) => server !== down);
    // Unverified stores count only if every voter is running.
    const isUsable = ({ lostDisks, state }: Server): boolean => lostDisks === 0 && !(down && ownVerification(state));
    if (!hasQuorum(running, isUsable)) continue;
    const servers = copy(running);
    try {
      recover(servers, down?.id);
    } catch (error) {
      const states = servers.map((server) => `\n  ${describeServer(server)}`).join('');
      throw new Violation(
        'recovery',
        `${down ? `with node ${down.id} down, ` : ''}${(error as Error).message}:${states}`,
      );
    }
  }
}

/** Whether the usable servers are a quorum of each server's configuration. */
function hasQuorum(servers: readonly Server[], isUsable: (server: Server) => boolean): boolean {
  const intact = new Set(servers.filter(isUsable).map(({ id }) => id));
  return (
    servers.some(({ raft }) => raft.configuration.voters.length > 0) &&
    servers
      .flatMap(({ raft }) => [raft.configuration.voters, raft.configuration.outgoing])
      .every((voters) => voters.length === 0 || 2 * voters.filter((id) => intact.has(id)).length > voters.length)
  );
}

function recover(servers: readonly Server[], down: NodeId | undefined): void {
  const rng = new Rng(1);
  for (const server of servers) {
    const { disk, installs, now, raft, state } = server;
    Object.assign(state, { options: { ...state.options, random: () => rng.between(0, 1) } });
    server.readmits = true;
    while (disk.unsynced.length > 0) server.complete('write');
    while (installs.length > 0) server.complete('install');
    for (const { id } of servers) {
      raft.snapshotFailed(id, now);
      if (state.quiescence.unreachable.has(id)) raft.peerUp(id, now);
    }
    if (down !== undefined) raft.peerDown(down, now);
  }
  settle(servers);
  let writtenInTerm = 0;
  for (let now = servers[0]!.now; now < MAX_TIMEOUTS * defaults.electionTimeoutMs.max;) {
    for (const server of servers) server.raft.wake((server.now = now));
    const due = servers.filter(({ raft }) => raft.deadline <= now);
    for (const { raft } of due) raft.tick(now);
    // A quiescent leader that was deposed does not know it, so the write goes to the latest one.
    const leader = servers.filter(write.isPossible!).toSorted((a, b) => b.raft.term - a.raft.term)[0];
    if (leader !== undefined && leader.raft.term > writtenInTerm) {
      writtenInTerm = leader.raft.term;
      write.run(leader);
      due.push(leader);
    }
    settle(servers, due);
    if (leader?.raft.term === writtenInTerm && hasConverged(leader, servers)) return;
    now = Math.max(now + 1, Math.min(...servers.map(({ raft }) => raft.deadline)));
  }
  throw new Error(`no write commits on every member within ${MAX_TIMEOUTS} election timeouts`);
}

function hasConverged({ raft: { configuration, lastIndex, role } }: Server, servers: readonly Server[]): boolean {
  if (role !== 'leader' || configuration.outgoing.length > 0) return false;
  const members = membersOf(configuration);
  return servers.every(
    ({ id, isSnapshotCorrupt, raft }) =>
      !members.has(id) || (raft.commitIndex === lastIndex && !raft.awaitsReadmission && !isSnapshotCorrupt),
  );
}
