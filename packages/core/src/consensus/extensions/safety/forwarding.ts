import type { ForwardedCommand, Propose, ProposeRejection, ProposeResponse } from '../../../messages.js';
import { EntryType } from '../../../types.js';
import type { LogIndex } from '../../../types.js';
import { appendEntry, validateProposal } from '../../leader.js';
import type { Progress } from '../../progress.js';
import type { Leader, RaftState } from '../../state.js';
import { appendTime } from './log-time.js';

// A follower forwards client commands to the leader. The transport may duplicate or delay messages, so each command has
// a sequential request ID, which the leader uses to accept it at most once.

/** Returns the request ID of the first command (the rest are consecutive), or undefined if no leader is connected. */
export function forward(
  state: RaftState,
  commands: readonly ForwardedCommand[],
  timeoutsMs?: readonly number[],
): number | undefined {
  if (!state.isFollower() || state.leaderId === undefined || commands.length === 0) return undefined;
  // A command that is sent to a dead leader ends with an unknown outcome. If it waits, it can go to the next leader.
  if (state.quiescence.unreachable.has(state.leaderId)) return undefined;
  const id = state.takeRequestIds(commands.length);
  const { id: from, leaderId: to, currentTerm: term } = state;
  state.messagesAfterHardState.push({
    type: 'propose',
    from,
    to,
    term,
    id,
    commands,
    ...(timeoutsMs && { timeoutsMs }),
  });
  state.follower.awaitedRequest = id;
  return id;
}

/** Request IDs closer together than this are assumed to be from the same process. Each starts at a random ID. */
const SAME_PROCESS = 2 ** 20;
/** How many of a sender's most recent processes to track, since their messages may still be in flight. */
const MAX_PROCESSES = 8;
/** The maximum number of senders to track. Beyond this limit, messages from new non-members are ignored. */
const MAX_SENDERS = 256;

/** A forwarded command that the leader's host has measured. See `ProposeResponse.tooLarge`. */
export interface MeasuredCommand extends ForwardedCommand {
  readonly tooLarge?: string | undefined;
}

export function receivePropose(state: RaftState, message: Propose): void {
  if (!admitPropose(state, message)) return;
  const commands: readonly MeasuredCommand[] = message.commands;
  if (commands.some(({ type }) => type !== EntryType.session)) appendTime(state);
  let rejection: ProposeRejection | undefined;
  let accepted = 0;
  for (const { type, data, tooLarge } of commands) {
    rejection = tooLarge === undefined ? validateProposal(state, data.length) : 'overloaded';
    if (rejection !== undefined) break;
    appendEntry(state, type, data);
    accepted++;
  }
  respondToPropose(state, message, accepted, rejection);
}

/** Whether this node may append the commands. That is true at most once for a message. If not, the message has been handled. */
export function admitPropose(state: RaftState, message: Propose): state is Leader {
  const { from, id, term } = message;
  const { taken } = state.forwarding;
  // Ignore duplicates, even after losing leadership. A rejection would wrongly claim that nothing was accepted.
  if (taken.get(from)?.some((last) => id <= last && id > last - SAME_PROCESS)) return false;
  // `taken` does not survive a restart, so this node may have accepted the same message before. Term 0 has no leader.
  if (term > 0 && term <= state.startTerm) return false;
  if (state.isLeader() && term === state.currentTerm) {
    const isMember = state.leader.progress.has(from);
    if (!isMember && !taken.has(from) && taken.size >= MAX_SENDERS) return false;
    // Rejected commands are remembered too: the sender may be a member when the message arrives again.
    remember(state, message);
    if (isMember) return true;
  }
  respond(state, message, 0, 0, 'notLeader');
  return false;
}

/** Responds to an admitted message, whose first `accepted` commands are the last entries of the log. */
export function respondToPropose(
  state: RaftState,
  message: Propose,
  accepted: number,
  rejection: ProposeRejection | undefined,
): void {
  const commands: readonly MeasuredCommand[] = message.commands;
  const progress = state.leader?.progress.get(message.from);
  if (accepted > 0 && progress !== undefined) expectCaller(state, progress);
  respond(state, message, state.log.lastIndex + 1 - accepted, accepted, rejection, commands[accepted]?.tooLarge);
}

/**
 * Exempts the follower from the delay of commit notifications. Its caller waits for its own entry, and often for
 * another member's next: a request for a lock is followed by a wait for the holder's release. The leader cannot see that
 * wait, so it assumes one for a heartbeat interval. For a longer wait, the delay is a small fraction of the total.
 */
function expectCaller({ log, now, options }: RaftState, progress: Progress): void {
  progress.awaitedIndex = log.lastIndex;
  progress.awaitsCommitsUntil = now + options.heartbeatIntervalMs;
}

function remember({ forwarding: { taken } }: RaftState, { from, id, commands }: Propose): void {
  const otherProcesses = (taken.get(from) ?? []).filter((last) => id < last || id - last >= SAME_PROCESS);
  taken.set(from, [...otherProcesses.slice(1 - MAX_PROCESSES), id + commands.length - 1]);
}

function respond(
  state: RaftState,
  { from: to, id, commands }: Propose,
  index: LogIndex,
  accepted: number,
  refusal: ProposeRejection | undefined,
  tooLarge?: string,
): void {
  const { id: from, currentTerm: term } = state;
  const count = commands.length;
  const response: ProposeResponse = { type: 'proposeResponse', from, to, term, id, index, accepted, count, refusal };
  state.messagesAfterHardState.push(tooLarge === undefined ? response : { ...response, tooLarge });
}
