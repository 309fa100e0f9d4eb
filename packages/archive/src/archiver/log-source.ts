import { randomUUID } from 'node:crypto';
import { type RowLogPage, type RowLogRequest, rowLogStarts, rowLogStatuses } from '@raft/service/internal';
import type { Failures } from './failures.js';
import { type LogClient, LogStream } from './log-stream.js';
import type { End } from './writer.js';

/** Where the archive continues. */
type Start =
  | { readonly at: 'end' }
  /** The archive is empty. A backup compacts the leader's log, so it first saves what the members still hold. */
  | { readonly at: 'beginning' }
  /** No member has the entries after the archive's end. */
  | { readonly at: 'gap' }
  | { readonly at: 'new history'; readonly clusterUuid: string };

export interface Received {
  readonly page: RowLogPage;
  /** Unless this is `end`, the page is empty, and the archive has to skip to it. */
  readonly at: Start['at'];
  readonly stream: LogStream;
}

/** Decides which member the next page comes from, and from which position. */
export class LogSource {
  readonly #client: LogClient;
  readonly #failures: Failures;
  readonly #signal: AbortSignal | undefined;
  #stream: LogStream | undefined;
  #start: Start = { at: 'end' };
  /** The members that have not yet been asked for the entries that the leader has compacted. */
  #others: string[] | undefined;

  constructor(client: LogClient, failures: Failures, signal: AbortSignal | undefined) {
    this.#client = client;
    this.#failures = failures;
    this.#signal = signal;
  }

  /** Resolves with undefined if the caller has to try again. The page may have the status `otherHistory`. */
  async next(end: End | undefined): Promise<Received | undefined> {
    if (end === undefined && this.#start.at === 'end') this.#start = { at: 'beginning' };
    const start = this.#start;
    const address = this.#stream === undefined && start.at === 'beginning' ? await this.#oldestLog() : undefined;
    if (this.#signal?.aborted === true) return undefined;
    const stream = (this.#stream ??= new LogStream(this.#client, this.#request(end), address));
    const page = await stream.next().catch((error: unknown) => {
      if (stream.address === undefined) throw error;
      this.#failures.logBehind(`cannot read the log of ${stream.address}`, error);
      return null;
    });
    if (page === undefined) return void this.close();
    if (page === null || page.status === rowLogStatuses.compacted) return void (await this.#askAnotherMember(end));
    this.#start = { at: 'end' };
    // The servers have changed again since their history was accepted.
    if (start.at === 'new history' && page.clusterUuid !== start.clusterUuid) return void this.close();
    // A member that lacked the previous position may have this one.
    if (page.through > (end?.start.index ?? 0) || page.isLast) this.#others = undefined;
    // The leader has the rest.
    if (stream.address !== undefined && page.isLast) this.close();
    return { page, at: start.at, stream };
  }

  isOpen(stream: LogStream): boolean {
    return stream === this.#stream;
  }

  /** Continues at the newest entry of that cluster. */
  follow(clusterUuid: string): void {
    this.close();
    this.#others = undefined;
    this.#start = { at: 'new history', clusterUuid };
  }

  /** Call this after an error. The members that were down may return with the entries of a gap. */
  reset(): void {
    this.close();
    if (this.#start.at === 'gap') this.#start = { at: 'end' };
  }

  /** The next call of `next` opens another stream. */
  close(): void {
    this.#stream?.close();
    this.#stream = undefined;
  }

  #request(end: End | undefined): RowLogRequest {
    const { at } = this.#start;
    if (at === 'beginning') return { start: rowLogStarts.oldest };
    if (at === 'new history') return { start: rowLogStarts.newest };
    const { clusterUuid, start } = end!;
    const mark = Buffer.from(start.mark, 'base64');
    return { start: at === 'gap' ? rowLogStarts.newest : rowLogStarts.after, clusterUuid, after: start.index, mark };
  }

  /** Resolves with the address of the member whose log begins first, or with undefined if that is the leader's. */
  async #oldestLog(): Promise<string | undefined> {
    const firstIndexOf = async (address?: string): Promise<number> => {
      const request = { stream: randomUUID(), start: rowLogStarts.oldest };
      return (await this.#client.readRowLog(request, { signal: this.#signal }, address)).through;
    };
    const ofLeader = await firstIndexOf();
    const addresses = await this.#addresses();
    // The history of a member that is down is not worth delaying the archive.
    const indexes = await Promise.all(addresses.map((address) => firstIndexOf(address).catch(() => Infinity)));
    const oldest = Math.min(...indexes);
    return oldest < ofLeader ? addresses[indexes.indexOf(oldest)] : undefined;
  }

  async #addresses(): Promise<string[]> {
    return Object.values((await this.#client.members({ signal: this.#signal })).addresses);
  }

  /** Members compact at different times, so a gap is declared only if none has the next entry. */
  async #askAnotherMember(end: End | undefined): Promise<void> {
    this.close();
    if (this.#start.at !== 'end') return;
    this.#others ??= await this.#addresses();
    const address = this.#others.shift();
    if (address !== undefined) this.#stream = new LogStream(this.#client, this.#request(end), address);
    else {
      this.#others = undefined;
      this.#start = { at: 'gap' };
    }
  }
}
