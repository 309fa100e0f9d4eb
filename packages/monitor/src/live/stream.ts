import type { ServerResponse } from 'node:http';
import type { Server, Socket } from 'node:net';
import type { Timer } from '@raft/core';
import { realTime } from '@raft/core/internal';
import { hideInReport } from '../hide-names.js';
import { privateHeaders, send } from '../responses.js';
import type { LiveReport } from './report.js';
import { viewerSockets } from './viewers.js';

const eventIntervalMs = 250;

export interface LiveSource {
  /** Returns undefined if there is nothing new to send. */
  report(): LiveReport | undefined;
  /** Called when the last viewer has disconnected. */
  release(): void;
}

interface Viewer {
  readonly response: ServerResponse;
  readonly mayRead: () => boolean;
  readonly hidesNames: boolean;
}

/** Sends the same reports, as server-sent events, to all viewers. Without viewers, it is idle. */
export class LiveStream {
  readonly #source: LiveSource;
  readonly #maxViewers: number;
  /** Keyed by connection, because a queued pipelined response does not emit `close`. */
  readonly #viewers = new Map<Socket, Viewer>();
  #timer: Timer | undefined;

  constructor(source: LiveSource, maxViewers = 128) {
    this.#source = source;
    this.#maxViewers = maxViewers;
  }

  /** Responds with the stream, until the client disconnects, the server closes or `mayRead` returns false. */
  add(response: ServerResponse, mayRead: () => boolean, hidesNames: boolean = false): void {
    const { socket } = response.req;
    // A stream ends with its connection, so a second one on that connection would never start.
    if (socket.destroyed || this.#viewers.has(socket)) return;
    if (this.#viewers.size >= this.#maxViewers) {
      return send(response, 503, { error: `too many viewers (the limit is ${this.#maxViewers}); try again later` });
    }
    viewerSockets.add(socket);
    response.writeHead(200, {
      ...privateHeaders,
      // Compression middleware would hold back the events until its buffer is full.
      'cache-control': 'no-store, no-transform',
      'content-type': 'text/event-stream; charset=utf-8',
      // By default, nginx holds back a proxied response until its buffer is full.
      'x-accel-buffering': 'no',
      connection: 'close',
    });
    response.flushHeaders();
    const viewer = { response, mayRead, hidesNames };
    this.#viewers.set(socket, viewer);
    // A failed write also closes the socket, which is handled next.
    response.on('error', () => {});
    socket.once('close', () => this.#remove(socket));
    this.#timer ??= realTime.setInterval(() => this.#send([...this.#viewers.values()]), eventIntervalMs, {
      ref: false,
    });
    this.#send([viewer]);
  }

  #send(viewers: readonly Viewer[]): void {
    let eventFor: ((hidesNames: boolean) => string) | undefined;
    for (const { response, mayRead, hidesNames } of viewers) {
      endIfServerIsClosing(response);
      if (response.writableEnded || !isAllowed(mayRead)) endStream(response);
      // A slow reader skips events. Each event is a complete report, so it loses nothing.
      else if (!response.writableNeedDrain) response.write((eventFor ??= this.#nextEvent())(hidesNames));
    }
  }

  #nextEvent(): (hidesNames: boolean) => string {
    const report = this.#source.report();
    if (report === undefined) return () => '';
    const encode = (shown: LiveReport): string => `data: ${JSON.stringify(shown)}\n\n`;
    let whole: string | undefined;
    let unnamed: string | undefined;
    return (hidesNames) => (hidesNames ? (unnamed ??= encode(hideInReport(report))) : (whole ??= encode(report)));
  }

  #remove(socket: Socket): void {
    this.#viewers.delete(socket);
    if (this.#viewers.size > 0) return;
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#source.release();
  }
}

function isAllowed(mayRead: () => boolean): boolean {
  try {
    return mayRead();
  } catch {
    // This runs the application's `tokens` function in a timer, where an error would crash the process. The error
    // has been logged.
    return false;
  }
}

/**
 * `server.close` waits for every response to end, and emits no event until then, so streams have to poll. A server that
 * is handed its connections never listens, but unlike a closing server it has not accepted any either.
 */
function endIfServerIsClosing(response: ServerResponse): void {
  const { server } = response.req.socket as { readonly server?: Server | null };
  if (server?.listening !== false) return;
  server.getConnections((_error, accepted) => {
    if (accepted > 0) response.end();
  });
}

function endStream(response: ServerResponse): void {
  // If the connection is still open one interval after `end`, the client has stopped reading.
  if (response.writableEnded) response.destroy();
  else response.end();
}
