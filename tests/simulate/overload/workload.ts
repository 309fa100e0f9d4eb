import { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';

/** When a caller starts its jobs. */
export type Arrivals =
  | { readonly kind: 'rate'; readonly perSecond: number }
  | { readonly kind: 'bursts'; readonly size: number; readonly everyMs: number }
  /** With `jobs`, the pool works through a list and loses the jobs that fail. Otherwise, it runs until the end. */
  | { readonly kind: 'pool'; readonly workers: number; readonly jobs?: number; readonly pauseAfterFailureMs?: number };

export interface CallerPlan {
  /** `app` is a client in a member's process, like `cluster.app`. */
  readonly via: 'node' | 'session' | 'app' | 'client';
  /** The member that a caller other than `client` runs on. 0 is the first leader. Default 0. */
  readonly member?: number;
  /** The round trip between a `client` and the members. Default 1. */
  readonly roundTripMs?: number;
  readonly arrivals: Arrivals;
  /** How long a command blocks the processes that run it, on average. */
  readonly commandMs: number;
  /** Default `equal`. */
  readonly costs?: 'equal' | 'uniform' | 'rarelyTenfold';
  /** Default 5000. */
  readonly deadlineMs?: number;
  /**
   * How the calls state their deadline. `signal` is `AbortSignal.timeout`, and `abort` is a plain signal, as from an HTTP
   * request. `cancelable` adds a signal that never fires. `mixed` gives every fifth job a signal with a quarter of the time.
   * `leaving` gives every job a plain signal, and aborts every fifth within half of the time, as users who leave do. Default `timeoutMs`.
   */
  readonly deadline?: 'timeoutMs' | 'signal' | 'abort' | 'cancelable' | 'mixed' | 'leaving';
  /** Default 1. */
  readonly attempts?: number;
  readonly retryAfterMs?: number;
  /** Whether each pause before a retry is 50% to 150% of `retryAfterMs`. */
  readonly hasJitter?: boolean;
}

export type Disturbance = { readonly atMs: number; readonly forMs: number } & (
  | { readonly kind: 'diskStall' | 'failover' }
  | { readonly kind: 'slowDisks'; readonly writeMs: number }
  | { readonly kind: 'pause'; readonly member: number }
  | { readonly kind: 'slowCommand'; readonly caller: number }
  /** Further jobs, which ask for `load` times the cluster's capacity. */
  | { readonly kind: 'spike'; readonly caller: number; readonly load: number }
);

/** An application and its bad luck. This is plain data, so a failure can print it, and a test can repeat it. */
export interface Workload {
  readonly replicate: 'commands' | 'rows';
  readonly durationMs: number;
  /** Default 1. */
  readonly peerRoundTripMs?: number;
  /** Default 2. */
  readonly writeMs?: number;
  readonly callers: readonly CallerPlan[];
  readonly disturbances?: readonly Disturbance[];
}

const DURATION_MS = 45_000;
/** These limit the real time that a run takes. */
const MAX_PER_SECOND = 60;
const MAX_CONCURRENT = 200;

const rounded = (value: number): number => Number(value.toPrecision(2));
const listOf = <T>(length: number, draw: () => T): T[] => Array.from({ length }, draw);

/** Three workloads in four stay below the capacity, apart from their disturbances. */
export function drawWorkload(seed: number): Workload {
  const rng = new Rng(seed);
  const [min, max] = rng.pick<[number, number]>([
    [0.25, 0.6],
    [0.6, 0.95],
    [0.6, 0.95],
    [1.05, 3],
  ]);
  const load = rng.spread(min, max);
  const weights = listOf(rng.pick([1, 1, 1, 2, 2, 3]), () => rng.spread(1, 4));
  const total = weights.reduce((sum, weight) => sum + weight);
  const callers = weights.map((weight) => drawCaller(rng, (load * weight) / total));
  // A bystander has cheap commands.
  if (rng.chance(1 / 3))
    callers.push({ ...drawCaller(rng, 1), commandMs: 0.1, arrivals: { kind: 'rate', perSecond: rng.whole(1, 20) } });
  return {
    replicate: rng.pick(['commands', 'rows'] as const),
    durationMs: DURATION_MS,
    peerRoundTripMs: rng.pick([1, 1, 1, 10, 60]),
    writeMs: rng.pick([0.5, 2, 2, 10, 30]),
    callers,
    disturbances: listOf(rng.pick([0, 1, 1, 2, 2, 3]), () => drawDisturbance(rng, callers.length)),
  };
}

/** A steady caller that gives up early and retries, and one stall. `drawWorkload` rarely combines all of these. */
export function drawStalledWorkload(seed: number): Workload {
  const rng = new Rng(seed);
  const load = rng.between(0.4, 0.7);
  const deadlineMs = rng.pick([1000, 1000, 2000, 3000]);
  const commandMs = rounded(rng.spread(40, deadlineMs / 10));
  const caller: CallerPlan = {
    ...drawCaller(rng, load),
    arrivals: { kind: 'rate', perSecond: rounded((1000 * load) / commandMs) },
    commandMs,
    costs: rng.pick(['equal', 'uniform'] as const),
    deadlineMs,
    deadline: rng.pick(['timeoutMs', 'signal', 'abort'] as const),
    attempts: rng.pick([3, 5]),
    retryAfterMs: rng.pick([100, 300, 1000]),
    hasJitter: true,
  };
  const stall = { kind: rng.pick(['diskStall', 'failover'] as const), atMs: 2000, forMs: rng.whole(2000, 8000) };
  return { ...drawWorkload(rng.seed()), callers: [caller], disturbances: [stall] };
}

/** Many small clients share a stalled workload's load, or its caller aborts within half a second, or both. */
export function drawImpatientWorkload(seed: number): Workload {
  const rng = new Rng(seed);
  const stalled = drawStalledWorkload(rng.seed());
  const [clients, deadlineMs] = rng.pick<[number, number]>([
    [1, rng.whole(200, 480)],
    [rng.whole(5, 40), rng.whole(200, 480)],
    [rng.whole(5, 40), rng.pick([1000, 2000])],
  ]);
  const commandMs = rounded(rng.spread(deadlineMs / 25 + 10, deadlineMs / 10));
  const perSecond = (1000 * rng.between(0.4, 0.7)) / commandMs / clients;
  const deadline = clients === 1 ? 'abort' : rng.pick(['signal', 'abort'] as const);
  const callers = listOf(clients, (): CallerPlan => ({
    ...stalled.callers[0]!,
    ...(clients > 1 && { via: 'client' }),
    roundTripMs: 1,
    // Different rates keep the clients from sending in step.
    arrivals: { kind: 'rate', perSecond: perSecond * rng.between(0.8, 1.2) },
    commandMs,
    deadlineMs,
    deadline,
  }));
  return { ...stalled, peerRoundTripMs: 1, writeMs: 2, callers };
}

/** `load` is the share of the cluster's capacity that the caller asks for. */
function drawCaller(rng: Rng, load: number): CallerPlan {
  const via = rng.pick(['node', 'session', 'app', 'app', 'client', 'client'] as const);
  const commandMs = rounded(rng.spread(20, 250));
  const deadlineMs = rng.chance(0.4) ? 5000 : rng.pick([500, 1000, 2000, 3000, 10_000, 30_000]);
  return {
    via,
    ...(via === 'client' ? { roundTripMs: rng.pick([1, 1, 20, 80, 200]) } : { member: rng.whole(0, 2) }),
    arrivals: drawArrivals(rng, load, commandMs, deadlineMs),
    commandMs,
    costs: rng.pick(['equal', 'equal', 'uniform', 'rarelyTenfold'] as const),
    deadlineMs,
    deadline: rng.pick(['timeoutMs', 'timeoutMs', 'cancelable', 'signal', 'abort', 'mixed', 'leaving'] as const),
    attempts: rng.pick([1, 1, 3, 5]),
    retryAfterMs: rng.pick([0, 100, 300, 1000]),
    hasJitter: rng.chance(2 / 3),
  };
}

function drawArrivals(rng: Rng, load: number, commandMs: number, deadlineMs: number): Arrivals {
  const perSecond = rounded(Math.min(MAX_PER_SECOND, (1000 * load) / commandMs));
  /** The number of commands that run in this share of the deadline. */
  const fitting = (share: number): number => Math.min(MAX_CONCURRENT, Math.ceil((share * deadlineMs) / commandMs));
  const kind = rng.pick(['rate', 'rate', 'pool', 'pool', 'bursts'] as const);
  if (kind === 'rate') return { kind, perSecond };
  if (kind === 'bursts') {
    const size = fitting(rng.spread(0.15, 1.5));
    return { kind, size, everyMs: Math.round((1000 * size) / perSecond) };
  }
  const workers = fitting(load * rng.spread(0.4, 1.2));
  if (rng.chance(0.5)) return { kind, workers, pauseAfterFailureMs: rng.pick([200, 1000]) };
  const jobs = Math.ceil((DURATION_MS * Math.min(1, load)) / commandMs);
  return { kind, workers, jobs, pauseAfterFailureMs: rng.pick([0, 0, 200]) };
}

function drawDisturbance(rng: Rng, callers: number): Disturbance {
  const times = { atMs: rng.whole(2000, 0.6 * DURATION_MS), forMs: rounded(rng.spread(700, 8000)) };
  const caller = rng.whole(0, callers - 1);
  const spike: Disturbance = { kind: 'spike', ...times, caller, load: rounded(rng.spread(0.5, 4)) };
  return rng.pick<Disturbance>([
    spike,
    spike,
    { kind: 'diskStall', ...times },
    { kind: 'failover', ...times },
    { kind: 'slowDisks', ...times, writeMs: rounded(rng.spread(100, 1500)) },
    { kind: 'pause', ...times, member: rng.pick([0, 0, 1, 2]) },
    { kind: 'slowCommand', ...times, caller },
  ]);
}
