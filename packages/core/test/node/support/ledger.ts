import { RaftError } from '../../../src/index.js';
import type { ProposeOptions, ReadOptions } from '../../../src/index.js';
import type { TestNode } from './cluster.js';

interface Write {
  readonly text: string;
  readonly startedAt: number;
  endedAt: number | undefined;
  error: unknown;
}

interface Read {
  readonly startedAt: number;
  endedAt: number | undefined;
  result: readonly string[] | undefined;
  error: unknown;
}

const describe = (error: unknown): string => (error instanceof Error ? error.message : typeof error);

/**
 * Records the calls of one run and their outcomes, to check them against what the state machines applied. Every command
 * is a unique string and a read returns all commands in order, so linearizability can be checked without a search.
 */
export class Ledger {
  readonly writes: Write[] = [];
  readonly reads: Read[] = [];
  /** A logical clock that advances whenever a call starts or ends. */
  #tick = 0;

  propose(node: TestNode, options: ProposeOptions = {}): void {
    this.write((text) => node.propose(text, options));
  }

  /** Records a write. `call` must propose the text that it is given. */
  write(call: (text: string) => Promise<unknown>): void {
    const write: Write = {
      text: `c${this.writes.length}`,
      startedAt: ++this.#tick,
      endedAt: undefined,
      error: undefined,
    };
    this.writes.push(write);
    call(write.text).then(
      () => void (write.endedAt = ++this.#tick),
      (error: unknown) => void Object.assign(write, { endedAt: ++this.#tick, error }),
    );
  }

  /** Records a read. Its level must be linearizable. */
  read(node: TestNode, options: ReadOptions = {}): void {
    const read: Read = { startedAt: ++this.#tick, endedAt: undefined, result: undefined, error: undefined };
    this.reads.push(read);
    node.read('all', options).then(
      (result) => void Object.assign(read, { endedAt: ++this.#tick, result }),
      (error: unknown) => void Object.assign(read, { endedAt: ++this.#tick, error }),
    );
  }

  get acknowledged(): number {
    return this.writes.filter((write) => write.endedAt !== undefined && write.error === undefined).length;
  }

  /** Returns one message per violation, given the final sequence of commands that the cluster applied. */
  problems(agreed: readonly string[]): string[] {
    const found: string[] = [];
    const places = new Map(agreed.map((text, position) => [text, position]));
    if (places.size !== agreed.length) found.push('a command was applied twice');
    for (const write of this.writes) found.push(...this.#aboutWrite(write, places.has(write.text)));
    for (const read of this.reads) found.push(...this.#aboutRead(read, agreed, places));
    return found;
  }

  #aboutWrite(write: Write, isDone: boolean): string[] {
    const { text, endedAt, error } = write;
    if (endedAt === undefined) return [`${text} hangs`];
    if (error === undefined) return isDone ? [] : [`${text} was acknowledged and is lost`];
    if (!(error instanceof RaftError)) return [`${text} failed with an unexpected error: ${describe(error)}`];
    return isDone && !error.maybeDone ? [`${text} failed with maybeDone false (${error.code}), but was applied`] : [];
  }

  #aboutRead(read: Read, agreed: readonly string[], places: ReadonlyMap<string, number>): string[] {
    const { startedAt, endedAt, result, error } = read;
    const name = `the read that started at ${startedAt}`;
    if (endedAt === undefined) return [`${name} hangs`];
    if (result === undefined) return error instanceof RaftError ? [] : [`${name} ended with ${describe(error)}`];
    const found: string[] = [];
    if (result.some((text, position) => agreed[position] !== text))
      found.push(`${name} returned a command that was never committed`);
    for (const write of this.writes) {
      const position = places.get(write.text) ?? Infinity;
      const acknowledgedBefore = write.error === undefined && (write.endedAt ?? Infinity) < startedAt;
      if (acknowledgedBefore && position >= result.length)
        found.push(`${name} missed ${write.text}, which was acknowledged earlier`);
      if (write.startedAt > endedAt && position < result.length)
        found.push(`${name} returned ${write.text}, which was proposed later`);
    }
    for (const earlier of this.reads) {
      const isEarlier = earlier.result !== undefined && (earlier.endedAt ?? Infinity) < startedAt;
      if (isEarlier && (earlier.result?.length ?? 0) > result.length)
        found.push(`${name} returned older state than an earlier read`);
    }
    return found;
  }
}
