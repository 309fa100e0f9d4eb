import { NodeStoppedError, PartialFailureError, RaftError } from '@raft/core';
import type { Address, LogIndex, NodeId, ReadLevel, ReadOptions, SessionPosition } from '@raft/core';
import type { InternalProposeOptions } from '@raft/core/internal';
import type { Operation } from '../../../checker/history.js';
import type { PlacedOperation } from '../../../checker/sequential.js';
import type { Coverage } from '../coverage.js';
import type { EntryPosition } from '../checks/denials.js';
import type { Invariants } from '../checks/invariants.js';
import type { Rng } from '../../shared/rng.js';
import { LostCallError } from '../cluster/lost-call.js';
import type { NodeMember, SimulatedNode } from '../cluster/member.js';
import type { Profile } from '../profile.js';
import { messageOf } from '../../shared/violation.js';

/** The simulation as a client sees it. */
export interface LoadScene {
  readonly coverage: Coverage;
  readonly invariants: Pick<Invariants, 'denials'>;
  readonly members: readonly NodeMember[];
  readonly leader: NodeMember | undefined;
  /** The current addresses of members. */
  addressesOf(ids: readonly NodeId[]): Record<NodeId, Address>;
  readonly profile: Pick<Profile, 'load' | 'features' | 'node' | 'clockDrift' | 'voters' | 'retry'>;
  /** Calls that must be linearizable. */
  readonly history: Operation[];
  /** Reads from single replicas, which must be sequentially consistent. */
  readonly placed: PlacedOperation[];
  /** The highest log index of the writes that were acknowledged by that tick. */
  acknowledgedBy(tick: number): LogIndex;
  acknowledged(index: LogIndex): void;
  /** The virtual time in nanoseconds. Strictly increasing, so that no two events share a timestamp. */
  tick(): number;
  readonly now: number;
  sleep(ms: number): Promise<void>;
  note(text: () => string): void;
}

/** The outcome of a call. `no` means that it definitely had no effect. */
export type Outcome<T> =
  | { readonly end: 'done'; readonly value: T }
  | { readonly end: 'no' | 'unknown'; readonly error: unknown };

/** A read from a single replica, which the checkers compare with the log order. */
export interface PlacedRead {
  /** Identifies a sequence of reads that must be monotonic. */
  readonly client: string;
  readonly level: ReadLevel;
  readonly atLeast: LogIndex;
  readonly counter: 'localReads' | 'atLeastReads' | 'staleReads';
}

interface Session {
  readonly id: LogIndex;
  sequence: number;
  /** Sequence numbers of the commands whose results are still needed. */
  readonly open: Set<number>;
}

/** An attempt that waits to be proposed together with others. */
interface BatchedAttempt {
  readonly command: Uint8Array;
  readonly session: SessionPosition | undefined;
  readonly settle: (outcome: Promise<Outcome<unknown>>) => void;
}

/** Maximum number of attempts for one command in a session. */
export const MAX_TRIES = 8;

/** A simulated client that makes random calls. Subclasses add the commands and queries of a state machine. */
export abstract class SimulatedClient {
  readonly name: string;
  protected readonly rng: Rng;
  protected readonly scene: LoadScene;
  readonly #hasSessions: boolean;
  #session: Session | undefined;
  #placed = 0;
  /** While defined, collects the attempts on this member for one call of `proposeMany`. */
  #batch: { readonly member: NodeMember; readonly attempts: BatchedAttempt[] } | undefined;
  /** Whether all calls use the longest timeout of the profile. */
  usesMaxTimeout = false;
  /** The highest log index that this client knows from its acknowledged writes. */
  protected index: LogIndex = 0;

  constructor(name: string, rng: Rng, scene: LoadScene) {
    this.name = name;
    this.rng = rng;
    this.scene = scene;
    this.#hasSessions = scene.profile.features.sessions && rng.chance(0.6);
  }

  /** Makes one random call. `client` identifies the sequence of non-overlapping calls that it belongs to. */
  protected abstract once(member: NodeMember, client: string): Promise<unknown>;
  abstract lastWrite(member: NodeMember): Promise<Outcome<unknown>>;
  /** `client` defaults to the name of this client, `level` to linearizable. */
  abstract lastRead(member: NodeMember, client?: string, level?: 'linearizable' | 'lease'): Promise<Outcome<unknown>>;

  async run(isOver: () => boolean): Promise<void> {
    const { gapMs } = this.scene.profile.load;
    for (;;) {
      await this.scene.sleep(this.rng.between(0, 2 * gapMs));
      await this.#pause();
      if (isOver()) return;
      if (this.#hasSessions && this.#session === undefined) await this.#openSession();
      if (this.#session !== undefined && this.rng.chance(0.1)) await this.#tendSession(this.#session.id);
      // A session may have several commands in flight, and any client may send a batch.
      const isBatch = this.rng.chance(0.1);
      const together = isBatch || (this.#session !== undefined && this.rng.chance(0.2)) ? this.rng.whole(2, 4) : 1;
      const clients = Array.from({ length: together }, (_, i) => (i === 0 ? this.name : `${this.name}/${i + 1}`));
      await Promise.all(
        isBatch ? this.#batched(clients) : clients.map((client) => this.once(this.#chooseMember(), client)),
      );
    }
  }

  /** Makes a random call for each client, and combines the first attempts of the writes among them. */
  #batched(clients: readonly string[]): Promise<unknown>[] {
    const member = this.#chooseMember();
    const attempts: BatchedAttempt[] = [];
    this.#batch = { member, attempts };
    const calls = clients.map((client) => this.once(member, client));
    this.#batch = undefined;
    if (attempts.length === 0) return calls;
    const outcomes = this.#attemptMany(member, attempts);
    attempts.forEach(({ settle }, position) => settle(outcomes.then((all) => all[position] as Outcome<unknown>)));
    return calls;
  }

  /** All clients pause at the same time, so that the group can become quiescent. */
  async #pause(): Promise<void> {
    const { workMs, restMs } = this.scene.profile.load;
    const phaseMs = this.scene.now % (workMs + restMs);
    if (phaseMs >= workMs) await this.scene.sleep(workMs + restMs - phaseMs);
  }

  // Writes

  protected async propose(member: NodeMember, command: Uint8Array): Promise<Outcome<unknown>> {
    const outcome =
      this.#session === undefined
        ? await this.#attempt(member, command)
        : await this.#proposeInSession(member, command, this.#session);
    const { counts } = this.scene.coverage;
    if (outcome.end === 'done') {
      counts.writesAcknowledged++;
      if (member.status?.role === 'follower') counts.forwarded++;
    } else counts[outcome.end === 'unknown' ? 'writesUnknown' : 'writesRefused']++;
    return outcome;
  }

  /** Proposes the command once. */
  async #attempt(member: NodeMember, command: Uint8Array, session?: SessionPosition): Promise<Outcome<unknown>> {
    const batch = this.#batch;
    if (batch?.member === member) return new Promise((settle) => batch.attempts.push({ command, session, settle }));
    const { retry } = this.scene.profile;
    let appended: EntryPosition | undefined;
    const outcome = await this.#call(member, (node) =>
      node.propose(command, {
        timeoutMs: this.#timeoutMs(),
        session,
        retry,
        onAppended: (index) => void (appended = { index, term: node.status().term }),
      } as InternalProposeOptions),
    );
    if (retry && session === undefined) return ofRetriedCall(outcome);
    if (outcome.end === 'no' && appended !== undefined) this.scene.invariants.denials.record(member.id, appended);
    return outcome;
  }

  /** Proposes the commands once, with one call. Their sequence numbers are consecutive. */
  async #attemptMany(member: NodeMember, attempts: readonly BatchedAttempt[]): Promise<Outcome<unknown>[]> {
    const { retry } = this.scene.profile;
    const session = attempts[0]?.session;
    const appended: EntryPosition[] = [];
    const whole = await this.#call(member, (node) =>
      node.proposeMany(
        attempts.map(({ command }) => command),
        {
          timeoutMs: this.#timeoutMs(),
          session,
          retry,
          onAppended: (index) => void appended.push({ index, term: node.status().term }),
        } as InternalProposeOptions,
      ),
    );
    const outcomes = attempts.map((_, position) => outcomeAt(whole, position));
    if (retry && session === undefined) return outcomes.map(ofRetriedCall);
    // The callback does not name its command, so the positions are only known if it ran for all of them.
    if (appended.length < attempts.length) return outcomes;
    appended.forEach((entry, position) => {
      if (outcomes[position]?.end === 'no') this.scene.invariants.denials.record(member.id, entry);
    });
    return outcomes;
  }

  /** Records the log index of an acknowledged write. */
  protected learned(index: LogIndex): void {
    this.index = Math.max(this.index, index);
    this.scene.acknowledged(index);
  }

  // Sessions

  async #openSession(): Promise<void> {
    const outcome = await this.#call(this.#chooseMember(), (node) =>
      node.registerSession({ timeoutMs: this.#timeoutMs() }),
    );
    if (outcome.end !== 'done') return;
    this.scene.coverage.counts.sessionsOpened++;
    this.#session = { id: outcome.value, sequence: 0, open: new Set() };
    this.scene.note(() => `   ${this.name} has session ${outcome.value}`);
  }

  /** Keeps the session alive, or closes it. */
  async #tendSession(id: LogIndex): Promise<void> {
    const { counts } = this.scene.coverage;
    const options = { timeoutMs: this.#timeoutMs() };
    const isOver = this.rng.chance(0.3);
    const outcome = await this.#call(this.#chooseMember(), (node) =>
      isOver ? node.closeSession(id, options) : node.keepSession(id, options),
    );
    if (outcome.end === 'done') counts[isOver ? 'sessionsClosed' : 'sessionsKept']++;
    if (isOver || (outcome.end === 'no' && isExpired(outcome.error))) this.#session = undefined;
  }

  /** Retries the command, on any member, until its outcome is known or the attempts are used up. */
  async #proposeInSession(first: NodeMember, command: Uint8Array, session: Session): Promise<Outcome<unknown>> {
    const sequence = ++session.sequence;
    session.open.add(sequence);
    const position = { id: session.id, sequence, firstUnacknowledged: Math.min(...session.open) };
    try {
      return await this.#proposeWithRetries(first, command, position);
    } finally {
      session.open.delete(sequence);
    }
  }

  async #proposeWithRetries(
    first: NodeMember,
    command: Uint8Array,
    position: SessionPosition,
  ): Promise<Outcome<unknown>> {
    const { counts } = this.scene.coverage;
    let member = first;
    let mayBeApplied = false;
    let outcome: Outcome<unknown> = { end: 'no', error: undefined };
    for (let tries = 1; tries <= MAX_TRIES; tries++) {
      outcome = await this.#attempt(member, command, position);
      if (outcome.end === 'done') {
        if (mayBeApplied) counts.commandsRepeated++;
        return outcome;
      }
      if (outcome.end === 'unknown') mayBeApplied = true;
      const isOver = isExpired(outcome.error);
      if (isOver) counts.sessionsExpired++;
      if (isOver || codeOf(outcome.error) === 'RAFT_RESULT_FORGOTTEN') {
        this.#session = undefined;
        break;
      }
      if (!mayBeApplied && this.rng.chance(0.3)) break;
      await this.scene.sleep(this.rng.between(0, this.scene.profile.node.electionTimeoutMs.max));
      member = this.#chooseMember();
    }
    return mayBeApplied && outcome.end === 'no' ? { end: 'unknown', error: outcome.error } : outcome;
  }

  // Reads

  async read(member: NodeMember, query: unknown, level: ReadLevel = 'linearizable'): Promise<Outcome<unknown>> {
    const outcome = await this.#call(member, (node) =>
      this.readFrom(node, query, { timeoutMs: this.#timeoutMs(), level }),
    );
    const { counts } = this.scene.coverage;
    counts[outcome.end === 'done' ? 'readsAnswered' : 'readsRefused']++;
    if (outcome.end === 'done' && level === 'lease') counts.leaseReads++;
    if (outcome.end === 'done' && member.status?.role === 'follower') counts.readsOnFollowers++;
    return outcome;
  }

  protected readFrom(node: SimulatedNode, query: unknown, options: ReadOptions): Promise<unknown> {
    return node.read(query, options);
  }

  /** Picks one of the read levels that the profile enables, together with the guarantee to check. */
  protected chooseLevel(member: NodeMember): 'linearizable' | 'lease' | PlacedRead {
    const { features, node, clockDrift } = this.scene.profile;
    const kind = this.rng.pick(['lease', 'local', 'atLeast', 'stale'] as const);
    if (kind === 'lease') return features.lease ? 'lease' : 'linearizable';
    if (!features.levels) return 'linearizable';
    // Local reads from one process never go back in time. The other levels guarantee nothing across reads.
    if (kind === 'local') {
      const client = `${this.name}@${member.id}/${member.generation}`;
      return { client, level: 'local', atLeast: 0, counter: 'localReads' };
    }
    const client = `${this.name}#${++this.#placed}`;
    if (kind === 'atLeast')
      return { client, level: { atLeast: this.index }, atLeast: this.index, counter: 'atLeastReads' };
    const boundedStalenessMs = this.rng.spread(1, node.electionTimeoutMs.max * 4);
    // The node measures the staleness with its own clock, which may run slower.
    const sinceNs = (boundedStalenessMs * 1_000_000) / (1 - clockDrift);
    const atLeast = this.scene.acknowledgedBy(this.scene.tick() - sinceNs);
    return { client, level: { boundedStalenessMs }, atLeast, counter: 'staleReads' };
  }

  /** Reads from a single replica and records the result. `show` turns it into the text that the checkers compare. */
  protected async readPlaced(
    member: NodeMember,
    { key, query }: { readonly key: string; readonly query: unknown },
    { client, level, atLeast, counter }: PlacedRead,
    show: (answer: unknown) => string | null,
  ): Promise<void> {
    const call = this.scene.tick();
    const outcome = await this.read(member, query, level);
    if (outcome.end !== 'done') return;
    this.scene.coverage.counts[counter]++;
    const output = show(outcome.value);
    const operation = { client, op: 'get', key, output, call, return: this.scene.tick(), atLeast } as const;
    this.scene.placed.push(operation);
    this.scene.note(() => `   ${JSON.stringify(operation)}`);
  }

  // Calls

  async #call<T>(member: NodeMember, make: (node: SimulatedNode) => Promise<T>): Promise<Outcome<T>> {
    try {
      return { end: 'done', value: await member.call(make) };
    } catch (error) {
      this.scene.note(() => `   ${this.name} gets an error from ${member.id}: ${messageOf(error)}`);
      return { end: mayBeDone(error) ? 'unknown' : 'no', error };
    }
  }

  #timeoutMs(): number {
    const { timeoutMs } = this.scene.profile.load;
    return this.usesMaxTimeout ? timeoutMs.max : this.rng.within(timeoutMs);
  }

  /** Usually picks the leader, and occasionally a leader that is unaware of being deposed. */
  #chooseMember(): NodeMember {
    const { members, leader } = this.scene;
    const leaders = members.filter((member) => member.status?.role === 'leader');
    if (leaders.length > 0 && this.rng.chance(0.8))
      return this.rng.chance(0.6) ? (leader ?? this.rng.pick(leaders)) : this.rng.pick(leaders);
    return this.rng.pick(members);
  }
}

/** Extracts one command's outcome from the outcome of `proposeMany`. */
function outcomeAt(whole: Outcome<unknown[]>, position: number): Outcome<unknown> {
  if (whole.end === 'done') return { end: 'done', value: whole.value[position] };
  if (!(whole.error instanceof PartialFailureError)) return whole;
  const own = whole.error.outcomes[position] as PromiseSettledResult<unknown>;
  if (own.status === 'fulfilled') return { end: 'done', value: own.value };
  return { end: mayBeDone(own.reason) ? 'unknown' : 'no', error: own.reason };
}

/**
 * If the node's session has expired, an earlier attempt may have applied the command. `Denials` does not apply to such calls,
 * because the entry of a command that is not applied can still commit, in a session that has ended.
 */
function ofRetriedCall(outcome: Outcome<unknown>): Outcome<unknown> {
  return outcome.end === 'no' && isExpired(outcome.error) ? { ...outcome, end: 'unknown' } : outcome;
}

const codeOf = (error: unknown): string | undefined => (error instanceof RaftError ? error.code : undefined);

const isExpired = (error: unknown): boolean => codeOf(error) === 'RAFT_SESSION_EXPIRED';

/** Whether a failed call may have taken effect. Rethrows unexpected errors. */
export function mayBeDone(error: unknown): boolean {
  if (error instanceof LostCallError) return error.maybeDone;
  if (!(error instanceof RaftError)) throw error;
  // A dropped result means that an earlier attempt applied the command.
  if (error.code === 'RAFT_UNKNOWN_OUTCOME' || error.code === 'RAFT_RESULT_FORGOTTEN') return true;
  return error instanceof NodeStoppedError && error.maybeDone;
}
