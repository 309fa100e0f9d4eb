import { RaftError } from '@raft/core';
import type { Address, Channel, Connector } from '@raft/core';
import { messageOf } from './context.js';
import type { Context } from './context.js';
import { decodeReportResponse, encodeReportRequest } from './report.js';
import type { Report } from './report.js';

interface ContactsHost {
  readonly connector: Connector;
  readonly discover: () => Promise<readonly Address[]>;
  /** Returns this instance's next report. */
  report(): Report;
  /** Takes the response to `request`. */
  receive(response: Report, request: Report): void;
}

interface Contact {
  channel: Channel | undefined;
  askedAt: number;
  isAsking: boolean;
  /** The outcome of the last completed request, with the time and sequence number of that request. */
  response: { readonly report: Report; readonly askedAt: number; readonly sequence: number } | undefined;
  error: unknown;
  /** When the request that failed was sent. */
  failedAt: number;
}

const never = Number.NEGATIVE_INFINITY;

/** Runs lookups and exchanges reports, and keeps their latest results. Nothing here waits for a slow instance. */
export class Contacts {
  readonly #context: Context;
  readonly #host: ContactsHost;
  readonly #contacts = new Map<Address, Contact>();
  #lookup = { startedAt: never, isPending: false };
  #discovered: { readonly addresses: readonly Address[]; readonly at: number } | undefined;
  #failure: { readonly since: number; message: string; isLogged: boolean } | undefined;
  #discardedAt = never;
  #isClosed = false;

  constructor(context: Context, host: ContactsHost) {
    this.#context = context;
    this.#host = host;
  }

  /** The result of the last lookup, unless it failed or is outdated. */
  get discovered(): readonly Address[] | undefined {
    const { clock, timing } = this.#context;
    const { addresses, at = never } = this.#discovered ?? {};
    return clock.now() - at <= timing.deadMs ? addresses : undefined;
  }

  /** Why discovery or a request to one of these addresses has failed, if it has. */
  problem(addresses: readonly Address[]): string | undefined {
    const failed = addresses.find((address) => this.#contacts.get(address)?.error !== undefined);
    return failed === undefined ? this.#failure?.message : `${failed}: ${messageOf(this.#contacts.get(failed)?.error)}`;
  }

  /** Whether a request sent at or after `since` has shown that this server runs an earlier version or has fixed peers. */
  lacksAutopilot(address: Address, since: number = never): boolean {
    const { error, failedAt = never } = this.#contacts.get(address) ?? {};
    if (failedAt < since) return false;
    return error instanceof RaftError && ['RAFT_CHANNEL_REFUSED', 'RAFT_INVALID_ARGUMENT'].includes(error.code);
  }

  /** The latest recent response from each address, if its request came after the report with this sequence number. */
  responses(afterSequence = 0): Map<Address, Report> {
    const { clock, timing } = this.#context;
    const since = Math.max(clock.now() - timing.deadMs, this.#discardedAt);
    const responses = new Map<Address, Report>();
    for (const [address, { response }] of this.#contacts) {
      if (response !== undefined && response.askedAt > since && response.sequence > afterSequence)
        responses.set(address, response.report);
    }
    return responses;
  }

  /** Ignores the responses to all requests so far. */
  discardResponses(): void {
    this.#discardedAt = this.#context.clock.now();
  }

  /** Starts a lookup if the last one began at least `intervalMs` ago. A lookup that hangs is given up. */
  lookUp(intervalMs: number): void {
    const { clock, timing } = this.#context;
    const ageMs = clock.now() - this.#lookup.startedAt;
    if (ageMs < (this.#lookup.isPending ? timing.alarmMs : intervalMs)) return;
    if (this.#lookup.isPending) this.#lookupFailed(`no result within ${timing.alarmMs} ms`, this.#lookup.startedAt);
    void this.#runLookup();
  }

  async #runLookup(): Promise<void> {
    const { clock, wake } = this.#context;
    const lookup = { startedAt: clock.now(), isPending: true };
    this.#lookup = lookup;
    try {
      const addresses = [...new Set(await this.#host.discover())];
      if (lookup !== this.#lookup) return;
      this.#discovered = { addresses, at: clock.now() };
      this.#failure = undefined;
    } catch (error) {
      if (lookup === this.#lookup) this.#lookupFailed(messageOf(error), clock.now(), error);
    }
    lookup.isPending = false;
    wake();
  }

  /** A name often does not resolve for a few seconds during a deploy, so only a lasting failure is a warning. */
  #lookupFailed(message: string, since: number, error?: unknown): void {
    const { clock, log, timing } = this.#context;
    this.#discovered = undefined;
    const failure = (this.#failure ??= { since, message, isLogged: false });
    failure.message = message;
    if (failure.isLogged || this.#isClosed || clock.now() - failure.since < timing.alarmMs) return;
    failure.isLogged = true;
    log('warn', 'discovery_failed', `discovery keeps failing: ${message}`, error);
  }

  /** Sends a report, unless one is in flight or was sent within `intervalMs`. */
  poll(address: Address, intervalMs: number): void {
    const contact = this.#contact(address);
    if (!contact.isAsking && this.#context.clock.now() - contact.askedAt >= intervalMs) void this.send(address);
  }

  /** Sends a report now. Never rejects. */
  async send(address: Address, timeoutMs: number = this.#context.timing.requestTimeoutMs): Promise<void> {
    const { clock, wake } = this.#context;
    const contact = this.#contact(address);
    const askedAt = (contact.askedAt = clock.now());
    const request = this.#host.report();
    contact.isAsking = true;
    try {
      if (contact.channel?.closed !== false) contact.channel = this.#host.connector.connect(address);
      const bytes = await contact.channel.request(encodeReportRequest(request, timeoutMs), { timeoutMs });
      const report = decodeReportResponse(bytes);
      contact.response = { report, askedAt, sequence: request.sequence };
      contact.error = undefined;
      if (!this.#isClosed) this.#host.receive(report, request);
    } catch (error) {
      contact.response = undefined;
      contact.error = error;
      contact.failedAt = askedAt;
      // The host may be gone without having closed the connection.
      if (error instanceof RaftError && error.code === 'RAFT_TIMEOUT') contact.channel?.close();
    }
    contact.isAsking = false;
    wake();
  }

  /** Disconnects from the addresses that are no longer polled. */
  prune(): void {
    const { clock, timing } = this.#context;
    for (const [address, { askedAt, channel, isAsking }] of this.#contacts) {
      if (isAsking || clock.now() - askedAt <= timing.deadMs) continue;
      channel?.close();
      this.#contacts.delete(address);
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const { channel } of this.#contacts.values()) channel?.close();
  }

  #contact(address: Address): Contact {
    let contact = this.#contacts.get(address);
    if (contact !== undefined) return contact;
    contact = {
      channel: undefined,
      askedAt: never,
      isAsking: false,
      response: undefined,
      error: undefined,
      failedAt: never,
    };
    this.#contacts.set(address, contact);
    return contact;
  }
}
