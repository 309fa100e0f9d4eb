import { DecodeError } from '@raft/proto';
import type { EncodedCall, EncodedReply, Hello, HelloReply } from '@raft/proto/internal';
import { decodeEnvelope, encodeEnvelope } from '@raft/proto';
import {
  decodeCalls,
  decodeHello,
  decodeHelloReply,
  decodeReplies,
  encodeCalls,
  encodeHello,
  encodeHelloReply,
  encodeReplies,
} from '@raft/proto/internal';
import type { Entry, Message } from '@raft/core';
import { InvalidArgumentError } from '@raft/core';
import { formatAddress, parseAddress } from '@raft/net/internal';
import type { HostPort } from '@raft/net/internal';
import type { Rng } from '../../../packages/testkit/src/simulator/shared/rng.js';
import { packedBytes, packEntries, unpackEntries } from '../../../proto/src/entries.js';
import type { Parser } from '../parser.js';
import { bytes, entries, list, name, number, maybe, snapshotMeta } from './values.js';

const isDocumented = (error: unknown): boolean => error instanceof DecodeError;

const envelope: Parser<{ groupId: string; messages: Message[] }> = {
  name: 'proto envelope',
  make: (rng) => ({ groupId: name(rng), messages: list(rng, 3, () => message(rng)) }),
  write: ({ groupId, messages }) => encodeEnvelope(groupId, messages),
  read(input) {
    const { groupId, messages } = decodeEnvelope(input);
    // The encoder omits an empty cluster UUID from large messages, so treat empty and absent alike.
    return { groupId, messages: messages.map((each) => ({ ...each, clusterUuid: each.clusterUuid || undefined })) };
  },
  isDocumented,
};

const packed: Parser<Entry[]> = {
  name: 'proto entries',
  make: (rng) => entries(rng, 1),
  write(value) {
    const out = new Uint8Array(packedBytes(value));
    packEntries(out, 0, value);
    return out;
  },
  read: (packed) => unpackEntries(packed, 1),
  isDocumented,
  numbers: () => [0],
};

const hello: Parser<Hello> = {
  name: 'proto hello',
  make: (rng) => ({
    kind: rng.pick(['peer', 'client']),
    clusterId: name(rng),
    nodeId: name(rng),
    targetId: name(rng),
    address: name(rng),
    identities: identities(rng),
    foundAt: maybe(rng, () => name(rng)),
  }),
  write: encodeHello,
  read: (input) => {
    // The encoder writes its own version and release.
    const { version: _version, release: _release, ...rest } = decodeHello(input);
    return rest;
  },
  isDocumented,
};

const helloReply: Parser<HelloReply> = {
  name: 'proto hello reply',
  make: (rng) => ({
    accepted: rng.chance(0.5),
    clusterId: name(rng),
    nodeId: name(rng),
    reason: name(rng),
    identities: identities(rng),
  }),
  write: encodeHelloReply,
  read: (input) => {
    const { release: _release, ...rest } = decodeHelloReply(input);
    return rest;
  },
  isDocumented,
};

const calls: Parser<EncodedCall[]> = {
  name: 'proto calls',
  make: (rng) =>
    list(rng, 5, () => ({ id: number(rng), payload: bytes(rng), cancel: rng.chance(0.2) ? true : undefined })),
  write: encodeCalls,
  // `cancel` may be false on the wire, which is the same as absent.
  read: (input) => decodeCalls(input).map((call) => ({ ...call, cancel: call.cancel || undefined })),
  isDocumented,
};

const replies: Parser<EncodedReply[]> = {
  name: 'proto replies',
  make: (rng) =>
    list(rng, 5, () => {
      const payload = maybe(rng, () => bytes(rng));
      return { id: number(rng), payload, error: payload === undefined ? name(rng) : undefined };
    }),
  write: encodeReplies,
  read: decodeReplies,
  isDocumented,
};

const address: Parser<HostPort> = {
  name: 'proto address',
  make: (rng) => ({ host: rng.pick(['127.0.0.1', 'host-1', '::1', 'fe80::1%eth0']), port: rng.whole(0, 65_535) }),
  write: (value) => Buffer.from(formatAddress(value)),
  read: (input) => parseAddress(Buffer.from(input).toString()),
  isDocumented: (error) => error instanceof InvalidArgumentError,
};

export const protoParsers: readonly Parser[] = [envelope, packed, hello, helloReply, calls, replies, address];

function identities(rng: Rng): Hello['identities'] {
  const found = list(rng, 3, () => ({
    groupId: name(rng),
    clusterUuid: name(rng),
    storeId: name(rng),
    hasLog: rng.chance(0.5),
    ...(rng.chance(0.5) ? { commandVersion: rng.whole(1, 9) } : {}),
  }));
  return found.length === 0 ? undefined : found;
}

function message(rng: Rng): Message {
  const some = (): number => number(rng);
  const flag = (): boolean => rng.chance(0.5);
  const header = { from: name(rng), to: name(rng), term: some(), clusterUuid: maybe(rng, () => name(rng)) };
  const storeId = name(rng);
  const prevLogIndex = Math.floor(some() / 2);
  const rejection = { prevLogIndex, hintIndex: some(), hintTerm: some() };
  return rng.pick<() => Message>([
    () => ({
      type: 'requestVote',
      ...header,
      preVote: flag(),
      transfer: flag(),
      lastLogIndex: some(),
      lastLogTerm: some(),
      storeId,
    }),
    () => ({ type: 'requestVoteResponse', ...header, preVote: flag(), granted: flag(), storeId, removedBy: 7 }),
    () => ({
      type: 'appendEntries',
      ...header,
      prevLogIndex,
      prevLogTerm: some(),
      leaderCommit: some(),
      round: some(),
      entries: entries(rng, prevLogIndex + 1),
      quiesce: flag(),
      recordedStoreId: maybe(rng, () => storeId),
    }),
    () => ({
      type: 'appendEntriesResponse',
      ...header,
      round: some(),
      matchIndex: some(),
      storeId,
      priority: 1,
      rejection: maybe(rng, () => rejection),
    }),
    () => ({
      type: 'installSnapshot',
      ...header,
      round: some(),
      snapshot: snapshotMeta(rng),
      streamId: some(),
      offset: some(),
      data: bytes(rng),
      checksum: rng.whole(0, 2 ** 32 - 1),
      done: flag(),
    }),
    () => ({
      type: 'installSnapshotResponse',
      ...header,
      round: some(),
      streamId: some(),
      index: some(),
      offset: some(),
      outcome: rng.pick(['continue', 'installed', 'refused', 'damaged']),
      storeId,
    }),
    () => ({ type: 'timeoutNow', ...header }),
    () => ({ type: 'readIndex', ...header, id: some(), lease: flag() }),
    () => ({ type: 'readIndexResponse', ...header, id: some(), index: maybe(rng, some) }),
    () => ({
      type: 'propose',
      ...header,
      id: some(),
      commands: entries(rng, 1).map(({ type, data }) => ({ type, data })),
    }),
    () => ({
      type: 'proposeResponse',
      ...header,
      id: some(),
      index: some(),
      accepted: some(),
      count: some(),
      refusal: rng.pick([undefined, 'notLeader', 'overloaded', 'transferring', 'diskFull']),
    }),
  ])();
}
