import type { Raft } from '../../consensus/raft.js';
import { AbortedError, TimeoutError, TransferError, UnknownOutcomeError } from '../../errors.js';
import type { NotLeaderError, RaftError } from '../../errors.js';
import type { NodeId } from '../../types.js';
import type { CallOptions, Membership, MembershipChange, MembershipOptions } from '../api.js';
import type { Expiry, PendingCalls } from '../calls/pending-calls.js';
import { runTask } from '../calls/task.js';
import type { Task } from '../calls/task.js';
import type { ResolvedOptions } from '../options/resolve-options.js';
import type { AdminRequest } from './frames.js';
import type { MemberCalls } from './member-calls.js';

export interface LeaderCallsHost {
  readonly options: ResolvedOptions;
  readonly raft: Raft;
  readonly calls: PendingCalls;
  readonly members: MemberCalls;
  notLeader(): NotLeaderError;
  /** Ends quiescence, so that this node notices a leader that is gone. */
  wakeGroup(): void;
}

interface Forwarded<T> {
  readonly request: AdminRequest;
  /** Creates the error for a call that ends without a response from the leader. */
  failure(why: Expiry | 'silence', maybeDone: boolean): RaftError;
  /** Whether this node's status reflects the result yet. */
  isVisible(result: T): boolean;
}

const reasons = {
  abort: 'the call was aborted',
  deadline: 'the deadline passed',
  silence: 'the leader stopped responding',
} as const;

/** Forwards membership changes and leadership transfers to the leader. */
export class LeaderCalls {
  readonly #host: LeaderCallsHost;

  constructor(host: LeaderCallsHost) {
    this.#host = host;
  }

  changeMembership(change: MembershipChange, options: MembershipOptions): Promise<Membership> {
    const { raft } = this.#host;
    const { id } = this.#host.options.raft;
    const { expected, failIfBehind, allowUnreachable } = options;
    return this.#forward<Membership>(options, {
      request: { type: 'changeMembership', change, options: { expected, failIfBehind, allowUnreachable } },
      failure(why, maybeDone) {
        if (maybeDone) return new UnknownOutcomeError(`${reasons[why]} after the change was forwarded`);
        const message = `${reasons[why]} before a leader could be reached; nothing was changed`;
        return why === 'abort' ? new AbortedError(message) : new TimeoutError(message);
      },
      // The leader may never replicate a removal to the node that it removes.
      isVisible: ({ index, voters, learners }) =>
        raft.configurationIndex >= index || ![...voters, ...learners].includes(id),
    });
  }

  transferLeadership(target: NodeId | undefined, options: CallOptions): Promise<void> {
    const { raft } = this.#host;
    const { term } = raft;
    return this.#forward<void>(options, {
      request: { type: 'transferLeadership', target },
      failure(why, maybeDone) {
        const message = maybeDone
          ? `${reasons[why]} after the transfer was forwarded; leadership may still be transferred`
          : `${reasons[why]} before a leader could be reached; the transfer had not started`;
        return why === 'abort' ? new AbortedError(message, { maybeDone }) : new TransferError(message, { maybeDone });
      },
      isVisible: () => raft.term > term && raft.leaderId !== undefined,
    });
  }

  #forward<T>(options: CallOptions, forwarded: Forwarded<T>): Promise<T> {
    const { raft, calls, members, notLeader, wakeGroup } = this.#host;
    // Serialize up front, so that a value that JSON cannot represent throws here instead of during a retransmission.
    const request = JSON.parse(JSON.stringify(forwarded.request)) as AdminRequest;
    let maybeDone = false;

    const work = async (task: Task): Promise<T> => {
      const { deadline, signal } = task;
      for (;;) {
        const { leaderId } = raft;
        if (leaderId !== undefined) {
          const outcome = await members.call(leaderId, request, {
            deadline,
            signal,
            isWanted: () => raft.leaderId === leaderId,
            onSent() {
              maybeDone = true;
              task.markStarted();
            },
          });
          if (outcome.kind === 'result') {
            await this.#waitUntil(() => forwarded.isVisible(outcome.value as T), task);
            return outcome.value as T;
          }
          if (outcome.kind === 'unsupported') throw notLeader();
          if (outcome.kind === 'error' && outcome.error.code !== 'RAFT_NOT_LEADER') throw outcome.error;
          if (outcome.kind === 'noResponse' && maybeDone) throw forwarded.failure('silence', true);
          // The request definitely did not run, so it is safe to send it to the next leader.
          maybeDone = false;
        }
        wakeGroup();
        await task.sleep(this.#host.options.raft.heartbeatIntervalMs);
      }
    };
    return runTask(calls, options, (why) => forwarded.failure(why, maybeDone), work);
  }

  /** The response can arrive before the change is replicated here. Waits briefly for it, within the deadline. */
  async #waitUntil(isDone: () => boolean, { deadline, sleep }: Task): Promise<void> {
    const { clock, raft } = this.#host.options;
    const stepMs = raft.heartbeatIntervalMs / 10;
    const end = Math.min(clock.now() + raft.electionTimeoutMs.min, (clock.now() + deadline) / 2 - stepMs);
    while (!isDone() && clock.now() < end) await sleep(stepMs);
  }
}
