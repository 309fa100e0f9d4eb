import type { Applied, Codec, StateMachine } from '@raft/core';
import { ClassicLevel } from 'classic-level';

type Command = { account: string; amount: number };
type Head = { copy: number; index: number };

const json = <T>(): Codec<T> => ({
  encode: (value) => new TextEncoder().encode(JSON.stringify(value)),
  decode: (bytes) => JSON.parse(new TextDecoder().decode(bytes)),
});
const keysOf = (copy: number) => ({ gte: `${copy}/`, lt: `${copy}0` });

export class Accounts implements StateMachine<Command, number, string, number> {
  readonly codec = json<Command>();
  readonly resultCodec = json<number>();
  /** Each batch is one atomic write, and LevelDB gives every read a point-in-time view. */
  readonly hasIsolatedReads = true;
  readonly #db: ClassicLevel<string, unknown>;
  /** The active copy and its applied index, in one record so that they change atomically. */
  #head: Head = { copy: 0, index: 0 };

  constructor(directory: string) {
    this.#db = new ClassicLevel(directory, { valueEncoding: 'json' });
  }

  async appliedIndex(): Promise<number> {
    this.#head = ((await this.#db.get('head')) as Head | undefined) ?? this.#head;
    return this.#head.index;
  }

  async apply(entries: readonly Applied<Command>[]): Promise<number[]> {
    const changed = new Map<string, number>();
    const results: number[] = [];
    for (const { command } of entries) {
      const balance = (changed.get(command.account) ?? (await this.query(command.account))) + command.amount;
      changed.set(command.account, balance);
      results.push(balance);
    }
    const head = { ...this.#head, index: entries.at(-1)!.index };
    const balances = [...changed].map(([account, value]) => [`${head.copy}/${account}`, value] as const);
    await this.#put([...balances, ['head', head]]);
    this.#head = head;
    return results;
  }

  /** Enables checkpoints. There is nothing to flush, because `#put` fsyncs every write. */
  sync(): void {}

  async query(account: string): Promise<number> {
    return ((await this.#db.get(`${this.#head.copy}/${account}`)) as number | undefined) ?? 0;
  }

  async *snapshot(): AsyncGenerator<Uint8Array> {
    const { copy } = this.#head;
    // The iterator reads a point-in-time view while `apply` continues.
    for await (const [key, balance] of this.#db.iterator(keysOf(copy))) {
      yield new TextEncoder().encode(`${JSON.stringify([key.slice(2), balance])}\n`);
    }
  }

  async restore(chunks: AsyncIterable<Uint8Array>, index = 0): Promise<void> {
    // The node has stored this snapshot, and restores it again after a crash, so free the old state's disk space first.
    // Index 0 means a backup, which the node has not stored and which may be invalid.
    if (index > 0) await this.#replaceWith([], 0);
    await this.#replaceWith(chunks, index);
  }

  close(): Promise<void> {
    return this.#db.close();
  }

  async #replaceWith(chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>, index: number): Promise<void> {
    const { copy } = this.#head;
    const other = 1 - copy;
    await this.#remove(other); // clean up after an interrupted restore
    const decoder = new TextDecoder();
    let rest = '';
    for await (const chunk of chunks) {
      const lines = (rest + decoder.decode(chunk, { stream: true })).split('\n');
      rest = lines.pop()!;
      await this.#put(lines.map((line) => JSON.parse(line)).map(([account, value]) => [`${other}/${account}`, value]));
    }
    this.#head = { copy: other, index };
    await this.#put([['head', this.#head]]);
    await this.#remove(copy);
  }

  /** Always fsync: after a power failure, LevelDB can lose an unsynced write but keep later ones. */
  #put(records: readonly (readonly [string, unknown])[]): Promise<void> {
    return this.#db.batch(
      records.map(([key, value]) => ({ type: 'put', key, value })),
      { sync: true },
    );
  }

  /** LevelDB's `clear` has no sync option. */
  async #remove(copy: number): Promise<void> {
    const { gte, lt } = keysOf(copy);
    for (;;) {
      const keys = await this.#db.keys({ gte, lt, limit: 1000 }).all();
      // Deleted records use disk space until they are compacted.
      if (keys.length === 0) return this.#db.compactRange(gte, lt);
      await this.#db.batch(
        keys.map((key) => ({ type: 'del', key })),
        { sync: true },
      );
    }
  }
}
