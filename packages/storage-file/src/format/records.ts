import { raftV1 } from '@raft/proto';
import {
  bytesFieldBytes,
  configurationFromProto,
  configurationToProto,
  decodeMessage,
  stringFieldBytes,
  varintFieldBytes,
  writeStringField,
  writeVarint,
  writeVarintField,
} from '@raft/proto/internal';
import { StorageError } from '@raft/core';
import type { HardState, SnapshotMeta, StoreIdentity, TermRun } from '@raft/core';

// Converts between the Protocol Buffers messages in frames and the Raft core's types. The messages are defined in
// proto/raft/v1/raft.proto, starting at `StoreHeader`. A message is decoded only after its frame's checksums are
// verified.

/** A position in the files of the log. */
export interface LogPlace {
  readonly segment: number;
  readonly offset: number;
}

/** A snapshot that is durable: the number in its file's name, and the last entry that it covers. */
export interface StoredSnapshot {
  readonly id: number;
  readonly last: TermRun;
}

/** See superblock.ts. */
export interface Superblock {
  readonly identity: StoreIdentity;
  /** Counts the updates; the slot with the higher number is the newer one. */
  readonly generation: number;
  /** Everything before this position is durable. */
  readonly durable: LogPlace;
  readonly snapshot: StoredSnapshot | undefined;
  /** Term and vote are written here when the disk is too full for the log. */
  readonly hardState: HardState | undefined;
  /**
   * Seeds the checksums of all other files. It is the original store ID, and is kept when a repair replaces that ID.
   */
  readonly frameKey: string;
}

export interface SegmentRecord {
  readonly identity: StoreIdentity;
  readonly segmentBytes: number;
  /** Offset at which the records of the previous segment end. */
  readonly previousEnd: number;
  /** The state of the log at the start of the segment. */
  readonly hardState: HardState;
  /** The entry before the first one. */
  readonly base: TermRun;
  readonly last: TermRun;
  /** See {@link Superblock.frameKey}. */
  readonly frameKey: string;
}

/** The changes of a batch other than appended entries. They apply in the order of the fields. */
export interface ControlRecord {
  readonly hardState?: HardState | undefined;
  readonly resetTo?: TermRun | undefined;
  readonly truncateFrom?: number | undefined;
  readonly compactTo?: TermRun | undefined;
}

export interface SnapshotRecord {
  readonly identity: StoreIdentity;
  readonly meta: SnapshotMeta;
  readonly chunkBytes: number;
  /** See {@link Superblock.frameKey}. */
  readonly frameKey: string;
}

/**
 * Decodes a message. Throws {@link StorageError} `RAFT_STORAGE_CORRUPT` if it is malformed, which is possible because a
 * checksum can match by chance or be forged.
 */
export function decodeRecord<T>(type: Parameters<typeof decodeMessage<T>>[0], bytes: Uint8Array): T {
  try {
    return decodeMessage(type, bytes, 'record');
  } catch (cause) {
    const { message } = cause as Error;
    throw new StorageError('RAFT_STORAGE_CORRUPT', `the record has a valid checksum but invalid content: ${message}`, {
      cause,
    });
  }
}

export function encodeSuperblock({
  identity,
  generation,
  durable,
  snapshot,
  hardState,
  frameKey,
}: Superblock): Uint8Array {
  return raftV1.StoreHeader.encode({
    identity,
    generation,
    durableSegment: durable.segment,
    durableOffset: durable.offset,
    snapshot: snapshot ?? null,
    hardState: hardState ? wireHardState(hardState) : null,
    frameKey: wireFrameKey(frameKey, identity),
  }).finish();
}

export function decodeSuperblock(bytes: Uint8Array): Superblock {
  const record = decodeRecord(raftV1.StoreHeader, bytes);
  const identity = identityOf(record.identity);
  const { generation, snapshot } = record;
  const last = positionOf(snapshot?.last);
  return {
    identity,
    generation,
    durable: { segment: record.durableSegment, offset: record.durableOffset },
    snapshot: last && { id: snapshot?.id ?? 0, last },
    hardState: hardStateOf(record.hardState),
    frameKey: record.frameKey || identity.storeId,
  };
}

export function encodeSegment(record: SegmentRecord): Uint8Array {
  const { hardState, frameKey, ...rest } = record;
  const key = wireFrameKey(frameKey, record.identity);
  return raftV1.SegmentHeader.encode({ ...rest, hardState: wireHardState(hardState), frameKey: key }).finish();
}

export function decodeSegment(bytes: Uint8Array): SegmentRecord {
  const record = decodeRecord(raftV1.SegmentHeader, bytes);
  const identity = identityOf(record.identity);
  return {
    identity,
    frameKey: record.frameKey || identity.storeId,
    segmentBytes: record.segmentBytes,
    previousEnd: record.previousEnd,
    hardState: hardStateOf(record.hardState) ?? { term: 0, votedFor: undefined, commitIndex: 0 },
    base: positionOf(record.base) ?? { index: 0, term: 0 },
    last: positionOf(record.last) ?? { index: 0, term: 0 },
  };
}

/** Empty when the batch only appends entries. */
export function encodeControl(record: ControlRecord): Uint8Array {
  const { hardState, resetTo, truncateFrom, compactTo } = record;
  if (!resetTo && truncateFrom === undefined && !compactTo) return hardState ? hardStateControl(hardState) : noMessage;
  return raftV1.BatchControl.encode({
    hardState: hardState ? wireHardState(hardState) : null,
    resetTo: resetTo ?? null,
    truncateFrom: truncateFrom ?? 0,
    compactTo: compactTo ?? null,
  }).finish();
}

/** The tag (field number and wire type) of each field in raft.proto. */
const Tag = { hardState: 0x0a, term: 0x08, votedFor: 0x12, commitIndex: 0x18, promiseMs: 0x20 } as const;

/** Encodes a `BatchControl` with only a hard state. Nearly every write has one, because the commit index advances. */
function hardStateControl({ term, votedFor = '', commitIndex, promiseMs = 0 }: HardState): Uint8Array {
  const bytes =
    varintFieldBytes(term) + stringFieldBytes(votedFor) + varintFieldBytes(commitIndex) + varintFieldBytes(promiseMs);
  const out = new Uint8Array(bytesFieldBytes(bytes));
  out[0] = Tag.hardState;
  let at = writeVarint(out, 1, bytes);
  at = writeVarintField(out, at, Tag.term, term);
  at = writeStringField(out, at, Tag.votedFor, votedFor);
  at = writeVarintField(out, at, Tag.commitIndex, commitIndex);
  writeVarintField(out, at, Tag.promiseMs, promiseMs);
  return out;
}

export function decodeControl(bytes: Uint8Array): ControlRecord {
  const record = decodeRecord(raftV1.BatchControl, bytes);
  return {
    hardState: hardStateOf(record.hardState),
    resetTo: positionOf(record.resetTo),
    truncateFrom: record.truncateFrom || undefined,
    compactTo: positionOf(record.compactTo),
  };
}

export function encodeSnapshot({ identity, meta, chunkBytes, frameKey }: SnapshotRecord): Uint8Array {
  const { index, term, configuration, configurationIndex } = meta;
  return raftV1.SnapshotHeader.encode({
    identity,
    last: { index, term },
    configuration: configurationToProto(configuration),
    configurationIndex,
    chunkBytes,
    frameKey: wireFrameKey(frameKey, identity),
  }).finish();
}

export function decodeSnapshot(bytes: Uint8Array): SnapshotRecord {
  const record = decodeRecord(raftV1.SnapshotHeader, bytes);
  const { index, term } = positionOf(record.last) ?? { index: 0, term: 0 };
  const { configurationIndex } = record;
  const meta = { index, term, configuration: configurationFromProto(record.configuration), configurationIndex };
  const identity = identityOf(record.identity);
  return { identity, meta, chunkBytes: record.chunkBytes, frameKey: record.frameKey || identity.storeId };
}

const noMessage = new Uint8Array();

/** Left out of the message when it equals the store id, as it does until a repair. */
function wireFrameKey(frameKey: string, { storeId }: StoreIdentity): string {
  return frameKey === storeId ? '' : frameKey;
}

function wireHardState({ term, votedFor, commitIndex, promiseMs = 0 }: HardState): raftV1.HardState.$Properties {
  return { term, votedFor: votedFor ?? '', commitIndex, promiseMs };
}

function hardStateOf(record: raftV1.HardState.$Properties | null | undefined): HardState | undefined {
  if (!record) return undefined;
  const state = {
    term: record.term ?? 0,
    votedFor: record.votedFor || undefined,
    commitIndex: record.commitIndex ?? 0,
  };
  return record.promiseMs ? { ...state, promiseMs: record.promiseMs } : state;
}

function positionOf(record: raftV1.LogPosition.$Properties | null | undefined): TermRun | undefined {
  return record ? { index: record.index ?? 0, term: record.term ?? 0 } : undefined;
}

function identityOf(record: raftV1.StoreIdentity.$Properties | null | undefined): StoreIdentity {
  const { clusterId = '', nodeId = '', groupId = '', storeId = '' } = record ?? {};
  return { clusterId: clusterId ?? '', nodeId: nodeId ?? '', groupId: groupId ?? '', storeId: storeId ?? '' };
}
