// The application under test. The cluster runs `applyOperation` on its tables, and the model runs it on a Map.
import { deserialize, serialize } from 'node:v8';
import { type Codec, type CommandContext, defineTables, type FunctionsStateMachine } from '@raft/core';
import { type Database, structuredCodec, type Table, table } from '@raft/core';
import type { Draw } from './draw.js';

// oxlint-disable-next-line typescript/no-explicit-any -- The shape of a row depends on its table and version.
export type Row = Record<string, any>;
/** Rows by `table/key`. */
export type Rows = Map<string, Row>;

export type CodecName = 'json' | 'structured' | 'custom';
/** `convert` changes every user, `rename` replaces `notes` with `memos`, and `drop` deletes `drafts` with its rows. */
export type Migration = 'convert' | 'rename' | 'drop' | 'codec';

/** Version 1 has `codec`, and each migration makes the next version. */
export interface Releases {
  readonly codec: CodecName;
  readonly migrations: readonly Migration[];
}

const kinds = ['pay', 'transfer', 'tag', 'edit', 'flag', 'rich', 'replace', 'delete', 'note', 'draft', 'fail'] as const;
export type Operation = readonly [
  kind: (typeof kinds)[number] | 'fill' | 'move' | 'mark' | 'nothing',
  key: string,
  amount: number,
];

/** One execution of a command on a leader. It may never commit. */
export interface Run {
  readonly id: number;
  /** The run whose writes this one saw last, or 0. */
  readonly parent: number;
  readonly operation: Operation;
  readonly time: number;
  /** By this machine's clock, which is never wrong. */
  readonly realTime: number;
  readonly version: number;
}

export interface Tables {
  get(table: string, key: string): Row | undefined;
  set(table: string, key: string, row: Row): void;
  delete(table: string, key: string): void;
  keys(table: string): string[];
}

/** The operation `mark` changes this key, so that every selection has an event for it. */
export const MARKED_KEY = 'k1';

const has = ({ migrations }: Releases, version: number, migration: Migration): boolean =>
  migrations.slice(0, version - 1).includes(migration);

const codecOf = (releases: Releases, version: number): CodecName =>
  has(releases, version, 'codec') ? 'structured' : releases.codec;

export const tablesOf = (releases: Releases, version: number): string[] => [
  'head',
  'memos',
  'users',
  ...(has(releases, version, 'rename') ? [] : ['notes']),
  ...(has(releases, version, 'drop') ? [] : ['drafts']),
];

export function drawOperation(draw: Draw): Operation {
  // A row entry omits the arguments of a long call.
  const key = draw.chance(0.03) ? 'é/'.repeat(150) : `k${draw.integer(0, draw.pick([3, 30]))}`;
  return [draw.pick(kinds), key, draw.integer(0, 99)];
}

/** Every write changes its row, because it sets `run`. The row `head/last` names the run that a state results from. */
export function applyOperation(db: Tables, releases: Releases, { id, operation, version }: Run): void {
  const [kind, key, amount] = operation;
  const money = has(releases, version, 'convert') ? 'cents' : 'dollars';
  const tables = tablesOf(releases, version);
  const newUser = (): Row => ({ [money]: amount, tags: [], bio: 'é😀 a text that is long enough to be spliced\n"' });
  const write = (name: string, rowKey: string, row: Row): void => db.set(name, rowKey, Object.assign(row, { run: id }));
  function update(userKey: string, change: (user: Row) => unknown): void {
    const user = db.get('users', userKey) ?? newUser();
    change(user);
    write('users', userKey, user);
  }

  write('head', 'last', {});
  switch (kind) {
    case 'pay':
      return update(key, (user) => (user[money] += amount));
    case 'transfer':
      update(key, (user) => (user[money] -= amount));
      return update(`k${amount % 5}`, (user) => (user[money] += amount));
    case 'tag':
      return update(key, ({ tags }) =>
        tags.length > 5 ? tags.splice(amount % 4, 2) : tags.splice(amount % 3, 0, { amount }),
      );
    case 'edit':
      return update(
        key,
        (user) => (user['bio'] = user['bio'].length > 70 ? user['bio'].slice(0, 40) : `${user['bio']}\0${amount}😀`),
      );
    case 'flag':
      return update(key, (user) =>
        'flag' in user ? delete user['flag'] : (user['flag'] = amount % 2 === 0 ? null : [amount]),
      );
    case 'rich':
      if (codecOf(releases, version) === 'json') return;
      return update(key, (user) => {
        (user['seen'] ??= new Map()).set(amount % 4, new Set([amount]));
        Object.assign(user, { big: (user['big'] ?? 0n) + 1n, at: new Date(amount) });
      });
    case 'replace':
      return write('users', key, newUser());
    case 'delete':
      return db.delete(amount % 3 === 0 ? 'memos' : 'users', key);
    case 'note':
      return write(tables.includes('notes') ? 'notes' : 'memos', key, { text: `note ${amount}` });
    case 'draft':
      return tables.includes('drafts') ? write('drafts', key, { amount }) : undefined;
    case 'fail':
      update(key, (user) => (user[money] = -1));
      throw new Error('rejected on purpose');
    case 'fill':
      for (let number = 0; number < amount; number++) update(`${key}${number}`, (user) => user[money]++);
      return;
    case 'move':
      for (const noteKey of db.keys('notes')) {
        write('memos', noteKey, { ...db.get('notes', noteKey) });
        db.delete('notes', noteKey);
      }
      return;
    case 'mark':
      write('memos', MARKED_KEY, { amount });
      return update(MARKED_KEY, () => {});
    case 'nothing':
      return;
  }
}

const convert = ({ dollars, ...rest }: Row): Row => ({ cents: dollars * 100, ...rest });

/** Migrates `rows` from the previous version to `version`. */
export function migrateRows(rows: Rows, { migrations }: Releases, version: number): void {
  const migration = migrations[version - 2];
  for (const [id, row] of rows) {
    if (migration === 'convert' && id.startsWith('users/')) rows.set(id, convert(row));
    if (migration === 'drop' && id.startsWith('drafts/')) rows.delete(id);
  }
}

export type Commands = { run: (db: unknown, operation: Operation) => string };
export type Queries = { head: (db: unknown) => number; rows: (db: unknown) => [string, Row][] };
export type Definition = () => FunctionsStateMachine<Commands, Queries>;

type Db = Database<Record<string, Table<Row>>>;

const customCodec: Codec<unknown> = { encode: serialize, decode: deserialize };
const migrateOptions = { convert: { users: convert }, rename: { notes: 'dropIfEmpty' }, drop: { drafts: 'drop' } };

/** Defines `version` with all earlier versions. Each execution is added to `runs`, and returns `run#ID#`. */
export function define(releases: Releases, version: number, runs: Run[]): Definition {
  const names = tablesOf(releases, version);
  const migration = releases.migrations[version - 2];
  function itemsOf(db: Db, name: string): readonly { key: string; row: Row }[] {
    return db[name]!.list({ limit: 10_000 }).items;
  }
  const headOf = (db: Db): number => db['head']!.get('last')?.['run'] ?? 0;
  // The tables depend on the seed, so the compiler cannot check this definition.
  return (defineTables as (options: unknown) => unknown)({
    version,
    logArguments: ['run'],
    codec: { json: undefined, structured: structuredCodec(), custom: customCodec }[codecOf(releases, version)],
    tables: Object.fromEntries(names.map((name) => [name, table()])),
    previous: migration && define(releases, version - 1, runs),
    migrate: migration === undefined || migration === 'codec' ? undefined : migrateOptions[migration],
    commands: {
      run(this: CommandContext, db: Db, operation: Operation): string {
        const run = {
          id: runs.length + 1,
          parent: headOf(db),
          operation,
          time: this.now,
          realTime: Date.now(),
          version,
        };
        runs.push(structuredClone(run));
        const tables: Tables = {
          get: (name, key) => db[name]!.get(key),
          set: (name, key, row) => void db[name]!.set(key, row),
          delete: (name, key) => void db[name]!.delete(key),
          keys: (name) => itemsOf(db, name).map(({ key }) => key),
        };
        applyOperation(tables, releases, run);
        return `run#${run.id}#`;
      },
    },
    queries: {
      head: headOf,
      rows: (db: Db) => names.flatMap((name) => itemsOf(db, name).map(({ key, row }) => [`${name}/${key}`, row])),
    },
  }) as Definition;
}
