import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { privateHeaders, send } from '../node/http-answers.js';
import { markAsViewer, maxViewers } from '../node/http-connections.js';
import type { LiveReport } from './report.js';

/** Milliseconds between two events. */
const everyMs = 250;

export interface LiveSource {
  look(): LiveReport;
  /** The last viewer has gone. */
  rest(): void;
}

interface Viewer {
  readonly response: ServerResponse;
  mayRead(): boolean;
}

/** Sends the same server-sent events to all viewers. Without one, nothing runs. */
export class LiveStream {
  readonly #source: LiveSource;
  /** By connection, as a pipelined response that waits for its turn emits no `close`. */
  readonly #viewers = new Map<Socket, Viewer>();
  #timer: NodeJS.Timeout | undefined;

  constructor(source: LiveSource) {
    this.#source = source;
  }

  /** Answers a request with the stream, until its client goes or `mayRead` returns false. */
  add(response: ServerResponse, mayRead: () => boolean): void {
    const { socket } = response.req;
    // A stream ends with its connection, so a second one there would never get its turn.
    if (socket.destroyed || this.#viewers.has(socket)) return;
    if (this.#viewers.size >= maxViewers()) {
      return send(response, 503, { error: `there are ${maxViewers()} viewers already: try again later` });
    }
    markAsViewer(socket);
    response.writeHead(200, {
      ...privateHeaders,
      'content-type': 'text/event-stream; charset=utf-8',
      connection: 'close',
    });
    const viewer = { response, mayRead };
    this.#viewers.set(socket, viewer);
    response.on('error', () => {});
    socket.once('close', () => {
      this.#viewers.delete(socket);
      if (this.#viewers.size === 0) this.close();
    });
    this.#timer ??= setInterval(() => this.#send(this.#viewers.values()), everyMs).unref();
    this.#send([viewer]);
  }

  #send(viewers: Iterable<Viewer>): void {
    const event = `data: ${JSON.stringify(this.#source.look())}\n\n`;
    for (const { response, mayRead } of viewers) {
      if (!mayRead()) response.end();
      // Who reads too slowly misses events, and the next one has everything again.
      else if (!response.writableNeedDrain) response.write(event);
    }
  }

  close(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
    this.#source.rest();
  }
}
