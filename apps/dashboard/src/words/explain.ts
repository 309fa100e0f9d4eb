import type { ClusterView, NodeView, PlayedStep } from '@raft/testkit';
import { configurationOf } from '../picture/layout.js';
import type { EventWords } from './events.en.js';

/** One thing that happened, with its description, its section of the Raft paper and the function responsible. */
export interface Fact {
  readonly say: (words: EventWords) => string;
  /** A section of the paper, such as `§5.2`, or of Ongaro's thesis, such as `T 6.4`. */
  readonly section?: string;
  /** The name of a function in `packages/core/src/consensus`. */
  readonly rule?: string;
  /** Whether this is a routine event, such as a heartbeat, that the Next button skips. */
  readonly isQuiet?: boolean;
}

export const fact = (say: Fact['say'], section?: string, rule?: string): Fact => ({
  say,
  ...(section === undefined ? {} : { section }),
  ...(rule === undefined ? {} : { rule }),
});

export const quiet = (...args: Parameters<typeof fact>): Fact => ({ ...fact(...args), isQuiet: true });

type Message = ClusterView['messages'][number];

/**
 * Compares the cluster before and after an event and lists the changes, cause first. `silentMs` returns how long a node
 * has gone without hearing from a leader.
 */
export function explain(
  before: ClusterView | undefined,
  { event, view }: PlayedStep,
  silentMs: (id: string) => number,
): Fact[] {
  if (before === undefined || event.type === 'start') return [fact((say) => say.starts())];
  const reads = view.reads.filter(({ name, state }) => before.reads.find((one) => one.name === name)?.state !== state);
  return [
    ...(event.type === 'command'
      ? command(event.line, view)
      : event.type === 'deadline'
        ? deadline(nodeOf(before, event.node), nodeOf(view, event.node), silentMs)
        : arrival(event.envelope, before, view, newMessages(before, view))),
    ...reads
      .filter(({ state }) => state !== 'waiting')
      .map(({ name, state }) =>
        fact(
          (say) => (state === 'answered' ? say.readAnswered(name) : say.readRefused(name)),
          'T 6.4',
          'completeReads',
        ),
      ),
  ];
}

const newMessages = (before: ClusterView, { messages }: ClusterView): Message['message'][] =>
  messages.flatMap(({ id, message }) => (before.messages.some((one) => one.id === id) ? [] : message));

export function nodeOf({ nodes }: ClusterView, id: string): NodeView {
  const node = nodes.find((one) => one.id === id);
  if (node === undefined) throw new Error(`unknown node ${id}`);
  return node;
}

export function deadline(before: NodeView, { id, role, term }: NodeView, silentMs: (id: string) => number): Fact[] {
  const ms = Math.round(silentMs(id));
  if (role === 'preCandidate') return [fact((say) => say.startsPreVote(id, term + 1, ms), 'T 9.6', 'startCampaign')];
  if (role === 'candidate') return [fact((say) => say.campaigns(id, term, ms), '§5.2', 'startCampaign')];
  if (role === 'leader' && before.role !== 'leader') return [fact((say) => say.wins(id, term), '§5.2', 'becomeLeader')];
  if (role === 'leader') return [quiet((say) => say.beats(id), '§5.2', 'startHeartbeatRound')];
  if (before.role === 'leader') return [fact((say) => say.losesQuorum(id), 'T 6.2', 'quorumLostAt')];
  return [fact((say) => say.acts(id), undefined, 'tick')];
}

/** Explains why a message was lost. */
export function loss({ message: { from, to } }: Message, view: ClusterView): Fact['say'] {
  if (nodeOf(view, to).state === 'down') return (say) => say.lostToDead(from, to);
  return (say) => (view.cuts.includes(`${from}->${to}`) ? say.lostOnLink(from, to) : say.getsLost(from, to));
}

/** Explains how a node handled a message. `sent` holds the messages that the node sent while handling it. */
export function arrival(
  envelope: Message,
  earlier: ClusterView,
  view: ClusterView,
  sent: readonly Message['message'][],
): Fact[] {
  const { message } = envelope;
  const { from, to } = message;
  const [before, after] = [nodeOf(earlier, to), nodeOf(view, to)];
  if (view.lost.some(({ id }) => id === envelope.id)) {
    const isHeartbeat = message.type === 'appendEntries' && message.entries.length === 0;
    return [isHeartbeat ? quiet(loss(envelope, view)) : fact(loss(envelope, view))];
  }
  const wasLeaderOrCandidate = before.role !== 'follower';
  const mustFollow = wasLeaderOrCandidate && after.role === 'follower' && after.term > before.term;
  if (mustFollow && message.type !== 'appendEntries' && message.type !== 'requestVote')
    return [fact((say) => say.learnsOfTerm(to, after.term, before.role === 'leader'), '§5.1', 'followLaterTerm')];
  const isPreVote = 'preVote' in message && message.preVote;
  const response = sent.find(
    (one) =>
      one.to === from && one.type === `${message.type}Response` && ('preVote' in one && one.preVote) === isPreVote,
  );
  switch (message.type) {
    case 'requestVote':
      return vote(message, response, before, after);
    case 'requestVoteResponse':
      return countVote(message, before, after);
    case 'appendEntries':
      return append(message, response, before, after);
    case 'appendEntriesResponse':
      return countReplicas(message, before, after, view);
    case 'installSnapshot':
      return after.compactedTo > before.compactedTo
        ? [fact((say) => say.restores(to, after.compactedTo), '§7', 'snapshotInstalled')]
        : [fact((say) => say.getsSnapshot(to), '§7', 'receiveInstallSnapshot')];
    case 'installSnapshotResponse':
      return [quiet((say) => say.snapshotArrived(to, from), '§7', 'receiveInstallSnapshotResponse')];
    case 'timeoutNow':
      return [fact((say) => say.campaignsForTransfer(to, from), 'T 3.10', 'receiveTimeoutNow')];
    case 'readIndex':
      return [fact((say) => say.asksForIndex(to, from), 'T 6.4', 'receiveReadIndex')];
    case 'readIndexResponse':
      return [fact((say) => say.getsIndex(to), 'T 6.4', 'receiveReadIndexResponse')];
    case 'propose':
      return [fact((say) => say.takesForwarded(to, from), undefined, 'receivePropose')];
    case 'proposeResponse':
      return [fact((say) => say.hearsOfForwarded(to))];
  }
}

type Of<Type extends Message['message']['type']> = Extract<Message['message'], { readonly type: Type }>;

function vote(
  request: Of<'requestVote'>,
  response: Message['message'] | undefined,
  before: NodeView,
  after: NodeView,
): Fact[] {
  const { from, to, preVote, term } = request;
  const granted = response?.type === 'requestVoteResponse' && response.granted;
  if (granted && preVote) return [fact((say) => say.wouldVote(to, from), 'T 9.6', 'grantsPreVote')];
  if (granted) return [fact((say) => say.votes(to, from, term), '§5.2', 'grantsVote')];
  // The node's term may have changed during this step.
  const own = preVote ? after.term : before.term;
  if (term < own + Number(preVote))
    return [fact((say) => say.termIsOver(to, from, term, own), '§5.1', preVote ? 'grantsPreVote' : 'grantsVote')];
  const last = before.log.at(-1) ?? { index: before.compactedTo, term: 0 };
  const isBetter =
    last.term > request.lastLogTerm || (last.term === request.lastLogTerm && last.index > request.lastLogIndex);
  const other = after.votedFor;
  if (!preVote && other === from) return [fact((say) => say.waitsForDisk(to), '§5.2', 'takeMessages')];
  if (before.leaderId !== undefined && before.term <= term && response === undefined)
    return [fact((say) => say.hasLeader(to, from), 'T 4.2.3', 'ignoresCandidate')];
  if (isBetter) return [fact((say) => say.logIsBetter(to, from), '§5.4.1', 'qualifiesForVote')];
  if (!preVote && after.term === term && other !== undefined)
    return [fact((say) => say.votedAlready(to, from, other, term), '§5.2', 'grantsVote')];
  if (before.leaderId !== undefined) return [fact((say) => say.hasLeader(to, from), 'T 4.2.3', 'ignoresCandidate')];
  return [fact((say) => say.refusesVote(to, from), '§5.2', 'grantsVote')];
}

function countVote(
  { from, to, granted, preVote }: Of<'requestVoteResponse'>,
  before: NodeView,
  after: NodeView,
): Fact[] {
  const { role, term } = after;
  if (role === 'leader' && before.role !== 'leader') return [fact((say) => say.wins(to, term), '§5.2', 'becomeLeader')];
  if (role === 'candidate' && before.role === 'preCandidate')
    return [fact((say) => say.campaignsNow(to, term), '§5.2', 'startCampaign')];
  if (before.role !== 'follower' && role === 'follower') return [fact((say) => say.givesUp(to), '§5.2', 'recordVote')];
  if (role !== (preVote ? 'preCandidate' : 'candidate')) return [quiet((say) => say.isLate(to, from), '§5.1')];
  if (!granted) return [fact((say) => say.countsRefusal(to, from), '§5.2', 'recordVote')];
  return [fact((say) => (preVote ? say.countsPreVote(to, from) : say.countsVote(to, from)), '§5.2', 'recordVote')];
}

function append(
  message: Of<'appendEntries'>,
  response: Message['message'] | undefined,
  before: NodeView,
  after: NodeView,
): Fact[] {
  const { from, to, entries } = message;
  if (message.term < before.term)
    return [fact((say) => say.refusesOldLeader(to, from, before.term), '§5.1', 'receiveAppendEntries')];
  const facts: Fact[] = [];
  if (before.leaderId !== from || before.term !== after.term)
    facts.push(fact((say) => say.follows(to, from, after.term), '§5.2', 'receiveAppendEntries'));
  if (response?.type === 'appendEntriesResponse' && response.rejection !== undefined)
    return [...facts, fact((say) => say.lacksPrevious(to, from), '§5.3', 'receiveAppendEntries')];
  const dropped = before.log.filter((entry) => !has(after, entry));
  const [first, last] = [dropped.find(({ index }) => index > after.compactedTo), dropped.at(-1)];
  if (first !== undefined && last !== undefined)
    facts.push(fact((say) => say.drops(to, first.index, last.index), '§5.3', 'receiveAppendEntries'));
  const added = entries.filter((entry) => !has(before, entry));
  const [from_, to_] = [added[0], added.at(-1)];
  if (from_ !== undefined && to_ !== undefined)
    facts.push(
      response === undefined && after.disk === 'stalled'
        ? fact((say) => say.waitsForDisk(to), 'T 10.2', 'takeMessages')
        : fact((say) => say.appends(to, from_.index, to_.index), '§5.3', 'receiveAppendEntries'),
    );
  if (after.commitIndex > before.commitIndex)
    facts.push(fact((say) => say.learnsCommit(to, after.commitIndex), '§5.3', 'receiveAppendEntries'));
  return facts.length > 0 ? facts : [quiet((say) => say.hears(to, from), '§5.2', 'receiveAppendEntries')];
}

function countReplicas(
  { from, to, matchIndex, rejection }: Of<'appendEntriesResponse'>,
  before: NodeView,
  after: NodeView,
  { nodes }: ClusterView,
): Fact[] {
  // A leader steps down when it commits its own removal.
  if ((before.role === 'leader' || after.role === 'leader') && after.commitIndex > before.commitIndex)
    return [commit(before, after)];
  if (after.role !== 'leader')
    return [before.role === 'leader' ? fact((say) => say.givesUp(to)) : quiet((say) => say.isLate(to, from), '§5.1')];
  if (rejection !== undefined) return [fact((say) => say.goesBack(to, from), '§5.3', 'decrementNextIndex')];
  const entry = after.log.find(({ index }) => index === matchIndex);
  const isNoteworthy = isOnMajority(after, matchIndex) && !isOnMajority(before, matchIndex);
  const isCommitted = nodes.some(({ commitIndex }) => commitIndex >= matchIndex);
  if (entry?.type === 'command' && isNoteworthy && !isCommitted && entry.term < after.term)
    return [fact((say) => say.countsOldTerm(to, matchIndex, entry.term, after.term), '§5.4.2', 'advanceCommitIndex')];
  return [quiet((say) => say.counts(to, from, matchIndex), '§5.3', 'receiveAppendEntriesResponse')];
}

/** Explains a leader's commit. The clients of earlier leaders get no response from this one. */
export function commit(before: NodeView, { id, term, log, commitIndex }: NodeView): Fact {
  const committed = log.filter(({ index }) => index > before.commitIndex && index <= commitIndex);
  const hasClient = committed.some((entry) => entry.type === 'command' && entry.term === term);
  return fact((say) => say.commits(id, commitIndex, hasClient), '§5.3', 'advanceCommitIndex');
}

/** Whether the node's log contains the entry. Logs have no gaps, so it can be looked up by offset. */
function has(
  { log, compactedTo }: NodeView,
  { index, term }: { readonly index: number; readonly term: number },
): boolean {
  return log[index - compactedTo - 1]?.term === term;
}

/** Whether the leader knows that a majority has this index. Assumes that the leader is a voter and has the entry. */
function isOnMajority({ followers, configuration: { voters } }: NodeView, index: number): boolean {
  const copies = followers.filter(({ id, matchIndex }) => voters.includes(id) && matchIndex >= index);
  return copies.length + 1 > voters.length / 2;
}

/** Explains a partition and which side has a quorum. Each word is a comma-separated group of node ids. */
function split(words: readonly string[], { nodes }: ClusterView): Fact {
  const { voters } = configurationOf(nodes);
  const named = words.map((word) => word.split(','));
  const others = nodes.map(({ id }) => id).filter((id) => !named.flat().includes(id));
  const groups = others.length === 0 ? named : [...named, others];
  const able = groups.find((group) => group.filter((id) => voters.includes(id)).length * 2 > voters.length);
  const names = groups.map((group) => group.join(' '));
  return fact((say) => say.split(names, voters.length, able?.join(' ')), '§5.2');
}

/** Explains a script line, based on its first word. */
function command(line: string, view: ClusterView): Fact[] {
  const [name = '', first = '', ...rest] = line.split(/\s+/);
  const text = rest.join(' ');
  const { refusal } = view;
  switch (name) {
    case 'expect':
      return [quiet((say) => say.asExpected(line.replace(/^expect /, '')))];
    case 'propose': {
      if (refusal !== undefined) return [fact((say) => say.refused(refusal), undefined, 'validateProposal')];
      const last = nodeOf(view, first).log.at(-1)?.index ?? 0;
      return [fact((say) => say.propose(first, text, last - rest.length + 1, last), '§5.3', 'appendEntry')];
    }
    case 'change':
    case 'transfer': {
      if (refusal !== undefined) return [fact((say) => say.refused(refusal), '§6', 'changeMembership')];
      return name === 'change'
        ? [fact((say) => say.change(first, text), '§6', 'changeMembership')]
        : [fact((say) => say.transfer(first), 'T 3.10', 'transferLeadership')];
    }
    case 'read':
      return [fact((say) => say.read(first, rest[0] ?? ''), 'T 6.4', 'read')];
    case 'forward':
      return [fact((say) => say.forward(first, text), undefined, 'forward')];
    case 'snapshot':
      return [fact((say) => say.snapshot(first), '§7', 'compact')];
    case 'split':
      return [split([first, ...rest], view)];
    case 'cut':
      return [fact((say) => (rest.length > 3 ? say.partitioned() : say.cut([first, ...rest].join(', '))))];
    case 'crash':
    case 'restart':
    case 'wipe':
    case 'pause':
    case 'wake':
    case 'freeze':
    case 'thaw':
    case 'sync':
    case 'fill':
    case 'free':
      return [fact((say) => say[name](first))];
    case 'heal':
    case 'mend':
      return [fact((say) => say.heal())];
    case 'drop':
    case 'park':
    case 'copy':
      return [fact((say) => say[name]())];
    default:
      return [fact((say) => say.passes())];
  }
}
