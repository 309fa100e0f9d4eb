import type { Message, RequestVote, RequestVoteResponse } from '../../../messages.js';
import { restoreRemedy } from '../../../util/remedies.js';
import { describeSuggestion } from '../../../util/suggestion.js';
import type { Suggestion } from '../../../util/suggestion.js';
import { EntryType } from '../../../types.js';
import type { Configuration, NodeId } from '../../../types.js';
import { encodeConfiguration } from '../../configuration.js';
import { requestVote, requestVotes } from '../../election.js';
import type { InitialState } from '../../options.js';
import type { RaftState } from '../../state.js';
import { expectCluster } from './cluster-uuid.js';
import { initialCommandVersion } from './command-version.js';
import type { Founding } from '../helpers/state.js';
import { newClusterUuid } from '../helpers/uuid.js';

// A cluster is bootstrapped by writing the same first entry on every node. Before a node with an empty log writes that
// entry, it uses a pre-vote to check whether the other nodes already belong to a cluster. Otherwise, a second cluster
// could replace the existing one and hide its data. Every voter must respond, however long that takes, because a silent
// one may have the data that the others have lost. Only `isNew` lets a majority go ahead. A joining node's response
// that it is empty counts like a founder's.
//
// A log that starts from the clock begins with a snapshot instead. The members' clocks differ, so only the first founder
// writes it, after every other founder has asked for that in a poll. The others stay empty, elect the first founder and
// receive its snapshot. If any voter polls without asking, because its settings differ, all of them write the first entry.
// The snapshot has its own cluster UUID, so it never mixes with a log that a majority has started with `isNew`.
//
// A restore starts from the clock too, but never falls back to the first entry, which would start the cluster empty.
//
// A state machine with on-disk state may start with data that no entry describes. Each founder therefore stores that
// data as a snapshot in place of the first entry, so that its log is enough to rebuild a lost database.

/**
 * A sole founder has no one to poll, but it may have lost its disk and belong to a cluster that has since grown. It
 * listens while the other members reconnect, up to this limit, and then for an election timeout, in which they campaign.
 */
const MAX_RECONNECT_MS = 1000;
/** The number of unsuccessful request rounds after which the node reports what it is waiting for. */
const ROUNDS_UNTIL_NOTICE = 5;

export function startFounding(state: RaftState, configuration: Configuration, initial: InitialState): void {
  const { backupId, isNew = false } = initial;
  const fromClock = initial.foundsFromClock === true || backupId !== undefined;
  const isSole = configuration.voters.length === 1;
  const newcomers = new Set([state.id]);
  state.founding = {
    configuration,
    newcomers,
    founders: new Map([[state.id, state.options.storeId]]),
    joining: new Set(),
    withoutUuid: new Set([state.id]),
    initialState: initial.storesInitialState === true ? 'waiting' : undefined,
    established: undefined,
    isNew,
    backupId,
    stateHash: backupId === undefined ? initial.stateHash : undefined,
    mismatches: new Map(),
    fromClock: fromClock ? new Map([[state.id, true]]) : undefined,
    firstSnapshot: undefined,
    rounds: 0,
    notice: undefined,
  };
  state.electionDeadline = state.now;
  if (!isSole) return;
  const { max } = state.options.electionTimeoutMs;
  if (initial.standalone === true) continueFounding(state, state.founding);
  else if (isNew) state.drawElectionTimeout();
  else state.electionDeadline += Math.min(initial.reconnectMs ?? max, MAX_RECONNECT_MS) + max;
}

/** Polls the other members once per election timeout. */
export function continueFounding(state: RaftState, founding: Founding): void {
  if (state.now < state.electionDeadline || state.quiescence.isHeld) return;
  const { configuration, established, isNew, joining, mismatches, newcomers, withoutUuid } = founding;
  if (isStoring(founding) || foundsFromClock(state, founding)) return state.drawElectionTimeout();
  const needsOnlyMajority = isNew || configuration.voters.length === 1;
  if (needsOnlyMajority && isMajorityNew(state, founding) && !forbidsFirstEntry(founding))
    return found(state, founding);
  state.drawElectionTimeout();
  requestVotes(state, true);
  if (++founding.rounds < ROUNDS_UNTIL_NOTICE) return;
  const progress = withoutUuid.size + newcomers.size + joining.size;
  const notice = established !== undefined ? 'cluster' : mismatches.size > 0 ? 'mismatch' : progress;
  if (notice !== founding.notice) explainWait(state, founding);
  founding.notice = notice;
}

/** A joining node does not count toward the majority of `isNew`, because that is how an operator replaces a lost disk. */
const isFounder = (state: RaftState, { founders }: Founding, id: NodeId): boolean =>
  founders.has(id) || state.verifiedStores.has(id);

/** The voter that starts the log from the clock. */
const firstFounder = ({ configuration, joining }: Founding): NodeId =>
  configuration.voters.find((id) => !joining.has(id))!;

function isMajorityNew(state: RaftState, founding: Founding): boolean {
  const { configuration, established, newcomers } = founding;
  const founders = [...newcomers].filter((id) => isFounder(state, founding, id));
  return founders.length > configuration.voters.length / 2 && established === undefined;
}

/** Whether a cluster exists beyond the founders. They must not start another one, even if all of them are empty. */
const isOutgrown = ({ configuration, established }: Founding): boolean =>
  established !== undefined && !configuration.voters.includes(established);

const isStoring = ({ firstSnapshot, initialState }: Founding): boolean =>
  firstSnapshot !== undefined || initialState === 'storing';

const forbidsFirstEntry = ({ backupId, mismatches }: Founding): boolean =>
  backupId !== undefined || mismatches.size > 0;

/** Polls a member that has just become reachable, because earlier requests to it were probably dropped. */
export function pollMember(state: RaftState, id: NodeId): void {
  const { founding } = state;
  if (founding?.configuration.voters.includes(id) === true && !founding.newcomers.has(id)) requestVote(state, id, true);
}

const hasKnownLeader = (message: Message): boolean =>
  message.type === 'requestVote' ? message.lastLogTerm > 1 : message.type !== 'requestVoteResponse';

/** Notices an existing cluster. A founder polls only founders, so any other node responds to a campaign of a lost disk. */
export function detectCluster(founding: Founding, message: Message): void {
  const isFromLaterMember =
    message.type === 'requestVoteResponse' && !founding.configuration.voters.includes(message.from);
  if ((hasKnownLeader(message) || isFromLaterMember) && !isOutgrown(founding)) founding.established = message.from;
}

/** Returns true if the message needs no further handling. */
export function receiveWhileFounding(state: RaftState, founding: Founding, message: Message): boolean {
  if (isStoring(founding)) return true;
  if (isOutgrown(founding)) return !hasKnownLeader(message);
  if (message.type === 'requestVote' && message.lastLogIndex === 0) {
    recordPoll(state, founding, message);
    // A response would tell the sender that it may bootstrap.
    if (founding.mismatches.has(message.from)) return true;
  }
  // Only a node that is polling asks about term 1. Its response makes it a newcomer, which ends the exchange.
  if (message.type === 'requestVote' && message.term === 1) pollMember(state, message.from);
  else if (message.type === 'requestVote') foundWith(state, founding, message);
  else if (message.type === 'requestVoteResponse') recordBootstrapResponse(state, founding, message);
  return message.type === 'requestVoteResponse';
}

function recordPoll(state: RaftState, founding: Founding, poll: RequestVote): void {
  const { from, fromClock, backupId, stateHash } = poll;
  if (!founding.configuration.voters.includes(from)) return;
  founding.founders.set(from, poll.storeId);
  founding.joining.delete(from);
  const { mismatches, stateHash: ownHash = stateHash } = founding;
  if (backupId !== founding.backupId) mismatches.set(from, 'backup');
  else if (stateHash !== undefined && stateHash !== ownHash) mismatches.set(from, 'state');
  else mismatches.delete(from);
  founding.fromClock?.set(from, fromClock === true && !mismatches.has(from));
  if (!foundsFromClock(state, founding)) foundIfAllAreNew(state, founding);
}

/** Asks the host for the first snapshot, if it is this node's turn to write one. Returns whether it has. */
function foundsFromClock(state: RaftState, founding: Founding): boolean {
  const { backupId, configuration, founders, fromClock, withoutUuid } = founding;
  const { voters } = configuration;
  if (fromClock === undefined || firstFounder(founding) !== state.id) return false;
  // A restore needs the same backup on every voter, and a joining node has none.
  const agrees = (id: NodeId): boolean =>
    founding.joining.has(id) ? backupId === undefined : fromClock.get(id) === true;
  if (!voters.every(agrees)) return false;
  // Unlike a poll, a response cannot be from before this node lost its disk.
  if (!voters.every((id) => withoutUuid.has(id)) || isOutgrown(founding)) return false;
  const stores = Object.fromEntries([...founders].filter(([, storeId]) => storeId !== ''));
  const clusterUuid = newClusterUuid(state.options.random, backupId);
  const commandVersion = initialCommandVersion(state);
  founding.firstSnapshot = { ...configuration, stores, clusterUuid, ...(commandVersion > 0 && { commandVersion }) };
  expectCluster(state, clusterUuid);
  state.rareEffects.founded = backupId === undefined;
  return true;
}

/**
 * Classifies the sender as new if it granted the pre-vote (its log is empty) or its term is at most 1 (it has seen no
 * election).
 */
function recordBootstrapResponse(state: RaftState, founding: Founding, message: RequestVoteResponse): void {
  // A late response to a campaign from before this node lost its disk says nothing about the sender's log.
  const isForPoll = message.preVote && (message.term === 1 || message.term === state.currentTerm + 1);
  if (message.granted && !isForPoll) return;
  const { clusterUuid, from, granted, term } = message;
  // A founder that has finished no longer polls, so this node cannot compare their data. It waits for a snapshot.
  const mayHaveOtherData = founding.initialState !== undefined && !granted && !founding.founders.has(from);
  if (clusterUuid || (!granted && term > 1)) founding.established = from;
  else if (!mayHaveOtherData) founding.newcomers.add(from);
  if (clusterUuid) founding.withoutUuid.delete(from);
  else founding.withoutUuid.add(from);
  if (message.joining === true) recordJoining(state, founding, from);
  else founding.joining.delete(from);
  if (!foundsFromClock(state, founding)) foundIfAllAreNew(state, founding);
}

/**
 * A joining node may have been the first founder before it lost its disk, and have formed the cluster since the others
 * responded. They must therefore respond again before this node takes its place.
 */
function recordJoining(state: RaftState, founding: Founding, id: NodeId): void {
  const { founders, fromClock, joining, mismatches, withoutUuid } = founding;
  if (joining.has(id)) return;
  joining.add(id);
  for (const polls of [founders, fromClock, mismatches]) polls?.delete(id);
  for (const other of withoutUuid) if (other !== id && other !== state.id) withoutUuid.delete(other);
}

function foundIfAllAreNew(state: RaftState, founding: Founding): void {
  const { configuration, fromClock, isNew, newcomers } = founding;
  const areAllNew = configuration.voters.every((id) => newcomers.has(id)) || (isNew && isMajorityNew(state, founding));
  if (!areAllNew || forbidsFirstEntry(founding)) return;
  if (fromClock !== undefined && ![...fromClock.values()].includes(false)) return;
  found(state, founding);
}

/**
 * A new cluster has no leader to wait for. A short random delay makes a split vote unlikely, and spreads the leaders of
 * groups that start together over the nodes. Its minimum lets the remaining responses to polls arrive, which would
 * otherwise count as rejected pre-votes.
 */
function campaignSoon(state: RaftState): void {
  const { heartbeatIntervalMs, random } = state.options;
  state.electionDeadline = state.now + heartbeatIntervalMs * (0.25 + 0.75 * random());
}

/**
 * For founders that have stored the same first snapshot. They are still connecting to each other, which would release
 * their pre-votes at the same moment and split the vote, so each one leaves time for those before it.
 */
export function campaignInOrder(state: RaftState): void {
  const { heartbeatIntervalMs, electionTimeoutMs } = state.options;
  const position = Math.max(0, state.configuration.voters.indexOf(state.id));
  const delayMs = heartbeatIntervalMs * (0.25 + 2 * position);
  if (delayMs < electionTimeoutMs.min) state.electionDeadline = state.now + delayMs;
  else state.drawElectionTimeout();
}

/**
 * A candidate whose log has only the first entry has just bootstrapped the cluster. Do the same before voting. This does
 * not verify the store, because the candidate may have missed everything that the others have done since.
 */
function foundWith(state: RaftState, { configuration, initialState }: Founding, request: RequestVote): void {
  const hasFounded = request.lastLogIndex === 1 && request.lastLogTerm === 1 && !request.preVote;
  if (!hasFounded || !configuration.voters.includes(request.from) || initialState !== undefined) return;
  appendFirstEntry(state);
  state.rareEffects.founded = true;
}

function found(state: RaftState, founding: Founding): void {
  const { configuration, founders, newcomers } = founding;
  const absent = configuration.voters.filter((id) => !newcomers.has(id));
  for (const id of absent) state.absentFounders.add(id);
  // A majority gives up on the others together, even if its members started at different times.
  if (absent.length > 0) for (const [id, storeId] of founders) state.verifiedStores.set(id, storeId);
  else if (state.currentTerm <= 1 && newcomers.size > 1) state.verifiedStores.set(state.id, state.options.storeId);
  if (founding.initialState === undefined) return finishFounding(state);
  founding.initialState = 'storing';
  // The term must be stored before the snapshot. After a crash, the vote tells this from an interrupted restore.
  if (state.currentTerm === 0) state.setTermAndVote(1, state.id);
  state.drawElectionTimeout();
}

export function finishFounding(state: RaftState): void {
  if (state.log.lastIndex === 0) appendFirstEntry(state);
  state.rareEffects.founded = true;
  if (state.configuration.voters.length > 1) campaignSoon(state);
  else state.electionDeadline = state.now;
}

function appendFirstEntry(state: RaftState): void {
  const { configuration } = state;
  if (state.currentTerm === 0) state.setTermAndVote(1, undefined);
  state.appendToLog({ index: 1, term: 1, type: EntryType.configuration, data: encodeConfiguration(configuration) });
  state.drawElectionTimeout();
}

function explainWait(state: RaftState, founding: Founding): void {
  const { configuration, established, newcomers, mismatches } = founding;
  const { addresses, voters } = configuration;
  const label = (id: NodeId): string => (addresses[id] ? `${id} (${addresses[id]})` : id);
  if (established !== undefined && founding.backupId !== undefined) {
    state.rareEffects.founding =
      `cannot restore the backup: node ${label(established)} already belongs to a cluster; waiting for its leader; ` +
      `to replace that cluster's data with the backup, ${restoreRemedy}`;
    return;
  }
  if (established !== undefined) {
    const advice =
      `not bootstrapping a new cluster: node ${label(established)} already belongs to one; waiting for its leader; ` +
      (isOutgrown(founding) ? 'to start over, stop that node and restart this one; ' : '') +
      'if this node is not a member of that cluster, run';
    const member = `${state.id}=${addresses[state.id] ?? 'HOST:PORT'}`;
    const suggestion: Suggestion = { advice, program: 'raft-client', args: ['members', 'add', member] };
    state.rareEffects.suggestion = suggestion;
    state.rareEffects.founding = describeSuggestion(suggestion);
    return;
  }
  const missing = voters.filter((id) => !newcomers.has(id));
  if (mismatches.size > 0) {
    const members = `this node and ${[...mismatches.keys()].map(label).join(', ')}`;
    const problem = [...mismatches.values()].includes('backup')
      ? 'were not given the same backup to restore'
      : 'have different data in their state machines; give every founder the same copy, and implement digest if equal copies have snapshots of different sizes';
    state.rareEffects.founding = `cannot bootstrap the cluster: ${members} ${problem}`;
    return;
  }
  const first = firstFounder(founding);
  if (founding.backupId !== undefined) {
    const joining = [...founding.joining].map(label);
    const step = missing.length > 0 ? `${missing.map(label).join(', ')} to respond, and for ` : '';
    state.rareEffects.founding =
      joining.length > 0
        ? `cannot restore the backup with joining nodes: ${joining.join(', ')}; start every listed node as a founder, with the same backup`
        : `waiting for ${step}node ${first} to restore the backup`;
    return;
  }
  const begun = missing.find((id) => founding.withoutUuid.has(id));
  if (begun !== undefined) {
    state.rareEffects.founding = `cannot bootstrap the cluster: node ${label(begun)} has already begun to form or restore one; waiting for its data; if this lasts, see that node's log`;
    return;
  }
  const silent = voters.filter((id) => !founding.joining.has(id) && founding.fromClock?.has(id) === false);
  if (missing.length === 0 && first === state.id && silent.length > 0) {
    state.rareEffects.founding = `cannot bootstrap the cluster yet: no request to form it from ${silent.map(label).join(', ')}; give every founder the same list of members, and run the same release on a listed node that only joins`;
    return;
  }
  if (missing.length === 0) {
    state.rareEffects.founding = `waiting for node ${label(first)} to bootstrap the cluster; it must be running, and exchange messages with every listed node`;
    return;
  }
  state.rareEffects.founding =
    `cannot bootstrap the cluster yet: no response from ${missing.map(label).join(', ')}, which may already belong to a cluster; ` +
    'start the missing nodes; if the cluster is new, you can instead omit them on every node and add them later';
}
