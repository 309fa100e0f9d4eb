import type { Address } from '@raft/core';

/** Milliseconds after a slow run during which a fast run does not clear the query. Its arguments may differ. */
const rememberMs = 60_000;
/** Maximum names. Beyond this, the oldest is forgotten. */
const maxNames = 256;

/** A run of a query that has completed its call. */
export interface SlowRun {
  readonly address: Address;
  readonly historyId: number;
  readonly tookMs: number;
}

interface SuspectQuery {
  slowUntil: number;
  /** The latest slow run, until an attempt at its server fails. */
  run: SlowRun | undefined;
}

/**
 * Remembers the application's queries that may block their server.
 *
 * Such a server looks like one that has paused, so the client moves the query to the next leader. If the query was the
 * cause, it blocks that leader too, and so would every further move and every later call. A query that has moved is
 * therefore a suspect until it runs fast, which after a real pause is immediately. A suspect does not leave a silent
 * server, and returns to the server that ran it last, which by then has lost any leadership that it had.
 *
 * A run is slow if it takes 400 ms or more, with a higher threshold on a slow link. Queries are identified by their
 * first element, and all that are not arrays starting with a string count as one. A subscription whose first result was
 * slow stays for 5 s at a server that has lost its leader.
 */
export class SlowQueries {
  readonly #suspects = new Map<string, SuspectQuery>();

  has(name: string): boolean {
    return this.#suspects.has(name);
  }

  lastRun(name: string, historyId: number): SlowRun | undefined {
    const run = this.#suspects.get(name)?.run;
    return run?.historyId === historyId ? run : undefined;
  }

  moved(name: string): void {
    if (!this.has(name)) this.#set(name, { slowUntil: -Infinity, run: undefined });
  }

  ranSlowly(name: string, run: SlowRun, now: number): void {
    this.#set(name, { slowUntil: now + rememberMs, run });
  }

  ranFast(name: string, now: number): void {
    if (now >= (this.#suspects.get(name)?.slowUntil ?? Infinity)) this.#suspects.delete(name);
  }

  failed(name: string, address: Address): void {
    const suspect = this.#suspects.get(name);
    if (suspect?.run?.address === address) suspect.run = undefined;
  }

  #set(name: string, suspect: SuspectQuery): void {
    this.#suspects.delete(name);
    this.#suspects.set(name, suspect);
    if (this.#suspects.size > maxNames) this.#suspects.delete(this.#suspects.keys().next().value!);
  }
}
