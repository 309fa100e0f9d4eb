import type { ChangeObserver, ReadRange, ReadSet, Scope } from '../machine/changes.js';

/** Depends on a part of the state. */
export interface Reader {
  /** That part may have changed. */
  refresh(): void;
}

/** Indexes readers by the parts of the state that they have read, and finds those that a batch of commands affects. */
export class ReadSets implements ChangeObserver {
  readonly #reads = new Map<Reader, ReadSet>();
  /** Readers without a scope are refreshed after every batch. */
  readonly #byScope = new Map<Scope | undefined, Set<Reader>>();
  readonly #byRange = new Map<string, Map<ReadRange, Reader>>();
  /** The scopes that have readers and have changed since the last refresh. */
  readonly #stale = new Set<Scope | undefined>();
  readonly #due = new Set<Reader>();

  get(reader: Reader): ReadSet | undefined {
    return this.#reads.get(reader);
  }

  /** Replaces what the reader depends on. Readers must not share a range object. */
  set(reader: Reader, reads: ReadSet): void {
    this.delete(reader);
    this.#reads.set(reader, reads);
    for (const scope of reads.scopes) this.#byScope.getOrInsertComputed(scope, () => new Set()).add(reader);
    for (const range of reads.ranges)
      this.#byRange.getOrInsertComputed(range.scope, () => new Map()).set(range, reader);
  }

  delete(reader: Reader): void {
    const { scopes = [], ranges = [] } = this.#reads.get(reader) ?? {};
    for (const scope of scopes) removeFrom(this.#byScope, scope, reader);
    for (const range of ranges) removeFrom(this.#byRange, range.scope, range);
    this.#reads.delete(reader);
  }

  get hasRanges(): boolean {
    return this.#byRange.size > 0;
  }

  changed(scope: Scope | undefined): void {
    // Even an empty map would compute the hash of a row's id.
    if (this.#byScope.size > 0 && this.#byScope.has(scope)) this.#stale.add(scope);
  }

  positionChanged(scope: string, position: string): void {
    this.#byRange.get(scope)?.forEach((reader, { high, low }) => {
      if (low <= position && position < high) this.#due.add(reader);
    });
  }

  allChanged(): void {
    for (const reader of this.#reads.keys()) this.#due.add(reader);
  }

  /** Called after each batch. */
  refresh(): void {
    this.changed(undefined);
    for (const scope of this.#stale) {
      this.#stale.delete(scope);
      for (const reader of this.#byScope.get(scope) ?? []) this.#due.add(reader);
    }
    for (const reader of this.#due) {
      this.#due.delete(reader);
      reader.refresh();
    }
  }
}

function removeFrom<Key, Member>(
  groups: Map<Key, Pick<Set<Member>, 'delete' | 'size'>>,
  key: Key,
  member: Member,
): void {
  const group = groups.get(key);
  if (group?.delete(member) === true && group.size === 0) groups.delete(key);
}
