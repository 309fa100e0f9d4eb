// Converts the rows of a query or a RETURNING clause to JSON values.
import type { SQLOutputValue } from 'node:sqlite';
import type { Rows } from './protocol.ts';
import { reject } from './sql.ts';

const MAX_RESULT_LENGTH = 1_000_000;

/** Collects the rows of one result, which can come from several statements. */
export class ResultRows {
  readonly rows: Rows[number][] = [];
  #length = 0;

  add(found: Iterable<Record<string, SQLOutputValue>>): void {
    for (const row of found) this.rows.push(Object.fromEntries(Object.entries(row).map((cell) => this.#convert(cell))));
  }

  /** Measures each value separately, because the JSON of a whole row can be too long for a string. */
  #convert([name, value]: [string, SQLOutputValue]): [string, string | number | null] {
    const cell: [string, string | number | null] = [name, toJson(value)];
    this.#length += JSON.stringify(cell).length;
    if (this.#length > MAX_RESULT_LENGTH)
      reject(`the result is longer than ${MAX_RESULT_LENGTH} characters; return fewer rows or columns`);
    return cell;
  }
}

function toJson(value: SQLOutputValue): string | number | null {
  if (value instanceof Uint8Array) return value.toBase64();
  if (typeof value !== 'bigint') return value;
  return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
}
