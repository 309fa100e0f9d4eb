import { once } from 'node:events';
import { type ClientHttp2Session, type ClientHttp2Stream, connect, constants } from 'node:http2';
import { createConnection, type Socket } from 'node:net';
import { onTestFinished } from 'vitest';

/** A gRPC client that cancels its calls. Like real clients, it makes no new call on a connection after a GOAWAY. */
export class CancelingClient {
  /** The error code of each GOAWAY frame. */
  readonly goaways: number[] = [];
  readonly session: ClientHttp2Session;
  readonly #socket: Socket;

  constructor(address: string) {
    const url = new URL(`http://${address}`);
    this.#socket = createConnection({ host: url.hostname, port: Number(url.port) });
    this.session = connect(url, { createConnection: () => this.#socket }).on('error', () => {});
    this.session.on('goaway', (code) => this.goaways.push(code));
    onTestFinished(() => this.session.destroy());
  }

  open(path: string): ClientHttp2Stream {
    const headers = {
      ':method': 'POST',
      ':path': path,
      'content-type': 'application/grpc',
      'user-agent': 'test',
      te: 'trailers',
    };
    return this.session.request(headers).on('error', () => {});
  }

  /** Opens `count` calls and cancels them together. Resolves once the server has processed the cancellations. */
  async cancel(path: string, count: number): Promise<void> {
    const streams = Array.from({ length: count }, () => this.open(path));
    await this.#sync();
    for (const stream of streams) stream.close(constants.NGHTTP2_CANCEL);
    await Promise.all(streams.map(async (stream) => stream.destroyed || once(stream, 'close').catch(() => {})));
    await this.#sync();
  }

  /** Completes `count` calls, and cancels each after its response, as if the two had crossed on the network. */
  async cancelLate(path: string, count: number): Promise<void> {
    const streams = Array.from({ length: count }, () => this.open(path).end(Buffer.alloc(5)).resume());
    await Promise.all(streams.map(async (stream) => once(stream, 'close')));
    await this.#sync();
    for (const { id } of streams) {
      // Node.js sends no RST_STREAM frame for a closed stream.
      const frame = Buffer.of(0, 0, 4, 3, 0, 0, 0, 0, 0, 0, 0, 0, constants.NGHTTP2_CANCEL);
      frame.writeUInt32BE(id!, 5);
      this.#socket.write(frame);
    }
    await this.#sync();
  }

  /** A ping can overtake other frames, but not those from before the previous ping. */
  async #sync(): Promise<void> {
    for (let round = 0; round < 3 && !this.session.destroyed; round++) {
      await new Promise((resolve) => this.session.ping(resolve));
    }
  }
}
