import { type OutgoingHttpHeaders, STATUS_CODES } from 'node:http';
import type { Readable, Writable } from 'node:stream';
import { DecodeError } from '@raft/proto';
import { Code, type EtcdError, etcdError } from '../errors.js';
import { parseJson, toJson } from '../wire/json.js';
import { encodeJsonInSteps, type Encoding } from '../wire/large.js';
import type { MessageType } from '../wire/message.js';
import { endAfter, MessageReader, type Protocol } from './protocol.js';

/** One request and its response, over HTTP/1.1 or HTTP/2. */
export interface Exchange {
  readonly input: Readable;
  readonly output: Writable;
  respond(status: number, headers: OutgoingHttpHeaders): void;
}

const headers = { 'content-type': 'application/json', 'x-content-type-options': 'nosniff' };

/** All other codes are status 500. */
const httpStatus: Readonly<Record<number, number>> = {
  [Code.invalidArgument]: 400,
  [Code.outOfRange]: 400,
  [Code.unauthenticated]: 401,
  [Code.permissionDenied]: 403,
  [Code.notFound]: 404,
  [Code.deadlineExceeded]: 408,
  [Code.failedPrecondition]: 412,
  [Code.resourceExhausted]: 429,
  [Code.unimplemented]: 501,
  [Code.unavailable]: 503,
};

const [quote, backslash, open, close] = Buffer.from('"\\{}');

/** Finds the end of each JSON object. A streaming request is a sequence of them, with or without line breaks. */
class ObjectReader extends MessageReader {
  readonly #maxBytes: number;
  readonly #bodyBytes: number;
  #scannedChunks = 0;
  #scannedBytes = 0;
  #depth = 0;
  #isInString = false;
  #isEscaped = false;
  #isComplete = false;

  constructor(maxBytes: number, bodyBytes: number) {
    super();
    this.#maxBytes = maxBytes;
    this.#bodyBytes = bodyBytes;
  }

  nextSize(): number | undefined {
    while (!this.#isComplete && this.#scannedChunks < this.chunks.length) {
      this.#scan(this.chunks[this.#scannedChunks++]!);
    }
    if (this.#scannedBytes > this.#maxBytes) throw etcdError('requestTooLarge');
    if (this.#isComplete) return this.#scannedBytes;
    if (this.#depth > 0) return Math.min(this.#bodyBytes, this.#maxBytes);
    // Only white space is buffered.
    this.chunks = [];
    this.length = this.#scannedChunks = this.#scannedBytes = 0;
    return undefined;
  }

  take(): Buffer | undefined {
    if (!this.#isComplete) return undefined;
    const message = this.cut(0, this.#scannedBytes);
    this.#isComplete = false;
    this.#scannedChunks = this.#scannedBytes = 0;
    return message;
  }

  #scan(chunk: Buffer): void {
    let at = 0;
    while (at < chunk.length && !this.#isComplete) {
      const byte = chunk[at++]!;
      if (this.#isEscaped) this.#isEscaped = false;
      else if (this.#isInString) {
        this.#isEscaped = byte === backslash;
        this.#isInString = byte !== quote;
      } else if (byte === open) this.#depth++;
      else if (this.#depth === 0 && byte > 0x20) throw new DecodeError('the request is not a JSON object');
      else if (byte === close) this.#isComplete = --this.#depth === 0;
      else this.#isInString = byte === quote;
    }
    this.#scannedBytes += at;
  }
}

export class GatewayProtocol implements Protocol {
  readonly input: Readable;
  readonly output: Writable;
  readonly reader: MessageReader;
  readonly #exchange: Exchange;
  readonly #isStream: boolean;
  #hasBegun = false;

  /** `bodyBytes` is Infinity if the request does not declare its length. */
  constructor(exchange: Exchange, isStream: boolean, maxRequestBytes: number, bodyBytes: number) {
    this.input = exchange.input;
    this.output = exchange.output;
    // Base64 takes four bytes for three.
    this.reader = new ObjectReader(Math.ceil((maxRequestBytes * 4) / 3), bodyBytes);
    this.#exchange = exchange;
    this.#isStream = isStream;
  }

  decode(type: MessageType<unknown>, bytes: Buffer): unknown {
    return parseJson(type, bytes);
  }

  encode(type: MessageType<unknown>, response: unknown): Buffer {
    const result = toJson(type, response);
    return Buffer.from(this.#isStream ? `${JSON.stringify({ result })}\n` : JSON.stringify(result));
  }

  encodeInSteps(type: MessageType<unknown>, response: unknown): Encoding {
    return encodeJsonInSteps(type, response);
  }

  begin(): void {
    if (!this.#hasBegun) this.#exchange.respond(200, headers);
    this.#hasBegun = true;
  }

  end(error: EtcdError | undefined, last?: readonly Uint8Array[]): void {
    if (error === undefined) {
      this.begin();
      return endAfter(this.output, last);
    }
    const { code } = error;
    // A message can quote the request, and does not count toward the limit for responses.
    const message = error.message.slice(0, 1024);
    const status = httpStatus[code] ?? 500;
    const body = this.#isStream
      ? { error: { grpc_code: code, http_code: status, message, http_status: STATUS_CODES[status] } }
      : { error: message, message, code };
    if (this.#hasBegun) this.output.end(`${JSON.stringify(body)}\n`);
    else sendJson(this.#exchange, status, body);
  }
}

/** Sends a string as plain text. */
export function sendJson(exchange: Exchange, status: number, body: object | string): void {
  const isText = typeof body === 'string';
  exchange.respond(status, isText ? { ...headers, 'content-type': 'text/plain; charset=utf-8' } : headers);
  // The response to a HEAD request over HTTP/2 ends with its headers.
  if (!exchange.output.writableEnded) exchange.output.end(isText ? body : JSON.stringify(body));
}
