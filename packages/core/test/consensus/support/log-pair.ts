import assert from 'node:assert/strict';
import { RaftLog, sizeOf } from '../../../src/consensus/log.js';
import { EntryType } from '../../../src/types.js';
import type { Entry, LogIndex, Term } from '../../../src/types.js';

interface Write {
  readonly sequence: number;
  readonly truncateFrom: LogIndex | undefined;
  readonly entries: readonly Entry[];
}

/** A simple model of the log: one array for memory, one for the disk, and a list of pending writes. */
class LogModel {
  readonly base: number;
  readonly baseTerm: Term;
  memory: Entry[] = [];
  disk: Entry[] = [];
  writes: Write[] = [];
  commitIndex: LogIndex;

  constructor(base: number, baseTerm: Term) {
    this.base = base;
    this.baseTerm = baseTerm;
    this.commitIndex = base;
  }

  get lastIndex(): LogIndex {
    return this.base + this.memory.length;
  }

  /** Completes all writes up to `sequence`. */
  persist(sequence: number): void {
    while (this.writes[0] !== undefined && this.writes[0].sequence <= sequence) {
      const { truncateFrom, entries } = this.writes.shift() as Write;
      if (truncateFrom !== undefined) this.disk.length = truncateFrom - this.base - 1;
      this.disk.push(...entries);
    }
  }

  /** The last index up to which the log on disk matches the log in memory. */
  get durableIndex(): LogIndex {
    let length = 0;
    while (length < this.disk.length && this.disk[length] === this.memory[length]) length++;
    return this.base + length;
  }

  termAt(index: LogIndex): Term | undefined {
    return index === this.base ? this.baseTerm : this.memory[index - this.base - 1]?.term;
  }
}

/** Applies each operation to both a {@link RaftLog} and the model, so that they can be compared. */
export class LogPair {
  readonly log: RaftLog;
  readonly model: LogModel;
  readonly #cacheBytes: number;
  #sequence = 0;
  /** Whether eviction has run since the last append. It runs when a write completes or entries are committed. */
  #hasEvicted = false;

  constructor(base: number, baseTerm: Term, cacheBytes: number) {
    this.model = new LogModel(base, baseTerm);
    this.#cacheBytes = cacheBytes;
    const bounds = {
      firstIndex: base + 1,
      lastIndex: base,
      terms: [{ index: base, term: baseTerm }],
      commitIndex: base,
    };
    this.log = new RaftLog(bounds, cacheBytes);
  }

  append(termStep: number, bytes: number): void {
    const { log, model } = this;
    const term = Math.max(1, log.lastTerm + Math.max(0, termStep - 2));
    const entry = { index: log.lastIndex + 1, term, type: EntryType.command, data: new Uint8Array(bytes) };
    log.append(entry);
    model.memory.push(entry);
    this.#hasEvicted = false;
  }

  truncate(at: number): void {
    const { log, model } = this;
    if (model.lastIndex === model.commitIndex) return;
    const from = model.commitIndex + 1 + (at % (model.lastIndex - model.commitIndex));
    log.truncate(from);
    model.memory.length = from - model.base - 1;
  }

  write(): void {
    const { log, model } = this;
    if (!log.hasUnwritten) return;
    const sequence = ++this.#sequence;
    model.writes.push({ sequence, ...log.takeUnwritten(sequence) });
  }

  persist(count: number): void {
    const write = this.model.writes[Math.min(count, this.model.writes.length) - 1];
    if (write === undefined) return;
    this.model.persist(write.sequence);
    this.log.persisted(write.sequence);
    this.#hasEvicted = true;
  }

  commit(at: number): void {
    const { log, model } = this;
    model.commitIndex += at % (model.lastIndex - model.commitIndex + 1);
    log.commitTo(model.commitIndex);
    this.#hasEvicted = true;
  }

  check(): void {
    const { log, model } = this;
    assert.equal(log.lastIndex, model.lastIndex);
    assert.equal(log.commitIndex, model.commitIndex);
    assert.ok(log.durableIndex <= model.durableIndex, 'an entry was marked durable before it was written');
    if (model.writes.length === 0 && !log.hasUnwritten) assert.equal(log.durableIndex, model.lastIndex);
    assert.equal(log.lastTerm, model.memory.at(-1)?.term ?? model.baseTerm);
    assert.equal(log.termAt(model.base - 1), undefined);
    assert.equal(log.termAt(model.lastIndex + 1), undefined);
    for (let index = model.base; index <= model.lastIndex; index++)
      assert.equal(log.termAt(index), model.termAt(index));
    this.#checkCache();
  }

  /** Checks that the cache holds every entry that is not yet durable and committed, and otherwise obeys its limit. */
  #checkCache(): void {
    const { log, model } = this;
    let first = model.base + 1;
    while (first <= model.lastIndex && log.cached(first, first, 1) === undefined) first++;
    assert.ok(
      first - 1 <= Math.min(model.commitIndex, model.durableIndex),
      'an entry was evicted before it was durable and committed',
    );
    const inMemory = model.memory.slice(first - model.base - 1);
    assert.deepEqual(log.cached(first, model.lastIndex, Number.POSITIVE_INFINITY), inMemory);
    const bytes = inMemory.reduce((sum, entry) => sum + sizeOf(entry), 0);
    const couldLeave = first <= Math.min(log.durableIndex, model.commitIndex);
    if (this.#hasEvicted && couldLeave) assert.ok(bytes <= this.#cacheBytes, `${bytes} bytes are kept in memory`);
  }
}
