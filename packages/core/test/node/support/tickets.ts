import { defineObjects, defineStateMachine, seededRandom } from '../../../src/index.js';
import type { Clock, RaftNode, Storage } from '../../../src/index.js';
import { testCluster } from './cluster.js';
import type { Options } from './cluster.js';
import { watch } from './outcome.js';
import { tappedStorage } from './tapped-storage.js';

export const HOLD_MS = 60_000;
export const EPOCH = 1_800_000_000_000;

const shows: Record<string, string[]> = {};

/** Each version marks the seats that it sells. */
export const v0With = (own: object = {}) =>
  defineStateMachine({
    initial: { shows },
    commands: {
      sell: (state, show: string, seat: string) => (state.shows[show] ??= []).push(`${seat}@0`),
      reset: (state, show: string) => void (state.shows[show] = []),
    },
    queries: { sold: (state, show: string) => state.shows[show] ?? [] },
    ...own,
  });
export const v0 = v0With();

export const v1With = (own: object = {}) =>
  defineStateMachine({
    version: 1,
    previous: v0,
    initial: { shows, migrations: 0 },
    migrate: (old) => ({ migrations: 1 + Number(Reflect.get(old, 'migrations') ?? 0), shows: old.shows }),
    commands: {
      sell: (state, show: string, seat: string) => (state.shows[show] ??= []).push(`${seat}@1`),
      now() {
        return this.now;
      },
    },
    queries: { sold: (state, show: string) => state.shows[show] ?? [], migrations: (state) => state.migrations },
    ...own,
  });
export const v1 = v1With();

type Show = { sold: string[]; holds: { seat: string; until: number }[]; expired: [until: number, now: number][] };

const emptyShow: Show = { sold: [], holds: [], expired: [] };

export const v2With = (own: object = {}) =>
  defineObjects({
    version: 2,
    previous: v1,
    initial: emptyShow,
    split: (old) => Object.entries(old.shows).map(([key, sold]) => [key, { sold, holds: [], expired: [] }]),
    commands: {
      sell: (show, seat: string) => show.sold.push(`${seat}@2`),
      hold(show, seat: string, ms = HOLD_MS) {
        show.holds.push({ seat, until: this.now + ms });
        return this.now;
      },
    },
    queries: { sold: (show) => show.sold, expired: (show) => show.expired },
    alarm: {
      at: (show) => Math.min(...show.holds.map(({ until }) => until)),
      run(show) {
        for (const { until } of show.holds) if (until <= this.now) show.expired.push([until, this.now]);
        show.holds = show.holds.filter(({ until }) => until > this.now);
      },
    },
    ...own,
  });
export const v2 = v2With();

export const v3With = (own: object = {}, alarm: object = { alarm: undefined }) =>
  defineObjects({
    version: 3,
    previous: v2,
    initial: { seats: [] as string[] },
    migrate: (old) => ({ seats: old.sold }),
    commands: { sell: (show, seat: string) => show.seats.push(`${seat}@3`) },
    queries: { sold: (show) => show.seats },
    ...alarm,
    ...own,
  });
export const v3 = v3With();

/** The same versions with `replicate: 'commands'`. */
const commands = { replicate: 'commands' };
export const commandsV1 = v1With({ ...commands, previous: v0With(commands) });
export const commandsV2With = (own: object = {}) => v2With({ ...commands, previous: commandsV1, ...own });

type Release = () => object;
type Call = [name: string, ...args: unknown[]];

/**
 * Starts a cluster with the default timeouts, whose members have separate wall clocks. `blockedMs` returns the time
 * that synchronous code has taken so far, which moves the members' clocks while no timer runs.
 */
export async function startTickets(
  release: Release,
  ids = ['1', '2', '3'],
  common: Partial<Options> = {},
  blockedMs = () => 0,
) {
  const logged: { id: string; level: string; event: unknown; message: string }[] = [];
  const random = seededRandom(1);
  const skews: Record<string, number> = {};
  const options = (id: string, clock: Clock, machine: Release): Partial<Options> => ({
    stateMachine: machine() as never,
    clock: {
      ...clock,
      now: () => clock.now() + blockedMs(),
      setTimer: (at, task) => clock.setTimer(at - blockedMs(), task),
      wallNow: () => EPOCH + clock.now() + blockedMs() + (skews[id] ?? 0),
    },
    random,
    heartbeatIntervalMs: undefined,
    electionTimeoutMs: undefined,
    logger: (level, message, fields) => void logged.push({ id, level, message, event: fields?.['event'] }),
    ...common,
  });
  const storage = (inner?: Storage) => tappedStorage(inner, { hasIdentity: true });
  const cluster = testCluster({ ids, options: (id, clock) => options(id, clock, release), storage: () => storage() });
  const { clock } = cluster;
  const node = (id: string) => cluster.member(id).node as unknown as RaftNode<Call, unknown, Call, unknown>;
  async function run<T>(call: Promise<T>): Promise<T> {
    const outcome = watch(call);
    await clock.until(() => outcome.end !== 'hanging', 'the call ends', 400_000);
    return call;
  }
  async function restart(
    id: string,
    next: Release,
    { isWiped = false, beforeStart, ...own }: Partial<Options> & { isWiped?: boolean; beforeStart?: () => void } = {},
  ) {
    await run(node(id).stop());
    const member = await cluster.recreate(id, { ...options(id, clock, next), ...own }, isWiped ? storage() : undefined);
    beforeStart?.();
    await run(member.node.start());
  }
  for (const id of ids) {
    await cluster.transport(id).start();
    await run(node(id).start());
  }
  return {
    cluster,
    clock,
    skews,
    skewAll: (ms: number) => ids.forEach((id) => (skews[id] = ms)),
    node,
    run,
    restart,
    wallNow: () => EPOCH + clock.now(),
    leader: () => ids.find((id) => node(id).status().role === 'leader')!,
    logged: (event: string) => logged.filter((line) => line.event === event),
    errors: () => logged.filter(({ level }) => level === 'error').map(({ message }) => message),
    propose: (id: string, ...call: Call) => run(node(id).propose(call)),
    read: (id: string, ...call: Call) => run(node(id).read(call)),
    readAll: (...call: Call) => run(Promise.all(ids.map((id) => node(id).read(call)))),
    versions: () => ids.map((id) => node(id).status().stateMachineVersion?.active),
    async deploy(next: Release, members = ids) {
      for (const id of members) {
        await restart(id, next);
        await clock.advance(2500);
      }
    },
  };
}

export type Tickets = Awaited<ReturnType<typeof startTickets>>;
