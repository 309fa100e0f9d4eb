import { type Call, NodeStoppedError } from '@raft/core';
import { kvV1 } from '@raft/proto';
import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { followFakeTimers } from '../../../tests/support/timers.js';
import { encodeDelete, encodeSet, HistoryGoneError, kvService, KvStateMachine } from '../src/index.js';
import { resultCodec } from '../src/state-machine/result-codec.js';
import { protoRequest } from '@raft/service/internal';
import type { KvAnswer, KvChange, KvChanges, KvQuery, KvSelection, StoredChange } from '../src/types.js';
import { Watches } from '../src/server/watches.js';
import { hexified, chunksOf, collect, encodeStep, hex, someKey, someStep, ReferenceModel } from './support/machine.js';
import { ask, FakeNode, settled } from './support/node.js';
import { watch } from './support/outcome.js';

/** A fake node backed by a real state machine, which applies the test's commands and serves reads. */
class LiveNode extends FakeNode {
  readonly machine: KvStateMachine;
  index = 0;

  constructor(options = {}) {
    super();
    this.machine = new KvStateMachine(options);
    this.answers();
  }

  answers(): void {
    this.onRead = async () => this.machine.query(this.reads.at(-1)!.query);
  }

  apply(...commands: Uint8Array[]): void {
    this.machine.apply(commands.map((command) => ({ index: ++this.index, term: 1, command })));
    this.emit('applied', { index: this.index });
  }
}

const key = (text: string): { key: Uint8Array } => ({ key: Buffer.from(text) });
const prefix = (text: string): { prefix: Uint8Array } => ({ prefix: Buffer.from(text) });

function changesOf(machine: KvStateMachine, query: Omit<KvQuery & { type: 'changes' }, 'type'>): KvAnswer {
  return machine.query({ type: 'changes', ...query });
}

function lines(changes: readonly KvChange[]): string[] {
  return changes.map((change) => {
    const value = change.type === 'put' ? hex(change.value) : '-';
    return `${change.revision} ${hex(change.key)} ${value}`;
  });
}

/**
 * Waits for all outcomes and returns the most that settled in one event-loop iteration. Runs `cause` after the first
 * iteration. An iteration as counted here may span two of the server's.
 */
async function mostEndsInTurn(outcomes: readonly { settled: boolean }[], cause?: () => unknown): Promise<number> {
  let most = 0;
  for (let turn = 0, ended = 0; ended < outcomes.length; turn++) {
    if (turn === 1) cause?.();
    await settled();
    const before = ended;
    ended = outcomes.filter((outcome) => outcome.settled).length;
    most = Math.max(most, ended - before);
  }
  return most;
}

describe('a revision with many changes', () => {
  const keys = Array.from({ length: 12_000 }, (_, n) => `k${String(n).padStart(5, '0')}`);
  const deletion = kvV1.Command.encode({ transaction: { success: [{ deletePrefix: Buffer.from('k') }] } }).finish();
  const request = { select: prefix('k'), from: keys.length + 1, waitMs: 1000 };

  function afterDeletion(): LiveNode {
    const node = new LiveNode({ maxHistoryChanges: keys.length });
    node.machine.upgraded(1);
    node.apply(...keys.map((name) => encodeSet(name, 'v')), deletion);
    return node;
  }

  it('is read and encoded over several event-loop iterations, and sent in one response', async () => {
    const node = afterDeletion();
    const encode = vi.spyOn(kvV1.WatchResponse, 'encode');
    onTestFinished(() => encode.mockRestore());
    const { encoded } = await new Watches(node, 10).next(request, {});
    expect(node.reads.length).toBeGreaterThan(2);
    expect(Math.max(...encode.mock.calls.map(([{ changes }]) => changes?.length ?? 0))).toBe(2000);
    const changes = keys.map((name) => ({ key: Buffer.from(name), revision: node.index, deleted: true }));
    const whole = kvV1.Response.encode({ watch: { changes, nextRevision: node.index + 1 } }).finish();
    expect(Buffer.from(encoded!).equals(whole)).toBe(true);
  });

  it('is not sent in part if the history evicts it during the scan', async () => {
    const node = afterDeletion();
    node.onRead = async () => {
      if (node.reads.length === 2) node.apply(encodeSet('other', 'v'));
      return node.machine.query(node.reads.at(-1)!.query);
    };
    await expect(new Watches(node, 10).next(request, {})).rejects.toThrow(HistoryGoneError);
  });
});

describe('the change history', () => {
  it('returns the changes since any retained revision and reports the oldest one', async () => {
    const property = fc.property(
      fc.array(someStep(), { maxLength: 60 }),
      fc.integer({ min: 1, max: 20 }),
      fc.option(someKey, { nil: undefined }),
      (steps, maxHistoryChanges, selected) => {
        const node = new LiveNode({ maxHistoryChanges });
        const model = new ReferenceModel();
        const done: { revision: number; line: string; key: string }[] = [];
        for (const step of steps) {
          node.apply(encodeStep(step));
          const result = model.apply(step, node.index);
          const isChange = result.type === 'delete' ? result.existed : !('swapped' in result) || result.swapped;
          const value = step.type === 'delete' ? '-' : hex(step.value);
          if (isChange)
            done.push({ revision: node.index, line: `${node.index} ${hex(step.key)} ${value}`, key: hex(step.key) });
        }
        const oldest = done.length > maxHistoryChanges ? done.at(-maxHistoryChanges - 1)!.revision + 1 : 1;
        const select = selected && { prefix: selected };
        for (let from = 1; from <= node.index + 2; from++) {
          const answer = changesOf(node.machine, { select, from });
          if (from < oldest) {
            expect(answer).toMatchObject({ type: 'forgotten', oldest });
            continue;
          }
          const expected = done.filter(
            (one) => one.revision >= from && one.key.startsWith(hex(selected ?? new Uint8Array(0))),
          );
          expect(lines((answer as KvAnswer & { type: 'changes' }).changes)).toEqual(expected.map(({ line }) => line));
          expect(answer).toMatchObject({ more: false, next: Math.max(from, (done.at(-1)?.revision ?? 0) + 1) });
        }
      },
    );
    await fc.assert(property, { numRuns: 60 });
  });

  it('is bounded in bytes too', () => {
    const node = new LiveNode({ maxHistoryBytes: 10_000 });
    for (let n = 0; n < 100; n++) node.apply(encodeSet('k', Buffer.alloc(1000)));
    expect(changesOf(node.machine, { from: 91 })).toMatchObject({ type: 'forgotten', oldest: 92 });
    expect((changesOf(node.machine, { from: 92 }) as KvAnswer & { type: 'changes' }).changes).toHaveLength(9);
  });

  it('uses bounded memory, and finds a revision after many were dropped', () => {
    const node = new LiveNode({ maxHistoryChanges: 1000 });
    for (let n = 0; n < 100; n++) node.apply(...Array.from({ length: 100 }, (_, i) => encodeSet(`k${i}`, 'v')));
    for (const from of [9001, 9500, 10_000]) {
      const { changes } = changesOf(node.machine, { from }) as KvAnswer & { type: 'changes' };
      expect([changes[0]?.revision, changes.at(-1)?.revision]).toEqual([from, 10_000]);
    }
    expect(changesOf(node.machine, { from: 9000 })).toMatchObject({ type: 'forgotten', oldest: 9001 });
  });

  it('is returned in batches of at most 1000 changes and about 1 MiB', () => {
    const node = new LiveNode();
    node.apply(...Array.from({ length: 1500 }, (_, n) => encodeSet(`k${n}`, 'v')));
    const first = changesOf(node.machine, { from: 1 }) as KvAnswer & { type: 'changes' };
    expect([first.changes.length, first.next, first.more]).toEqual([1000, 1001, true]);
    const second = changesOf(node.machine, { from: first.next }) as KvAnswer & { type: 'changes' };
    expect([second.changes.length, second.next, second.more]).toEqual([500, 1501, false]);
    node.apply(...Array.from({ length: 4 }, () => encodeSet('big', Buffer.alloc(600_000))));
    const big = changesOf(node.machine, { from: 1501 }) as KvAnswer & { type: 'changes' };
    expect([big.changes.length, big.more]).toEqual([2, true]);
  });

  it('starts after the last change of a restored snapshot, even if that was a deletion', async () => {
    const node = new LiveNode();
    node.apply(encodeSet('a', '1'), encodeSet('b', '2'), encodeDelete('b'));
    const restored = new KvStateMachine();
    await restored.restore(chunksOf(await collect(node.machine.snapshot())));
    expect(changesOf(restored, { from: 3 })).toMatchObject({ type: 'forgotten', oldest: 4 });
    expect(changesOf(restored, { from: 4 })).toEqual({ type: 'changes', changes: [], next: 4, more: false });
    expect(changesOf(restored, { from: 0 })).toMatchObject({ next: 4 });
  });
});

describe('a result retained for a session', () => {
  it('is unchanged after encoding and decoding', () => {
    const machine = new KvStateMachine();
    const commands = [
      encodeSet('a', '1'),
      encodeDelete('a'),
      encodeDelete('a'),
      Buffer.from('ff', 'hex'),
      encodeSet('b', ''),
      ...[0, 5].map((revision) =>
        encodeStep({ type: 'compareAndSet', ...key('b'), expected: { revision }, value: Buffer.from('2') }),
      ),
      encodeStep({ type: 'compareAndSet', ...key('c'), expected: { revision: 1 }, value: Buffer.from('2') }),
    ];
    const results = machine.apply(commands.map((command, at) => ({ index: at + 1, term: 1, command })));
    for (const result of results)
      expect(hexified(resultCodec.decode(resultCodec.encode(result)))).toEqual(hexified(result));
    expect(new Set(results.map(({ type }) => type)).size).toBe(4);
  });
});

describe('a server-side watch', () => {
  const wait = (node: LiveNode, select: { key: Uint8Array } | { prefix: Uint8Array }, from: number, waitMs = 20_000) =>
    watch(new Watches(node, 10).next({ select, from, waitMs }, { timeoutMs: 30_000 }));

  it('from revision 0 returns its start revision immediately, using a linearizable read', async () => {
    const node = new LiveNode();
    node.apply(encodeSet('k', 'v'));
    const outcome = wait(node, key('k'), 0);
    await settled();
    expect(outcome.value).toMatchObject({ changes: [], next: 2 });
    expect(node.reads[0]!.options).toMatchObject({ level: 'linearizable' });
  });

  it('returns existing changes immediately, using only local reads', async () => {
    const node = new LiveNode();
    node.apply(encodeSet('k', 'v'), encodeSet('other', 'v'));
    const outcome = wait(node, key('k'), 1);
    await settled();
    expect(lines(outcome.value!.changes)).toEqual(['1 6b 76']);
    expect(outcome.value!.next).toBe(3);
    expect(node.reads.every(({ options }) => options?.level === 'local')).toBe(true);
  });

  it('waits for its key or prefix, and misses none of the changes made together', async () => {
    const node = new LiveNode();
    const [one, all, other] = [wait(node, key('ka'), 1), wait(node, prefix('k'), 1), wait(node, key('x'), 1)];
    await settled();
    node.apply(encodeSet('y', '1'));
    await settled();
    expect([one.settled, all.settled, other.settled]).toEqual([false, false, false]);
    node.apply(encodeSet('kb', '1'), encodeSet('ka', '2'), encodeDelete('kb'));
    await settled();
    await settled();
    expect(lines(one.value!.changes)).toEqual(['3 6b61 32']);
    expect(lines(all.value!.changes)).toEqual(['2 6b62 31', '3 6b61 32', '4 6b62 -']);
    expect([one.value!.next, all.value!.next, other.settled]).toEqual([5, 5, false]);
  });

  it('shares a progress response only with watches of its group', async () => {
    const node = new LiveNode();
    const watches = new Watches(node, 10);
    const start = (group: string | undefined, id: number) =>
      watches.next({ select: key('k'), from: 1, waitMs: 60_000, tag: group ? { group, id } : undefined }, {});
    const [oldest, idle, foreign, untagged] = [start('a', 1), start('a', 2), start('b', 3), start(undefined, 4)];
    await settled();
    node.apply(encodeSet('other', 'v'));
    expect(await Promise.all([oldest, foreign, untagged])).toEqual([
      { changes: [], next: 2, idlePollIds: [2] },
      { changes: [], next: 2, idlePollIds: [] },
      { changes: [], next: 2 },
    ]);
    // The first response may have been lost, so progress is reported again without another write.
    expect(await idle).toMatchObject({ changes: [], next: 2 });
  });

  it('survives unrelated changes being evicted while it waits', async () => {
    const node = new LiveNode({ maxHistoryChanges: 5 });
    const watches = new Watches(node, 10);
    const outcome = watch(watches.next({ select: key('k'), from: 1, waitMs: 300 }, {}));
    for (let n = 0; n < 20; n++) {
      node.apply(encodeSet('other', 'v'));
      await settled();
    }
    await vi.waitFor(() => expect(outcome.settled).toBe(true));
    expect(outcome.value).toMatchObject({ changes: [], next: 21 });
  });

  it('fails if its revision is evicted before or while it waits, or by an installed snapshot', async () => {
    const node = new LiveNode({ maxHistoryChanges: 5 });
    for (let n = 0; n < 20; n++) node.apply(encodeSet('k', 'v'));
    const before = wait(node, key('k'), 3);
    const during = wait(node, key('x'), 21);
    await settled();
    expect(before.error).toEqual(new HistoryGoneError(3, 16));
    node.apply(...Array.from({ length: 10 }, () => encodeSet('k', 'v')));
    await settled();
    await settled();
    expect(during.error).toBeInstanceOf(HistoryGoneError);

    const installed = wait(node, key('x'), 31);
    await settled();
    const other = new LiveNode();
    other.apply(...Array.from({ length: 40 }, () => encodeSet('x', 'v')));
    await node.machine.restore(chunksOf(await collect(other.machine.snapshot())));
    node.emit('snapshot', { index: 40, term: 1, source: 'installed' });
    await settled();
    await settled();
    expect(installed.error).toEqual(new HistoryGoneError(31, 41));
  });

  it('returns no changes at its deadline, or immediately if waitMs is 0', async () => {
    const node = new LiveNode();
    const outcome = wait(node, key('k'), 1, 30);
    await vi.waitFor(() => expect(outcome.settled).toBe(true));
    expect(outcome.value).toMatchObject({ changes: [], next: 1 });
    expect((await new Watches(node, 1).next({ select: undefined, from: 9, waitMs: 0 }, {})).next).toBe(9);
  });

  it('is rejected when too many are waiting, and frees its slot when its client disconnects', async () => {
    const node = new LiveNode();
    const watches = new Watches(node, 1);
    const abort = new AbortController();
    const first = watch(watches.next({ select: key('k'), from: 1, waitMs: 20_000 }, { signal: abort.signal }));
    await settled();
    const request = { select: key('k'), from: 1, waitMs: 10 };
    const long = { ...request, waitMs: 20_000 };
    await expect(watches.next(long, {})).rejects.toMatchObject({ code: 'RAFT_OVERLOADED' });
    abort.abort();
    await settled();
    expect(first.settled).toBe(true);
    expect((await watches.next(request, {})).changes).toEqual([]);
  });

  it("fails with the node's error when the node stops", async () => {
    const node = new LiveNode();
    const outcome = wait(node, key('k'), 1);
    await settled();
    node.onRead = async () => Promise.reject(new NodeStoppedError('stopped'));
    node.emit('applied', { index: 1 });
    await settled();
    expect(outcome.code).toBe('RAFT_NODE_STOPPED');
  });

  it.each([{ leaderId: undefined }, { removed: true }])(
    'is rejected on arrival and on expiry by a node that receives no changes: %o',
    async (currentStatus) => {
      const node = new LiveNode();
      const early = wait(node, key('k'), 1, 30);
      await settled();
      node.currentStatus = { ...node.currentStatus, ...currentStatus };
      await vi.waitFor(() => expect(early.settled).toBe(true));
      const late = wait(node, key('k'), 1);
      await settled();
      expect([early.code, late.code]).toEqual(['RAFT_NOT_LEADER', 'RAFT_NOT_LEADER']);
    },
  );

  it('shares one incremental scan of the history with all other lagging watches', async () => {
    const node = new LiveNode();
    const count = 20_000;
    node.apply(...Array.from({ length: count }, (_, n) => encodeSet(`${n % 500}/key`, 'v')));
    let shown = 0;
    let thisTurn = 0;
    let longestTurn = 0;
    node.onRead = async () => {
      const { visit, ...query } = node.reads.at(-1)!.query as KvQuery & { type: 'changes' };
      const counted = (change: StoredChange): boolean => {
        shown++;
        longestTurn = Math.max(longestTurn, ++thisTurn);
        return visit!(change);
      };
      return node.machine.query({ ...query, visit: counted });
    };
    let timer = setImmediate(function turn() {
      thisTurn = 0;
      timer = setImmediate(turn);
    });
    const watches = new Watches(node, 1000);
    const answers = await Promise.all(
      Array.from({ length: 500 }, (_, n) =>
        watches.next({ select: n % 2 ? prefix(`${n}/`) : key(`${n}/key`), from: 1 + n, waitMs: 0 }, {}),
      ),
    );
    clearImmediate(timer);
    for (const [n, { changes, next }] of answers.entries()) {
      expect(changes.map(({ revision }) => revision)).toEqual(Array.from({ length: 40 }, (_, i) => 1 + n + i * 500));
      expect(next).toBe(count + 1);
    }
    expect(shown).toBe(count);
    expect(longestTurn).toBeLessThanOrEqual(count / 2);
  });

  it('sends only a few responses per event-loop iteration when many watches match the same change', async () => {
    const node = new LiveNode();
    const watches = new Watches(node, 1000);
    let thisTurn = 0;
    let longestTurn = 0;
    const waiting = Array.from({ length: 1000 }, async () => {
      const { changes } = await watches.next({ select: undefined, from: 1, waitMs: 20_000 }, {});
      longestTurn = Math.max(longestTurn, ++thisTurn);
      expect(changes.length).toBe(1);
    });
    await settled();
    let timer = setImmediate(function turn() {
      thisTurn = 0;
      timer = setImmediate(turn);
    });
    node.apply(encodeSet('k', Buffer.alloc(100_000)));
    await Promise.all(waiting);
    clearImmediate(timer);
    // About 1 MiB of responses.
    expect(longestTurn).toBeLessThanOrEqual(11);
  });

  it.each<[string, number, string, (node: LiveNode, abort: AbortController) => unknown]>([
    ['have a waitMs of 0', 0, 'done', () => {}],
    ['reach their deadline', 20_000, 'done', () => vi.runAllTimers()],
    ['lose their client', 20_000, 'done', (_, abort) => abort.abort()],
    [
      'lose their history',
      20_000,
      new HistoryGoneError(1, 2).code,
      (node) => node.apply(encodeSet('a', 'v'), encodeSet('b', 'v')),
    ],
    [
      'lose their node',
      20_000,
      'RAFT_NODE_STOPPED',
      (node) => {
        node.onRead = () => Promise.reject(new NodeStoppedError('stopped'));
        node.apply();
      },
    ],
  ])('completes in batches across event-loop iterations when thousands %s', async (_, waitMs, code, cause) => {
    followFakeTimers();
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
    onTestFinished(() => void vi.useRealTimers());
    const node = new LiveNode({ maxHistoryChanges: 1 });
    const watches = new Watches(node, 10_000);
    const abort = new AbortController();
    const request = { select: key('k'), from: 1, waitMs };
    const outcomes = Array.from({ length: 1500 }, () => watch(watches.next(request, { signal: abort.signal })));
    expect(await mostEndsInTurn(outcomes, () => cause(node, abort))).toBeLessThanOrEqual(1024);
    expect(new Set(outcomes.map((outcome) => outcome.code))).toEqual(new Set([code]));
  });

  it('is rejected in batches across event-loop iterations when thousands exceed the limit', async () => {
    const watches = new Watches(new LiveNode(), 1500);
    const abort = new AbortController();
    onTestFinished(() => abort.abort());
    const request = { select: key('k'), from: 1, waitMs: 60_000 };
    const crowd = () => Array.from({ length: 1500 }, () => watch(watches.next(request, { signal: abort.signal })));
    crowd();
    await settled();
    const outcomes = crowd();
    expect(await mostEndsInTurn(outcomes)).toBeLessThanOrEqual(1024);
    expect(new Set(outcomes.map(({ code }) => code))).toEqual(new Set(['RAFT_OVERLOADED']));
  });

  it('is canceled in batches across event-loop iterations when a connection with thousands closes', async () => {
    const aborts = vi.spyOn(AbortController.prototype, 'abort');
    onTestFinished(() => aborts.mockRestore());
    // Freeze the clock, so that no call expires in the queue on a slow machine.
    followFakeTimers();
    vi.useFakeTimers({ toFake: ['performance'] });
    onTestFinished(() => void vi.useRealTimers());
    const handler = kvService(new LiveNode());
    const request = protoRequest({ watch: { fromRevision: 1, waitMs: 60_000 } })({ timeoutMs: 60_000 });
    const calls = Array.from({ length: 1500 }, () => ask(handler, request));
    while (calls.at(-1)!.oncancel === undefined) await settled();
    for (const call of calls) call.oncancel!();
    expect(aborts.mock.calls.length).toBeLessThanOrEqual(512);
    for (let turn = 0; turn < 10; turn++) await settled();
    expect(aborts).toHaveBeenCalledTimes(calls.length);
    expect(calls.filter(({ ends }) => ends > 0)).toEqual([]);
  });

  it('does not skip a change made while its empty response is queued', async () => {
    followFakeTimers();
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
    onTestFinished(() => void vi.useRealTimers());
    const node = new LiveNode();
    const watches = new Watches(node, 10_000);
    const request = { select: key('k'), from: 1, waitMs: 10_000 };
    const answers = Array.from({ length: 1500 }, () => watches.next(request, {}));
    const patient = watches.next({ ...request, waitMs: 60_000 }, {});
    await settled();
    vi.advanceTimersByTime(10_000);
    node.apply(encodeSet('k', 'v'));
    expect((await patient).next).toBe(2);
    expect(new Set((await Promise.all(answers)).map(({ next }) => next))).toEqual(new Set([1]));
  });

  it('loses no change when its wait ends between two parts of a scan', async () => {
    followFakeTimers();
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
    onTestFinished(() => void vi.useRealTimers());
    const node = new LiveNode();
    const outcome = wait(node, key('k'), 1);
    await settled();
    node.apply(encodeSet('k', 'v'), ...Array.from({ length: 50_000 }, () => encodeSet('other', 'v')));
    await settled();
    expect(outcome.settled).toBe(false);
    vi.runAllTimers();
    await settled();
    expect(lines(outcome.value!.changes)).toEqual(['1 6b 76']);
    expect(outcome.value!.next).toBe(2);
  });

  it('responds only when its connection has capacity, and counts as waiting until then', async () => {
    const node = new LiveNode();
    node.apply(encodeSet('k', 'v'));
    const watches = new Watches(node, 1);
    const request = { select: undefined, from: 1, waitMs: 0 };
    const whenRoom = vi.fn<NonNullable<Call['whenRoom']>>();
    const outcome = watch(watches.next(request, { call: { whenRoom } as unknown as Call }));
    await settled();
    expect(outcome.settled).toBe(false);
    await expect(watches.next(request, {})).rejects.toMatchObject({ code: 'RAFT_OVERLOADED' });
    whenRoom.mock.lastCall![1]();
    await settled();
    expect(lines(outcome.value!.changes)).toEqual(['1 6b 76']);
  });

  it.each([
    ['k', 250],
    ['other', 1000],
  ])('on k, alongside thousands of watches on %s, gets %i changes per response', async (others, count) => {
    const node = new LiveNode();
    node.apply(...Array.from({ length: 1000 }, () => encodeSet('k', 'v')));
    const watches = new Watches(node, 10_000);
    const request = { select: key('k'), from: 1, waitMs: 0 };
    const call = { whenRoom: () => {} } as unknown as Call;
    for (let n = 1; n < 4000; n++) void watches.next({ ...request, select: key(others) }, { call });
    const { changes, next } = await watches.next(request, {});
    expect([changes.length, next]).toEqual([count, count + 1]);
  });

  it('returns to each client the changes that it requested, in any order of changes and requests', async () => {
    const anyStep = fc.oneof(
      fc.record({ type: fc.constant('write' as const), key: fc.integer({ min: 0, max: 40 }), times: fc.nat(30) }),
      fc.record({ type: fc.constant('watch' as const), select: fc.integer({ min: 0, max: 40 }), back: fc.nat(60) }),
      fc.record({ type: fc.constant('turn' as const) }),
    );
    const property = fc.property(fc.array(anyStep, { minLength: 5, maxLength: 60 }), async (steps) => {
      const node = new LiveNode();
      const watches = new Watches(node, 1000);
      const asked: { select: KvSelection; from: number; outcome: ReturnType<typeof watch<KvChanges>> }[] = [];
      for (const step of steps) {
        if (step.type === 'write') {
          node.apply(...Array.from({ length: step.times }, (_, n) => encodeSet(`${step.key + n}`, `${n}`)));
        } else if (step.type === 'watch') {
          const select = step.select % 3 ? key(`${step.select}`) : prefix(`${step.select}`);
          const from = Math.max(1, node.index - step.back + 20);
          asked.push({ select, from, outcome: watch(watches.next({ select, from, waitMs: 20_000 }, {})) });
        } else await settled();
      }
      for (let turn = 0; turn < 5; turn++) await settled();
      for (const { select, from, outcome } of asked) {
        const { changes } = changesOf(node.machine, { select, from }) as KvAnswer & { type: 'changes' };
        expect(outcome.settled).toBe(changes.length > 0);
        if (outcome.value === undefined) continue;
        const { next } = outcome.value;
        expect(lines(outcome.value.changes)).toEqual(lines(changes.filter(({ revision }) => revision < next)));
        expect(outcome.value.changes.length).toBeGreaterThan(0);
      }
    });
    await fc.assert(property, { numRuns: 200 });
  });

  it('sees a change that arrives at any point while the server finishes a scan', async () => {
    for (let microtasks = 0; microtasks < 40; microtasks++) {
      const node = new LiveNode();
      const watches = new Watches(node, 10);
      const [first, second] = ['a', 'b'].map((name) =>
        watch(watches.next({ select: key(name), from: 1, waitMs: 20_000 }, {})),
      );
      await settled();
      node.apply(encodeSet('a', '1'));
      for (let n = 0; n < microtasks; n++) await Promise.resolve();
      node.apply(encodeSet('b', '2'));
      for (let turn = 0; turn < 3; turn++) await settled();
      expect([first!.settled, second!.settled], `after ${microtasks} microtasks`).toEqual([true, true]);
    }
  });

  it('is served to clients', async () => {
    const node = new LiveNode();
    const handler = kvService(node);
    const request = (watch: object) => protoRequest({ watch })({ timeoutMs: 1000 });
    const call = ask(handler, request({ prefix: Buffer.from('k'), fromRevision: 1, waitMs: 900 }));
    await settled();
    expect(call.ends).toBe(0);
    node.apply(encodeSet('k1', 'v'));
    await settled();
    await settled();
    expect(call.response?.watch).toMatchObject({
      nextRevision: 2,
      changes: [{ revision: 1, value: Buffer.from('v') }],
    });
    const empty = ask(handler, request({ key: new Uint8Array(0), fromRevision: 1 }));
    await settled();
    expect(empty.response?.error?.code).toBe('RAFT_INVALID_ARGUMENT');
  });
});
