import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { currentName, logName, tableName } from './file-names.js';
import { readVarint, recordsOf } from './log-file.js';
import type { TableRange } from './table.js';

/*
 * LEVELDB'S MANIFEST (see its version_edit.cc) is a log file (log-file.ts) whose records are edits. An edit is a
 * sequence of tags, each followed by varints and length-prefixed strings. Together, the edits define the set of tables.
 */

/** The fields that follow each tag: varints (n) and strings (t). */
const fields: Readonly<Record<number, string>> = {
  1: 't',
  2: 'n',
  3: 'n',
  4: 'n',
  5: 'nt',
  6: 'nn',
  7: 'nnntt',
  9: 'n',
};
const logNumber = 2;
const lastSequence = 4;
const deletedTable = 6;
const newTable = 7;

export interface Manifest {
  /**
   * The oldest log that LevelDB needs. A log is removed once an edit that refers to a later one is durable. Undefined
   * in a newly created database.
   */
  readonly log: string | undefined;
  /** The last sequence number at the time of the last edit. Later writes are only in the logs. */
  readonly sequence: number;
  /** The tables of the database, by their numbers. */
  readonly tables: ReadonlyMap<number, TableRange>;
}

/** Reads the edits before the first corruption. Returns undefined if the file is not a manifest. */
export function readManifest(manifest: Buffer): Manifest | undefined {
  let log = 0;
  let sequence = 0;
  const tables = new Map<number, TableRange & { level: number }>();
  for (const edit of recordsOf(manifest)) {
    for (let at = 0; at < edit.length;) {
      const number = (): number => {
        const { value, end } = readVarint(edit, at);
        at = end;
        return value;
      };
      const tag = number();
      const kinds = fields[tag];
      if (kinds === undefined) return undefined;
      const numbers: number[] = [];
      const texts: Buffer[] = [];
      for (const kind of kinds) {
        const value = number();
        if (kind === 'n') numbers.push(value);
        else texts.push(edit.subarray(at, (at += value)));
      }
      const [level, table] = numbers as [number, number];
      const [smallest, largest] = texts as [Buffer, Buffer];
      // An edit lists deletions before additions. A table that moves to another level appears in both.
      if (tag === newTable) tables.set(table, { level, smallest, largest });
      else if (tag === deletedTable && tables.get(table)?.level === level) tables.delete(table);
      else if (tag === logNumber) log = numbers[0]!;
      else if (tag === lastSequence) sequence = numbers[0]!;
    }
  }
  return { log: log === 0 ? undefined : logName(log), sequence, tables };
}

/** Path of the manifest that the file CURRENT names; undefined when either is missing. */
export async function findManifest(database: string, names: readonly string[]): Promise<string | undefined> {
  if (!names.includes(currentName)) return undefined;
  const name = (await readFile(join(database, currentName), 'latin1')).trimEnd();
  return names.includes(name) ? join(database, name) : undefined;
}

/** File names of the tables that make up the database; none when its manifest cannot be read. */
export async function namedTables(database: string): Promise<ReadonlySet<string>> {
  const path = await findManifest(database, await readdir(database));
  const manifest = path === undefined ? undefined : readManifest(await readFile(path));
  return new Set([...(manifest?.tables.keys() ?? [])].map(tableName));
}
