import type { Clock, LogIndex } from '@raft/core';
import type { Rng } from '../../shared/rng.js';
import { optionalMembers, replay } from './machine.js';
import type { Machine, VersionedCommand } from './machine.js';

/**
 * The disk of a persistent state machine. It holds a full copy of the state and the commands applied since that copy.
 */
export class StateDisk {
  readonly #rng: Rng;
  #storeId = '';
  #copy: { readonly index: LogIndex; readonly chunks: readonly Uint8Array[] } = { index: 0, chunks: [] };
  #commands: VersionedCommand[] = [];
  /** Commands up to this index survive a crash. */
  #syncedIndex: LogIndex = 0;
  /** Generation number of the current process. Operations by state machines of earlier processes are ignored. */
  #generation = 0;
  /** Whether a fault has deleted the state, and the node has not begun to rebuild it. */
  isLost = false;

  constructor(rng: Rng) {
    this.#rng = rng;
  }

  /**
   * Prepares the disk for a new process. Commands that the previous process did not sync may be lost. If the node lost
   * its log, the state is cleared too.
   */
  restart(storeId: string): void {
    this.#generation++;
    if (storeId !== this.#storeId) {
      this.lose();
      this.isLost = false;
    }
    this.#storeId = storeId;
    const synced = this.#commands.filter(({ index }) => index <= this.#syncedIndex).length;
    this.#commands.length = this.#rng.whole(synced, this.#commands.length);
  }

  lose(): void {
    this.#copy = { index: 0, chunks: [] };
    this.#commands = [];
    this.#syncedIndex = 0;
    this.isLost = true;
  }

  /** Returns a copy of the files, to be used next to the storage with this id. */
  copy(storeId: string): StateDisk {
    const disk = new StateDisk(this.#rng.fork());
    disk.#storeId = storeId;
    disk.#copy = this.#copy;
    disk.#commands = [...this.#commands];
    disk.#syncedIndex = this.#syncedIndex;
    disk.isLost = this.isLost;
    return disk;
  }

  /**
   * Returns the state machine backed by this disk. `continued` is called with the index from which it resumes. With
   * `syncClock`, the state machine has a `sync` method, which takes time on that clock and sometimes fails.
   */
  attach(machine: Machine, continued: (index: LogIndex) => void, syncClock?: Clock): Machine {
    const generation = this.#generation;
    let commandVersion = 0;
    return {
      ...optionalMembers(machine),
      ...(syncClock && { sync: () => this.#sync(syncClock, generation) }),
      upgraded: (raised) => (raised > commandVersion ? machine.upgraded?.((commandVersion = raised)) : undefined),
      appliedIndex: async () => {
        const { index, chunks } = this.#copy;
        if (index > 0) await machine.restore(streamOf(chunks));
        await replay(machine, this.#commands);
        commandVersion = this.#commands.at(-1)?.commandVersion ?? 0;
        const last = this.#commands.at(-1)?.index ?? index;
        continued(last);
        return last;
      },
      apply: async (entries) => {
        const results = await machine.apply(entries);
        if (generation !== this.#generation) return results;
        this.isLost = false;
        this.#commands.push(...entries.map((entry) => ({ ...entry, commandVersion })));
        return results;
      },
      query: (query) => machine.query(query),
      snapshot: () => this.#syncing(machine.snapshot(), generation),
      restore: async (chunks, index = 0) => {
        const copied: Uint8Array[] = [];
        for await (const chunk of chunks) copied.push(chunk.slice());
        await machine.restore(streamOf(copied));
        commandVersion = 0;
        if (generation !== this.#generation) return;
        this.#copy = { index, chunks: copied };
        this.#commands = [];
        this.#syncedIndex = index;
        this.isLost = false;
      },
    };
  }

  async #sync(clock: Clock, generation: number): Promise<void> {
    const index = this.#commands.at(-1)?.index ?? this.#copy.index;
    await new Promise<void>((resolve) => clock.setTimer(clock.now() + this.#rng.spread(0.1, 100), resolve));
    if (this.#rng.chance(0.05)) throw new Error('the database is busy');
    if (generation === this.#generation) this.#syncedIndex = index;
  }

  /**
   * Pulls the first source chunk as soon as the consumer requests one, so that the snapshot captures the state at that
   * moment.
   */
  async *#syncing(chunks: AsyncIterable<Uint8Array>, generation: number): AsyncGenerator<Uint8Array> {
    yield* chunks;
    if (generation === this.#generation) this.#syncedIndex = this.#commands.at(-1)?.index ?? this.#copy.index;
  }
}

async function* streamOf(chunks: readonly Uint8Array[]): AsyncGenerator<Uint8Array> {
  yield* chunks;
}
