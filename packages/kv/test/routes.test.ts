import { kvV1 } from '@raft/proto';
import { describe, expect, it } from 'vitest';
import { serializedRequest } from '../../service/src/wire/request.js';
import { encodeSet, KvMemory, KvStateMachine, kvService, kvUnaryService, LeaseNotFoundError } from '../src/index.js';
import { BodyTag } from '../src/wire/command.js';
import { ask, FakeNode, requestOf, settled } from './support/node.js';

type Request = kvV1.Request.$Properties;

const key = Buffer.from('k');
const empty = Buffer.alloc(0);
const long = Buffer.alloc(9);
const limits = { maxKeyBytes: 8, maxValueBytes: 8 };
const encode = (request: Request): Uint8Array => kvV1.Request.encode(request).finish();
const times = <T>(length: number, item: T): T[] => Array.from({ length }, () => item);
const running = (operation: kvV1.Operation.$Properties): Request => ({ transaction: { success: [operation] } });
const comparing = (comparison: kvV1.Comparison.$Properties): Request => ({ transaction: { compare: [comparison] } });

describe('validation before the log', () => {
  it.each<[string, Request]>([
    ['too many comparisons', { transaction: { compare: times(129, { key, absent: true }) } }],
    ['too many success operations', { transaction: { success: times(129, { get: key }) } }],
    ['too many failure operations', { transaction: { failure: times(129, { get: key }) } }],
    ['no condition', comparing({ key })],
    ['the key is empty', comparing({ absent: false })],
    ['invalid lock name of 0 bytes', comparing({ token: 1 })],
    ['the value is too large', comparing({ key, value: long })],
    ['no type', running({})],
    ['the key is empty', running({ set: { value: key } })],
    ['the key is too large', running({ get: long })],
    ['the key is too large', running({ increment: { key: long } })],
    ['the key is too large', { transaction: { failure: [{ delete: long }] } }],
    ['the value is too large', running({ set: { key, value: long } })],
    ['empty prefix', running({ deletePrefix: empty })],
    ['both a TTL and a lease', running({ set: { key, ttlMs: 1, lease: 1 } })],
    ['invalid increment 0.5', running({ increment: { key, by: 0.5 } })],
    ['invalid increment NaN', running({ increment: { key, by: Number.NaN } })],
    ['invalid TTL 0', { grantLease: {} }],
    ['invalid lock name of 9 bytes', { grantLease: { ttlMs: 1, lock: long } }],
    ['if_free requires', { grantLease: { ttlMs: 1, ifFree: true } }],
    ['no lease to renew', { renewLeases: {} }],
    ['too many leases', { renewLeases: { ids: times(1001, 1) } }],
    ['too many keys', { getMany: { keys: times(129, key) } }],
    ['the key is empty', { getMany: { keys: [key, empty] } }],
  ])('rejects a request with the error "%s"', (message, request) => {
    const node = new FakeNode();
    const { response } = ask(kvService(node, limits), encode(request));
    expect(response?.error).toMatchObject({ code: 'RAFT_INVALID_ARGUMENT', message: expect.stringContaining(message) });
    expect([node.proposed, node.reads]).toEqual([[], []]);
  });

  it('accepts requests at the limits', () => {
    const node = new FakeNode();
    const operations = times(128, { set: { key, value: long.subarray(1) } });
    const compare = times(128, { key, absent: false });
    const commands = [
      { transaction: { compare, success: operations, failure: operations } },
      { transaction: { compare: [{ key, revision: 0 }], success: [{ increment: { key } }] } },
      { renewLeases: { ids: times(1000, Number.MAX_SAFE_INTEGER) } },
      { grantLease: { ttlMs: 2 ** 40, lock: key, ifFree: true } },
    ];
    for (const command of commands) ask(kvService(node, limits), encode(command));
    expect(node.proposed.map(({ command }) => kvV1.Command.decode(command))).toMatchObject(commands);
  });

  it('rejects a lease id above 2^53 - 1, which no replica could decode', () => {
    const node = new FakeNode();
    const id = [...times(8, 0xff), 0x7f];
    for (const body of [
      [0x0a, id.length, ...id],
      [0x08, ...id],
    ]) {
      const { failure } = ask(kvService(node), serializedRequest(BodyTag.renewLeases, Uint8Array.from(body), 1000));
      expect(failure).toContain('malformed');
    }
    expect(node.proposed).toEqual([]);
  });

  const expire = kvV1.Command.encode({ expire: { leases: [{ id: 1, renewedIndex: 1 }] } }).finish();
  const tick = kvV1.Command.encode({ tick: { elapsedMs: 1e9 } }).finish();
  const revoke = { revokeLease: { id: 7 } };

  it("keeps the leader's own commands and additional bodies out of the log", () => {
    const node = new FakeNode();
    const service = kvService(node);
    for (const extra of [expire, tick]) expect(ask(service, requestOf(extra)).failure).toContain('unknown request');
    ask(service, Buffer.concat([encodeSet('k', 'v'), encode(revoke), expire, tick]));
    ask(service, Buffer.concat([encode(revoke), tick, encodeSet('k', 'v'), expire]));
    const body = Buffer.concat([kvV1.RevokeLeaseRequest.encode(revoke.revokeLease).finish(), expire, tick]);
    void kvUnaryService(node).methods['RevokeLease']!(body);
    const expected = [encode(revoke), encodeSet('k', 'v'), encode(revoke)];
    expect(node.proposed.map(({ command }) => [...command])).toEqual(expected.map((bytes) => [...bytes]));
  });
});

it.each([
  { percent: 80, accepted: ['data', 'accumulating', 'coordination'] },
  { percent: 86, accepted: ['accumulating', 'coordination'] },
  { percent: 93, accepted: ['coordination'] },
  { percent: 98, accepted: [] },
])('accepts $accepted at $percent percent of the memory limit', ({ percent, accepted }) => {
  const memory = new KvMemory({ limitBytes: 1e9, heapBytes: () => percent * 1e7 });
  const existing = { key: Buffer.from('existing'), value: Buffer.alloc(100) };
  new KvStateMachine({ memory }).apply([{ index: 2, term: 1, command: encode({ set: existing }) }]);
  const records = ['__cron/a', '__cron:a', '__once/a'].map((name) => ({ set: { key: Buffer.from(name) } }));
  const requests: Record<string, Request[]> = {
    data: [
      { set: { ...existing, value: Buffer.alloc(165) } },
      { transaction: { success: [{ set: existing }, { set: { key } }] } },
      running({ set: { key, ttlMs: 1000 } }),
      running({ set: { key, lease: 1 } }),
      { transaction: { success: [...records, { increment: { key, by: 1 } }] } },
      { transaction: { success: records, failure: [{ set: { key } }] } },
    ],
    accumulating: [
      { set: { ...existing, value: Buffer.alloc(164) } },
      { compareAndSet: { ...existing, expectedRevision: 2 } },
      { setTtl: { key: existing.key, ttlMs: 1000 } },
      running({ set: { ...existing, ttlMs: 1000 } }),
      running({ increment: { key: existing.key, by: 1 } }),
      { grantLease: { ttlMs: 1000 } },
      { grantLease: { ttlMs: 1000, lock: Buffer.from('__once/a') } },
    ],
    coordination: [
      { grantLease: { ttlMs: 1000, lock: key } },
      { grantPermit: { ttlMs: 1000, lock: key, permits: 2 } },
      { transaction: { success: records, failure: [{ get: key }] } },
    ],
  };
  for (const [kind, all] of Object.entries(requests)) {
    const codes = all.map((one) => ask(kvService(new FakeNode(), { memory }), encode(one)).response?.error?.code);
    const isAccepted = accepted.includes(kind);
    expect({ kind, codes }).toEqual({ kind, codes: times(all.length, isAccepted ? undefined : 'RAFT_MEMORY_FULL') });
  }
});

it('accepts only the commands that add nothing when memory is full', () => {
  const memory = new KvMemory({ limitBytes: 1_000_000, heapBytes: () => 980_000 });
  const code = (request: Request): unknown =>
    ask(kvService(new FakeNode(), { memory }), encode(request)).response?.error?.code;
  const growing: Request[] = [
    running({ set: { key } }),
    running({ increment: { key, by: 1 } }),
    { transaction: { success: [{ delete: key }], failure: [{ set: { key } }] } },
    { grantLease: { ttlMs: 1000 } },
  ];
  const others: Request[] = [
    { transaction: { compare: [{ key, value: key }], success: [{ delete: key }, { deletePrefix: key }] } },
    running({ get: key }),
    { renewLeases: { ids: [1] } },
    { revokeLease: { id: 1 } },
  ];
  const codes = [growing.map(code), others.map(code)];
  memory.close();
  expect(codes).toEqual([times(4, 'RAFT_MEMORY_FULL'), times(4, undefined)]);
});

it('starts a bounded number of renewals ahead of a full queue, and exempts them from shedding', async () => {
  const node = new FakeNode();
  const service = kvService(node);
  const set = requestOf(encodeSet('k', 'v'), 60_000);
  while (ask(service, set).response === undefined);
  const before = node.proposed.length;
  const renewals = Array.from({ length: 257 }, () => ask(service, encode({ renewLeases: { ids: [1] } })));
  expect(renewals.map(({ response }) => response?.error?.code)).toEqual([...times(256, undefined), 'RAFT_OVERLOADED']);
  expect(node.proposed.slice(before - 1).map(({ options }) => options?.shed)).toEqual([
    undefined,
    ...times(256, false),
  ]);
  await settled();
  ask(service, encode({ renewLeases: { ids: [2] } }));
  expect(kvV1.Command.decode(node.proposed.at(-1)!.command).renewLeases?.ids).toEqual([2]);
});

describe('a unary method', () => {
  it('takes the session from the request, and responds with the bare result', async () => {
    const node = new FakeNode();
    node.onRead = async () => ({ type: 'lockDelay', delayMs: 0, markerTtlMs: 0 }) as never;
    node.onPropose = async () => ({ type: 'grantLease', id: 12, holdsLock: true });
    const session = { id: 4, sequence: 2 };
    const request = kvV1.GrantLeaseRequest.encode({ ttlMs: 500, session }).finish();
    const response = await kvUnaryService(node).methods['GrantLease']!(request);
    expect(kvV1.GrantLeaseResponse.decode(response)).toMatchObject({ id: 12, holdsLock: true });
    expect(node.proposed[0]!.options?.session).toMatchObject(session);
    expect(kvV1.Command.decode(node.proposed[0]!.command).grantLease).toMatchObject({ ttlMs: 500, session: null });
  });

  it('fails if the state machine rejects the command', async () => {
    const node = new FakeNode();
    node.onPropose = async () => ({ type: 'rejected', code: 'RAFT_LEASE_NOT_FOUND', message: 'lease 3 has ended' });
    const request = kvV1.TransactionRequest.encode({ success: [{ set: { key, lease: 3 } }] }).finish();
    const error = await kvUnaryService(node).methods['Transaction']!(request).catch((thrown: unknown) => thrown);
    expect(error).toBeInstanceOf(LeaseNotFoundError);
    expect(error).toMatchObject({ message: 'lease 3 has ended', maybeDone: false });
  });
});
