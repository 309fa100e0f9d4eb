import { crc32 } from 'node:zlib';
import { RaftError, StorageError, TransferError } from '@raft/core';
import type { Applied } from '@raft/core';
import { encodeCompareAndSet, encodeDelete, encodeSet, kvService, KvStateMachine } from '@raft/kv';
import type { KvNode, KvQuery } from '@raft/kv';
import { DecodeError, kvV1 } from '@raft/proto';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { readSnapshot } from '../../../packages/kv/src/state-machine/snapshot.js';
import { parseCommand } from '../../../packages/kv/src/wire/command.js';
import { parseRequest } from '../../../packages/kv/test/support/wire.js';
import { decodeResponse } from '../../../packages/kv/src/wire/response.js';
import { concatBytes } from '../bytes.js';
import type { Parser } from '../parser.js';
import { bytes, list, name, number, maybe } from './values.js';

const isDocumented = (error: unknown): boolean => error instanceof DecodeError;

interface Command {
  readonly type: string;
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly expected: { absent: true } | { value: Uint8Array } | { revision: number } | undefined;
}

const commands: Parser<Command> = {
  name: 'kv command',
  make(rng) {
    const type = rng.pick(['set', 'delete', 'compareAndSet']);
    const expected = rng.pick([{ absent: true } as const, { value: bytes(rng) }, { revision: number(rng) }]);
    return {
      type,
      key: keyOf(rng),
      value: type === 'delete' ? new Uint8Array(0) : bytes(rng),
      expected: type === 'compareAndSet' ? expected : undefined,
    };
  },
  write({ type, key, value, expected }) {
    if (expected !== undefined) return encodeCompareAndSet(key, expected, value);
    return type === 'set' ? encodeSet(key, value) : encodeDelete(key);
  },
  read(input) {
    const { type, keyStart, keyEnd, valueStart, valueEnd, expected } = parseCommand(input);
    return {
      type,
      key: input.slice(keyStart, keyEnd),
      value: input.slice(valueStart, valueEnd),
      expected:
        expected?.type === 'absent'
          ? { absent: true }
          : expected?.type === 'value'
            ? { value: input.slice(expected.start, expected.end) }
            : expected && { revision: expected.revision },
    };
  },
  isDocumented,
};

/** Sends each input to the key-value service, which must return a decodable response or reject it as malformed. */
const requests: Parser<Uint8Array> = {
  name: 'kv requests',
  make: (rng) => kvV1.Request.encode(request(rng)).finish(),
  write: (value) => value,
  async read(input) {
    const encodedResponse = await new Promise<Uint8Array>((resolve, reject) => {
      const call = {
        payload: input,
        oncancel: undefined as (() => void) | undefined,
        whenRoom: (_bytes: number, ready: () => void) => ready(),
        respond: resolve,
        fail: (message: string) =>
          reject(message.includes('internal server error') ? new TypeError(message) : new DecodeError(message)),
      };
      serve(call);
      // A long poll waits until it is canceled.
      if (['watch', 'waitForLock'].includes(typeOf(input) ?? ''))
        queueMicrotask(() => (call.oncancel?.(), resolve(cancelled)));
    });
    if (encodedResponse !== cancelled) decodeResponse(encodedResponse);
    return input;
  },
  isDocumented,
};

const responses: Parser<ReturnType<typeof decodeResponse>> = {
  name: 'kv responses',
  make: (rng) => readResponse(kvV1.Response.encode(response(rng)).finish()),
  write: (value) => written.get(value),
  read: readResponse,
  isDocumented,
};

interface MapSnapshot {
  readonly records: readonly (readonly [key: string, value: string, revision: number])[];
  readonly latest: number;
}

const snapshot: Parser<MapSnapshot> = {
  name: 'kv snapshot',
  make(rng) {
    const keys = new Set(list(rng, 5, () => Buffer.from(keyOf(rng)).toString('latin1')));
    const records = [...keys]
      .toSorted()
      .map((key) => [key, Buffer.from(bytes(rng)).toString('latin1'), number(rng)] as const);
    return { records, latest: number(rng) };
  },
  write({ records, latest }) {
    const body = records.flatMap(([key, value, revision]) => [
      ...[uint32(key.length), uint32(value.length), uint64(revision)],
      ...[Buffer.from(key, 'latin1'), Buffer.from(value, 'latin1')],
    ]);
    const blocks = [
      [Uint8Array.of(0), Buffer.from('raft.kv'), Uint8Array.of(2)],
      ...(body.length === 0 ? [] : [[Uint8Array.of(1), ...body]]),
      [Uint8Array.of(2), uint64(records.length), uint64(latest)],
    ].map(concatBytes);
    const whole = concatBytes(blocks.flatMap((block) => [uint32(block.length), uint32(0), block]));
    this.seal!(whole);
    return whole;
  },
  async read(input) {
    const records: [string, string, number][] = [];
    const latest = await readSnapshot(inHalves(input), (...record) => void records.push(record));
    return { records, latest };
  },
  isDocumented: (error) => error instanceof StorageError && error.code === 'RAFT_STORAGE_CORRUPT',
  seal(input) {
    const view = new DataView(input.buffer, input.byteOffset, input.length);
    let checksum = 0;
    for (let at = 0; at + 8 <= input.length;) {
      const end = at + 8 + view.getUint32(at, true);
      if (end > input.length) return;
      checksum = crc32(input.subarray(at + 8, end), crc32(input.subarray(at, at + 4), checksum));
      view.setUint32(at + 4, checksum, true);
      at = end;
    }
  },
  numbers: () => [0, 17, 26, 30],
};

export const kvParsers: readonly Parser[] = [commands, requests, responses, snapshot];

/** Remembers each response's original bytes, because the client has no response encoder. */
const written = new WeakMap<object, Uint8Array>();

function readResponse(input: Uint8Array): ReturnType<typeof decodeResponse> {
  const value = decodeResponse(input);
  written.set(value, input);
  return value;
}

const cancelled = new Uint8Array(0);
const serve = kvService(stubNode());

function typeOf(input: Uint8Array): string | undefined {
  try {
    return parseRequest(input).type;
  } catch {
    return undefined;
  }
}

/** A stub leader that applies commands immediately. */
function stubNode(): KvNode {
  const machine = new KvStateMachine({ maxHistoryBytes: 1000 });
  machine.upgraded(1);
  let index = 0;
  const status = {
    role: 'leader',
    leaderId: '1',
    removed: false,
    peers: [],
    membership: { index: 1, voters: ['1'], learners: [], outgoing: [], addresses: {} },
  };
  const refuse = async (): Promise<never> => {
    throw new TransferError('not supported by the stub');
  };
  const node = {
    propose: async (command: Uint8Array) =>
      machine.apply([{ index: ++index, term: 1, command } satisfies Applied<Uint8Array>])[0],
    read: async (query: KvQuery) => machine.query(query),
    status: () => status,
    on: () => () => {},
    snapshot: refuse,
    configure: () => {
      throw new RaftError('RAFT_INVALID_ARGUMENT', 'the stub has no settings');
    },
    registerSession: async () => 7,
    keepSession: refuse,
    closeSession: refuse,
    changeMembership: refuse,
    transferLeadership: refuse,
    previewMembership: () => {
      throw new TransferError('not supported by the stub');
    },
  };
  return node as unknown as KvNode;
}

function request(rng: Rng): kvV1.Request.$Properties {
  const key = keyOf(rng);
  const value = bytes(rng);
  const id = number(rng) + 1;
  const change = { add: [name(rng)], remove: [name(rng)], learners: [], addresses: { 4: 'host:7' } };
  const body = rng.pick<kvV1.Request.$Properties>([
    { get: { key, level: { atLeast: 3 } } },
    { set: { key, value } },
    { delete: { key } },
    { compareAndSet: { key, value, expectedRevision: id } },
    { list: { prefix: value, limit: rng.whole(0, 9) } },
    { getMany: { keys: [key, key] } },
    { transaction: { compare: [{ key, version: id }], success: [{ set: { key, value, lease: id } }, { get: key }] } },
    { transaction: { success: [{ increment: { key, by: 1 } }], failure: [{ deletePrefix: key }] } },
    { grantLease: { ttlMs: id, lock: key } },
    { renewLeases: { ids: [id, 3] } },
    { revokeLease: { id } },
    { listLeases: { after: id } },
    { waitForLock: { lease: id } },
    { status: {} },
    { watch: { prefix: value } },
    { openSession: {} },
    { keepSession: { id } },
    { members: {} },
    { previewMembers: { change } },
    { changeMembers: { change, expectedIndex: id } },
    { transferLeadership: { target: name(rng) } },
    { snapshot: {} },
    { configure: { changes: { heartbeatIntervalMs: 7, electionTimeoutMs: { min: 1, max: 2 } } } },
  ]);
  return { timeoutMs: rng.whole(0, 10_000), ...body, session: maybe(rng, () => ({ id, sequence: 1 })) ?? null };
}

function response(rng: Rng): kvV1.Response.$Properties {
  const found = { found: true, value: bytes(rng), revision: number(rng) };
  return rng.pick<kvV1.Response.$Properties>([
    {
      error: { code: rng.pick(['RAFT_NOT_LEADER', 'RAFT_UNKNOWN_OUTCOME', 'RAFT_HISTORY_GONE']), message: name(rng) },
    },
    { get: found },
    { getMany: { items: [found, {}], revision: 4 } },
    { transaction: { succeeded: true, results: [{ get: found }, { set: true }, { increment: -1 }] } },
    { renewLeases: { missing: [number(rng)] } },
    { listLeases: { leases: [{ id: 3, lock: keyOf(rng) }] } },
    { set: { revision: number(rng) } },
    { delete: { existed: true, revision: number(rng) } },
    { compareAndSet: { swapped: rng.chance(0.5), current: found } },
    { list: { items: list(rng, 4, () => ({ key: keyOf(rng), value: bytes(rng), revision: 3 })), more: true } },
    { status: { id: name(rng), term: number(rng), peers: [{ id: '2', matchIndex: 4 }] } },
    { watch: { changes: [{ key: keyOf(rng), revision: 4 }], nextRevision: 5 } },
    { configure: { settings: { maxPending: number(rng) } } },
  ]);
}

function keyOf(rng: Rng): Uint8Array {
  return concatBytes([Uint8Array.of(rng.whole(0, 255)), bytes(rng, 8)]);
}

const uint32 = (value: number): Uint8Array => new Uint8Array(Uint32Array.of(value).buffer);
const uint64 = (value: number): Uint8Array => new Uint8Array(BigUint64Array.of(BigInt(value)).buffer);

async function* inHalves(input: Uint8Array): AsyncGenerator<Uint8Array> {
  const half = Math.floor(input.length / 2);
  yield input.subarray(0, half);
  yield input.subarray(half);
}
