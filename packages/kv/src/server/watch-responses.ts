import type { Call, LogIndex } from '@raft/core';
import { nextIteration, ResponseThrottle } from '@raft/service/internal';
import { changeOf } from '../state-machine/history.js';
import { encodeChanges, joinChanges, type PollResult } from '../wire/response.js';
import type { PendingWatch } from './change-scan.js';

/** Response bytes built per event-loop iteration, and the overhead charged per response and per change. */
const responseBytesPerIteration = 512 * 1024;
const responseOverheadBytes = 4096;
const changeOverheadBytes = 256;

/** Maximum key and value bytes in the responses that wait for their connections. They are copies of the history. */
const maxQueuedBytes = 64 * 1024 * 1024;

/** Changes encoded per event-loop iteration. Only a large revision makes a response longer than this. */
const changesPerSlice = 2000;

export interface WatchResult extends PollResult {
  /** The whole Response, if it is large. In that case, `changes` is empty. */
  readonly encoded?: Uint8Array;
}

export interface RespondingWatch extends PendingWatch {
  readonly call: Call | undefined;
  /** The watch's part of `#queuedBytes`. */
  queuedBytes: number;
  /** The connection has reserved space for the response, so it will be sent without a long wait. */
  hasRoom: boolean;
  hasEnded: boolean;
  readonly resolve: (answer: WatchResult) => void;
  readonly reject: (error: unknown) => void;
}

/** Sends the changes that watches have found, as fast as their connections take them and in bounded memory. */
export class WatchResponses {
  readonly #throttle = new ResponseThrottle(responseBytesPerIteration);
  #queuedBytes = 0;
  /** Large responses are encoded one at a time. */
  #encoding: Promise<void> = Promise.resolve();

  /**
   * Builds the response only once it can be sent, because it uses far more memory than the matched changes. Calls
   * `rescan` instead if it had to drop them.
   */
  send(watch: RespondingWatch, next: LogIndex, rescan: () => void): void {
    const { call, found, bytes, resolve } = watch;
    if (watch.hasEnded) return;
    const weight = responseOverheadBytes + found.length * changeOverheadBytes + bytes;
    if (watch.hasRoom || this.#queuedBytes < maxQueuedBytes) {
      watch.queuedBytes = bytes;
      this.#queuedBytes += bytes;
      this.#throttle.schedule(call, weight, () => {
        if (found.length <= changesPerSlice) resolve({ changes: found.map(changeOf), next });
        else this.#encoding = this.#encoding.then(() => encodeInSlices(watch, next)).catch(watch.reject);
      });
      return;
    }
    // Clients that do not read their responses must not fill the heap. Drop the copies, and read the changes again when
    // the connection can send. If the history has evicted them by then, the watch ends like any that lags too far.
    watch.from = found[0]!.revision;
    watch.bytes = found.length = 0;
    this.#throttle.schedule(call, weight, () => {
      if (watch.hasEnded) return;
      watch.hasRoom = true;
      rescan();
    });
  }

  /** Call this once when the watch has ended, in any way. */
  release(watch: RespondingWatch): void {
    this.#queuedBytes -= watch.queuedBytes;
    watch.hasEnded = true;
  }
}

async function encodeInSlices(watch: RespondingWatch, next: LogIndex): Promise<void> {
  const parts: Uint8Array[] = [];
  for (let at = 0; at < watch.found.length; at += changesPerSlice) {
    if (watch.hasEnded) return;
    parts.push(encodeChanges(watch.found.slice(at, at + changesPerSlice).map(changeOf)));
    await nextIteration();
  }
  watch.resolve({ changes: [], next, encoded: joinChanges(parts, next) });
}
