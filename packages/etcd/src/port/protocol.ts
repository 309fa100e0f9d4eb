import type { Readable, Writable } from 'node:stream';
import type { EtcdError } from '../errors.js';
import type { Encoding } from '../wire/large.js';
import type { MessageType } from '../wire/message.js';

/** A stream stops reading, or reports that it is not writable, once it has buffered this much. */
export const bufferBytes: number = 64 * 1024;

/** The part of one call that differs between gRPC and the JSON gateway. */
export interface Protocol {
  readonly input: Readable;
  readonly output: Writable;
  readonly reader: MessageReader;
  /** Throws {@link DecodeError}. */
  decode(type: MessageType<unknown>, bytes: Buffer): unknown;
  encode(type: MessageType<unknown>, response: unknown): Buffer;
  /** Like {@link encode}, for a large response to a unary call. */
  encodeInSteps(type: MessageType<unknown>, response: unknown): Encoding;
  /** Sends the headers of a successful response, unless they have been sent. */
  begin(): void;
  /** Ends the response, after `last` if given. */
  end(error: EtcdError | undefined, last?: readonly Uint8Array[]): void;
}

/** Ends `output` after the chunks. Writes one per event-loop iteration, because TLS encrypts a whole write at once. */
export function endAfter(output: Writable, chunks: readonly Uint8Array[] = [], next: number = 0): void {
  if (output.destroyed || output.writableEnded) return;
  if (next >= chunks.length - 1) return void output.end(chunks[next]);
  output.write(chunks[next]!, (error) => {
    // A failed write closes the output, which ends the call.
    if (!error) setImmediate(endAfter, output, chunks, next + 1);
  });
}

/** Splits a request body into messages. */
export abstract class MessageReader {
  /** Bytes that were received and not yet taken. */
  length = 0;
  protected chunks: Buffer[] = [];

  push(chunk: Buffer): void {
    this.chunks.push(chunk);
    this.length += chunk.length;
  }

  /** An upper bound for the size of the next message, or undefined if more input is needed. Throws for invalid input. */
  abstract nextSize(): number | undefined;

  /** Returns the next message if it is complete. Call {@link nextSize} first. */
  abstract take(): Buffer | undefined;

  protected join(): Buffer {
    if (this.chunks.length > 1) this.chunks = [Buffer.concat(this.chunks)];
    return this.chunks[0]!;
  }

  protected cut(start: number, end: number): Buffer {
    const all = this.join();
    this.length -= end;
    this.chunks = this.length === 0 ? [] : [all.subarray(end)];
    return all.subarray(start, end);
  }
}
