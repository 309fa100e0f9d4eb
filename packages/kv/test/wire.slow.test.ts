import {
  InvalidArgumentError,
  MembershipError,
  NodeStoppedError,
  NotLeaderError,
  OverloadedError,
  RaftError,
  type ReadLevel,
  SessionExpiredError,
  TransferError,
  UnknownOutcomeError,
} from '@raft/core';
import { DecodeError, kvV1 } from '@raft/proto';
import { type EncodeRequest, headerBytes, writeHeader, protoRequest, readLevelToProto } from '@raft/service/internal';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { statusToProto } from '../../service/src/wire/status.js';
import type { BodyTag } from '../src/wire/command.js';
import { HistoryGoneError, type KvStatus, LeaseNotFoundError } from '../src/index.js';
import { DeleteCommand, GetRequest, SetCommand } from '../src/client/key-request.js';
import { parseGet } from '../src/wire/request.js';
import {
  answerBody,
  changesBody,
  decodeResponse,
  encodeBody,
  encodeError,
  encodeResult,
} from '../src/wire/response.js';
import type { StoreAnswer, KvChange, StoreResult } from '../src/types.js';
import { hexified, hex } from './support/machine.js';
import { parseRequest } from './support/wire.js';

const someBytes = fc.uint8Array({ maxLength: 200 });
const index = fc.oneof(fc.nat(300), fc.maxSafeNat(), fc.constantFrom(0, 2 ** 32 - 1, 2 ** 32, 2 ** 53 - 1));
const timeoutMs = fc.oneof(fc.nat(300), fc.integer({ min: 1, max: 2 ** 31 - 1 }));
const runs = { numRuns: 150 };

describe('a request', () => {
  type Header = Parameters<EncodeRequest>[0];
  const someKey = fc.uint8Array({ minLength: 1, maxLength: 200 });
  const requestOf = (command: SetCommand | DeleteCommand) => (header: Header) => {
    const out = new Uint8Array(headerBytes(header) + command.length);
    writeHeader(out, header);
    command.write(out, headerBytes(header));
    return out;
  };
  const bodies: fc.Arbitrary<{ type: keyof typeof BodyTag; body: kvV1.Request.$Properties; encode: EncodeRequest }> =
    fc.oneof(
      fc.tuple(someKey, someBytes).map(([key, value]) => ({
        type: 'set' as const,
        body: { set: { key, value } },
        encode: requestOf(new SetCommand(key, value)),
      })),
      someKey.map((key) => ({
        type: 'delete' as const,
        body: { delete: { key } },
        encode: requestOf(new DeleteCommand(key)),
      })),
      someKey.map((key) => ({
        type: 'get' as const,
        body: { get: { key } },
        encode: (header: Header) => new GetRequest(key).encode(header),
      })),
      fc.record({ prefix: someBytes, after: someBytes, limit: fc.nat(1000) }).map((list) => ({
        type: 'list' as const,
        body: { list },
        encode: protoRequest({ list }),
      })),
      fc.record({ key: someBytes, value: someBytes, expectedRevision: index }).map((compareAndSet) => ({
        type: 'compareAndSet' as const,
        body: { compareAndSet },
        encode: protoRequest({ compareAndSet }),
      })),
    );

  it('is encoded so that the generated code decodes it', async () => {
    const property = fc.property(bodies, timeoutMs, ({ type, body, encode }, timeout) => {
      const { timeoutMs, ...rest } = kvV1.Request.decode(encode({ timeoutMs: timeout }));
      expect(timeoutMs).toBe(Math.max(1, timeout));
      const expected = new kvV1.Request(body);
      expect(hex(kvV1.Request.encode({ [type]: rest[type] }).finish())).toBe(
        hex(kvV1.Request.encode(expected).finish()),
      );
    });
    await fc.assert(property, runs);
  });

  it('contains its session and whether it may be forwarded, in both encodings', async () => {
    const position = fc.record({ id: index, sequence: index, firstUnacknowledged: index });
    const property = fc.property(bodies, position, fc.boolean(), ({ type, encode }, given, forward) => {
      const session = { ...given, id: given.id + 1, sequence: given.sequence + 1 };
      if (!Number.isSafeInteger(session.id) || !Number.isSafeInteger(session.sequence)) return;
      const bytes = encode({ timeoutMs: 300, session, forward });
      expect(kvV1.Request.decode(bytes)).toMatchObject({ timeoutMs: 300, session, forward });
      const { firstUnacknowledged, ...rest } = session;
      const expected = firstUnacknowledged === 0 ? rest : session;
      expect(parseRequest(bytes)).toMatchObject({ type, timeoutMs: 300, session: expected, forward });
      expect(parseRequest(encode({ timeoutMs: 300 }))).toMatchObject({ session: undefined, forward: false });
    });
    await fc.assert(property, runs);
  });

  it('with an invalid session is rejected', () => {
    const request = (session: object): Uint8Array => kvV1.Request.encode({ set: {}, session }).finish();
    for (const session of [{ id: 3 }, { sequence: 1 }, {}]) {
      expect(() => parseRequest(request(session))).toThrow(DecodeError);
    }
  });

  it.each<ReadLevel>([
    'linearizable',
    'lease',
    'local',
    { atLeast: 0 },
    { atLeast: 2 ** 40 },
    { boundedStalenessMs: 1 },
  ])('contains the read level %o', (level) => {
    const bytes = kvV1.GetRequest.encode({ key: Buffer.from('k'), level: readLevelToProto(level) ?? null }).finish();
    expect(hexified(parseGet(bytes))).toEqual(hexified({ key: Buffer.from('k'), level }));
  });

  it.each([{ atLeast: -1 }, { atLeast: 0.5 }, { boundedStalenessMs: 0 }, { boundedStalenessMs: Number.NaN }])(
    'rejects the read level %o',
    (level) => {
      expect(() => readLevelToProto(level)).toThrow(InvalidArgumentError);
    },
  );

  it('from the generated encoder is decoded in any field order', async () => {
    const property = fc.property(bodies, timeoutMs, fc.boolean(), ({ type, body }, timeout, deadlineLast) => {
      const parts = [kvV1.Request.encode({ timeoutMs: timeout }).finish(), kvV1.Request.encode(body).finish()];
      const bytes = Buffer.concat(deadlineLast ? parts.toReversed() : parts);
      const parsed = parseRequest(bytes);
      expect([parsed.type, parsed.timeoutMs]).toEqual([type, timeout]);
      // A command includes its tag, so it equals the whole encoded body part.
      if (type === 'get') expect(hex(parseGet(parsed.body).key)).toBe(hex(body.get!.key!));
      else if (type !== 'list') expect(hex(parsed.body)).toBe(hex(parts[1]!));
    });
    await fc.assert(property, runs);
  });

  it('clamps its timeout to the field range and never sends 0, which means the default', () => {
    const sent = (timeout: number): number =>
      kvV1.Request.decode(protoRequest({ status: {} })({ timeoutMs: timeout })).timeoutMs;
    expect([sent(0.001), sent(-5), sent(99.2), sent(1e12)]).toEqual([1, 1, 100, 0xffff_ffff]);
  });

  it('that is truncated or corrupt throws only DecodeError', async () => {
    const property = fc.property(bodies, fc.nat(), fc.nat(255), ({ encode }, at, byte) => {
      const bytes = Uint8Array.from(encode({ timeoutMs: 5 }));
      for (let end = 0; end < bytes.length; end += 1 + (bytes.length >> 4))
        decodes(() => parseRequest(bytes.subarray(0, end)));
      bytes[at % bytes.length] = byte;
      decodes(() => parseRequest(bytes));
    });
    await fc.assert(property, runs);
  });
});

const positive = index.filter((number) => number > 0);
const metadata = { value: someBytes, revision: index, createRevision: positive, version: positive, lease: positive };
const requiredKeys = ['value', 'revision', 'createRevision', 'version'] as const;
const value = fc.record(metadata, { requiredKeys: [...requiredKeys] });
const item = fc.record(
  { ...metadata, key: someBytes, ephemeral: fc.constant(true as const) },
  { requiredKeys: [...requiredKeys, 'key'] },
);
const maybeValue = fc.option(value, { nil: undefined });
const typed = <Type extends string>(type: Type): fc.Arbitrary<Type> => fc.constant(type);
const few = <T>(element: fc.Arbitrary<T>): fc.Arbitrary<T[]> => fc.array(element, { maxLength: 5 });
const operationResult = fc.oneof(
  fc.record({ type: typed('get'), found: maybeValue }),
  fc.record({ type: typed('set') }),
  fc.record({ type: typed('delete'), existed: fc.boolean() }),
  fc.record({ type: typed('deletePrefix'), deleted: index }),
  fc.record({ type: typed('increment'), value: fc.maxSafeInteger() }),
);
const lock = fc.option(fc.uint8Array({ minLength: 1 }), { nil: undefined });
const lease = fc.record({ id: index, ttlMs: index, keys: index, lock, holdsLock: fc.boolean() });
const results: fc.Arbitrary<Exclude<StoreResult, { type: 'malformed' | 'rejected' | 'done' }>> = fc.oneof(
  fc.record({ type: typed('transaction'), succeeded: fc.boolean(), revision: index, results: few(operationResult) }),
  fc.record({ type: typed('grantLease'), id: index, holdsLock: fc.boolean() }),
  fc.record({ type: typed('renewLeases'), missing: few(index) }),
  fc.record({ type: typed('revokeLease'), existed: fc.boolean(), revision: index }),
  index.map((revision) => ({ type: 'set' as const, revision })),
  fc.record({ type: fc.constant('delete' as const), existed: fc.boolean(), revision: index }),
  index.map((revision) => ({ type: 'compareAndSet' as const, swapped: true as const, revision })),
  fc
    .option(value, { nil: undefined })
    .map((current) => ({ type: 'compareAndSet' as const, swapped: false as const, current })),
);
const answers: fc.Arbitrary<StoreAnswer> = fc.oneof(
  fc.record({ type: typed('get'), found: maybeValue }),
  fc.record({ type: typed('list'), items: few(item), more: fc.boolean(), revision: index }),
  fc.record({ type: typed('getMany'), items: few(maybeValue), revision: index }),
  fc.record({ type: typed('listLeases'), leases: few(lease), more: fc.boolean() }),
);
const ids = fc.array(fc.string({ maxLength: 8 }), { maxLength: 4 });
const statuses: fc.Arbitrary<KvStatus> = fc.record({
  id: fc.string({ unit: 'grapheme', maxLength: 10 }),
  clusterId: fc.string({ maxLength: 10 }),
  storeId: fc.string({ maxLength: 10 }),
  role: fc.constantFrom('leader', 'follower', 'candidate', 'preCandidate', 'learner'),
  term: index,
  leaderId: fc.option(fc.string({ minLength: 1, maxLength: 8 }), { nil: undefined }),
  commitIndex: index,
  appliedIndex: index,
  firstIndex: index,
  lastIndex: index,
  snapshotIndex: index,
  membership: fc.record({
    index,
    voters: ids,
    learners: ids,
    outgoing: ids,
    addresses: fc.dictionary(fc.stringMatching(/^[a-z0-9]{1,8}$/), fc.string({ maxLength: 20 }), {
      noNullPrototype: true,
    }),
  }),
  peers: fc.array(
    fc.record({
      id: fc.string({ maxLength: 8 }),
      matchIndex: index,
      nextIndex: index,
      state: fc.constantFrom('probe', 'replicate', 'snapshot'),
    }),
    { maxLength: 4 },
  ),
  version: fc.string({ maxLength: 10 }),
  diskFull: fc.boolean(),
  healthy: fc.boolean(),
  writeMs: fc.double({ min: 0, max: 1e6, noNaN: true }),
  writeP99Ms: fc.double({ min: 0, max: 1e6, noNaN: true }),
  removed: fc.boolean(),
});

describe('a response', () => {
  it('with a result is decoded unchanged, also by the generated code', async () => {
    const property = fc.property(results, (result) => {
      const bytes = encodeResult(result);
      expect(hexified(decodeResponse(bytes))).toEqual(hexified(result));
      // Decoding and re-encoding with the generated code gives the same bytes.
      expect(hex(kvV1.Response.encode(kvV1.Response.decode(bytes)).finish())).toBe(hex(bytes));
      expect(Reflect.get(kvV1.Response.decode(bytes), result.type)).toBeTruthy();
    });
    await fc.assert(property, runs);
  });

  it('with any other content is decoded unchanged', async () => {
    const property = fc.property(answers, (answer) => {
      expect(hexified(decodeResponse(encodeBody(answerBody(answer))))).toEqual(hexified(answer));
    });
    await fc.assert(property, runs);
  });

  it('from a server without key metadata describes a key that was written once', () => {
    const bytes = kvV1.Response.encode({ get: { found: true, revision: 7 } }).finish();
    expect(decodeResponse(bytes)).toMatchObject({ found: { revision: 7, createRevision: 7, version: 1 } });
  });

  it('with changes is decoded unchanged', async () => {
    const revision = index;
    const change: fc.Arbitrary<KvChange> = fc.oneof(
      fc.record({ type: fc.constant('put' as const), key: someBytes, value: someBytes, revision }),
      fc.record({
        type: typed('put'),
        key: someBytes,
        value: someBytes,
        revision,
        ephemeral: fc.constant(true as const),
      }),
      fc.record({ type: fc.constant('delete' as const), key: someBytes, revision }),
    );
    const property = fc.property(fc.array(change, { maxLength: 5 }), index, (changes, next) => {
      expect(hexified(decodeResponse(encodeBody(changesBody({ changes, next }))))).toEqual(
        hexified({ type: 'watch', changes, next }),
      );
    });
    await fc.assert(property, runs);
  });

  it('with a status is decoded unchanged', async () => {
    const property = fc.property(statuses, (status) => {
      expect(hexified(decodeResponse(encodeBody({ status: statusToProto(status) })))).toEqual(
        hexified({ type: 'status', status }),
      );
    });
    await fc.assert(property, runs);
  });

  it.each([
    [new NotLeaderError('2', 'host:2'), false],
    [new NotLeaderError(undefined, undefined), false],
    [new OverloadedError('full'), false],
    [new InvalidArgumentError('the key is empty'), false],
    [new UnknownOutcomeError('deadline exceeded'), true],
    [new NodeStoppedError('stopped'), false],
    [new NodeStoppedError('stopped', { maybeDone: true }), true],
    [new OverloadedError("the leader's disk is full", 'RAFT_STORAGE_FULL'), false],
    [new RaftError('RAFT_STORAGE_IO', 'cannot write'), false],
    [new SessionExpiredError(77), false],
    [new TransferError('node 2 did not become leader'), false],
    [new MembershipError('RAFT_LEARNER_BEHIND', 'node 4 lacks 300 entries'), false],
    [new HistoryGoneError(8, 1000), false],
    [new LeaseNotFoundError('lease 7 has ended'), false],
  ])('with an error is decoded to its class: %s', (error, maybeDone) => {
    const response = decodeResponse(encodeError(error));
    expect(response).toEqual({ type: 'error', error, maybeDone });
    if (response.type !== 'error') throw new Error('no error');
    expect(response.error).toBeInstanceOf(error.constructor);
    // The error also survives being relayed by a second server.
    expect(decodeResponse(encodeError(response.error))).toEqual({ type: 'error', error, maybeDone });
  });

  it('with an empty error is still an error', () => {
    const response = decodeResponse(kvV1.Response.encode({ error: {} }).finish());
    expect(response).toMatchObject({ type: 'error', maybeDone: false, error: { code: 'RAFT_CHANNEL_REFUSED' } });
  });

  it('with unknown fields from a newer version is decoded', () => {
    const unknown = Buffer.from('7a0161', 'hex');
    const set = Buffer.concat([Buffer.from('1a05', 'hex'), Buffer.from('0807', 'hex'), unknown]);
    expect(decodeResponse(set)).toEqual({ type: 'set', revision: 7 });
    const get = Buffer.concat([kvV1.Response.encode({ get: {} }).finish(), unknown]);
    expect(decodeResponse(get)).toEqual({ type: 'get', found: undefined });
  });

  it('that is truncated or corrupt throws only DecodeError', async () => {
    const encoded = fc.oneof(
      results.map(encodeResult),
      answers.map((answer) => encodeBody(answerBody(answer))),
      statuses.map((status) => encodeBody({ status: statusToProto(status) })),
    );
    const property = fc.property(encoded, fc.nat(), fc.nat(255), (response, at, byte) => {
      const bytes = Uint8Array.from(response);
      for (let end = 0; end < bytes.length; end += 1 + (bytes.length >> 4))
        decodes(() => decodeResponse(bytes.subarray(0, end)));
      bytes[at % bytes.length] = byte;
      decodes(() => decodeResponse(bytes));
      expect(() => decodeResponse(new Uint8Array(0))).toThrow(DecodeError);
    });
    await fc.assert(property, runs);
  });
});

function decodes(decode: () => unknown): void {
  try {
    decode();
  } catch (error) {
    expect(error).toBeInstanceOf(DecodeError);
  }
}
