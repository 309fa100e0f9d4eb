// These cases deploy new definitions, which no earlier release can run. They also need modes with discovery, TLS and
// other forms of `stateMachine`, so they do not use the clusters of `modes.ts`.
import { cpSync, lstatSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { Applied, RaftError, StateMachine } from '@raft/core';
import { connectCluster, joinCluster, saveBackup } from '@raft/embedded';
import type { JoinOptions, SharedCluster } from '@raft/embedded';
import { monitor } from '@raft/monitor';
import { connect } from '@raft/service';
import type { Client } from '@raft/service';
import { tcpConnector } from '@raft/transport-tcp';
import { describe, expect, it, vi } from 'vitest';
import { memoryRoot } from '../../../../tests/support/memory-directory.js';
import { certify } from '../../../../tests/support/pki.js';
import { freeBasePort } from '../../../../tests/support/ports.js';
import { seed } from '../../../../tests/support/seed.js';
import { isExhaustive, isLong } from '../../../../tests/support/tier.js';
import { forever } from './support.js';
import { counters, definitions } from './versions-machines.mjs';

type Release = keyof typeof definitions | 'store';
type App = Pick<Client<unknown, unknown, unknown, unknown>, 'propose' | 'read' | 'subscribe'>;
type Instance = SharedCluster & { readonly app: App; readonly fatal: RaftError[] };
type Machine = Required<StateMachine<unknown, unknown, unknown, unknown>>;

/** Forwards only what a wrapper must. */
class Wrapper {
  readonly #inner: Machine;

  constructor(inner: Machine) {
    this.#inner = inner;
    const { codec, resultCodec, queryCodec, answerCodec } = inner;
    Object.assign(this, { codec, resultCodec, queryCodec, answerCodec });
  }

  apply(entries: readonly Applied<unknown>[]) {
    return this.#inner.apply(entries);
  }
  query(query: unknown) {
    return this.#inner.query(query);
  }
  snapshot() {
    return this.#inner.snapshot();
  }
  restore(chunks: AsyncIterable<Uint8Array>) {
    return this.#inner.restore(chunks);
  }
}

interface Mode {
  readonly options?: Pick<JoinOptions, 'shared' | 'thread' | 'ephemeral' | 'tls' | 'electionTimeoutMs'>;
  readonly hasDiscovery?: boolean;
  readonly isInMemory?: boolean;
  readonly form?: 'instance' | 'wrapper';
}

const issuer = certify({ name: 'CA', isCa: true });
const { cert, key } = certify({ name: 'node', issuer, names: ['IP:127.0.0.1'] });

const allModes = {
  plain: {},
  thread: { options: { thread: true } },
  shared: { options: { shared: true } },
  'shared, thread': { options: { shared: true, thread: true } },
  TLS: { options: { tls: { ca: issuer.cert, cert, key } } },
  discover: { hasDiscovery: true },
  'discover, in memory': { hasDiscovery: true, isInMemory: true, options: { ephemeral: true } },
  'discover, scratch directory': { hasDiscovery: true, options: { ephemeral: true } },
  instance: { form: 'instance' },
  wrapper: { form: 'wrapper' },
  'shared, instance': { form: 'instance', options: { shared: true } },
  'shared, wrapper': { form: 'wrapper', options: { shared: true } },
} satisfies Record<string, Mode>;

const modeNames = Object.keys(allModes);
const leastRecentFirst = modeNames.map((_, at) => modeNames[(at + seed) % modeNames.length]!);

/**
 * Returns the mode of a case in the gate. The long tier runs one of the other modes that `applies` accepts instead,
 * choosing the least recently used. `--exhaustive` runs them all.
 */
function modes(gate: keyof typeof allModes, applies = (_mode: Mode): boolean => true): [string, Mode][] {
  if (!isLong) return [[gate, allModes[gate]]];
  const others = Object.entries<Mode>(allModes).filter(([name, mode]) => name !== gate && applies(mode));
  if (isExhaustive) return [[gate, allModes[gate]], ...others];
  const chosen = leastRecentFirst.findIndex((name) => others.some(([other]) => other === name));
  const [name] = leastRecentFirst.splice(chosen, 1);
  leastRecentFirst.push(name!);
  return others.filter(([other]) => other === name);
}

const patient = { timeoutMs: 60_000 };
const token = 'a-client-token-for-tests';
const bug = expect.stringContaining('the migration has a bug');

function stateMachineOf(release: Release, { options, form }: Mode): JoinOptions['stateMachine'] {
  if (release === 'store') return undefined;
  if (options?.thread === true) return new URL(`versions-machines.mjs?${release}`, import.meta.url);
  // The wrapper replaces `apply`, so the counters have to log commands.
  const create = { ...definitions, ...(form === 'wrapper' && counters('commands')) }[
    release
  ] as unknown as () => Machine;
  if (form === undefined) return create;
  return form === 'instance' ? create() : new Wrapper(create());
}

/** Prepares the addresses and directories of `size` members, and closes whatever was started on them. */
async function prepare(mode: Mode, size: number) {
  const root = mkdtempSync(join(memoryRoot(), 'raft-versions-'));
  const port = await freeBasePort();
  const addresses = Array.from({ length: size }, (_, at) => `127.0.0.1:${port + at}`);
  const peers = Object.fromEntries(addresses.map((address, at) => [String(at), address]));
  const started: SharedCluster[] = [];
  const running: Instance[] = [];
  const directoryOf = (at: number): string => join(root, String(at));

  async function start(at: number, release: Release, options: JoinOptions = {}): Promise<Instance> {
    const fatal: RaftError[] = [];
    const cluster = await joinCluster({
      ...(mode.hasDiscovery
        ? { discover: addresses, listen: addresses[at], bootstrapExpect: size }
        : { id: at, peers }),
      directory: mode.isInMemory ? undefined : directoryOf(at),
      clusterToken: 'a-cluster-token-for-tests',
      clientTokens: { admin: token },
      stateMachine: stateMachineOf(release, mode),
      logger() {},
      onFatal: (error) => void fatal.push(error),
      ...mode.options,
      ...options,
    });
    started.push(cluster);
    return { ...(cluster as SharedCluster as Instance), fatal };
  }

  /** Replaces a member's process. With `shared`, the new worker starts first, as in a reload. */
  async function deploy(at: number, release: Release): Promise<Instance> {
    const old = running[at];
    if (mode.options?.shared !== true) await old?.close();
    const instance = (running[at] = await start(at, release));
    await old?.close();
    await instance.ready(patient);
    return instance;
  }

  const tls = mode.options?.tls || undefined;
  const reach = {
    peers: addresses,
    connector: tcpConnector({ clusterId: 'raft', ...(tls && { tls }) }),
    token,
    logger() {},
    ...patient,
  };
  const remote = connect({ ...reach, stateMachine: definitions.v2 });
  const access = { ...(mode.hasDiscovery ? { discover: addresses } : { peers }), token, tls, logger() {} };

  return {
    start,
    deploy,
    form: (release: Release) => Promise.all(addresses.map((_, at) => deploy(at, release))),
    running,
    remote,
    reach,
    access,
    directoryOf,
    statusOf: (at: number) => vi.waitFor(() => remote.status(addresses[at]!)),
    async [Symbol.asyncDispose]() {
      remote.close();
      // The clients would wait for a quorum to close their sessions.
      for (const { kv } of started) kv.close();
      await Promise.all(started.map((cluster) => cluster.close()));
      rmSync(root, { recursive: true, force: true });
    },
  };
}

/** Retries until no file has changed during the copy, because the member may be writing. */
function copyWhileRunning(from: string, to: string): Promise<void> {
  return vi.waitFor(() => {
    rmSync(to, { recursive: true, force: true });
    cpSync(from, to, { recursive: true, filter: (path) => !lstatSync(path).isSocket() });
    for (const name of readdirSync(to, { recursive: true, encoding: 'utf8' })) {
      if (!lstatSync(join(to, name)).isFile()) continue;
      expect(readFileSync(join(to, name)).equals(readFileSync(join(from, name)))).toBe(true);
    }
  });
}

async function statusPageOf(cluster: SharedCluster): Promise<unknown> {
  const server = createServer(monitor(cluster)).listen(0, '127.0.0.1');
  try {
    await once(server, 'listening');
    const response = await fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}/status`);
    return await response.json();
  } finally {
    server.close();
  }
}

const untilCount = (app: App, count: number): Promise<void> =>
  vi.waitFor(async () => expect(await app.read(['count', 'a'], patient)).toBe(count));

async function expectCodes(app: App): Promise<void> {
  await expect(app.propose(['fail', 'a', 'SOLD_OUT'], patient)).rejects.toMatchObject({
    code: 'RAFT_COMMAND_REJECTED',
    cause: { code: 'SOLD_OUT' },
  });
  await expect(app.read(['fail', 'a', 404], patient)).rejects.toMatchObject({ code: 404 });
}

async function expectTime(app: App): Promise<void> {
  const before = Date.now();
  const now = await app.propose(['now', 'a'], patient);
  expect(now).toBeGreaterThanOrEqual(before);
  expect(now).toBeLessThanOrEqual(Date.now());
}

// Each case starts its own cluster. With all modes at once, over a hundred members would share this event loop, and each
// iteration would take longer than their election timeout. The modes of the long tier need more CPU time than the gate's.
vi.setConfig({ maxConcurrency: isLong ? 3 : 6 });

describe.concurrent('a versioned stateMachine', () => {
  it.for(modes('plain'))('migrates and splits in rolling deploys, and then runs an alarm (%s)', async ([, mode]) => {
    await using cluster = await prepare(mode, 3);
    const { deploy, running, remote, statusOf } = cluster;
    const [first] = await cluster.form('v0');
    expect(await first!.app.propose(['add', 'a'], patient)).toBe(1);
    await remote.propose(['add', 'b']);
    const seen: number[] = [];
    remote.subscribe(['count', 'a'], (count) => seen.push(count));
    const untilSeen = (count: number) => vi.waitFor(() => expect(seen.at(-1)).toBe(count));

    await deploy(0, 'v1');
    const upgraded = await deploy(1, 'v1');
    expect(await upgraded.app.propose(['add', 'a'], patient)).toBe(2);
    await expect(upgraded.app.propose(['now', 'a'], patient)).rejects.toMatchObject({ code: 'RAFT_COMMAND_VERSION' });
    const [{ id }, old] = [await statusOf(1), await statusOf(2)];
    const waiting = { stateMachineVersion: { active: 0, latest: 1, waitingFor: expect.arrayContaining([old.id]) } };
    await vi.waitFor(async () => {
      expect(await statusOf(1)).toMatchObject(waiting);
      expect(await upgraded.kv.status(id)).toMatchObject(waiting);
      expect(await statusPageOf(upgraded)).toMatchObject(waiting);
    });
    expect(old).not.toHaveProperty('stateMachineVersion');

    await deploy(2, 'v1');
    await untilSeen(102);
    await expectTime(running[0]!.app);

    for (const at of [0, 1, 2]) await deploy(at, 'v2');
    await untilSeen(1102);
    await using connection = await connectCluster({ ...cluster.access, stateMachine: definitions.v2 });
    for (const app of [...running.map((instance) => instance.app), remote as App, connection.app as App]) {
      await expectTime(app);
      await expectCodes(app);
    }
    expect((await statusOf(0)).stateMachineVersion).toEqual({
      active: 2,
      latest: 2,
      waitingFor: [],
      isHeld: false,
      replicate: mode.form === 'wrapper' ? undefined : 'rows',
    });

    const local: unknown[] = [];
    running[0]!.app.subscribe(['count', 'a'], (count) => local.push(count));
    await vi.waitFor(() => expect(local).toEqual([1102]));
    const expiresAt = await remote.propose(['expire', 'a', 100]);
    await untilSeen(0);
    expect(Date.now()).toBeGreaterThanOrEqual(expiresAt);
    await vi.waitFor(() => expect(local).toEqual([1102, 0]));
    expect(await remote.read(['$keys'])).toEqual({ keys: ['b'] });
    expect(await remote.read(['count', 'b'])).toBe(1101);
    expect(await remote.check()).toMatchObject({ ok: true });
    expect(running.flatMap(({ fatal }) => fatal)).toEqual([]);
  });

  it.for(modes('plain'))('keeps tables through a new index, a repair and a restore (%s)', async ([, mode]) => {
    // An election aborts a repair, and the other cases can stall this event loop for longer than the default timeout.
    const electionTimeoutMs = { min: 3000, max: 4000 };
    await using cluster = await prepare({ ...mode, options: { ...mode.options, electionTimeoutMs } }, 3);
    await using remote = connect({ ...cluster.reach, stateMachine: definitions.indexedShop });
    const { app } = (await cluster.form('shop'))[0]!;
    await app.propose(['deposit', 'ada', 10], patient);
    for (const [id, price] of Object.entries({ a: 3, b: 1, c: 2 })) await remote.propose(['buy', id, 'ada', price]);

    for (const client of [app, remote as App]) {
      await expect(client.propose(['buy', 'd', 'ada', 5], patient)).rejects.toMatchObject({
        code: 'RAFT_COMMAND_REJECTED',
        cause: { code: 'NO_FUNDS' },
      });
      const page = (await client.read(['ordersOf', 'ada', undefined], patient)) as { next: string };
      expect(page).toMatchObject({ items: [{ key: 'a' }, { key: 'b' }] });
      expect(await client.read(['ordersOf', 'ada', page.next], patient)).toMatchObject({ items: [{ key: 'c' }] });
    }

    const seen: unknown[] = [];
    const unsubscribe = app.subscribe(['wallet', 'ada'], (wallet) => seen.push(wallet));
    await vi.waitFor(() => expect(seen).toMatchObject([{ balance: 4 }]));
    for (let count = 0; count < 10; count++) await app.propose(['deposit', 'bob', 1], patient);
    await app.propose(['buy', 'e', 'bob', 2], patient);
    // Only the alarm's refund changes the wallet.
    await app.propose(['cancel', 'c', 20], patient);
    await vi.waitFor(() => expect(seen.at(-1)).toMatchObject({ balance: 6 }));
    // Expect two runs, but tolerate an election. A wrapper that replaces `query` hides what the query reads.
    if (mode.form !== 'wrapper') expect(seen.length).toBeLessThan(5);
    unsubscribe();

    for (const at of [0, 1, 2]) await cluster.deploy(at, 'indexedShop');
    const byPrice = ['b', 'e', 'a'];
    expect(await vi.waitFor(() => remote.read(['cheapest']))).toEqual(byPrice);
    const restoreFrom = `${cluster.directoryOf(0)}.backup`;
    await saveBackup(remote, restoreFrom);

    await vi.waitFor(async () => expect(await remote.check()).toMatchObject({ ok: true }));
    await remote.propose(['diverge', 'a', `${cluster.directoryOf(0)}.diverged`]);
    const { members } = await remote.check();
    const differing = members.filter(({ status }) => status === 'differs').map(({ id }) => id);
    expect(differing).toHaveLength(1);
    await vi.waitFor(async () => {
      if ((await remote.status(differing[0]!)).role === 'leader') await remote.transferLeadership();
    });
    expect(await remote.check({ repair: true })).toMatchObject({ ok: true, repaired: differing });
    for (const member of cluster.running) expect(await member.app.read(['cheapest'], patient)).toEqual(byPrice);
    expect(cluster.running.flatMap(({ fatal }) => fatal)).toEqual([]);

    await using copy = await prepare(mode, 1);
    const restored = await copy.start(0, 'indexedShop', { restoreFrom });
    expect(await restored.app.read(['cheapest'], patient)).toEqual(byPrice);
  });

  it.for(modes('wrapper'))('can be added to a running key-value cluster (%s)', async ([, mode]) => {
    await using cluster = await prepare(mode, 3);
    const [first] = await cluster.form('store');
    await first!.kv.set('key', 'kept', patient);
    const { app, kv } = await cluster.deploy(0, 'v2');
    await expect(app.propose(['add', 'a'], patient)).rejects.toMatchObject({ code: 'RAFT_COMMAND_VERSION' });
    expect((await cluster.statusOf(0)).stateMachineVersion).toMatchObject({ active: 0, latest: 2 });
    await cluster.deploy(1, 'v2');
    await cluster.deploy(2, 'v2');
    await vi.waitFor(async () => expect((await cluster.statusOf(0)).stateMachineVersion?.active).toBe(2));
    expect(await app.propose(['add', 'a'], patient)).toBe(1);
    await expectTime(app);
    await app.propose(['expire', 'a', 0], patient);
    await untilCount(app, 0);
    expect(await kv.get('key')).toBeDefined();
    expect(await cluster.remote.check()).toMatchObject({ ok: true });
  });

  const isShared = ({ options }: Mode): boolean => options?.shared === true;

  it.for(modes('shared, instance', isShared))('passes to a worker with the next version (%s)', async ([, mode]) => {
    await using cluster = await prepare(mode, 1);
    const old = await cluster.deploy(0, 'v0');
    await old.app.propose(['add', 'a'], patient);
    // The rehearsal at startup ends at the stored commit index, which only the next write advances. A wrapper has no
    // final snapshot that would cover the last command.
    await old.kv.set('next', 'write', patient);

    await expect(cluster.start(0, 'faulty')).rejects.toMatchObject({ code: 'RAFT_INVALID_ARGUMENT', message: bug });
    expect(await old.app.propose(['add', 'a'], patient)).toBe(2);

    const next = await cluster.start(0, 'v1');
    const lock = await next.kv.lock('lock', { ttlMs: forever });
    expect(await next.app.propose(['add', 'a'], patient)).toBe(3);
    const last = await cluster.start(0, 'v2');
    expect(await old.app.propose(['add', 'a'], patient)).toBe(4);
    await old.close();
    await untilCount(last.app, 104);
    await expectCodes(next.app);
    expect([lock.isHeld(), old.fatal, next.fatal]).toEqual([true, [], []]);
    await next.close();
    await untilCount(last.app, 1104);
  });

  it('stops a new worker whose migration fails only on the last command in the log', async () => {
    await using cluster = await prepare(allModes['shared, wrapper'], 1);
    const old = await cluster.deploy(0, 'v0');
    await old.app.propose(['add', 'a'], patient);
    // If a background entry has followed the command, the start itself fails.
    const errors = await cluster.start(0, 'faulty').then(
      ({ fatal }) => fatal,
      (error: unknown) => [error],
    );
    await vi.waitFor(() => expect(errors).toMatchObject([{ message: bug }]));
    expect(await old.app.propose(['add', 'a'], patient)).toBe(2);
  });

  it.for(modes('shared, thread', isShared))('waits for the oldest worker of a follower (%s)', async ([, mode]) => {
    await using cluster = await prepare(mode, 2);
    const [, old] = await cluster.form('v0');
    await old!.app.propose(['add', 'a'], patient);
    const next = await cluster.start(1, 'v1');
    const leader = await cluster.deploy(0, 'v1');
    await vi.waitFor(async () => {
      if ((await cluster.statusOf(0)).role !== 'leader') await leader.kv.transferLeadership('0');
    });
    // The leader's own old worker counts until the next scan of its roster, and would hide the follower's.
    await vi.waitFor(async () => expect((await cluster.statusOf(0)).stateMachineVersion!.waitingFor).toEqual(['1']));
    for (const [at, { app }] of [leader, next].entries()) {
      await app.read(['count', 'a'], patient);
      await expect(app.propose(['now', 'a'], patient)).rejects.toThrow('its oldest worker');
      expect((await cluster.statusOf(at)).stateMachineVersion).toMatchObject({ active: 0, waitingFor: ['1'] });
    }
    await old!.close();
    await untilCount(next.app, 101);
  });

  it.for(modes('plain'))('accepts the first call of every member of a new cluster (%s)', async ([, mode]) => {
    await using cluster = await prepare(mode, 3);
    await Promise.all([0, 1, 2].map(async (at) => expectTime((await cluster.start(at, 'v2')).app)));
  });

  const hasData = ({ isInMemory }: Mode): boolean => isInMemory !== true;

  it.for(modes('thread', hasData))('does not start if its migration is faulty (%s)', async ([, mode]) => {
    await using cluster = await prepare(mode, 1);
    const old = await cluster.deploy(0, 'v0');
    await old.app.propose(['add', 'a'], patient);
    await old.close();
    await expect(cluster.start(0, 'faulty')).rejects.toMatchObject({ code: 'RAFT_INVALID_ARGUMENT', message: bug });
    expect(await (await cluster.deploy(0, 'v0')).app.propose(['add', 'a'], patient)).toBe(2);
  });

  it.for(modes('discover, in memory'))('stops an empty member whose migration is faulty (%s)', async ([, mode]) => {
    await using cluster = await prepare(mode, 3);
    const [first, , last] = await cluster.form('v0');
    await first!.app.propose(['add', 'a'], patient);
    await last!.close({ leave: mode.hasDiscovery });
    rmSync(cluster.directoryOf(2), { recursive: true, force: true });
    const empty = await cluster.start(2, 'faulty');
    await expect(empty.ready(patient)).rejects.toMatchObject({ message: bug });
    await vi.waitFor(() => expect(empty.fatal).toMatchObject([{ message: bug }]));
    expect(await first!.app.propose(['add', 'a'], patient)).toBe(2);
  });

  it.for(modes('plain', hasData))('expires leases and TTLs after replaying them at startup (%s)', async ([, mode]) => {
    await using cluster = await prepare(mode, 1);
    const old = await cluster.deploy(0, 'v0');
    await old.app.propose(['add', 'a'], patient);
    await old.kv.lock('held', { ttlMs: forever });
    await old.kv.lock('abandoned', { ttlMs: 2000 });
    await old.kv.set('session', '', { ttlMs: 2000 });
    // A copy of the running member has the locks, and lacks the snapshot of a clean stop.
    const directory = `${cluster.directoryOf(0)}-crashed`;
    await copyWhileRunning(cluster.directoryOf(0), directory);
    await old.close();

    const { app, kv } = await cluster.start(0, 'v1', { directory });
    expect(await app.read(['count', 'a'], patient)).toBe(101);
    await kv.lock('abandoned', patient);
    await vi.waitFor(async () => expect(await kv.get('session')).toBeUndefined());
    expect(await kv.tryWithLock('held', () => {})).toEqual({ acquired: false });
  });
});

describe.concurrent('tables that log rows', () => {
  // This wrapper replaces `apply`.
  const isAllowed = ({ form }: Mode): boolean => form !== 'wrapper';

  async function reward({ app }: Instance, balance: number): Promise<object> {
    const wallet = (await app.propose(['reward', 'ada'], patient)) as object;
    expect(wallet).toEqual({ balance, voucher: expect.any(String) });
    return wallet;
  }

  async function expectWallet(members: readonly Instance[], wallet: object): Promise<void> {
    for (const { app, fatal } of members)
      expect([await app.read(['wallet', 'ada'], patient), fatal]).toMatchObject([wallet, []]);
  }

  const everyMode = modes('discover, scratch directory', isAllowed);

  it.for(everyMode)('deploys an edit without a version, rolls back, and restores (%s)', async ([, mode]) => {
    await using cluster = await prepare(mode, 3);
    const { deploy, remote, running, statusOf } = cluster;
    const [first] = await cluster.form('rowsShop');
    for (const [at, member] of running.entries()) await reward(member, at + 1);
    expect((await statusOf(0)).stateMachineVersion).toMatchObject({ active: 1, replicate: 'rows' });
    expect(await statusPageOf(first!)).toMatchObject({ stateMachineVersion: { replicate: 'rows' } });
    await first!.app.propose(['buy', 'a', 'ada', 2], patient);
    await first!.app.propose(['buy', 'b', 'ada', 1], patient);
    await using client = await connectCluster({ ...cluster.access, stateMachine: definitions.rowsShop });
    const lock = await client.kv.lock('lock', { ttlMs: forever, ...patient });
    const seen: unknown[] = [];
    client.app.subscribe(['wallet', 'ada'], (wallet) => seen.push(wallet));

    for (const at of [0, 1, 2]) await deploy(at, 'editedRowsShop');
    await vi.waitFor(() => running[0]!.app.propose(['note', 'kept'], patient));
    const wallet = await reward(running[1]!, 10);
    expect(await running[2]!.app.read(['cheapest'], patient)).toEqual(['b', 'a']);

    for (const at of [0, 1, 2]) await deploy(at, 'rowsShop');
    await expectWallet(running, wallet);
    await reward(running[2]!, 11);
    for (const app of [running[0]!.app, client.app as App]) {
      await expect(app.propose(['buy', 'c', 'ada', 12], patient)).rejects.toMatchObject({
        code: 'RAFT_COMMAND_REJECTED',
        cause: { code: 'NO_FUNDS', message: 'insufficient funds' },
      });
    }
    await client.app.propose(['cancel', 'a', 20], patient);
    await vi.waitFor(() => expect(seen.at(-1)).toMatchObject({ balance: 13 }));
    expect(await remote.check()).toMatchObject({ ok: true });
    expect(await running[0]!.kv.locks()).toMatchObject([{ holders: [{ token: lock.token }] }]);

    const restoreFrom = `${cluster.directoryOf(0)}.backup`;
    await saveBackup(remote, restoreFrom);
    await using copy = await prepare(mode, 1);
    const restored = await copy.start(0, 'editedRowsShop', { restoreFrom });
    await reward(restored, 23);
    expect(await restored.app.read(['hasNote', 'kept'], patient)).toBe(true);
  });

  const longOnly = (applies: (mode: Mode) => boolean) => (isLong ? modes('plain', applies) : []);

  it.for(longOnly(isAllowed))("takes over from replicate: 'commands' under load (%s)", async ([, mode]) => {
    await using cluster = await prepare(mode, 3);
    await using remote = connect({ ...cluster.reach, stateMachine: definitions.shop });
    await cluster.form('shop');
    let balance = 0;
    const done = new AbortController();
    const writing = (async () => {
      while (!done.signal.aborted) expect(await remote.propose(['deposit', 'ada', 1])).toBe(++balance);
    })();
    for (const at of [0, 1, 2]) await cluster.deploy(at, 'movedShop');
    await vi.waitFor(async () => expect((await cluster.statusOf(0)).stateMachineVersion?.replicate).toBe('rows'));
    done.abort();
    await writing;
    await expectWallet(cluster.running, await reward(cluster.running[0]!, balance + 1));
    expect(await remote.check()).toMatchObject({ ok: true });
  });

  it.for(longOnly(isAllowed))('can be added to a running key-value cluster (%s)', async ([, mode]) => {
    await using cluster = await prepare(mode, 3);
    await (await cluster.form('store'))[0]!.kv.set('key', 'kept', patient);
    for (const at of [0, 1, 2]) await cluster.deploy(at, 'rowsShop');
    await vi.waitFor(async () => expect((await cluster.statusOf(0)).stateMachineVersion?.active).toBe(1));
    await expectWallet(cluster.running, await reward(cluster.running[0]!, 1));
    expect(await cluster.running[1]!.kv.get('key', patient)).toBeDefined();
  });

  it.for(modes('plain', isAllowed))("starts from a backup of replicate: 'commands' (%s)", async ([, mode]) => {
    await using cluster = await prepare(mode, 1);
    const { app, kv } = await cluster.deploy(0, 'shop');
    await app.propose(['deposit', 'ada', 5], patient);
    const restoreFrom = `${cluster.directoryOf(0)}.backup`;
    await saveBackup(kv, restoreFrom);
    await using copy = await prepare(mode, 1);
    const restored = await copy.start(0, 'movedShop', { restoreFrom });
    await vi.waitFor(async () => expect((await copy.statusOf(0)).stateMachineVersion?.active).toBe(2));
    await reward(restored, 6);
  });

  it.for(modes('wrapper', (mode) => !isAllowed(mode)))(
    'refuses a wrapper that replaces apply (%s)',
    async ([, mode]) => {
      await using cluster = await prepare(mode, 1);
      await expect(cluster.start(0, 'rowsShop')).rejects.toThrow('cannot replace apply');
    },
  );
});
