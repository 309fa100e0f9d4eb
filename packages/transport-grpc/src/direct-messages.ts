// grpc-js passes every message through an object stream, several promises and two copies, which for a small message
// costs more than HTTP/2 and the system calls together. The long-lived streams of peers and pipelining clients
// therefore read and write plain messages on the HTTP/2 stream itself. grpc-js still handles the headers, the status,
// and every message that is compressed, too large, or has to wait.
import type { Readable, Writable } from 'node:stream';
import { realTime } from '@raft/core/internal';
import { SerialWriter } from '@raft/net/internal';
import type { NextMessage, PeerWriter } from '@raft/net/internal';
import type { CallInternals } from './internals.js';
import { prefixBytes } from './request-progress.js';

/** A write takes no more envelopes once it has this size, so that one group's backlog does not delay the others. */
const targetWriteBytes = 256 * 1024;

/** Passes the messages of `call` to `receive`, in order. Pausing `call` stops them. */
export function readMessages(call: Readable, internals: CallInternals, receive: (message: Uint8Array) => void): void {
  const { stream } = internals;
  const [decode] = stream.listeners('data') as [(chunk: Buffer) => void];
  // A message that spans chunks is reassembled here. If grpc-js held its start, it would also get all later messages,
  // until one happened to end with a chunk.
  const parts: Buffer[] = [];
  /** Bytes still needed to complete the prefix or the message. */
  let missingBytes = 0;
  const read = (chunk: Buffer, from: number): void => {
    for (let at = from; at < chunk.length;) {
      const length = chunk.length - at < prefixBytes ? 0 : chunk.readUInt32BE(at + 1);
      // A message must not overtake one that grpc-js still holds.
      const mustWait = call.readableFlowing !== true || call.readableLength > 0 || !internals.awaitsMessage();
      if (mustWait || chunk[at] !== 0 || length > internals.maxReceiveBytes) return decode(chunk.subarray(at));
      const end = at + prefixBytes + length;
      if (end > chunk.length) {
        parts.push(chunk.subarray(at));
        missingBytes = end - chunk.length;
        return;
      }
      receive(new Uint8Array(chunk.buffer, chunk.byteOffset + at + prefixBytes, length));
      at = end;
    }
  };
  call.on('data', receive);
  stream.on('data', (chunk: Buffer) => {
    let at = 0;
    while (missingBytes > 0 && at < chunk.length) {
      const part = chunk.subarray(at, at + missingBytes);
      parts.push(part);
      at += part.length;
      missingBytes -= part.length;
      if (missingBytes === 0) read(Buffer.concat(parts.splice(0)), 0);
    }
    read(chunk, at);
  });
  stream.off('data', decode);
}

/**
 * Writes a message after the headers have been sent. Call again only after `sent`, which is never called if the stream
 * fails.
 */
export function writeMessage(call: Writable, internals: CallInternals, message: Uint8Array, sent: () => void): void {
  const { stream, maxSendBytes } = internals;
  // grpc-js ends the call with the appropriate status.
  if (message.length > maxSendBytes || !stream.writable) return void call.write(message, sent);
  writeFramed(stream, frame([message]), sent);
}

/**
 * Returns a writer for a peer's envelopes, whose size the queue has already checked. An envelope holds the messages of
 * one group, and a write takes an event-loop iteration, so each write carries many envelopes.
 */
export function envelopeWriter(stream: Writable, next: NextMessage): PeerWriter {
  const nextWrite = (): Uint8Array | undefined => {
    const envelopes: Uint8Array[] = [];
    for (let bytes = 0; bytes < targetWriteBytes;) {
      const envelope = next();
      if (envelope === undefined) break;
      envelopes.push(envelope);
      bytes += envelope.length;
    }
    return envelopes.length === 0 ? undefined : frame(envelopes);
  };
  return new SerialWriter((framed, sent) => {
    if (stream.writable) writeFramed(stream, framed, sent);
  }, nextWrite);
}

function frame(messages: readonly Uint8Array[]): Uint8Array {
  const framed = Buffer.allocUnsafe(messages.reduce((bytes, { length }) => bytes + prefixBytes + length, 0));
  let at = 0;
  for (const message of messages) {
    framed[at] = 0;
    framed.writeUInt32BE(message.length, at + 1);
    framed.set(message, at + prefixBytes);
    at += prefixBytes + message.length;
  }
  return framed;
}

function writeFramed(stream: Writable, framed: Uint8Array, sent: () => void): void {
  stream.write(framed, (error) => {
    // Node.js can run this callback from inside its HTTP/2 session, where it is not safe to end the stream.
    if (!error) realTime.nextTick(sent);
  });
}
