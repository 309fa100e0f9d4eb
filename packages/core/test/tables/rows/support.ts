import { expect, onTestFinished } from 'vitest';
import { seededRandom, structuredCodec, table } from '../../../src/index.js';
import type { Clock, Message, ProposeOptions, RaftNode, Storage } from '../../../src/index.js';
import { commandOf } from '../../../src/node/sessions/entries.js';
import { testCluster } from '../../node/support/cluster.js';
import type { Options } from '../../node/support/cluster.js';
import { watch } from '../../node/support/outcome.js';
import { tappedStorage } from '../../node/support/tapped-storage.js';
import { script, scripted } from '../support.js';
import type { Db, Row } from '../support.js';

export type Release = () => object;
type Call = [name: string, ...args: unknown[]];

/** The message that a row entry has in place of the thrown one. */
export const NOT_STORED = 'the command was rejected; this member has only the code of its error';

export const rows = (own: object = {}): Release => scripted({ tables: { a: table(), b: table() }, ...own });

export const add = (db: Db): number => ++(db.a.get('n') ?? db.a.set('n', { n: 0 })).n;
export const count = (db: Db): number => db.a.get('n')?.n ?? 0;

/** A cluster in virtual time with the default timeouts, in which a command can block its own member while the others continue. */
export async function startRows(release: Release = rows(), ids = ['1', '2', '3'], common: Partial<Options> = {}) {
  const logged: { id: string; level: string; event: unknown; message: string }[] = [];
  const random = seededRandom(1);
  const busyUntil: Record<string, number> = {};
  let running = '';
  let isEnding = false;
  const waiting: Record<string, (() => void)[]> = {};
  /** Like an event loop, a member runs its tasks in the order in which they became ready. */
  function whenFree(id: string, task: () => void): void {
    (waiting[id] ??= []).push(task);
    runNext(id);
  }
  function runNext(id: string): void {
    if (clock.now() < (busyUntil[id] ?? 0)) return void clock.setTimer(busyUntil[id]!, () => runNext(id));
    running = id;
    waiting[id]!.shift()!();
  }
  const clockOf = (id: string, shared: Clock): Clock => {
    const now = () => Math.max(shared.now(), busyUntil[id] ?? 0);
    return {
      now,
      wallNow: () => 1.8e12 + now(),
      defer: (task) => shared.defer(() => whenFree(id, task)),
      setTimer(at, task) {
        let isCanceled = false;
        const timer = shared.setTimer(at, () => whenFree(id, () => isCanceled || task()));
        return { cancel: () => ((isCanceled = true), timer.cancel()) };
      },
    };
  };
  const options = (id: string, shared: Clock, machine: Release): Partial<Options> => ({
    stateMachine: machine() as never,
    clock: clockOf(id, shared),
    random,
    heartbeatIntervalMs: undefined,
    electionTimeoutMs: undefined,
    logger: (level, message, fields) => void logged.push({ id, level, message, event: fields?.['event'] }),
    ...common,
  });
  const storage = (inner?: Storage) => tappedStorage(inner, { hasIdentity: true });
  const cluster = testCluster({
    ids,
    options: (id, shared) => options(id, shared, release),
    storage: () => storage(),
    transport: (id) => ({ send: (group, messages) => whenFree(id, () => cluster.transport(id).send(group, messages)) }),
  });
  const { clock, network } = cluster;
  onTestFinished(async () => {
    isEnding = true;
    await clock.advance(1 + Math.max(0, ...Object.values(busyUntil).map((at) => at - clock.now())));
    await cluster.end();
  });
  const node = (id: string) => cluster.member(id).node as unknown as RaftNode<Call, Row, Call, Row>;
  async function run<T>(call: Promise<T>): Promise<T> {
    const outcome = watch(call);
    await clock.until(() => outcome.end !== 'hanging', 'the call ends', 400_000);
    return call;
  }
  const leader = () => ids.filter((id) => node(id).status().role === 'leader').sort(byTerm)[0]!;
  const byTerm = (a: string, b: string) => node(b).status().term - node(a).status().term;
  /** Without a final snapshot, the next start replays the log. */
  async function stop(id: string, { isCrash = false } = {}): Promise<void> {
    const disk = cluster.member(id).storage;
    const { createSnapshot } = disk;
    if (isCrash) disk.createSnapshot = () => Promise.reject(new Error('killed'));
    await run(node(id).stop());
    disk.createSnapshot = createSnapshot;
  }
  async function restart(
    id: string,
    next: Release,
    { isCrash = false, isWiped = false, own = {}, start = (started: Promise<void>): unknown => run(started) } = {},
  ): Promise<void> {
    await stop(id, { isCrash });
    const member = await cluster.recreate(id, { ...options(id, clock, next), ...own }, isWiped ? storage() : undefined);
    await start(member.node.start());
    await clock.advance(2500);
  }
  for (const id of ids) {
    await cluster.transport(id).start();
    await run(node(id).start());
  }
  await run(node('1').barrier());
  await clock.advance(1000);
  const t = {
    cluster,
    clock,
    network,
    node,
    run,
    stop,
    restart,
    leader,
    followers: () => ids.filter((id) => id !== leader()) as [string, string, ...string[]],
    /** Call this in a command. */
    block(ms: number) {
      if (!isEnding) busyUntil[running] = Math.max(clock.now(), busyUntil[running] ?? 0) + ms;
    },
    running: () => running,
    call: (id: string, code: (db: Db) => unknown, own?: ProposeOptions) => node(id).propose(script(code), own),
    propose: (id: string, code: (db: Db) => unknown, own?: ProposeOptions) => run(t.call(id, code, own)),
    read: (id: string, code: (db: Db) => unknown) => run(node(id).read(script(code))),
    readAll: (code: (db: Db) => unknown) => run(Promise.all(ids.map((id) => node(id).read(script(code))))),
    logged: (event: string | undefined) => logged.filter((line) => line.event === event),
    errors: () => logged.filter(({ level }) => level === 'error').map(({ message }) => message),
    /** Drops the entries that a member sends, but not its heartbeats. */
    holdEntries: (from: string) =>
      network.block((message: Message) => message.from === from && 'entries' in message && message.entries.length > 0),
    async lead(id: string) {
      if (leader() !== id) await run(node(leader()).transferLeadership(id));
      await clock.advance(300);
    },
    async deploy(next: Release) {
      for (const id of ids) await restart(id, next);
    },
    /** The row entries that a member has stored. */
    entries: (id: string = leader()): Row[] =>
      cluster
        .member(id)
        .storage.appends.flatMap(({ entries }) => entries.flatMap((entry) => commandOf(entry) ?? []))
        .map((bytes) => structuredCodec().decode(bytes)),
    async expectHealthy() {
      expect(await run(node(leader()).check())).toMatchObject({ ok: true });
      expect(t.errors()).toEqual([]);
    },
  };
  return t;
}
