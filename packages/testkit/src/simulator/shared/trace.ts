import type { LogBatch, Message, NodeId } from '@raft/core';

/** Records a run as a deterministic hash and, optionally, as a readable log. */
export class Trace {
  /** The log, with one line per event; undefined if it is not kept. */
  readonly lines: string[] | undefined;
  #low = 0x811c9dc5;
  #high = 0x1b873593;

  readonly #write: ((line: string) => void) | undefined;

  /** `log` is either a flag to keep the lines, or a callback that receives each line immediately. */
  constructor({ log }: { readonly log: boolean | ((line: string) => void) }) {
    const lines: string[] = [];
    this.lines = log === true ? lines : undefined;
    this.#write = log === true ? (line) => lines.push(line) : log || undefined;
  }

  /** Hash of all facts so far: 16 hexadecimal digits. */
  get hash(): string {
    return [this.#high, this.#low].map((part) => (part >>> 0).toString(16).padStart(8, '0')).join('');
  }

  /** Adds numbers to the hash. They must be below 2^53, and only their integer part counts. */
  fact(...numbers: readonly number[]): void {
    for (const number of numbers) {
      this.#low = Math.imul(this.#low ^ (number | 0), 0x01000193);
      this.#high = (Math.imul(this.#high ^ (number / 4_294_967_296), 0x5bd1e995) + this.#low) | 0;
    }
  }

  /** Logs an event at the time `now`, in milliseconds. `text` is called only if logging is on. */
  note(now: number, text: () => string): void {
    this.#write?.(`${now.toFixed(3).padStart(10)}  ${text()}`);
  }
}

/** Hashes text or bytes to a number (FNV-1a), for use with {@link Trace.fact}. */
export function digest(data: string | Uint8Array): number {
  let hash = 0x811c9dc5;
  for (let position = 0; position < data.length; position++) {
    const unit = typeof data === 'string' ? data.charCodeAt(position) : (data[position] as number);
    hash = Math.imul(hash ^ unit, 0x01000193);
  }
  return hash >>> 0;
}

/** Describes a message in one line, without the data of its entries. */
export function describeMessage(message: Message, to: NodeId): string {
  const { from, term, type, ...rest } = message;
  const body = JSON.stringify({ ...rest, to: undefined }, (key, value: unknown) => {
    if (key !== 'entries' || !Array.isArray(value))
      return value instanceof Uint8Array ? `${value.length} bytes` : value;
    const entries = value as { index: number; term: number }[];
    return entries.map(({ index, term: of }) => `${index}:${of}`).join(' ');
  });
  return `${from} -> ${to}  term ${term} ${type} ${body}`;
}

/** Describes a write to the log in one line. Each part begins with a space. */
export function describeBatch({ hardState, resetTo, truncateFrom, entries }: LogBatch): string {
  const first = entries[0];
  const last = entries.at(-1);
  return [
    hardState === undefined
      ? ''
      : ` term ${hardState.term}, vote ${hardState.votedFor ?? '-'}, commit ${hardState.commitIndex}`,
    resetTo === undefined ? '' : ` reset to ${resetTo.index}:${resetTo.term}`,
    truncateFrom === undefined ? '' : ` truncate from ${truncateFrom}`,
    first === undefined || last === undefined ? '' : ` +${first.index}:${first.term}..${last.index}:${last.term}`,
  ].join('');
}
