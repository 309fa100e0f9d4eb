import type { LogIndex } from '@raft/core';
import type { KvChange, KvMirror } from '@raft/kv';
import { must } from '../../../../packages/testkit/src/simulator/shared/violation.js';
import { textOf } from './model.js';
import type { ModelChange } from './model.js';
import type { TimedCommand } from './timeline.js';

export type Selection = { readonly key: string } | { readonly prefix: string };

/** A watch as its client saw it. */
export interface WatchCall {
  readonly client: string;
  readonly selection: Selection;
  readonly from: LogIndex | undefined;
  readonly calledAt: number;
  /** The unique value of a successful write to the selection that the client called after `watch()`. */
  followingWrite?: string;
  readonly yielded: ModelChange[];
  /** The earliest position that the watch is known to have had, or 0. */
  start: LogIndex;
  /** The latest value of the watch's `next`. */
  next: LogIndex;
}

export const selects = (selection: Selection, key: string): boolean =>
  'key' in selection ? key === selection.key : key.startsWith(selection.prefix);

export const modelChange = (change: KvChange): ModelChange => ({
  revision: change.revision,
  key: textOf(change.key),
  value: change.type === 'put' ? textOf(change.value) : undefined,
});

export const changesOf = (commands: readonly TimedCommand[], selection: Selection): ModelChange[] =>
  commands.flatMap(({ changes }) => changes.filter(({ key }) => selects(selection, key)));

const describe = ({ revision, key, value }: ModelChange): string => `${revision} ${key}=${value ?? '(deleted)'}`;

/** Within one revision, only the changes to the same key have a defined order. */
const listed = (changes: readonly ModelChange[]): string =>
  changes
    .toSorted((a, b) => a.revision - b.revision || Number(a.key > b.key) - Number(a.key < b.key))
    .map(describe)
    .join(', ');

/** The revision of the last change to the selection that any node had applied before the true time `at`. */
function lastChangeBefore(at: number, commands: readonly TimedCommand[], selection: Selection): LogIndex {
  const isChange = (timed: TimedCommand): boolean => timed.changes.some(({ key }) => selects(selection, key));
  return commands.findLast((timed) => timed.at < at && isChange(timed))?.index ?? 0;
}

/** Checks that a watch started at the right revision, and yielded exactly the committed changes from there to `next`. */
export function checkWatch(call: WatchCall, commands: readonly TimedCommand[]): void {
  const { selection, from, calledAt, followingWrite, yielded, next } = call;
  const name = `the watch of ${call.client} on ${JSON.stringify(selection)} from ${from ?? `time ${calledAt}`}`;
  const start = call.start || (yielded[0]?.revision ?? next);
  if (start === 0) return;
  const committed = changesOf(commands, selection);
  if (from === undefined) {
    const before = lastChangeBefore(calledAt, commands, selection);
    must(start > before, () => `${name} starts at ${start}, and so includes the earlier change ${before}`);
    const write = followingWrite && committed.find(({ value }) => value === followingWrite);
    if (write) must(write.revision >= start, () => `${name} misses ${describe(write)}, which was called after it`);
  }
  must(
    yielded.every(({ revision }, at) => revision >= (yielded[at - 1]?.revision ?? 0)),
    () => `${name} yields changes out of order: ${yielded.map(describe).join(', ')}`,
  );
  // The client may have stopped in the middle of revision `next`.
  const partial = new Set(committed.filter(({ revision }) => revision === next).map(describe));
  const found = listed(yielded.filter((change) => !partial.has(describe(change))));
  const expected = listed(committed.filter(({ revision }) => start <= revision && revision < next));
  must(found === expected, () => `${name} yields [${found}] before ${next}, but the log has [${expected}]`);
}

/** Follows one mirror, and checks that it always equals the store at its revision. */
export class MirrorCheck {
  readonly #name: string;
  readonly #selection: Selection;
  readonly #commands: readonly TimedCommand[];
  #revision: LogIndex;
  /** The initial contents, with every reported change applied. */
  readonly #reported = new Map<string, ModelChange>();

  constructor(client: string, prefix: string, mirror: KvMirror, calledAt: number, commands: readonly TimedCommand[]) {
    this.#name = `the mirror of ${client} on ${prefix}`;
    this.#selection = { prefix };
    this.#commands = commands;
    this.#revision = lastChangeBefore(calledAt, commands, this.#selection);
    for (const item of contentsOf(mirror)) this.#reported.set(item.key, item);
    this.check(mirror);
  }

  /** Returns whether the mirror skipped changes, which it does when it has to list the keys again. */
  changed(mirror: KvMirror, changes: readonly KvChange[]): boolean {
    const hasSkipped = changesOf(this.#commands, this.#selection).some(
      ({ revision }) => this.#revision < revision && revision < mirror.revision,
    );
    for (const change of changes.map(modelChange)) {
      if (change.value === undefined) this.#reported.delete(change.key);
      else this.#reported.set(change.key, change);
    }
    this.check(mirror);
    return hasSkipped;
  }

  check(mirror: KvMirror): void {
    const { revision } = mirror;
    must(
      revision >= this.#revision,
      () => `${this.#name} is at revision ${revision}, but had to be at ${this.#revision}`,
    );
    this.#revision = revision;
    const stored = [...(this.#commands.findLast(({ index }) => index <= revision)?.keys ?? [])]
      .filter(([key]) => selects(this.#selection, key))
      .map(([key, item]) => ({ key, revision: item.revision, value: textOf(item.value) }));
    const [found, expected, reported] = [contentsOf(mirror), stored, [...this.#reported.values()]].map(listed);
    must(found === expected, () => `${this.#name} has [${found}] at ${revision}, but the store had [${expected}]`);
    must(found === reported, () => `${this.#name} has [${found}], but onChange has reported [${reported}]`);
  }
}

const contentsOf = (mirror: KvMirror): ModelChange[] =>
  [...mirror].map((item) => modelChange({ type: 'put', ...item }));
