import { CommandRejectedError } from '@raft/core';
import type { LogIndex, NodeId, NodeStatus, Term } from '@raft/core';
import { decodeReceipt, isReceipt } from '@raft/core/internal';
import { tagOf, untagged } from '../../../packages/testkit/src/simulator/node/clients/tagged.js';
import type { PlacedResult } from '../../../packages/testkit/src/simulator/node/clients/tagged.js';
import { watchMachine } from '../../../packages/testkit/src/simulator/node/cluster/machine.js';
import type { Machine } from '../../../packages/testkit/src/simulator/node/cluster/machine.js';
import type { NodeMember } from '../../../packages/testkit/src/simulator/node/cluster/member.js';
import type { Process } from '../../../packages/testkit/src/simulator/shared/process.js';
import { Violation } from '../../../packages/testkit/src/simulator/shared/violation.js';
import type { VersionedScene } from '../../../packages/testkit/src/simulator/versions/run.js';

/** How long a snapshot waits for a receipt. */
const SNAPSHOT_WAIT_MS = 1000;

export const receiptSituations = [
  'differencesLogged',
  'olderMembersKeptRunning',
  'stopsInReplay',
  'stopsBehindLeader',
  'stopsWithoutEdit',
  'snapshotsDiscarded',
  'snapshotsBeforeLateReceipt',
  'snapshotsBeforeFirstLeader',
  'snapshotsAfterLeaderLost',
  'rollbacksRecovered',
  'editsMadePermanent',
] as const;

/** Whether `stopIfResultsDiffer` has caused this error. A node logs the cause itself, and wraps it for its callers. */
export function isStopForResults(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  return ('reason' in error && error.reason === 'resultsDiffer') || isStopForResults(error.cause);
}

export interface EditedRelease {
  readonly isEdited: boolean;
  /** The value of `stopIfResultsDiffer`. */
  readonly stops: boolean;
}

/** A receipt that lists sales which a process has run with another release than the receipt's leader. */
interface Difference {
  readonly index: LogIndex;
  readonly term: Term;
  readonly sales: readonly string[];
}

/** A snapshot that a process has begun. `at` is on the clock of that process. */
interface Capture {
  readonly index: LogIndex;
  readonly at: number;
  readonly leader: 'known' | 'lost' | 'not seen';
  /** Whether it may have been requested, or the disk was full. */
  readonly isUrgent: boolean;
  readonly sales: readonly string[];
}

/** One process of a member. */
interface Life {
  readonly member: NodeMember;
  readonly release: EditedRelease;
  readonly process: Process;
  readonly startedAt: number;
  /** The term, and the last index, on the disk at the start. */
  readonly stored: { readonly term: Term; readonly lastIndex: LogIndex };
  /** The ids of the accepted sales that this process has run since it last restored a snapshot. */
  readonly sales: Map<LogIndex, string>;
  readonly captures: Capture[];
  /** The receipts up to this index have been checked. */
  checkedIndex: LogIndex;
  firstLeader?: { readonly term: Term; readonly at: number; readonly hasVoted: boolean };
  hasLogged?: boolean;
  stop?: Difference & { readonly at: number };
  /** The receipt at which the previous process stopped because of the edit, until this process has applied it. */
  recoversAt?: LogIndex | undefined;
}

/** Knows which release ran each sale of `edits.ts`, and so predicts every report and stop without reading a hash. */
export class ReceiptChecks {
  readonly #scene: VersionedScene;
  readonly #count: (situation: (typeof receiptSituations)[number]) => void;
  readonly #lives = new Map<NodeId, Life>();
  readonly #leaders = new Map<Term, { readonly isEdited: boolean; readonly electedAt: number }>();
  /** The sales that an edited release has stored in a snapshot. */
  readonly #permanent = new Set<string>();

  constructor(scene: VersionedScene, count: (situation: (typeof receiptSituations)[number]) => void) {
    this.#scene = scene;
    this.#count = count;
  }

  releaseOf(id: NodeId): EditedRelease {
    return this.#lives.get(id)!.release;
  }

  /** Returns the state machine that the new process must use. */
  started(id: NodeId, release: EditedRelease, process: Process, machine: Machine): Machine {
    const member = this.#scene.members.find((each) => each.id === id)!;
    const { hardState, lastIndex } = member.disk.durable;
    const life: Life = {
      member,
      release,
      process,
      startedAt: this.#scene.now,
      stored: { term: hardState.term, lastIndex },
      sales: new Map(),
      captures: [],
      checkedIndex: 0,
    };
    const previous = this.#lives.get(id);
    if (previous !== undefined) this.#ended(previous, life);
    this.#lives.set(id, life);
    return this.#watch(life, machine);
  }

  #watch(life: Life, machine: Machine): Machine {
    const { member, process, release, sales, captures } = life;
    const watched = watchMachine(machine, {
      applied: (entries, results) => {
        for (const [at, { command, index }] of entries.entries()) {
          const [name] = JSON.parse(new TextDecoder().decode(untagged(command))) as string[];
          if (name !== 'sell' || (results[at] as PlacedResult).result instanceof CommandRejectedError) continue;
          sales.set(index, String(tagOf(command)));
          if (release.isEdited) this.#scene.differences.allow(member.id, index);
        }
      },
    });
    return {
      ...watched,
      snapshot() {
        const { appliedIndex = 0, leaderId } = member.status ?? {};
        const leader = leaderId !== undefined ? 'known' : life.firstLeader === undefined ? 'not seen' : 'lost';
        const isUrgent = member.disk.isFull || member.snapshotRequestGeneration === member.generation;
        captures.push({
          index: appliedIndex,
          at: process.now(),
          leader,
          isUrgent,
          sales: [...sales.values()],
        });
        return watched.snapshot();
      },
      restore(chunks, index) {
        sales.clear();
        return watched.restore(chunks, index);
      },
    };
  }

  /** Every difference that the member has applied must be in its status and its log. */
  stepped({ id, role, term, leaderId, votedFor, appliedIndex, resultsDiffer }: NodeStatus): void {
    const life = this.#lives.get(id)!;
    const { now } = this.#scene;
    if (role === 'leader' && !this.#leaders.has(term))
      this.#leaders.set(term, { isEdited: life.release.isEdited, electedAt: now });
    if (leaderId !== undefined)
      life.firstLeader ??= { term, at: now, hasVoted: votedFor !== undefined && term > life.stored.term };
    for (const difference of this.#differences(life, appliedIndex)) {
      const where = `the receipt at ${difference.index}`;
      if (life.hasLogged !== true || resultsDiffer?.commands.join() !== 'sell')
        this.#fail(`${id} does not report that sell differs from ${where}`);
      const verdict = this.#verdict(life, difference.term);
      if (verdict === 'stops') this.#fail(`${id} keeps running after ${where}, whose leader was there first`);
      this.#count(life.release.stops && !life.release.isEdited ? 'olderMembersKeptRunning' : 'differencesLogged');
    }
    life.checkedIndex = appliedIndex;
    this.#recordSnapshot(life);
    if (appliedIndex < (life.recoversAt ?? Infinity)) return;
    life.recoversAt = undefined;
    this.#checkRows(life);
    this.#count('rollbacksRecovered');
  }

  reported(id: NodeId): void {
    const life = this.#lives.get(id)!;
    life.hasLogged = true;
    if (this.#nextDifference(life) === undefined) this.#fail(`${id} logs results_differ, but no edit explains it`);
  }

  stopped(id: NodeId): void {
    const life = this.#lives.get(id)!;
    if (life.stop !== undefined) return;
    const difference = this.#nextDifference(life);
    if (difference === undefined) return this.#fail(`${id} stops because results differ, but no edit explains it`);
    if (this.#verdict(life, difference.term) === 'runs')
      this.#fail(`${id} stops at the receipt at ${difference.index}, although it predates that leader`);
    life.stop = { ...difference, at: life.process.now() };
    if (!life.release.isEdited) this.#count('stopsWithoutEdit');
    else this.#count(difference.index <= life.stored.lastIndex ? 'stopsInReplay' : 'stopsBehindLeader');
  }

  /** Call this when no member runs the edit any more. */
  finish(): void {
    for (const life of this.#lives.values()) if (life.member.status?.state === 'running') this.#checkRows(life);
    if (this.#permanent.size > 0) this.#count('editsMadePermanent');
  }

  /** What a difference in this term must cause. Undefined if the process started during that term's election. */
  #verdict({ release, firstLeader, startedAt, stored }: Life, term: Term): 'stops' | 'runs' | undefined {
    const { electedAt } = this.#leaders.get(term)!;
    if (!release.stops || (firstLeader !== undefined && firstLeader.at < electedAt)) return 'runs';
    if (firstLeader === undefined || term <= stored.term) return 'stops';
    if (term === firstLeader.term && firstLeader.hasVoted) return 'runs';
    return electedAt < startedAt && term <= firstLeader.term ? 'stops' : undefined;
  }

  /** A report or a stop happens during a step, before the status shows how far the member has applied its log. */
  #nextDifference(life: Life): Difference | undefined {
    return this.#differences(life, life.member.disk.durable.lastIndex)[0];
  }

  #differences({ checkedIndex, member, release, sales }: Life, through: LogIndex): Difference[] {
    const differences: Difference[] = [];
    for (let index = checkedIndex + 1; index <= through; index++) {
      const entry = this.#scene.invariants.ledger.committed(index)?.entry ?? member.disk.durable.entry(index);
      if (entry === undefined || !isReceipt(entry)) continue;
      if (this.#leaders.get(entry.term)!.isEdited === release.isEdited) continue;
      const listed = decodeReceipt(entry.data).flatMap((command) => sales.get(command.index) ?? []);
      if (listed.length > 0) differences.push({ index, term: entry.term, sales: listed });
    }
    return differences;
  }

  /** Returns the snapshot on the disk, if this process has taken it. */
  #recordSnapshot({ captures, member, release }: Life): Capture | undefined {
    const stored = captures.findLast(({ index }) => index === member.disk.durable.snapshot?.meta.index);
    if (release.isEdited) for (const sale of stored?.sales ?? []) this.#permanent.add(sale);
    return stored;
  }

  /** A process that has stopped must not have stored the sales that differ. */
  #ended(life: Life, next: Life): void {
    const { captures, member, release, stop } = life;
    const stored = this.#recordSnapshot(life);
    if (stop === undefined) return;
    const differs = ({ sales }: Capture): boolean => stop.sales.some((sale) => sales.includes(sale));
    if (stored === undefined || !differs(stored)) {
      if (captures.some(differs)) this.#count('snapshotsDiscarded');
      if (release.isEdited && !next.release.isEdited) next.recoversAt = stop.index;
      return;
    }
    // These are the exceptions in the manual.
    if (stored.leader === 'lost') this.#count('snapshotsAfterLeaderLost');
    else if (stored.leader === 'not seen' && stored.isUrgent) this.#count('snapshotsBeforeFirstLeader');
    else if (stop.at - stored.at >= SNAPSHOT_WAIT_MS) this.#count('snapshotsBeforeLateReceipt');
    else this.#fail(`${member.id} has stopped at ${stop.index}, but its snapshot at ${stored.index} has those results`);
  }

  /** Without the edit, a member can have an edited row only from a snapshot. */
  #checkRows({ member }: Life): void {
    if (member.status?.stateMachineVersion?.active !== 1) return;
    const left = (member.machine.query(['editedSales']) as string[]).filter((sale) => !this.#permanent.has(sale));
    if (left.length > 0) this.#fail(`${member.id} still has the edited sales ${left.join()} after the rollback`);
  }

  #fail(message: string): void {
    this.#scene.violated(new Violation(message));
  }
}
