import { createHash } from 'node:crypto';
import { deserialize, serialize } from 'node:v8';
import { afterEach, expect, test } from 'vitest';
import { defineStateMachine, structuredCodec } from '../../../src/index.js';
import type { CallOptions, CheckResult, Codec } from '../../../src/index.js';
import { withoutAdminCalls } from '../support/admin-calls.js';
import { testCluster } from '../support/cluster.js';
import type { Member, Options, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';
import type { Outcome } from '../support/outcome.js';
import { recorder } from '../support/recorder.js';
import type { Recorder } from '../support/recorder.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

const node = (id: string): Member['node'] => cluster.member(id).node;
const statuses = ({ value }: Outcome<CheckResult>): string[] | undefined => value?.members.map(({ status }) => status);
const allAgree = ['agrees', 'agrees', 'agrees'];

async function ended<T>(outcome: Outcome<T>): Promise<Outcome<T>> {
  await cluster.clock.until(() => outcome.end !== 'hanging', 'the call ends', 70_000);
  return outcome;
}

const check = (id = '1', options?: CallOptions): Promise<Outcome<CheckResult>> => ended(watch(node(id).check(options)));

async function write(command: unknown = 'a'): Promise<void> {
  expect((await ended(watch(node('1').propose(command as string)))).end).toBe('done');
}

/** Starts a cluster whose state machines have some methods replaced. */
async function start(change: (id: string, machine: Recorder) => Partial<Recorder> = () => ({})): Promise<void> {
  cluster = testCluster({
    options(id) {
      const machine = recorder();
      return { stateMachine: { ...machine, ...change(id, machine) } };
    },
  });
  await cluster.elect();
  await write();
}

test('any member can run a check, whose digest is the SHA-256 of the snapshot however it is chunked', async () => {
  await start((id, machine) => ({
    async *snapshot() {
      for await (const chunk of machine.snapshot())
        yield* id === '2' ? [...chunk].map((byte) => Uint8Array.of(byte)) : [chunk];
    },
  }));
  const hash = createHash('sha256');
  for await (const chunk of cluster.member('1').machine.snapshot()) hash.update(chunk);
  const digest = hash.digest('hex');
  for (const id of ['1', '3']) {
    expect((await check(id)).value).toEqual({
      ok: true,
      index: node('1').status().lastIndex,
      members: ['1', '2', '3'].map((each) => ({ id: each, status: 'agrees', digest })),
    });
  }
});

test('a check names the member that differs, even the leader, and all members in a tie', async () => {
  await start();
  cluster.member('1').machine.applied.pop();
  const outcome = await check('2');
  expect([outcome.value?.ok, statuses(outcome)]).toEqual([false, ['differs', 'agrees', 'agrees']]);
  await node('3').stop();
  expect(statuses(await check())).toEqual(['differs', 'differs', 'unreachable']);
});

test('a member that predates checks is reported, and applies the marker like any entry', async () => {
  cluster = testCluster({ transport: (id) => (id === '1' ? withoutAdminCalls(() => cluster.transport(id)) : {}) });
  await cluster.elect();
  const outcome = await check('2');
  expect([outcome.value?.ok, statuses(outcome)]).toEqual([false, ['unsupported', 'agrees', 'agrees']]);
});

test('without a quorum, a check still names the unreachable members', async () => {
  await start();
  await Promise.all([node('2').stop(), node('3').stop()]);
  const outcome = await check();
  expect(outcome.value).toMatchObject({ ok: false, index: 0 });
  expect(statuses(outcome)).toEqual(['failed', 'unreachable', 'unreachable']);
});

test("a state machine's own digest replaces its snapshot, and its errors are reported", async () => {
  await start((id) => ({
    digest() {
      if (id === '3') throw new Error('out of order');
      return id === '1' ? 'same' : Promise.resolve(new TextEncoder().encode('same'));
    },
  }));
  cluster.member('1').machine.applied.pop();
  const outcome = await check();
  expect(statuses(outcome)).toEqual(['agrees', 'agrees', 'failed']);
  expect(outcome.value?.members[2]?.reason).toContain('out of order');
  expect(node('3').status().state).toBe('running');
});

test('a member that gets the marker in the middle of a batch digests the state at the marker', async () => {
  await start();
  const unblock = cluster.network.block(({ type, to }) => type === 'appendEntries' && to === '3');
  await write('before');
  const outcome = watch(node('1').check());
  await cluster.clock.advance(20);
  await write('after');
  unblock();
  expect(statuses(await ended(outcome))).toEqual(allAgree);
});

test('writes continue during a slow digest, while snapshots and other checks do not overlap it', async () => {
  let finish = (): void => {};
  const finished = new Promise<void>((resolve) => (finish = resolve));
  let streams = 0;
  await start((id, machine) => ({
    async *snapshot() {
      if (id === '2') streams++;
      for await (const chunk of machine.snapshot()) {
        if (id === '2') await finished;
        yield chunk;
      }
    },
  }));
  const outcome = watch(node('1').check());
  await cluster.clock.advance(5000);
  await write('b');
  const snapshot = watch(node('2').snapshot());
  expect((await check('3')).end).toBe('RAFT_OVERLOADED');
  expect([streams, outcome.end]).toEqual([1, 'hanging']);
  finish();
  expect(statuses(await ended(outcome))).toEqual(allAgree);
  expect((await ended(snapshot)).end).toBe('done');
  expect(statuses(await check('3'))).toEqual(allAgree);
});

test('a digest that never ends fails only its member, within the deadline', async () => {
  await start((id) => ({ digest: () => (id === '2' ? new Promise(() => {}) : 'same') }));
  expect(statuses(await check('1', { timeoutMs: 3000 }))).toEqual(['agrees', 'failed', 'agrees']);
});

test('members stop waiting for the marker when the node that runs the check dies', async () => {
  await start();
  const unblock = cluster.network.block(({ type }) => type === 'propose');
  const outcome = watch(node('3').check());
  await cluster.clock.advance(100);
  expect((await check()).end).toBe('RAFT_OVERLOADED');
  await node('3').stop();
  unblock();
  await cluster.clock.advance(2000);
  expect(outcome.error).toMatchObject({ code: 'RAFT_NODE_STOPPED', maybeDone: false });
  expect(statuses(await check())).toEqual(['agrees', 'agrees', 'unreachable']);
});

test('a check survives the loss of the leader before the marker is committed', async () => {
  await start();
  const unblock = cluster.network.block(({ type }) => type === 'propose');
  const outcome = watch(node('3').check());
  await cluster.clock.advance(100);
  await node('1').stop();
  unblock();
  expect(statuses(await ended(outcome))).toEqual(['unreachable', 'agrees', 'agrees']);
});

const compacting: Partial<Options> = { retainedEntries: 0 };

test('a member that skips the marker with a snapshot is reported as failed, and catches up', async () => {
  cluster = testCluster({ options: compacting });
  await cluster.elect();
  const unblock = cluster.network.block(({ type, to }) => type === 'appendEntries' && to === '3');
  const outcome = watch(node('1').check());
  await cluster.clock.advance(1000);
  await write();
  await ended(watch(node('1').snapshot()));
  await cluster.clock.advance(1000);
  unblock();
  expect(statuses(await ended(outcome))).toEqual(['agrees', 'agrees', 'failed']);
  expect(outcome.value?.members[2]?.reason).toBe('the member is catching up from a snapshot');
  expect(statuses(await check())).toEqual(allAgree);
});

interface Shelf {
  readonly items: Record<string, unknown>;
  readonly counts: number[];
}

const emptyShelf: Shelf = { items: {}, counts: [] };

const shelf = (codec?: Codec<unknown>, digest?: (state: Shelf) => string) =>
  defineStateMachine({
    initial: emptyShelf,
    commands: {
      put(state, n: number) {
        // Key order, shared references and V8's internal representations all depend on the history of a state.
        delete state.items[`k${(n * 7) % 5}`];
        state.items[n % 2 === 0 ? `k${n % 5}` : `${100 - n}`] = { counts: state.counts, text: `\u4e16 ${n}`.slice(1) };
        state.counts[0] = n;
        // V8 keeps this array as doubles until it is restored from a snapshot.
        state.items['ratios'] ??= [0.5, 1];
      },
    },
    queries: {},
    ...(codec && { codec }),
    ...(digest && { digest }),
  }) as unknown as () => Options['stateMachine'];

test.each([
  ['JSON', undefined],
  ['structuredCodec', structuredCodec()],
  ['v8.serialize', { encode: serialize, decode: deserialize }],
])('with %s, replicas that applied, restarted and installed a snapshot agree under load', async (_, codec) => {
  const make = shelf(codec);
  cluster = testCluster({ options: () => ({ ...compacting, stateMachine: make() }) });
  await cluster.elect();
  let n = 0;
  await node('3').stop();
  while (n < 20) await write(['put', n++]);
  await cluster.clock.advance(1000);
  for (const id of ['1', '2']) expect((await ended(watch(node(id).snapshot()))).end).toBe('done');
  for (const id of ['2', '3']) await (await cluster.recreate(id, { stateMachine: make() })).node.start();
  await cluster.clock.advance(2000);
  expect(node('3').status().snapshotIndex).toBeGreaterThan(20);

  for (const id of ['1', '2', '3']) {
    const outcome = watch(node(id).check());
    while (outcome.end === 'hanging') {
      watch(node('1').propose(['put', n++] as never));
      await cluster.clock.turn();
      cluster.clock.stall(1);
    }
    expect(statuses(outcome)).toEqual(allAgree);
    expect(node('1').status().lastIndex).toBeGreaterThan(outcome.value?.index ?? Infinity);
  }
});

test('defineStateMachine passes the state to its digest, which cannot change it', async () => {
  const digests: Record<string, (state: Shelf) => string> = {
    1: (state) => String(state.counts[0]),
    2: () => '7',
    3: (state) => String(state.counts.pop()),
  };
  cluster = testCluster({ options: (id) => ({ stateMachine: shelf(undefined, digests[id])() }) });
  await cluster.elect();
  await write(['put', 7]);
  expect(statuses(await check())).toEqual(['agrees', 'agrees', 'failed']);
});
