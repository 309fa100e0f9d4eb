import type { TransferOutcome } from '../../consensus/effects.js';
import type { Raft } from '../../consensus/raft.js';
import { AbortedError, InvalidArgumentError, TransferError } from '../../errors.js';
import type { NotLeaderError } from '../../errors.js';
import type { NodeId } from '../../types.js';
import type { CallOptions } from '../api.js';
import type { PendingCall, PendingCalls, TimedCall } from '../calls/pending-calls.js';

interface Transfer {
  readonly target: NodeId | undefined;
  call: TimedCall<void>;
  hasEnded: boolean;
}

/** Runs requested leadership transfers, one at a time (thesis, section 3.10). */
export class LeadershipTransfers {
  readonly #calls: PendingCalls;
  readonly #notLeader: () => NotLeaderError;
  #queue: Transfer[] = [];
  #current: Transfer | undefined;

  constructor(calls: PendingCalls, notLeader: () => NotLeaderError) {
    this.#calls = calls;
    this.#notLeader = notLeader;
  }

  add(target: NodeId | undefined, options: CallOptions, caller: PendingCall<void>): void {
    const transfer = { target, hasEnded: false } as Transfer;
    transfer.call = this.#calls.add(caller, options, (why) => {
      transfer.hasEnded = true;
      const outcome = { maybeDone: transfer === this.#current };
      const detail = outcome.maybeDone ? 'leadership may still be transferred' : 'the transfer had not started';
      return why === 'abort'
        ? new AbortedError(`the call was aborted; ${detail}`, outcome)
        : new TransferError(`timed out waiting for another node to take over; ${detail}`, outcome);
    });
    this.#queue.push(transfer);
  }

  /** Starts the queued transfers. Called once per step. */
  step(raft: Raft, now: number): void {
    const queue = this.#queue;
    this.#queue = [];
    for (const transfer of queue) if (!transfer.hasEnded) this.#start(transfer, raft, now);
  }

  #start(transfer: Transfer, raft: Raft, now: number): void {
    const rejection = raft.transferLeadership(transfer.target, now);
    if (rejection === undefined) {
      this.#current = transfer;
      transfer.call.markStarted();
      return;
    }
    transfer.hasEnded = true;
    if (rejection.why === 'notLeader') transfer.call.reject(this.#notLeader());
    else if (rejection.why === 'invalid') transfer.call.reject(new InvalidArgumentError(rejection.message));
    else transfer.call.reject(new TransferError(`${reasons[rejection.why]}; try again later`));
  }

  settle({ leaderId, reason }: TransferOutcome): void {
    const transfer = this.#current;
    this.#current = undefined;
    if (transfer === undefined || transfer.hasEnded) return;
    transfer.hasEnded = true;
    const isDone = leaderId !== undefined && (transfer.target === undefined || transfer.target === leaderId);
    if (isDone) return transfer.call.resolve();
    // Unless another leader is known, the target may have won already, or may still receive a delayed TimeoutNow.
    const maybeDone = leaderId === undefined;
    const what = maybeDone
      ? 'could not confirm that leadership was transferred'
      : 'leadership was not transferred as requested';
    transfer.call.reject(new TransferError(`${what}: ${reason}`, { maybeDone }));
  }
}

const reasons = {
  notReady: 'the new leader has not committed an entry yet',
  inProgress: 'a membership change is in progress',
  conflict: 'the membership has changed',
  transferring: 'a leadership transfer is already in progress',
  diskFull: 'the disk is full',
} as const;
