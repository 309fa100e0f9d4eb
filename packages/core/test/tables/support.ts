import { defineTables } from '../../src/index.js';
import type { IndexValue, TableWriter } from '../../src/index.js';

// oxlint-disable-next-line typescript/no-explicit-any -- these tests also store what the types would reject.
export type Row = any;
type Indexes = Record<string, IndexValue>;
export type Db = Record<'a' | 'ab' | 'b', TableWriter<Row, Indexes, Indexes>>;

type Code = (db: Db) => unknown;

const scripts: Code[] = [];
const run = (db: Db, number: number) => scripts[number]!(db);

/** A command or query that runs this code. */
export const script = (code: Code): [string, number] => ['run', scripts.push(code) - 1];

export const scripted = ({ commands, ...definition }: { commands?: object; [field: string]: unknown }) =>
  defineTables({
    version: 1,
    commands: { run, ...commands },
    queries: { run },
    ...definition,
  } as never) as () => object;

export const keysOf = ({ items }: { items: { key: string }[] }) => items.map(({ key }) => key);
