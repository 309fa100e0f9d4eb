import { escapeControls, UsageError } from '@raft/cli/internal';
import { toPlainJson } from '@raft/service/internal';

/** A table whose rows use ids as field names would otherwise print mostly commas, in quadratic space. */
const maxColumns = 1000;
const chunkLength = 65_536;
/** Ends a buffered line. No cell contains it, because control characters are escaped. */
const lineEnd = '\0';

/**
 * A spreadsheet evaluates a formula even in quotes, unless an apostrophe precedes it. If its separator is a semicolon or a tab, it also
 * ignores the quotes after the first column, so a cell can start inside a text, after that separator or a line break.
 */
const beforeFormula = /(?<=^|[;\t\n])(?=["[\s--[\t\n]]]*[=+\-@\uff1d\uff0b\uff0d\uff20])|^(?=[\t\r\n])/gv;
/** Amounts are often stored as strings, and an apostrophe would leave them out of a sum. */
const negativeNumber = /^-[\d.,]*\d(?:e[+-]?\d+)?$/i;

/** Identifies the column of a row that has no fields, such as an array or a `Set`. */
const wholeRow: unique symbol = Symbol('row');

/**
 * Collects rows as CSV, with one column per field. The last row can still add a column to the header, so nothing is printed until
 * then. The lines are kept as bytes, which need far less memory than the rows.
 */
export class CsvTable {
  /** In the order of their first appearance, so that an earlier line lacks only trailing cells. */
  readonly #columns = new Set<string | typeof wholeRow>();
  readonly #chunks: { readonly lines: Buffer; readonly width: number }[] = [];
  #lines = '';

  add(key: string, row: unknown): void {
    // Convert first, so that the cells are the same whether the server or this process has decoded the row.
    const plain: unknown = JSON.parse(toPlainJson(row));
    const hasFields = typeof plain === 'object' && plain !== null && !Array.isArray(plain);
    const fields = new Map<string | typeof wholeRow, unknown>(hasFields ? Object.entries(plain) : [[wholeRow, plain]]);
    const added = [...fields.keys()].filter((name) => !this.#columns.has(name));
    if (added.length > 0 || this.#lines.length >= chunkLength) this.#endChunk();
    for (const name of added) this.#columns.add(name);
    if (this.#columns.size > maxColumns)
      throw new UsageError(`cannot print CSV: the rows have more than ${maxColumns} distinct fields; omit --csv`);
    this.#lines += [key, ...Array.from(this.#columns, (name) => fields.get(name))].map(cellOf).join() + lineEnd;
  }

  /** Yields the header and all lines. They are bytes, because stdout would escape the CR LF in a text. */
  *chunks(): Generator<Buffer, void> {
    this.#endChunk();
    // Without the byte order mark, Excel reads the file in a legacy code page.
    yield Buffer.from(`\ufeff${this.#header().join()}\n`);
    for (const { lines, width } of this.#chunks)
      yield Buffer.from(lines.toString().replaceAll(lineEnd, `${','.repeat(this.#columns.size - width)}\n`));
  }

  #endChunk(): void {
    if (this.#lines !== '') this.#chunks.push({ lines: Buffer.from(this.#lines), width: this.#columns.size });
    this.#lines = '';
  }

  /** A name that is taken gets a leading underscore. The fields choose first, so a field `key` keeps its name. */
  #header(): string[] {
    const taken = new Set<string>();
    const unique = (name: string): string => {
      const cell = cellOf(name);
      if (taken.has(cell)) return unique(`_${name}`);
      taken.add(cell);
      return cell;
    };
    const fields = Array.from(this.#columns, (name) => (name === wholeRow ? undefined : unique(name)));
    return [unique('key'), ...fields.map((cell) => cell ?? unique('row'))];
  }
}

function cellOf(value: unknown): string {
  if (value === undefined || value === null) return '';
  if (typeof value === 'number' || typeof value === 'boolean') return String(value);
  const text = escapeControls(typeof value === 'string' ? value : JSON.stringify(value), '\r\n\t')
    // A lone carriage return hides text in a terminal. UTF-8 cannot hold half a surrogate pair, so two keys would become the same.
    .replaceAll(/\r(?!\n)|\p{Cs}/gu, (character) => JSON.stringify(character).slice(1, -1));
  return `"${(negativeNumber.test(text) ? text : text.replaceAll(beforeFormula, "'")).replaceAll('"', '""')}"`;
}
