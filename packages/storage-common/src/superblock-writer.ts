import { closeAfter } from './closing.js';
import { MARK_BYTES, MARK_OFFSET, SUPERBLOCK_BYTES } from './superblock.js';

/** An open file. `Lane` is a backend's scheduling hint for an fsync. */
export interface WritableFile<Lane = never> {
  /** Resolves with the number of bytes written. */
  write(source: Uint8Array, position: number): Promise<number>;
  /** Replaces `write` for the mark. */
  writeMark?(source: Uint8Array, position: number): Promise<number>;
  sync(lane?: Lane): Promise<void>;
  close(): Promise<void>;
}

export interface SuperblockCodec<Slot, Mark> {
  /** Returns the slot for this generation, and its offset in the file. */
  encodeSlot(slot: Slot): { readonly bytes: Buffer; readonly offset: number };
  encodeMark(target: Buffer, mark: Mark): void;
  /** Returns the number of slots that a change must be written to. */
  slotsFor(changed: Slot, before: Slot): 0 | 1 | 2;
}

/** Writes an open superblock file. `superblock.ts` describes the layout. */
export class SuperblockWriter<Slot extends { readonly generation: number }, Mark, Lane = never> {
  readonly #file: WritableFile<Lane>;
  readonly #codec: SuperblockCodec<Slot, Mark>;
  readonly #convertError: (error: unknown) => unknown;
  readonly #mark = Buffer.alloc(MARK_BYTES);
  #superblock: Slot;
  #lastUpdate: Promise<void> = Promise.resolve();

  constructor(
    file: WritableFile<Lane>,
    codec: SuperblockCodec<Slot, Mark>,
    superblock: Slot,
    convertError: (error: unknown) => unknown = (error) => error,
  ) {
    this.#file = file;
    this.#codec = codec;
    this.#superblock = superblock;
    this.#convertError = convertError;
  }

  get superblock(): Slot {
    return this.#superblock;
  }

  /** Resolves when the change is durable. Concurrent calls are applied in order. */
  update(change: Partial<Slot>, lane?: Lane): Promise<void> {
    const done = this.#lastUpdate.then(() => this.#write({ ...this.#superblock, ...change }, lane));
    this.#lastUpdate = done.catch(() => undefined); // the caller gets the error
    return done;
  }

  async #write(changed: Slot, lane: Lane | undefined): Promise<void> {
    const times = this.#codec.slotsFor(changed, this.#superblock);
    for (let i = 0; i < times; i++) {
      const next = { ...changed, generation: this.#superblock.generation + 1 };
      try {
        const { bytes, offset } = this.#codec.encodeSlot(next);
        await writeWhole(this.#file, bytes, offset);
        await this.#file.sync(lane);
      } catch (error) {
        throw this.#convertError(error);
      }
      this.#superblock = next;
    }
  }

  /** Records how much is durable without an fsync, which is enough to survive a process crash. Calls must not overlap. */
  async mark(mark: Mark): Promise<void> {
    this.#codec.encodeMark(this.#mark, mark);
    try {
      const written = this.#file.writeMark?.(this.#mark, MARK_OFFSET) ?? this.#file.write(this.#mark, MARK_OFFSET);
      checkWhole(await written, MARK_BYTES);
    } catch (error) {
      throw this.#convertError(error);
    }
  }

  async close(): Promise<void> {
    await this.#lastUpdate;
    await this.#file.close();
  }
}

/** Fills a new temporary file, makes it durable and closes it. The caller then renames it into place. */
export async function writeSuperblockFile<Slot>(
  file: WritableFile,
  codec: Pick<SuperblockCodec<Slot, never>, 'encodeSlot'>,
  superblock: Slot,
): Promise<void> {
  await closeAfter(file, async () => {
    await writeWhole(file, Buffer.alloc(SUPERBLOCK_BYTES), 0);
    const { bytes, offset } = codec.encodeSlot(superblock);
    await writeWhole(file, bytes, offset);
    await file.sync();
  });
}

/** Writes all of `bytes`. A short write indicates a full disk, so it rejects with `ENOSPC`. */
export async function writeWhole(file: Pick<WritableFile, 'write'>, bytes: Uint8Array, offset: number): Promise<void> {
  checkWhole(await file.write(bytes, offset), bytes.length);
}

function checkWhole(written: number, length: number): void {
  if (written < length) throw Object.assign(new Error('short write'), { code: 'ENOSPC' });
}
