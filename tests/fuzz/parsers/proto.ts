import { DecodeError } from '@raft/proto';
import type { EncodedCall, EncodedReply, Hello, HelloReply } from '@raft/proto';
import {
  decodeCalls,
  decodeEnvelope,
  decodeHello,
  decodeHelloReply,
  decodeReplies,
  encodeCalls,
  encodeEnvelope,
  encodeHello,
  encodeHelloReply,
  encodeReplies,
} from '@raft/proto';
import type { Entry, Message } from '@raft/core';
import { InvalidArgumentError } from '@raft/core';
import { formatAddress, parseAddress } from '@raft/net';
import type { HostPort } from '@raft/net';
import type { Dice } from '../../../packages/testkit/src/simulator/shared/dice.js';
import { packedBytes, packEntries, unpackEntries } from '../../../proto/src/entries.js';
import type { Parser } from '../parser.js';
import { bytes, entries, list, name, number, perhaps, snapshotMeta } from './values.js';

const isDocumented = (error: unknown): boolean => error instanceof DecodeError;

const envelope: Parser<{ groupId: string; messages: Message[] }> = {
  name: 'proto envelope',
  make: (dice) => ({ groupId: name(dice), messages: list(dice, 3, () => message(dice)) }),
  write: ({ groupId, messages }) => encodeEnvelope(groupId, messages),
  read(input) {
    const { groupId, messages } = decodeEnvelope(input);
    // An unknown cluster is absent from large messages that we write.
    return { groupId, messages: messages.map((each) => ({ ...each, clusterUuid: each.clusterUuid || undefined })) };
  },
  isDocumented,
};

const packed: Parser<Entry[]> = {
  name: 'proto entries',
  make: (dice) => entries(dice, 1),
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
  make: (dice) => ({
    kind: dice.pick(['peer', 'client']),
    clusterId: name(dice),
    nodeId: name(dice),
    targetId: name(dice),
    address: name(dice),
    identities: identities(dice),
    foundAt: perhaps(dice, () => name(dice)),
  }),
  write: encodeHello,
  read: (input) => {
    const { version: _version, ...rest } = decodeHello(input);
    return rest;
  },
  isDocumented,
};

const helloReply: Parser<HelloReply> = {
  name: 'proto hello reply',
  make: (dice) => ({
    accepted: dice.chance(0.5),
    clusterId: name(dice),
    nodeId: name(dice),
    reason: name(dice),
    identities: identities(dice),
  }),
  write: encodeHelloReply,
  read: decodeHelloReply,
  isDocumented,
};

const calls: Parser<EncodedCall[]> = {
  name: 'proto calls',
  make: (dice) =>
    list(dice, 5, () => ({ id: number(dice), payload: bytes(dice), cancel: dice.chance(0.2) ? true : undefined })),
  write: encodeCalls,
  // `cancel` may be false on the wire, which is the same as absent.
  read: (input) => decodeCalls(input).map((call) => ({ ...call, cancel: call.cancel || undefined })),
  isDocumented,
};

const replies: Parser<EncodedReply[]> = {
  name: 'proto replies',
  make: (dice) =>
    list(dice, 5, () => {
      const payload = perhaps(dice, () => bytes(dice));
      return { id: number(dice), payload, error: payload === undefined ? name(dice) : undefined };
    }),
  write: encodeReplies,
  read: decodeReplies,
  isDocumented,
};

const address: Parser<HostPort> = {
  name: 'proto address',
  make: (dice) => ({ host: dice.pick(['127.0.0.1', 'host-1', '::1', 'fe80::1%eth0']), port: dice.whole(0, 65_535) }),
  write: (value) => Buffer.from(formatAddress(value)),
  read: (input) => parseAddress(Buffer.from(input).toString()),
  isDocumented: (error) => error instanceof InvalidArgumentError,
};

export const protoParsers: readonly Parser[] = [envelope, packed, hello, helloReply, calls, replies, address];

function identities(dice: Dice): Hello['identities'] {
  const found = list(dice, 3, () => ({
    groupId: name(dice),
    clusterUuid: name(dice),
    storeId: name(dice),
    hasLog: dice.chance(0.5),
    ...(dice.chance(0.5) ? { commandVersion: dice.whole(1, 9) } : {}),
  }));
  return found.length === 0 ? undefined : found;
}

function message(dice: Dice): Message {
  const some = (): number => number(dice);
  const flag = (): boolean => dice.chance(0.5);
  const header = { from: name(dice), to: name(dice), term: some(), clusterUuid: perhaps(dice, () => name(dice)) };
  const storeId = name(dice);
  const prevLogIndex = Math.floor(some() / 2);
  const rejection = { prevLogIndex, hintIndex: some(), hintTerm: some() };
  return dice.pick<() => Message>([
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
      entries: entries(dice, prevLogIndex + 1),
      quiesce: flag(),
      recordedStoreId: perhaps(dice, () => storeId),
    }),
    () => ({
      type: 'appendEntriesResponse',
      ...header,
      round: some(),
      matchIndex: some(),
      storeId,
      priority: 1,
      rejection: perhaps(dice, () => rejection),
    }),
    () => ({
      type: 'installSnapshot',
      ...header,
      round: some(),
      snapshot: snapshotMeta(dice),
      streamId: some(),
      offset: some(),
      data: bytes(dice),
      checksum: dice.whole(0, 2 ** 32 - 1),
      done: flag(),
    }),
    () => ({
      type: 'installSnapshotResponse',
      ...header,
      round: some(),
      streamId: some(),
      index: some(),
      offset: some(),
      outcome: dice.pick(['continue', 'installed', 'refused', 'damaged']),
      storeId,
    }),
    () => ({ type: 'timeoutNow', ...header }),
    () => ({ type: 'readIndex', ...header, id: some(), lease: flag() }),
    () => ({ type: 'readIndexResponse', ...header, id: some(), index: perhaps(dice, some) }),
    () => ({
      type: 'propose',
      ...header,
      id: some(),
      commands: entries(dice, 1).map(({ type, data }) => ({ type, data })),
    }),
    () => ({
      type: 'proposeResponse',
      ...header,
      id: some(),
      index: some(),
      accepted: some(),
      count: some(),
      refusal: dice.pick([undefined, 'notLeader', 'overloaded', 'transferring', 'diskFull']),
    }),
  ])();
}
