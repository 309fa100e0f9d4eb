import type { ServerHttp2Stream } from 'node:http2';
import { Code, EtcdError, etcdError } from '../errors.js';
import { encodeInSteps, type Encoding, lengthOf } from '../wire/large.js';
import type { MessageType } from '../wire/message.js';
import { decode, encode } from '../wire/protobuf.js';
import { endAfter, MessageReader, type Protocol } from './protocol.js';

/** Each message follows a compression flag and a 32-bit length. */
const prefixBytes = 5;
const headers = { ':status': 200, 'content-type': 'application/grpc' };
const withTrailers = { waitForTrailers: true, sendDate: false };
const ok = { 'grpc-status': '0' };

class FrameReader extends MessageReader {
  readonly #maxBytes: number;

  constructor(maxBytes: number) {
    super();
    this.#maxBytes = maxBytes;
  }

  nextSize(): number | undefined {
    if (this.length < prefixBytes) return undefined;
    const first = this.chunks[0]!.length < prefixBytes ? this.join() : this.chunks[0]!;
    if (first[0] !== 0) throw new EtcdError(Code.unimplemented, 'compressed requests are not supported');
    const size = first.readUInt32BE(1);
    if (size > this.#maxBytes) throw etcdError('requestTooLarge');
    return size;
  }

  take(): Buffer | undefined {
    const end = prefixBytes + this.chunks[0]!.readUInt32BE(1);
    return this.length < end ? undefined : this.cut(prefixBytes, end);
  }
}

export class GrpcProtocol implements Protocol {
  readonly input: ServerHttp2Stream;
  readonly output: ServerHttp2Stream;
  readonly reader: MessageReader;

  constructor(stream: ServerHttp2Stream, maxRequestBytes: number) {
    this.input = this.output = stream;
    this.reader = new FrameReader(maxRequestBytes);
  }

  decode(type: MessageType<unknown>, bytes: Buffer): unknown {
    return decode(type, bytes);
  }

  encode(type: MessageType<unknown>, response: unknown): Buffer {
    const frame = encode(type, response as object, prefixBytes);
    frame[0] = 0;
    frame.writeUInt32BE(frame.length - prefixBytes, 1);
    return frame;
  }

  *encodeInSteps(type: MessageType<unknown>, response: unknown): Encoding {
    const chunks = yield* encodeInSteps(type, response);
    const prefix = Buffer.alloc(prefixBytes);
    prefix.writeUInt32BE(lengthOf(chunks), 1);
    return [prefix, ...chunks];
  }

  begin(): void {
    if (!this.output.headersSent && !this.#isGone) this.output.respond(headers, withTrailers);
  }

  end(error: EtcdError | undefined, last?: readonly Uint8Array[]): void {
    const stream = this.output;
    if (this.#isGone) return;
    const status = error ? { 'grpc-status': String(error.code), 'grpc-message': percentEncode(error.message) } : ok;
    if (error && !stream.headersSent) return stream.respond({ ...headers, ...status }, { endStream: true });
    this.begin();
    stream.on('wantTrailers', () => stream.sendTrailers(status));
    endAfter(stream, last);
  }

  get #isGone(): boolean {
    return this.output.destroyed || this.output.closed;
  }
}

function percentEncode(text: string): string {
  return text.slice(0, 1024).replace(/[^ -$&-~]+/g, (run) => Buffer.from(run).toString('hex').replace(/../g, '%$&'));
}

const unitMs: Readonly<Record<string, number>> = { H: 3_600_000, M: 60_000, S: 1000, m: 1, u: 1e-3, n: 1e-6 };

/** Converts a `grpc-timeout` header to milliseconds. Returns 0 if it is missing or malformed. */
export function parseTimeout(header: unknown): number {
  if (typeof header !== 'string') return 0;
  const ms = Number(header.slice(0, -1)) * (unitMs[header.slice(-1)] ?? 0);
  return ms > 0 ? ms : 0;
}
