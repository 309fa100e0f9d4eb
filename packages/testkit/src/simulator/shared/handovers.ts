import type { NodeId, Term } from '@raft/core';
import type { LinkProfile } from './links.js';
import type { Timing } from './profile.js';
import type { Range, Rng } from './rng.js';
import { must } from './violation.js';

export interface HandoverMember {
  readonly id: NodeId;
  readonly term: Term;
  readonly voters: readonly NodeId[];
  /** `fixedSyncMs` replaces the profile's fsync latency. */
  readonly disk: { fixedSyncMs: number | undefined };
  hangMachine?(): () => void;
}

export interface HandoverScene<Member extends HandoverMember> {
  readonly members: readonly Member[];
  readonly leader: Member | undefined;
  readonly coverage: {
    readonly counts: Record<'handoversUnderLoad' | 'slowLeadersReplaced' | 'slowLeadersKept', number>;
  };
  readonly electionTimeoutMs: Range;
  readonly profile: Pick<Timing, 'shortestTimeoutMs'> & {
    readonly priorities: Readonly<Record<NodeId, number>>;
    readonly network: LinkProfile;
    readonly turnDelayMs: Range;
  };
  note(text: () => string): void;
}

export interface SteadyLoad<Member> {
  readonly heartbeatIntervalMs: number;
  read(leader: Member): void;
  write(leader: Member): void;
}

const FAST_SYNC_MS = 0.2;
/** Covers the longest backoff after failed transfers, and the pause of a member whose disk was slow, in election timeouts. */
const PRIORITY_TIMEOUTS = 300;

/**
 * Checks on a converged cluster that leadership moves when it should, and only then, while reads arrive more often than
 * heartbeats. Yields the milliseconds for which the simulation must run.
 */
export function* checkHandovers<Member extends HandoverMember>(
  scene: HandoverScene<Member>,
  load: SteadyLoad<Member>,
  rng: Rng,
): Generator<number, void> {
  const { members, electionTimeoutMs } = scene;
  const { network, priorities, shortestTimeoutMs, turnDelayMs } = scene.profile;
  const { counts } = scene.coverage;
  const priorityOf = (id: NodeId): number => priorities[id] ?? 1;
  const roundTripMs = 2 * (network.delayMs.max + 2 * turnDelayMs.max) + 1;
  const gapMs = 0.7 * load.heartbeatIntervalMs;
  // With the smallest windows, a follower gets one entry per round trip.
  const readsPerWrite = Math.max(3, Math.ceil(roundTripMs / gapMs));
  let lastTerm = scene.leader?.term;

  /** Returns whether `isDone` became true within that many election timeouts. */
  function* loadUntil(timeouts: number, isDone: (leader: Member) => boolean): Generator<number, boolean> {
    for (let reads = 0; reads * gapMs < timeouts * electionTimeoutMs.max; reads++) {
      const { leader } = scene;
      if (leader !== undefined) {
        if (leader.term !== lastTerm) counts.handoversUnderLoad++;
        lastTerm = leader.term;
        if (isDone(leader)) return true;
        load.read(leader);
        if (reads % readsPerWrite === 0) load.write(leader);
      }
      yield gapMs;
    }
    return false;
  }

  function* expectStable(timeouts: number, when: string): Generator<number, void> {
    const { id, term } = scene.leader!;
    yield* loadUntil(timeouts, () => false);
    must(scene.leader?.term === term, () => `${id} lost leadership ${when}`);
  }

  for (const { disk } of members) disk.fixedSyncMs = FAST_SYNC_MS;
  scene.note(() => '** steady reads and writes begin');
  const isPreferred = ({ id, voters }: Member): boolean => voters.every((one) => priorityOf(one) <= priorityOf(id));
  must(yield* loadUntil(PRIORITY_TIMEOUTS, isPreferred), () => 'the highest priority does not lead under steady reads');
  const leader = scene.leader!;
  const successors = leader.voters.filter((id) => id !== leader.id && priorityOf(id) > 0);
  const slowSyncMs = 0.3 * shortestTimeoutMs.max;
  const isClearlySlow = slowSyncMs >= 3 * roundTripMs && 2 * successors.length > leader.voters.length;
  if (isClearlySlow && rng.chance(0.7)) {
    scene.note(() => `** the disk of ${leader.id} becomes slow`);
    leader.disk.fixedSyncMs = slowSyncMs;
    must(yield* loadUntil(12, (next) => next !== leader), () => `${leader.id} keeps leading with a slow disk`);
    counts.slowLeadersReplaced++;
    if (successors.some((id) => priorityOf(id) < priorityOf(leader.id)))
      must(!(yield* loadUntil(10, (next) => next === leader)), () => `${leader.id} leads again with a slow disk`);
  } else if (leader.hangMachine !== undefined && successors.length > 0 && rng.chance(0.5)) {
    scene.note(() => `** the state machine of ${leader.id} hangs`);
    const resume = leader.hangMachine();
    must(yield* loadUntil(8, (next) => next !== leader), () => `${leader.id} keeps leading with a hung state machine`);
    resume();
  } else if (successors.length > 0) {
    scene.note(() => '** all disks become slow');
    // A follower does not respond until it has stored a new term.
    yield* expectStable(1, 'without a fault');
    for (const { disk } of members) disk.fixedSyncMs = slowSyncMs;
    yield* expectStable(6, 'although all disks are equally slow');
    counts.slowLeadersKept++;
  }
  for (const { disk } of members) disk.fixedSyncMs = undefined;
}
