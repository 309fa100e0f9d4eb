import type { Message } from '@raft/core';
import type { Change } from '@raft/core/consensus';
import type { BoundName } from './bounds.js';
import type { Scenario } from './scenarios.js';
import type { Operation, Server } from './server.js';

// Entries are written as index:term. Each ' after a node's ID stands for a lost disk.

export const describeChange = (change: Change): string =>
  Object.entries(change)
    .map(([name, ids]) => `${name} ${String(ids)}`)
    .join(', ');

export function describeBounds({ bounds, only = {} }: Scenario): string {
  const where = (name: BoundName): string => (only[name] ? ` (node ${only[name].join(', ')})` : '');
  return (Object.keys(bounds) as BoundName[]).map((name) => `${name}=${bounds[name]}${where(name)}`).join(' ');
}

export function describeServer({ disk, raft }: Server): string {
  const { voters, outgoing } = raft.configuration;
  const log = `last entry ${raft.lastIndex}:${raft.termAt(raft.lastIndex)}, commit ${raft.commitIndex}`;
  const members = `voters ${outgoing.length > 0 ? `${outgoing.join('')} -> ` : ''}${voters.join('') || 'unknown'}`;
  return `${disk.storeId}: ${raft.role} in term ${raft.term}, ${log}, ${members}`;
}

export function describeOperation(operation: Operation): string {
  if (operation === 'write') return 'completes a disk write';
  if (operation === 'install') return 'installs a snapshot';
  const from = ('storeId' in operation ? operation.storeId : undefined) ?? operation.from;
  const details = [`term ${operation.term}`, ...detailsOf(operation).filter(Boolean)];
  return `receives ${operation.type} from ${from} (${details.join(', ')})`;
}

function detailsOf(message: Message): (string | false | undefined)[] {
  switch (message.type) {
    case 'requestVote':
      return [message.preVote && 'pre-vote', `last entry ${message.lastLogIndex}:${message.lastLogTerm}`];
    case 'requestVoteResponse':
      return [message.preVote && 'pre-vote', message.granted ? 'granted' : 'rejected'];
    case 'appendEntries': {
      const entries = message.entries.map(({ index, term }) => `${index}:${term}`).join(' ');
      const log = `[${entries}] after ${message.prevLogIndex}:${message.prevLogTerm}`;
      return [`round ${message.round}`, log, `commit ${message.leaderCommit}`, message.quiesce && 'quiesce'];
    }
    case 'appendEntriesResponse': {
      const { matchIndex, rejection, round } = message;
      return [`round ${round}`, `match ${matchIndex}`, rejection && `lacks ${rejection.prevLogIndex}`];
    }
    case 'installSnapshot':
      return [`up to ${message.snapshot.index}:${message.snapshot.term}`];
    case 'installSnapshotResponse':
      return [`${message.outcome} ${message.index}`];
    case 'readIndexResponse':
      return [message.index === undefined ? 'failed' : `index ${message.index}`];
    default:
      return [];
  }
}
