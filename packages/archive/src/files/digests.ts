import { crc32, tableOf } from '@raft/core/internal';

// The archiver records a digest of each table in a backup. A reader whose rows have the same digests need not load that backup.
//
// The rows of a table fall into 16 groups, by the CRC-32 of their id in UTF-8, so that the reader of one row has to keep only that
// row's group. A digest is a uint32 LE for each group, in base64: the sum of the CRC-32 of each row's id followed by its bytes.

const GROUPS = 16;

export const hashId = (id: string): number => crc32(Buffer.from(id));
export const groupOf = (idHash: number): number => idHash % GROUPS;

export class Digests {
  readonly #sums = new Map<string, Uint32Array>();

  static decode(tables: Readonly<Record<string, string>>): Digests {
    const digests = new Digests();
    for (const [table, text] of Object.entries(tables)) {
      const bytes = Buffer.from(text, 'base64');
      digests.#sums.set(
        table,
        Uint32Array.from({ length: GROUPS }, (_, group) => bytes.readUInt32LE(4 * group)),
      );
    }
    return digests;
  }

  /** Also lists the tables in `defined` that have no rows. */
  encode(defined: readonly string[]): Record<string, string> {
    const entries = [...new Set([...defined, ...this.#sums.keys()])].map((table): [string, string] => {
      const bytes = Buffer.alloc(4 * GROUPS);
      this.#sums.get(table)?.forEach((sum, group) => bytes.writeUInt32LE(sum, 4 * group));
      return [table, bytes.toString('base64')];
    });
    return Object.fromEntries(entries);
  }

  /** Replaces a row's bytes. Undefined means that the row does not exist. */
  replace(id: string, before: Uint8Array | undefined, after: Uint8Array | undefined): void {
    const [table, hash] = [tableOf(id), hashId(id)];
    const sums = this.#sums.getOrInsertComputed(table, () => new Uint32Array(GROUPS));
    sums[groupOf(hash)]! += (after ? crc32(after, hash) : 0) - (before ? crc32(before, hash) : 0);
  }

  /** Compares the groups that `includes` selects. */
  equals(other: Digests, includes: (table: string, group: number) => boolean): boolean {
    const sumOf = (digests: Digests, table: string, group: number): number => digests.#sums.get(table)?.[group] ?? 0;
    for (const table of new Set([...this.#sums.keys(), ...other.#sums.keys()]))
      for (let group = 0; group < GROUPS; group++)
        if (includes(table, group) && sumOf(this, table, group) !== sumOf(other, table, group)) return false;
    return true;
  }
}
