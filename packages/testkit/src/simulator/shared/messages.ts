import { decodeConfiguration, encodeConfiguration } from '@raft/core/consensus';
import type { LogIndex, Message, NodeId, NodeStatus, SnapshotMeta, Term } from '@raft/core';
import type { Content } from './content.js';
import { isSame } from './ledger.js';
import type { Ledger } from './ledger.js';
import { must } from './violation.js';

/** The sender of a message, and the durable content of its disk. */
interface Sender {
  readonly id: NodeId;
  readonly durable: Content;
  readonly storeId: string;
}

/** Checks that all state a message depends on is durable before the message is sent. */
export function checkMessage(
  ledger: Ledger,
  sender: Sender,
  status: Pick<NodeStatus, 'term' | 'commitIndex'>,
  message: Message,
): void {
  const { id, durable } = sender;
  must(message.from === id && message.to !== id, () => `${id} sends a message from ${message.from} to ${message.to}`);
  switch (message.type) {
    case 'requestVote':
      if (!message.preVote) checkVote(ledger, message.term, id, sender);
      break;
    case 'requestVoteResponse':
      if (message.granted && !message.preVote) checkVote(ledger, message.term, message.to, sender);
      break;
    case 'appendEntries':
      must(
        ledger.isLeader(message.term, id) && message.term === status.term,
        () => `${id} sends entries in term ${message.term} but is not the leader`,
      );
      // If the leader is deposed in this step and its disk is full, only this message reveals that it had the entry.
      if (message.entries.at(-1)?.term === message.term)
        ledger.leaderGrew(message.term, message.prevLogIndex + message.entries.length);
      for (const entry of message.entries)
        ledger.recordEntry(id, entry, entry.index === message.prevLogIndex + 1 ? message.prevLogTerm : undefined);
      break;
    case 'appendEntriesResponse':
      checkMatch(ledger, id, durable, message.term, message.matchIndex);
      break;
    case 'installSnapshot':
      must(
        ledger.isLeader(message.term, id) && message.term === status.term,
        () => `${id} sends a snapshot in term ${message.term} but is not the leader`,
      );
      checkSnapshot(ledger, id, message.snapshot);
      break;
    case 'installSnapshotResponse':
      must(
        message.outcome !== 'installed' ||
          message.index <= (durable.snapshot?.meta.index ?? 0) ||
          message.index <= status.commitIndex,
        () => `${id} reports snapshot ${message.index} as installed, but it is not on its disk`,
        'durability',
      );
      break;
    default:
  }
  checkTerm(id, message, durable.hardState.term);
}

/** A snapshot must end at a committed entry and contain the configuration that is active there. */
export function checkSnapshot(
  ledger: Ledger,
  id: NodeId,
  { index, term, configuration, configurationIndex }: SnapshotMeta,
): void {
  const committed = ledger.committed(index)?.entry.term;
  must(
    committed === term,
    () => `${id} has a snapshot that ends at ${index}:${term}, but ${index}:${committed} is committed`,
  );
  const there = ledger.configurationAt(index);
  must(
    configurationIndex === (there?.index ?? 0) &&
      (there === undefined || isSame(encodeConfiguration(configuration), withoutEntryFields(there.data))),
    () =>
      `${id} has snapshot ${index} with the configuration from index ${configurationIndex}, not ${there?.index ?? 0}`,
  );
}

/** The entry that switches a definition's version has a field that is not part of the configuration. */
const withoutEntryFields = (data: Uint8Array): Uint8Array => encodeConfiguration(decodeConfiguration(data));

function checkTerm(id: NodeId, message: Message, durableTerm: Term): void {
  // A pre-vote is requested and granted for a term that has not begun.
  if (message.type === 'requestVote' && message.preVote) return;
  if (message.type === 'requestVoteResponse' && message.preVote && message.granted) return;
  // Nodes exchange administrative calls directly, without waiting for their disks. These promise nothing about a vote
  // or the log.
  if ('admin' in message && message.admin !== undefined) return;
  must(
    message.term <= durableTerm,
    () => `${id} sends term ${message.term} (${message.type}), but its disk has ${durableTerm}`,
    'durability',
  );
}

function checkVote(ledger: Ledger, term: Term, candidate: NodeId, { durable, id: voter, storeId }: Sender): void {
  const { term: durableTerm, votedFor: durableVote } = durable.hardState;
  must(
    durableTerm > term || (durableTerm === term && durableVote === candidate),
    () => `${voter} sends its vote for ${candidate} in term ${term}, but its disk has ${durableVote}`,
    'oneVotePerTerm',
  );
  ledger.vote(term, voter, storeId, candidate);
}

function checkMatch(ledger: Ledger, id: NodeId, durable: Content, term: Term, matchIndex: LogIndex): void {
  if (matchIndex <= durable.base.index || matchIndex <= (durable.snapshot?.meta.index ?? 0)) return;
  const leaderTerm = ledger.leaderTermAt(term, matchIndex);
  must(
    leaderTerm === undefined || durable.termAt(matchIndex) === leaderTerm,
    () =>
      `${id} claims to match the leader of term ${term} up to ${matchIndex}:${leaderTerm}, ` +
      `but its disk has term ${durable.termAt(matchIndex)} there`,
    'logMatching',
  );
}
