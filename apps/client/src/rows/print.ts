import { setImmediate } from 'node:timers/promises';
import { toTypedJson } from '@raft/service/internal';
import type { CommandContext } from '../commands/context.js';
import { exitCodes, NotDoneError } from '../output/exit-codes.js';
import { CsvTable } from './csv.js';
import type { Meter } from './meter.js';

export interface Row {
  readonly table: string;
  readonly key: string;
  readonly row: unknown;
}

export interface PrintOptions {
  /** Set if one row was requested, which must then exist. */
  readonly key: string | undefined;
  readonly csv: boolean;
}

const chunkLength = 65_536;
const rowsPerIteration = 1000;

/** Prints the rows as JSON Lines or CSV, and keeps none of them. */
export async function printRows(
  rows: AsyncIterable<Row>,
  { key, csv }: PrintOptions,
  stdout: CommandContext['stdout'],
  meter: Meter,
): Promise<void> {
  const table = csv ? new CsvTable() : undefined;
  let [count, lines] = [0, ''];
  for await (const each of rows) {
    if (table === undefined) lines += `${toTypedJson(each)}\n`;
    else table.add(each.key, each.row);
    if (lines.length >= chunkLength) {
      await stdout(lines);
      lines = '';
    }
    meter.set(`exported ${++count} rows`);
    // Neither rows from memory nor writes to a file ever let a timer run.
    if (count % rowsPerIteration === 0) await setImmediate();
  }
  if (count === 0 && key !== undefined) throw new NotDoneError('row not found', exitCodes.keyNotFound);
  for (const chunk of table?.chunks() ?? [lines]) await stdout(chunk);
}
