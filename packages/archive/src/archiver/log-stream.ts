import { randomUUID } from 'node:crypto';
import type { ClusterClient } from '@raft/service';
import { type RowLogClient, type RowLogPage, type RowLogRequest, rowLogStatuses } from '@raft/service/internal';

/** Pages have up to 1 MiB, so this allows 80 MiB per second with round trips of 100 ms. */
const MAX_AHEAD = 8;
/** Requests are sent at this interval without waiting for responses, so that the lag does not depend on the distance. */
const BUSY_POLL_MS = 50;
const IDLE_POLL_MS = 200;
/** How often an archive records that it is still complete. A log without entries for this long counts as idle. */
const CONFIRM_MS = 1000;
/** All requests may have to share a slow link. */
const PAGE_TIMEOUT_MS = 30_000;

export type LogClient = RowLogClient & Pick<ClusterClient, 'backup' | 'members'>;

/** Reads the log of one server process, from the leader or from the member at `address`. */
export class LogStream {
  readonly address: string | undefined;
  readonly #client: LogClient;
  readonly #request: RowLogRequest;
  readonly #closed = new AbortController();
  /** By sequence number. */
  readonly #arrived = new Map<number, RowLogPage>();
  #server: string | undefined;
  #through: number | undefined;
  #wanted = 0;
  #inFlight = 0;
  #isBehind = false;
  #isConfirming = false;
  #wantsConfirmation = true;
  #sentAt = -Infinity;
  #confirmedAt = -Infinity;
  #busyAt = performance.now();
  /** Set once no more requests are sent. */
  #end: { readonly error?: Error } | undefined;
  #wake: () => void = () => {};

  constructor(client: LogClient, start: RowLogRequest, address?: string) {
    this.address = address;
    this.#client = client;
    this.#request = { ...start, stream: randomUUID() };
  }

  /** Resolves with undefined if the stream has been closed, has lost a page, or has moved to another server. Open a new one then. */
  async next(): Promise<RowLogPage | undefined> {
    while (!this.#closed.signal.aborted) {
      const page = this.#arrived.get(this.#wanted);
      // The server has evicted and reopened the stream, and the response that would have said so is lost or late.
      if (page !== undefined && page.after !== (this.#through ?? page.after)) break;
      if (page !== undefined) this.#take(page);
      while (this.#delayMs() <= 0) void this.#fetch();
      if (page !== undefined) return page;
      if (this.#inFlight === 0 || this.#end !== undefined) {
        if (this.#end?.error !== undefined) throw this.#end.error;
        if (this.#end !== undefined || this.#arrived.size > 0) break;
      }
      await this.#wait(Math.max(0, Math.min(this.#delayMs(), CONFIRM_MS)));
    }
    return undefined;
  }

  close(): void {
    this.#closed.abort();
    this.#wake();
  }

  #take(page: RowLogPage): void {
    this.#arrived.delete(this.#wanted++);
    this.#through = page.through;
    if (page.status !== rowLogStatuses.ok) this.#end = {};
    if (page.entries.length > 0) this.#busyAt = performance.now();
    if (page.isConfirmed) [this.#wantsConfirmation, this.#confirmedAt] = [false, performance.now()];
    this.#wantsConfirmation ||= performance.now() - this.#confirmedAt >= CONFIRM_MS;
    this.#isBehind = !page.isLast;
  }

  /** The time until the next request is due. */
  #delayMs(): number {
    const ahead = this.#inFlight + this.#arrived.size;
    // The first response tells which server has the stream.
    if (this.#end !== undefined || ahead >= (this.#wanted === 0 ? 1 : MAX_AHEAD)) return Infinity;
    const now = performance.now();
    if (this.#isBehind) return 0;
    return this.#sentAt + (now - this.#busyAt < CONFIRM_MS ? BUSY_POLL_MS : IDLE_POLL_MS) - now;
  }

  async #fetch(): Promise<void> {
    const confirm = this.#wantsConfirmation && !this.#isConfirming;
    const options = { timeoutMs: this.#wanted === 0 ? undefined : PAGE_TIMEOUT_MS, signal: this.#closed.signal };
    this.#isConfirming ||= confirm;
    this.#sentAt = performance.now();
    this.#inFlight++;
    try {
      const page = await this.#client.readRowLog({ ...this.#request, confirm }, options, this.address);
      this.#server ??= page.server;
      // After a failover or an eviction, the server has opened the stream again at its start.
      const isReopened = page.server !== this.#server || (page.sequence === 0 && this.#wanted > 0);
      if (isReopened) this.#end ??= {};
      else if (this.#end === undefined) this.#arrived.set(page.sequence, page);
    } catch (error) {
      this.#end ??= { error: error as Error };
    }
    if (confirm) this.#isConfirming = false;
    this.#inFlight--;
    this.#wake();
  }

  async #wait(ms: number): Promise<void> {
    let timer: NodeJS.Timeout | undefined;
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
      timer = setTimeout(resolve, ms);
    });
    clearTimeout(timer);
  }
}
