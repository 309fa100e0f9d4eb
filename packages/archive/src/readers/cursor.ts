import { InvalidArgumentError, type LogIndex, RaftError } from '@raft/core';
import { crc32 } from '@raft/core/internal';
import type { Selection } from './selection.js';

/**
 * Describes the rows that a consumer has: the state of `backup` with the later entries up to `index` applied, and then the first
 * `offset` differences to the backup `next`. Before the end of the `initial` rows, `backup` is empty.
 *
 * Consumers store cursors, so their text cannot change: `1`, a checksum of the selection, and these fields, joined by dots.
 */
export interface Cursor {
  readonly backup: string;
  readonly index: LogIndex;
  /** The log's time at `index`. It detects an archive that has lost these entries, and has others in their place. */
  readonly time: number;
  readonly next: string;
  readonly offset: number;
}

export const cursorGone = (directory: string, cause?: Error): RaftError =>
  new RaftError(
    'RAFT_HISTORY_GONE',
    `cannot continue from the cursor in ${directory}: ${cause?.message ?? 'it has expired, or is from another archive'}; discard the rows that you have read, and start without a cursor`,
    { cause },
  );

export class CursorFormat {
  readonly #scope: string;

  constructor({ key, tables }: Selection) {
    this.#scope = crc32(Buffer.from(JSON.stringify([tables, key]))).toString(16);
  }

  encode({ backup, index, next, offset, time }: Cursor): string {
    return `1.${this.#scope}.${backup}.${index}.${time}.${next}.${offset}`;
  }

  /** Returns undefined for a cursor of another selection. */
  decode(text: string): Cursor | undefined {
    const [, scope, backup = '', index, time, next = '', offset] =
      /^1\.(\w+)\.(\w*)\.(\d+)\.(\d+)\.(\w*)\.(\d+)$/.exec(text) ?? [];
    if (scope === undefined) throw new InvalidArgumentError('invalid after: must be the cursor of an event');
    if (scope !== this.#scope) return undefined;
    return { backup, index: Number(index), time: Number(time), next, offset: Number(offset) };
  }
}
