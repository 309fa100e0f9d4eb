import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { DecodeError } from '@raft/proto';
import { afterFirstFrames } from '../../../packages/transport-grpc/src/first-frames.js';
import { RequestProgress } from '../../../packages/transport-grpc/src/request-progress.js';
import { bytesFields, bytesField } from '../../../packages/transport-grpc/src/services/fields.js';
import {
  FrameError,
  frameChecksum,
  frameHeaderBytes,
  readUint32,
  writeFrameHeader,
} from '../../../packages/transport-tcp/src/frame.js';
import type { FrameKind } from '../../../packages/transport-tcp/src/frame.js';
import { FrameReader } from '../../../packages/transport-tcp/src/frame-reader.js';
import { concatBytes } from '../bytes.js';
import { isMalformed, Malformed } from '../parser.js';
import type { Parser } from '../parser.js';
import { bytes, list } from './values.js';

interface Frame {
  readonly kind: number;
  readonly payload: Uint8Array;
}

/** Input is fed to the stream parsers in chunks of this size. */
const chunkBytes = 11;
const maxFrameBytes = 1000;

const frames: Parser<Frame[]> = {
  name: 'tcp frames',
  make: (rng) => list(rng, 4, () => ({ kind: rng.whole(1, 7), payload: bytes(rng, 40) })),
  write: (value) =>
    concatBytes(
      value.flatMap(({ kind, payload }) => {
        const header = new Uint8Array(frameHeaderBytes);
        writeFrameHeader(header, kind as FrameKind, payload);
        return [header, payload];
      }),
    ),
  read(input) {
    const found: Frame[] = [];
    const reader = new FrameReader(maxFrameBytes, (kind, payload) => found.push({ kind, payload }));
    for (let at = 0; at < input.length; at += chunkBytes) reader.push(input.subarray(at, at + chunkBytes));
    return found;
  },
  isDocumented: (error) => error instanceof FrameError,
  seal(input) {
    const view = Buffer.from(input.buffer, input.byteOffset, input.length);
    for (let at = 0; at + frameHeaderBytes <= input.length;) {
      const end = at + frameHeaderBytes + readUint32(input, at);
      if (end > input.length) return;
      view.writeUInt32BE(frameChecksum(input[at + 4]!, input.subarray(at + frameHeaderBytes, end)), at + 5);
      at = end;
    }
  },
  numbers: () => [0],
};

/** The minimal protobuf reader that the gRPC transport uses for requests to the standard services. */
const fields: Parser<{ field: number; value: Uint8Array }[]> = {
  name: 'grpc fields',
  make: (rng) => list(rng, 5, () => ({ field: rng.whole(1, 15), value: bytes(rng) })),
  write: (value) =>
    value.every(({ field }) => field < 16)
      ? concatBytes(value.map(({ field, value }) => bytesField(field, value)))
      : undefined,
  read: bytesFields,
  isDocumented: (error) => error instanceof DecodeError,
};

const preface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');

/** Prepends a header that holds the payload's length in `size` bytes at `offset`. */
function withLength(payload: Uint8Array, headerBytes: number, offset: number, size: number): Uint8Array {
  const header = Buffer.alloc(headerBytes);
  header.writeUIntBE(payload.length, offset, size);
  return concatBytes([header, payload]);
}

/** The first frames of an HTTP/2 connection. The transport peeks at them and must pass every byte to the session. */
const firstFrames: Parser<Uint8Array> = {
  name: 'grpc first frames',
  make: (rng) => concatBytes([preface, ...list(rng, 4, () => withLength(bytes(rng, 40), 9, 0, 3))]),
  write: (value) => value,
  read(input) {
    const unread: Uint8Array[] = [];
    const socket = Object.assign(new EventEmitter(), {
      read: () => unread.shift() ?? null,
      unshift: (chunk: Uint8Array) => unread.unshift(chunk),
    });
    let calls = 0;
    afterFirstFrames(socket as unknown as Socket, () => calls++);
    for (let at = 0; at < input.length; at += chunkBytes) {
      unread.push(Buffer.from(input.subarray(at, at + chunkBytes)));
      socket.emit('readable');
    }
    if (calls === 0 && input.length < 16_384) throw new Malformed('the input ends in the middle of a frame');
    if (calls !== 1 || Buffer.compare(concatBytes(unread), input) !== 0)
      throw new Error('the session did not receive every byte');
    return input;
  },
  isDocumented: isMalformed,
  numbers: () => [preface.length],
};

/** A gRPC message stream. However it is chunked, `partialBytes` must count the bytes after the last full message. */
const requestProgress: Parser<Uint8Array> = {
  name: 'grpc request progress',
  make: (rng) => concatBytes(list(rng, 4, () => withLength(bytes(rng, 40), 5, 1, 4))),
  write: (value) => value,
  read(input) {
    const progress = new RequestProgress();
    for (let at = 0; at < input.length; at += chunkBytes) progress.push(input.subarray(at, at + chunkBytes));
    let rest = input;
    while (rest.length >= 5 && rest.length >= 5 + readUint32(rest, 1)) rest = rest.subarray(5 + readUint32(rest, 1));
    if (progress.partialBytes !== rest.length) throw new Error(`${progress.partialBytes} bytes, not ${rest.length}`);
    return input;
  },
  isDocumented: () => false,
  numbers: () => [1],
};

export const transportParsers: readonly Parser[] = [frames, fields, firstFrames, requestProgress];
