import {
  AbortedError,
  ChannelError,
  type Connector,
  InvalidArgumentError,
  type LogLevel,
  NodeStoppedError,
  NotLeaderError,
  OverloadedError,
  ProposalDroppedError,
  type RaftError,
  StorageError,
  TimeoutError,
  UnknownOutcomeError,
} from '@raft/core';
import { kvV1 } from '@raft/proto';
import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { followFakeTimers } from '../../../tests/support/timers.js';
import { parseCommand } from '../src/wire/command.js';
import { encodeCompareAndSet, encodeDelete, encodeSet, kvService, KvStateMachine } from '../src/index.js';
import type { KvNode } from '../src/index.js';
import { protoRequest } from '@raft/service/internal';
import { parseRequest } from './support/wire.js';
import { decodeResponse, encodeBody, encodedValueBody, encodeError } from '../src/wire/response.js';
import type { KvAnswer, KvResult } from '../src/types.js';
import { hexified } from './support/machine.js';
import { ask, type Asked, FakeNode, requestOf, settled } from './support/node.js';

const bytes = (text: string): Uint8Array => Buffer.from(text);
const set = requestOf(encodeSet('key', 'value'));
const get = protoRequest({ get: { key: bytes('key') } })({ timeoutMs: 700 });

/** Every error that a node can reject a call with, and whether the command may have been applied. */
const outcomes: [RaftError, boolean][] = [
  [new NotLeaderError('2', 'host:2'), false],
  [new NotLeaderError(undefined, undefined), false],
  [new OverloadedError('64 MiB pending'), false],
  [new ProposalDroppedError(7), false],
  [new UnknownOutcomeError('deadline exceeded'), true],
  [new NodeStoppedError('stopped'), false],
  [new NodeStoppedError('stopped', { maybeDone: true }), true],
  [new TimeoutError('no quorum'), false],
  [new AbortedError('the caller gave up'), false],
  [new InvalidArgumentError('the command is too large'), false],
  [new StorageError('RAFT_STORAGE_FULL', 'no space is left in /data'), false],
  [new OverloadedError("the leader's disk is full", 'RAFT_STORAGE_FULL'), false],
];

describe('the service', () => {
  it.each<[string, Uint8Array, KvResult, kvV1.Response.$Properties]>([
    ['a set', encodeSet('k', 'v'), { type: 'set', revision: 5 }, { set: { revision: 5 } }],
    [
      'a delete',
      encodeDelete('k'),
      { type: 'delete', existed: true, revision: 5 },
      { delete: { existed: true, revision: 5 } },
    ],
    [
      'a compare-and-set that swapped',
      encodeCompareAndSet('k', { revision: 4 }, 'v'),
      { type: 'compareAndSet', swapped: true, revision: 5 },
      { compareAndSet: { swapped: true, current: { found: true, revision: 5 } } },
    ],
    [
      'a compare-and-set that found another value',
      encodeCompareAndSet('k', { absent: true }, 'v'),
      { type: 'compareAndSet', swapped: false, current: { value: bytes('old'), revision: 2 } },
      { compareAndSet: { current: { found: true, value: bytes('old'), revision: 2 } } },
    ],
    [
      'a compare-and-set that found no value',
      encodeCompareAndSet('k', { value: 'old' }, 'v'),
      { type: 'compareAndSet', swapped: false, current: undefined },
      { compareAndSet: { current: {} } },
    ],
  ])('proposes %s byte for byte and returns its result', async (_, command, result, response) => {
    const node = new FakeNode();
    node.onPropose = async () => result;
    const call = ask(kvService(node), requestOf(command, 250));
    await settled();
    expect(Buffer.from(node.proposed[0]!.command).equals(command)).toBe(true);
    expect(call.ends).toBe(1);
    expect(kvV1.Response.encode(call.response!).finish()).toEqual(kvV1.Response.encode(response).finish());
  });

  it('reads a key, and reports whether it exists', async () => {
    const node = new FakeNode();
    node.onRead = async () => ({ type: 'get', found: { value: bytes('v'), revision: 3 } });
    const call = ask(kvService(node), get);
    await settled();
    expect(hexified(node.reads[0]!.query)).toEqual(hexified({ type: 'get', key: bytes('key'), maxBytes: 4096 }));
    expect(call.response?.get).toMatchObject({ found: true, value: bytes('v'), revision: 3 });

    node.onRead = async () => ({ type: 'get', found: undefined });
    const none = ask(kvService(node), get);
    await settled();
    expect(kvV1.Response.encode(none.response!).finish()).toEqual(kvV1.Response.encode({ get: {} }).finish());
  });

  it.each([
    [{}, { prefix: bytes(''), after: undefined }],
    [
      { prefix: bytes('p'), after: bytes('pa'), limit: 3 },
      { prefix: bytes('p'), after: bytes('pa'), limit: 3 },
    ],
  ])('lists %o', async (list, query) => {
    const node = new FakeNode();
    const items = [{ key: bytes('pb'), value: bytes('v'), revision: 3 }];
    node.onRead = async () => ({ type: 'list', items, more: true });
    const call = ask(kvService(node), protoRequest({ list })({ timeoutMs: 1 }));
    await settled();
    const asked = node.reads[1]!.query;
    expect(asked).toEqual({ type: 'list', ...query });
    expect(call.response?.list).toMatchObject({ items, more: true });
  });

  it("returns the node's status synchronously", () => {
    const node = new FakeNode();
    const { response } = ask(kvService(node, { version: '1.2.3' }), protoRequest({ status: {} })({ timeoutMs: 1 }));
    const {
      groupId: _g,
      state: _s,
      healthy: _h,
      diskFull: _d,
      removed: _r,
      peers,
      ...currentStatus
    } = node.currentStatus;
    expect(response?.status).toMatchObject({
      ...currentStatus,
      peers: peers.map(({ id, matchIndex, nextIndex, state }) => ({ id, matchIndex, nextIndex, state })),
      version: '1.2.3',
    });
  });

  it("passes on the client's timeout or the default, capped at ten minutes", () => {
    const node = new FakeNode();
    const handler = kvService(node, { defaultTimeoutMs: 1234 });
    const timeouts = (request: Uint8Array): void => void ask(handler, request);
    timeouts(requestOf(encodeSet('k', 'v'), 250));
    timeouts(requestOf(encodeSet('k', 'v'), 0));
    timeouts(requestOf(encodeSet('k', 'v'), 0xffff_ffff));
    timeouts(get);
    timeouts(protoRequest({ list: {} })({ timeoutMs: 90 }));
    expect(node.proposed.map(({ options }) => options?.timeoutMs)).toEqual([250, 1234, 600_000]);
    expect(node.reads.map(({ options }) => options?.timeoutMs)).toEqual([700, 90]);
    const usual = new FakeNode();
    ask(kvService(usual), set);
    expect(usual.proposed[0]!.options?.timeoutMs).toBe(5000);
  });

  it.each(outcomes)("responds to a write with the node's error: %s", async (error, maybeDone) => {
    const node = new FakeNode();
    node.onPropose = async () => Promise.reject(error);
    const call = ask(kvService(node), set);
    await settled();
    expect(call.ends).toBe(1);
    expect(call.response?.error).toMatchObject({ code: error.code, message: error.message, maybeDone });
    if (error instanceof NotLeaderError) {
      expect(call.response?.error?.leaderId).toBe(error.leaderId ?? '');
      expect(call.response?.error?.leaderAddress).toBe(error.leaderAddress ?? '');
    }
  });

  it.each(outcomes)("responds to a read with the node's error: %s", async (error) => {
    const node = new FakeNode();
    node.onRead = async () => Promise.reject(error);
    const call = ask(kvService(node), get);
    await settled();
    expect(call.ends).toBe(1);
    expect(call.response?.error).toMatchObject({ code: error.code, message: error.message });
  });

  it('logs an internal error in a proposal and reports an unknown outcome', async () => {
    const node = new FakeNode();
    const logged: LogLevel[] = [];
    node.onPropose = async () => Promise.reject(new TypeError('a bug'));
    const call = ask(kvService(node, { logger: (level) => logged.push(level) }), set);
    await settled();
    expect(call.response?.error).toMatchObject({ code: 'RAFT_UNKNOWN_OUTCOME', maybeDone: true });
    expect(logged).toEqual(['error']);
  });

  it.each<[string, (node: FakeNode) => void, Uint8Array]>([
    ['that rejects a read', (node) => (node.onRead = async () => Promise.reject(new TypeError('oops'))), get],
    [
      'thrown by a read',
      (node) => {
        node.onRead = () => {
          throw new TypeError('oops');
        };
      },
      get,
    ],
    ['in a query result', (node) => (node.onRead = async () => ({ type: 'list' }) as unknown as KvAnswer), get],
    ['in a command result', (node) => (node.onPropose = async () => ({ type: 'set', revision: -1 })), set],
  ])('completes the call once and logs an internal error %s', async (_, bug, request) => {
    const node = new FakeNode();
    const logged: LogLevel[] = [];
    bug(node);
    const call = ask(kvService(node, { logger: (level) => logged.push(level) }), request);
    await settled();
    expect(call.ends).toBe(1);
    expect(call.response?.error?.code ?? call.failure).toMatch(/RAFT_UNKNOWN_OUTCOME|see the server log/);
    expect(logged).toEqual(['error']);
  });

  it('returns an error for a command that a replica found malformed', async () => {
    const node = new FakeNode();
    node.onPropose = async () => ({ type: 'malformed' });
    const call = ask(kvService(node), set);
    await settled();
    expect(call.response?.error).toMatchObject({ code: 'RAFT_INVALID_ARGUMENT', maybeDone: false });
  });

  it('redirects to the leader on a follower, unless forwarding is requested', async () => {
    const node = new FakeNode();
    node.currentStatus = { ...node.currentStatus, role: 'follower', leaderId: '2' };
    node.onRead = async () => ({ type: 'changes', changes: [], next: 1, more: false });
    const handler = kvService(node);
    const requests = [
      { set: { key: bytes('k') } },
      { openSession: {} },
      { keepSession: { id: 5 } },
      { closeSession: { id: 5 } },
    ];
    for (const request of requests) {
      const call = ask(handler, protoRequest(request)({ timeoutMs: 1 }));
      expect(call.response?.error).toMatchObject({
        code: 'RAFT_NOT_LEADER',
        leaderId: '2',
        leaderAddress: 'localhost:2',
      });
      ask(handler, protoRequest(request)({ timeoutMs: 1, forward: true }));
    }
    // Nothing is forwarded until the leader is known to be alive.
    expect(node.proposed.length).toBe(0);
    await settled();
    expect(node.proposed.length).toBe(1);
    expect(node.asked.map(([name]) => name)).toEqual(['registerSession', 'keepSession', 'closeSession']);
    const codeOf = async (request: kvV1.Request.$Properties, forward: boolean): Promise<unknown> => {
      const call = ask(handler, protoRequest(request)({ timeoutMs: 1, forward }));
      await settled();
      return call.response?.error?.code;
    };
    for (const request of [{ members: {} }, { changeMembers: {} }, { transferLeadership: {} }]) {
      expect(await codeOf(request, false)).toBe('RAFT_NOT_LEADER');
      // Without a connector, the follower's own node has to reach the leader.
      expect(await codeOf(request, true)).toBeUndefined();
    }
    expect(node.asked.slice(3).map(([name]) => name)).toEqual(['changeMembership', 'transferLeadership']);
    expect(await codeOf({ previewMembers: {} }, true)).toBe('RAFT_NOT_LEADER');

    node.emit('role', { role: 'leader', term: 4, leaderId: '1', reason: 'elected' });
    ask(handler, set);
    expect(node.proposed.length).toBe(2);
  });

  it('relays requests that bypass the log to the leader, waiting for one if needed', async () => {
    const node = new FakeNode();
    node.currentStatus = { ...node.currentStatus, role: 'follower', leaderId: undefined };
    const asked: string[] = [];
    let delivered: 'no' | 'maybe' = 'no';
    let closed = 0;
    const request = async (payload: Uint8Array): Promise<Uint8Array> => {
      asked.push(parseRequest(payload).type);
      if (asked.length === 1) return encodeError(new NotLeaderError(undefined, undefined));
      if (asked.length > 2) throw new ChannelError('RAFT_CHANNEL_LOST', 'lost', delivered);
      return encodeBody({ transferLeadership: {} });
    };
    const connector: Connector = {
      connect: (address) => {
        expect(address).toBe('localhost:2');
        return { request, closed: false, close: () => void closed++ };
      },
    };
    const handler = kvService(node, { connector });
    const transfer = (timeoutMs: number): Asked =>
      ask(handler, protoRequest({ transferLeadership: { target: '3' } })({ timeoutMs, forward: true }));
    const first = transfer(5000);
    node.currentStatus = { ...node.currentStatus, leaderId: '2' };
    await vi.waitFor(() => expect(first.response?.transferLeadership).toBeTruthy());
    expect(asked).toEqual(['transferLeadership', 'transferLeadership']);

    const undone = transfer(20);
    await vi.waitFor(() => expect(undone.response?.error?.code).toBe('RAFT_CHANNEL_LOST'));
    delivered = 'maybe';
    const uncertain = transfer(5000);
    await vi.waitFor(() => expect(uncertain.response?.error).toMatchObject({ maybeDone: true }));
    expect(closed).toBe(4);
  });

  it('rejects reads while there is no known leader, unless forwarding is requested', async () => {
    const node = new FakeNode();
    node.currentStatus = { ...node.currentStatus, role: 'follower', leaderId: undefined };
    const handler = kvService(node);
    const read = { get: { key: bytes('k') } };
    const codes = [read, { list: {} }].map(
      (request) => ask(handler, protoRequest(request)({ timeoutMs: 1 })).response?.error?.code,
    );
    expect([codes, node.reads.length]).toEqual([['RAFT_NOT_LEADER', 'RAFT_NOT_LEADER'], 0]);
    ask(handler, protoRequest(read)({ timeoutMs: 1, forward: true }));
    ask(handler, protoRequest({ get: { key: bytes('k'), level: { local: true } } })({ timeoutMs: 1 }));
    node.emit('role', { role: 'follower', term: 4, leaderId: '2', reason: 'elected' });
    ask(handler, protoRequest(read)({ timeoutMs: 1 }));
    expect(node.reads.length).toBe(3);
  });

  it('serves only local reads on a removed node until it is added again', async () => {
    const node = new FakeNode();
    node.currentStatus = { ...node.currentStatus, role: 'follower' };
    node.onRead = async () => ({ type: 'get', found: undefined });
    const handler = kvService(node);
    const read = async (level?: kvV1.ReadLevel.$Properties): Promise<string | undefined> => {
      const call = ask(handler, protoRequest({ get: { key: bytes('k'), level: level ?? null } })({ timeoutMs: 1 }));
      await settled();
      return call.response?.error?.code ?? undefined;
    };
    expect(await read()).toBeUndefined();
    node.currentStatus = { ...node.currentStatus, removed: true };
    node.emit('removed', { index: 9 });
    expect([await read(), await read({ atLeast: 1 }), await read({ local: true })]).toEqual([
      'RAFT_NOT_LEADER',
      'RAFT_NOT_LEADER',
      undefined,
    ]);
    node.currentStatus = { ...node.currentStatus, removed: false };
    node.emit('membership', node.currentStatus.membership);
    expect(await read()).toBeUndefined();
  });

  it('handles session, membership, leadership and snapshot requests', async () => {
    const node = new FakeNode();
    const { membership } = node.currentStatus;
    node.onOther = async (name) =>
      ({ registerSession: 77, changeMembership: membership, snapshot: { index: 8, term: 3 } })[name];
    node.onRead = async () => ({ type: 'changes', changes: [], next: 1, more: false });
    const handler = kvService(node);
    const answer = async (request: kvV1.Request.$Properties): Promise<unknown> => {
      const call = ask(handler, protoRequest(request)({ timeoutMs: 9 }));
      await settled();
      return decodeResponse(kvV1.Response.encode(call.response!).finish());
    };
    expect(await answer({ openSession: {} })).toEqual({ type: 'openSession', id: 77 });
    expect(await answer({ keepSession: { id: 77 } })).toEqual({ type: 'keepSession' });
    expect(await answer({ closeSession: { id: 77 } })).toEqual({ type: 'closeSession' });
    expect(await answer({ members: {} })).toEqual({ type: 'members', membership });
    const change = { add: ['2'], addresses: { 2: 'h:2' } };
    const asked = { change, expectedIndex: 0, failIfBehind: true };
    expect(await answer({ changeMembers: asked })).toEqual({ type: 'changeMembers', membership });
    expect(await answer({ previewMembers: { change } })).toMatchObject({
      type: 'previewMembers',
      preview: { joint: true, behind: [{ id: '2', lag: 7 }, { id: '3' }] },
    });
    expect(await answer({ transferLeadership: { target: '2' } })).toEqual({ type: 'transferLeadership' });
    expect(await answer({ snapshot: {} })).toEqual({ type: 'snapshot', index: 8, term: 3 });
    const complete = { ...change, remove: [], learners: [] };
    expect(node.asked).toMatchObject([
      ['registerSession', { timeoutMs: 9 }],
      ['keepSession', 77, {}],
      ['closeSession', 77, {}],
      ['changeMembership', complete, { expected: 0, failIfBehind: true }],
      ['previewMembership', complete, { expected: undefined }],
      ['transferLeadership', '2', {}],
      ['snapshot', {}],
    ]);
  });

  it("changes the node's settings if the node supports it", async () => {
    const settings = { heartbeatIntervalMs: 12.5, maxPending: 3, electionTimeoutMs: { min: 50, max: 70 } };
    const asked: unknown[] = [];
    const configure = (changes: unknown): typeof settings => (asked.push(changes), settings);
    const node = Object.assign(new FakeNode(), { configure }) as unknown as KvNode;
    const answer = async (one: KvNode): Promise<unknown> => {
      const changes = { maxPending: 3, retainedEntries: 0, electionTimeoutMs: { min: 50, max: 70 } };
      const call = ask(kvService(one), protoRequest({ configure: { changes } })({ timeoutMs: 9 }));
      await settled();
      return decodeResponse(kvV1.Response.encode(call.response!).finish());
    };
    expect(await answer(node)).toEqual({ type: 'configure', settings });
    expect(asked).toEqual([{ maxPending: 3, retainedEntries: 0, electionTimeoutMs: { min: 50, max: 70 } }]);
    expect(await answer(new FakeNode())).toMatchObject({ type: 'error', error: { code: 'RAFT_INVALID_ARGUMENT' } });
  });

  it('serves lease reads only if they are enabled', async () => {
    for (const [leaseReads, level] of [
      [true, 'lease'],
      [false, 'linearizable'],
    ] as const) {
      const node = new FakeNode();
      ask(
        kvService(node, { leaseReads }),
        protoRequest({ get: { key: bytes('k'), level: { lease: true } } })({ timeoutMs: 1 }),
      );
      expect(node.reads[0]!.options).toMatchObject({ level });
    }
  });

  it('starts at most 1024 requests per event-loop iteration and queues the rest in order', async () => {
    const node = new FakeNode();
    const handler = kvService(node);
    for (let n = 0; n < 3000; n++) ask(handler, requestOf(encodeSet(`${n}`, 'v')));
    const turns: number[] = [];
    for (let turn = 0; turn < 4; turn++) {
      turns.push(node.proposed.length);
      if (turn === 1) ask(handler, requestOf(encodeSet('3000', 'v')));
      await settled();
    }
    expect(turns).toEqual([1024, 2048, 3001, 3001]);
    const keys = node.proposed.map(({ command }) => {
      const { keyStart, keyEnd } = parseCommand(command);
      return Number(Buffer.from(command).toString('latin1', keyStart, keyEnd));
    });
    expect(keys).toEqual(Array.from({ length: 3001 }, (_, n) => n));
  });

  it('drops a request that expired in the queue, and tells the node how long the others waited', async () => {
    const node = new FakeNode();
    const handler = kvService(node);
    const start = Math.ceil(performance.now());
    followFakeTimers();
    const clock = vi.spyOn(performance, 'now').mockReturnValue(start);
    try {
      for (let n = 0; n < 1024; n++) ask(handler, set);
      const [expired, late] = [600, 601].map((timeoutMs) => ask(handler, requestOf(encodeSet('k', 'v'), timeoutMs)));
      clock.mockReturnValue(start + 600);
      await settled();
      expect(expired?.response?.error).toMatchObject({ code: 'RAFT_OVERLOADED' });
      expect(late?.response?.error).toBeFalsy();
      expect(node.proposed.length).toBe(1025);
      expect(node.proposed[0]!.options).toMatchObject({ waitedMs: 0 });
      expect(node.proposed[1024]!.options).toMatchObject({ timeoutMs: 601, waitedMs: 600 });
    } finally {
      clock.mockRestore();
    }
  });

  it.each([
    ['requests', set, 16_384],
    ['bytes', requestOf(encodeSet('k', new Uint8Array(512 * 1024))), 128],
  ])('rejects requests on arrival while the queue is at its limit of %s', async (_, request, capacity) => {
    const node = new FakeNode();
    const handler = kvService(node);
    followFakeTimers();
    const clock = vi.spyOn(performance, 'now').mockReturnValue(Math.ceil(performance.now()));
    const rejected = (payload: Uint8Array, count: number): number =>
      Array.from({ length: count }, () => ask(handler, payload)).filter(
        ({ response }) => response?.error?.code === 'RAFT_OVERLOADED',
      ).length;
    try {
      expect([rejected(set, 1024), rejected(request, capacity), rejected(set, 10)]).toEqual([0, 0, 10]);
      await settled();
      // A short iteration leaves more time for the rejections that may follow.
      expect(node.proposed.length).toBe(1024 + Math.min(capacity, 256));
      for (let turn = 0; turn < 17; turn++) await settled();
      expect(node.proposed.length).toBe(1024 + capacity);
      expect(rejected(set, 2000)).toBe(0);
    } finally {
      clock.mockRestore();
    }
  });

  it('builds only a few list pages per event-loop iteration', async () => {
    const node = new FakeNode();
    const made: number[] = [];
    let turn = 0;
    let timer = setImmediate(function next() {
      turn++;
      timer = setImmediate(next);
    });
    node.onRead = async () => {
      if (node.reads.at(-1)!.query.type !== 'list') return { type: 'changes', changes: [], next: 1, more: false };
      made[turn] = (made[turn] ?? 0) + 1;
      return { type: 'list', items: [], more: false };
    };
    const handler = kvService(node);
    const calls = Array.from({ length: 50 }, () => ask(handler, protoRequest({ list: {} })({ timeoutMs: 1 })));
    await vi.waitFor(() => expect(calls.every(({ ends }) => ends === 1)).toBe(true));
    clearImmediate(timer);
    expect(Math.max(...made.filter(Boolean))).toBeLessThanOrEqual(8);
  });

  it('drops the read of a disconnected client', async () => {
    const node = new FakeNode();
    node.onRead = async () => ({ type: 'get', found: undefined });
    const call = ask(kvService(node), get);
    expect(call.oncancel).toBeTypeOf('function');
    call.oncancel!();
    await settled();
    expect(call.ends).toBe(0);
  });

  it('reads a large value only when it can be sent, without an extra copy', async () => {
    const [node, machine] = [new FakeNode(), new KvStateMachine()];
    const value = Buffer.from(Array.from({ length: 20_000 }, (_, at) => at % 256));
    machine.apply([{ index: 300, term: 1, command: encodeSet('key', value) }]);
    const answers: KvAnswer[] = [];
    node.onRead = async () => {
      if (answers.length === 3) machine.apply([{ index: 301, term: 1, command: encodeDelete('key') }]);
      answers.push(machine.query(node.reads.at(-1)!.query));
      return answers.at(-1)!;
    };
    const found = ask(kvService(node), get);
    await vi.waitFor(() => expect(found.ends).toBe(1));
    expect(found.response!.get).toMatchObject({ found: true, revision: 300 });
    expect(value.equals(found.response!.get!.value!)).toBe(true);
    expect(answers).toMatchObject([{ found: undefined }, { found: undefined }]);
    const deleted = ask(kvService(node), get);
    await vi.waitFor(() => expect(deleted.ends).toBe(1));
    expect(deleted.response!.get!.found).toBe(false);
  });

  it.each([1, 300, 2 ** 40])('encodes a stored value directly into a response at revision %i', (revision) => {
    const value = Buffer.from(Array.from({ length: 20_000 }, (_, at) => at % 251));
    const { get: found } = kvV1.Response.decode(encodedValueBody(value, { revision }).encoded!);
    expect([found!.found, value.equals(found!.value!), found!.revision]).toEqual([true, true, revision]);
  });

  it('reuses the encoding of a large value until the value or its revision changes', async () => {
    const [node, machine] = [new FakeNode(), new KvStateMachine()];
    node.onRead = async () => machine.query(node.reads.at(-1)!.query);
    const handler = kvService(node);
    const write = (index: number, fill: string) =>
      machine.apply([{ index, term: 1, command: encodeSet('key', Buffer.alloc(20_000, fill)) }]);
    const connected = { whenRoom: (_: number, ready: () => void) => ready() };
    const read = (call: object = connected) =>
      new Promise<Uint8Array>(
        (respond, fail) => void handler({ payload: get, oncancel: undefined, respond, fail, ...call }),
      );
    write(1, 'a');
    const first = await read();
    expect(await read()).toBe(first);
    (await read({})).fill(0);
    const found = async () => {
      const { value, revision } = kvV1.Response.decode(await read()).get!;
      return [revision, [...new Set(value)], value!.length];
    };
    expect(await found()).toEqual([1, [0x61], 20_000]);
    write(2, 'a');
    expect(await found()).toEqual([2, [0x61], 20_000]);
    write(3, 'b');
    expect(await found()).toEqual([3, [0x62], 20_000]);

    // A transaction gives different values the same revision.
    const keys = ['x', 'y'].map((name) => Buffer.from(name));
    const success = keys.map((key) => ({ set: { key, value: Buffer.alloc(20_000, key) } }));
    machine.upgraded(1);
    machine.apply([{ index: 4, term: 1, command: kvV1.Command.encode({ transaction: { success } }).finish() }]);
    for (const key of keys) {
      const response = await read({ ...connected, payload: protoRequest({ get: { key } })({ timeoutMs: 1000 }) });
      expect(kvV1.Response.decode(response).get!.value![0]).toBe(key[0]);
    }
  });

  it('drops a large queued response if its client disconnects', async () => {
    const node = new FakeNode();
    const item = { key: bytes('k'), value: new Uint8Array(2 * 1024 * 1024), revision: 1 };
    node.onRead = async () =>
      node.reads.at(-1)!.query.type === 'list'
        ? { type: 'list', items: [item], more: false }
        : { type: 'changes', changes: [], next: 1, more: false };
    const handler = kvService(node);
    const list = protoRequest({ list: {} })({ timeoutMs: 1000 });
    const [first, second] = [ask(handler, list), ask(handler, list)];
    // Wait until the microtasks have run, but not for the next event-loop iteration.
    await new Promise<void>((resolve) => process.nextTick(resolve));
    second.oncancel!();
    await settled();
    expect([first.ends, second.ends]).toEqual([1, 0]);
  });

  it('continues the proposal of a disconnected client', async () => {
    const node = new FakeNode();
    node.onPropose = async () => ({ type: 'set', revision: 1 });
    const call = ask(kvService(node), set);
    call.oncancel?.();
    await settled();
    expect(node.proposed[0]!.options?.signal).toBeUndefined();
  });

  it.each([
    ['no content', ''],
    ['only a timeout', '0801'],
    ['an unknown operation', '9a060161'],
    ['a truncated body', '1a050a01'],
    ['an overlong length', '1affffffffffffffffffff01'],
  ])('rejects a request with %s', (_, request) => {
    const node = new FakeNode();
    const call = ask(kvService(node), Buffer.from(request, 'hex'));
    expect(call.failure).toMatch(/truncated|malformed|exceeds/);
    expect([call.ends, node.proposed.length, node.reads.length]).toEqual([1, 0, 0]);
  });

  it('responds to arbitrary bytes and proposes only valid commands', async () => {
    const valid = fc.constantFrom(set, get, requestOf(encodeCompareAndSet('k', { absent: true }, 'v'), 99));
    const garbled = fc.tuple(valid, fc.nat(), fc.nat(255)).map(([request, at, byte]) => {
      const out = Buffer.from(request);
      out[at % out.length] = byte;
      return out;
    });
    const property = fc.property(fc.oneof(garbled, fc.uint8Array({ maxLength: 30 })), async (request) => {
      const node = new FakeNode();
      node.onPropose = async () => ({ type: 'set', revision: 1 });
      node.onRead = async () => ({ type: 'get', found: undefined });
      node.onOther = async () => 1;
      const call = ask(kvService(node), request);
      await settled();
      expect(call.ends).toBe(1);
      for (const { command } of node.proposed) expect(() => parseCommand(command)).not.toThrow();
    });
    await fc.assert(property, { numRuns: 250 });
  });
});
