import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { defineTables, proposeTraced, startNode, table } from '@raft/core';
import type { Logger } from '@raft/core';
import { memoryStorage } from '@raft/storage-memory';
import { tcpTransport } from '@raft/transport-tcp';
import { describe, expect, it, vi } from 'vitest';
import type { TestContext } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { connectCluster, joinCluster } from '../src/index.js';
import type { JoinOptions } from '../src/index.js';
import { freePeers } from './support.js';

skipStalls();

const patient = { timeoutMs: 60_000 };
const eventually = <T>(check: () => T | Promise<T>): Promise<T> => vi.waitFor(check, { timeout: 60_000 });

interface Account {
  balance: number;
  receipt?: string;
  bonusAt?: number | undefined;
}

const tables = { accounts: table<Account>() };

const bank = defineTables({
  version: 1,
  replicate: 'rows',
  tables,
  commands: {
    add(db) {
      const account = db.accounts.get('ada') ?? db.accounts.set('ada', { balance: 0 });
      account.receipt = randomUUID();
      return ++account.balance;
    },
    promiseBonus(db, afterMs: number) {
      db.accounts.set('bob', { balance: 0, bonusAt: this.now + afterMs });
    },
    fail() {
      throw new RangeError('insufficient funds');
    },
  },
  queries: { account: (db, key: string) => db.accounts.get(key) ?? null },
  alarms: {
    accounts: {
      at: (account) => account.bonusAt,
      run(_db, account) {
        account.balance += 100;
        delete account.bonusAt;
      },
    },
  },
});

function recordProblems(): { problems: unknown[]; logger: Logger } {
  const problems: unknown[] = [];
  const logger: Logger = (level, _message, fields) => {
    if (level === 'error' || fields?.['event'] === 'state_machine_unprotected') problems.push(fields?.['event']);
  };
  return { problems, logger };
}

type Options = Pick<
  JoinOptions,
  'directory' | 'discover' | 'ephemeral' | 'id' | 'listen' | 'logger' | 'peers' | 'priority'
>;

async function start(context: TestContext, options: Options, stateMachine: ReturnType<typeof bank> = bank()) {
  const cluster = await joinCluster({ logger() {}, ...options, stateMachine });
  context.onTestFinished(cluster.close);
  return cluster;
}

describe.concurrent("replicate: 'rows'", () => {
  it.for([
    ['leader', 'memory'],
    ['follower', 'scratch directories'],
  ])('heals from a surviving %s with %s, under load', async ([role, storage], context) => {
    const discover = Object.values(await freePeers(3));
    const startAt = async (listen: string) =>
      start(context, {
        discover,
        listen,
        ephemeral: true,
        ...(storage !== 'memory' && { directory: temporaryDirectory(context) }),
      });
    const all = await Promise.all(discover.map(startAt));
    await eventually(() => expect(all.map(({ node }) => node.status().membership.voters.length)).toEqual([3, 3, 3]));
    const survivor = await eventually(() => all.find(({ node }) => node.status().role === role) ?? expect.fail());
    const remote = await connectCluster({ discover, stateMachine: bank, logger() {} });
    context.onTestFinished(remote.close);
    let seen: Account | null | undefined;
    remote.app.subscribe(['account', 'ada'], (account) => (seen = account));
    await survivor.app.propose(['add'], patient);
    await survivor.app.propose(['promiseBonus', 3000], patient);

    const { clusterUuid } = survivor.node.status();
    const calls = Array.from({ length: 50 }, () => survivor.app.propose(['add'], patient));
    const settled = Promise.allSettled(calls);
    const lost = all.filter((one) => one !== survivor);
    await Promise.all(lost.map(({ node }) => node.stop()));
    const fresh = await Promise.all(lost.map((one) => startAt(discover[all.indexOf(one)]!)));
    await eventually(() => expect(survivor.node.status().clusterUuid).not.toBe(clusterUuid));
    await settled;

    const { balance } = (await survivor.app.read(['account', 'ada'], patient))!;
    expect(balance).toBeGreaterThanOrEqual(1);
    expect(balance).toBeLessThanOrEqual(51);
    for (const [at, { app }] of [survivor, ...fresh, remote].entries())
      expect(await app.propose(['add'], patient)).toBe(balance + at + 1);
    await eventually(() => expect(seen?.balance).toBe(balance + 4));
    await eventually(async () => expect(await remote.app.read(['account', 'bob'])).toEqual({ balance: 100 }));
    await eventually(async () => expect(await survivor.kv.check()).toMatchObject({ ok: true }));
  });

  it('repairs a member whose rows differ, while writes continue', async (context) => {
    const [root, peers] = [temporaryDirectory(context), await freePeers(3)];
    const { problems, logger } = recordProblems();
    const startAt = (id: string, stateMachine?: ReturnType<typeof bank>) =>
      start(context, { id, peers, directory: join(root, id), priority: id === '3' ? 0 : 1, logger }, stateMachine);
    const [one, , three] = await Promise.all([startAt('1'), startAt('2'), startAt('3')]);
    await three.app.propose(['promiseBonus', 3_600_000], patient);
    await three.node.snapshot();
    await three.close();

    // No command can make the members differ, so the third one misreads its first snapshot.
    const machine = bank();
    const restore = vi.fn(machine.restore).mockImplementationOnce(async (chunks, index) => {
      const misread = (await buffer(chunks)).toString('latin1').replace('"balance":0', '"balance":7');
      await machine.restore(Readable.from([Buffer.from(misread, 'latin1')]), index);
    });
    const faulty = await startAt('3', { ...machine, restore });
    expect(await faulty.app.read(['account', 'bob'], patient)).toMatchObject({ balance: 7 });

    let balance = 0;
    const done = new AbortController();
    const writing = (async () => {
      while (!done.signal.aborted) expect(await faulty.app.propose(['add'], patient)).toBe(++balance);
    })();
    expect(await one.kv.check({ repair: true })).toMatchObject({ ok: true, repaired: ['3'] });
    done.abort();
    await writing;
    expect(await faulty.app.read(['account', 'ada'], patient)).toMatchObject({ balance });
    expect(await faulty.app.read(['account', 'bob'], patient)).toMatchObject({ balance: 0 });
    expect(new Set(problems)).toEqual(new Set(['replicas_differ']));
  });

  it('accepts a wrapper that keeps apply, whose attach can propose', async (context) => {
    const { problems, logger } = recordProblems();
    const machine = bank();
    let propose!: (command: ['add'] | ['fail']) => Promise<unknown>;
    const wrapper: typeof machine = {
      ...machine,
      query: (query) => machine.query(query),
      attach({ node }) {
        propose = (command) => node.propose(command);
        return () => {};
      },
    };
    const { app } = await start(context, { ephemeral: true, logger }, wrapper);
    expect(await app.propose(['add'], patient)).toBe(1);
    expect(await propose(['add'])).toBe(2);
    await expect(propose(['fail'])).rejects.toMatchObject({ cause: expect.any(RangeError) });
    expect(problems).toEqual([]);
  });

  it('traces a command on the leader and on a follower', async (context) => {
    const bootstrap = await freePeers(2);
    const options = { bootstrap, transport: tcpTransport, stateMachine: bank, logger() {} };
    const nodes = await Promise.all(['1', '2'].map((id) => startNode({ ...options, id, storage: memoryStorage() })));
    context.onTestFinished(async () => void (await Promise.all(nodes.map((node) => node.stop()))));
    for (const [at, node] of nodes.entries()) {
      const seen: unknown[] = [];
      const record = (value: unknown) => seen.push(value);
      const span = { setAttribute() {}, addEvent: record, recordException: record, setStatus() {}, end() {} };
      const tracer = { startSpan: () => span };
      expect(await proposeTraced(tracer, node, ['add'], patient)).toBe(at + 1);
      await expect(proposeTraced(tracer, node, ['fail'], patient)).rejects.toThrow('insufficient funds');
      expect(seen).toMatchObject(['appended', 'committed', 'appended', 'committed', { code: 'RAFT_COMMAND_REJECTED' }]);
    }
  });
});
