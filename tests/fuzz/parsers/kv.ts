import { RaftError, TransferError } from '@raft/core';
import type { Applied } from '@raft/core';
import { encodeCompareAndSet, encodeDelete, encodeSet, kvService, KvStateMachine } from '@raft/kv';
import type { KvNode, KvQuery } from '@raft/kv';
import { DecodeError, kvV1 } from '@raft/proto';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { parseCommand } from '../../../packages/kv/src/wire/command.js';
import { decodeResponse } from '../../../packages/kv/src/wire/response.js';
import {
  decodeBatchResponse,
  encodeBatchResponse,
  type BatchResponse,
} from '../../../packages/service/src/wire/batch.js';
import { concatBytes } from '../bytes.js';
import { difference, type Parser } from '../parser.js';
import { kvSnapshot } from './kv-snapshot.js';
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
    if (encodedResponse !== cancelled) checkResponse(encodedResponse, input);
    return input;
  },
  isDocumented,
};

/** Throws a TypeError, which the fuzzer reports, unless the client can decode the outcome of every request. */
function checkResponse(encoded: Uint8Array, input: Uint8Array): void {
  try {
    const { batch } = kvV1.Response.decode(encoded);
    if (!batch) return void decodeResponse(encoded);
    // The generated decoder merges repeated bodies, while the service takes the last one, so count the outcomes.
    const outcomes = decodeBatchResponse(encoded, batch.responses!.length)!;
    if (typeof outcomes !== 'number') for (const outcome of outcomes) decodeResponse(outcome);
  } catch (cause) {
    throw new TypeError(`cannot decode the response to a ${typeOf(input)} request`, { cause });
  }
}

const batchResponses: Parser<BatchResponse | undefined> = {
  name: 'kv batch responses',
  make: (rng) => (rng.chance(0.3) ? rng.whole(1, 2 ** 30) : [bytes(rng), bytes(rng), bytes(rng)]),
  write: (value) => (value === undefined ? undefined : encodeBatchResponse(value)),
  read: (input) => decodeBatchResponse(input, 3),
  isDocumented,
};

const responses: Parser<ReturnType<typeof decodeResponse>> = {
  name: 'kv responses',
  make: (rng) => readResponse(kvV1.Response.encode(response(rng)).finish()),
  write: (value) => written.get(value),
  read: readResponse,
  isDocumented,
};

/** Applies each input to a store with leases and keys. No command may throw, because that would stop every replica. */
const applied: Parser<Uint8Array> = {
  name: 'kv applied command',
  make(rng) {
    const expire = { leases: [{ id: rng.whole(1, 3), renewedIndex: 1 }], keys: [{ key: someKey(rng), ttlIndex: 3 }] };
    const tick = { previousIndex: rng.whole(0, 1), elapsedMs: number(rng) };
    return kvV1.Command.encode(rng.pick([...version1Writes(rng), { expire }, { tick }])).finish();
  },
  write: (value) => value,
  read(input) {
    const machine = new KvStateMachine();
    machine.upgraded(1);
    const results = machine.apply([...setup, input].map((command, at) => ({ index: at + 1, term: 1, command })));
    const result = results.at(-1)!;
    const changed = difference(machine.resultCodec.decode(machine.resultCodec.encode(result)), result);
    if (changed !== undefined) throw new TypeError(`the session table would change the result at ${changed}`);
    return input;
  },
  isDocumented: () => false,
};

const setup = [
  { grantLease: { ttlMs: 5, lock: Uint8Array.of(1) } },
  { grantLease: { ttlMs: 5, lock: Uint8Array.of(1) } },
  {
    transaction: {
      success: [{ set: { key: Uint8Array.of(1), lease: 1 } }, { set: { key: Uint8Array.of(2), ttlMs: 5 } }],
    },
  },
].map((command) => kvV1.Command.encode(command).finish());

export const kvParsers: readonly Parser[] = [commands, applied, requests, responses, batchResponses, kvSnapshot];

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
    return kvV1.Request.decode(input).body;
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
    proposeMany: async (batch: readonly Uint8Array[]) =>
      machine.apply(batch.map((command) => ({ index: ++index, term: 1, command }))),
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

function requestBody(rng: Rng): kvV1.Request.$Properties {
  const key = keyOf(rng);
  const value = bytes(rng);
  const id = number(rng) + 1;
  const change = { add: [name(rng)], remove: [name(rng)], learners: [], addresses: { 4: 'host:7' } };
  return rng.pick<kvV1.Request.$Properties>([
    { get: { key, level: { atLeast: 3 } } },
    { set: { key, value } },
    { delete: { key } },
    { compareAndSet: { key, value, expectedRevision: id } },
    { list: { prefix: value, limit: rng.whole(0, 9) } },
    { getMany: { keys: [key, key] } },
    { listLeases: { after: id } },
    ...version1Writes(rng),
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
}

function request(rng: Rng): kvV1.Request.$Properties {
  const id = number(rng) + 1;
  const element = (): Uint8Array =>
    rng.chance(0.5) ? encodeSet(keyOf(rng), bytes(rng)) : kvV1.Request.encode(requestBody(rng)).finish();
  const body = rng.chance(0.25) ? { batch: { requests: list(rng, 5, element) } } : requestBody(rng);
  return { timeoutMs: rng.whole(0, 10_000), ...body, session: maybe(rng, () => ({ id, sequence: 1 })) ?? null };
}

function response(rng: Rng): kvV1.Response.$Properties {
  const found = { found: true, value: bytes(rng), revision: number(rng) };
  return rng.pick<kvV1.Response.$Properties>([
    {
      error: { code: rng.pick(['RAFT_NOT_LEADER', 'RAFT_UNKNOWN_OUTCOME', 'RAFT_HISTORY_GONE']), message: name(rng) },
    },
    { get: found },
    { grantLease: { id: number(rng), holdsLock: true } },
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

/** One of a few keys, so that commands find each other's keys and locks. */
function someKey(rng: Rng): Uint8Array {
  return Uint8Array.of(rng.whole(1, 3));
}

/** The bodies that are valid both in a Request and in a Command. */
function version1Writes(rng: Rng): Omit<kvV1.Command.$Properties, 'body'>[] {
  const id = rng.whole(1, 3);
  const comparison = (): kvV1.Comparison.$Properties => ({
    key: someKey(rng),
    ...rng.pick([{ absent: true }, { value: bytes(rng, 1) }, { revision: id }, { version: id }, { token: id }]),
  });
  const operation = (): kvV1.Operation.$Properties => {
    const key = someKey(rng);
    const set = { key, value: bytes(rng), ...rng.pick([{}, { lease: id }, { ttlMs: number(rng) }]) };
    const increment = { key, by: number(rng) };
    return rng.pick([{ get: key }, { set }, { delete: key }, { deletePrefix: key }, { increment }]);
  };
  return [
    { transaction: { compare: list(rng, 2, comparison), success: list(rng, 4, operation), failure: [operation()] } },
    { grantLease: { ttlMs: number(rng), lock: someKey(rng), ifFree: rng.chance(0.5) } },
    { renewLeases: { ids: [id, number(rng)] } },
    { revokeLease: { id } },
    { setTtl: { key: someKey(rng), ttlMs: number(rng) } },
  ];
}
