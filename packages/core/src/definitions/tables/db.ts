import { CONTEXT } from './context.js';
import type { TableSchema } from './schema.js';

/** A proxy makes each use of `db` slower, which pays off only with more tables than this. */
const MAX_EAGER_TABLES = 12;

type Tables = ReadonlyMap<string, TableSchema>;
type Db = Record<string | symbol, object>;

/** Returns the `db` of one call, which has the property `open(table)` for each table. */
export function createDb(tables: Tables, open: (table: TableSchema) => object, context?: object): object {
  const db: Db = {};
  if (context !== undefined) db[CONTEXT] = context;
  if (tables.size > MAX_EAGER_TABLES) return new Proxy(db, new LazyTables(tables, open));
  for (const table of tables.values()) db[table.name] = open(table);
  return db;
}

/** Opens a table when a call first reads it. Any other operation opens all tables, so that spreading or listing `db` finds them. */
class LazyTables implements ProxyHandler<Db> {
  readonly #tables: Tables;
  readonly #open: (table: TableSchema) => object;
  /** Undefined once the target has all tables. */
  #opened: Map<string | symbol, object> | undefined = new Map();

  constructor(tables: Tables, open: (table: TableSchema) => object) {
    this.#tables = tables;
    this.#open = open;
  }

  get(db: Db, name: string | symbol, receiver: unknown): unknown {
    return this.#opened?.get(name) ?? this.#openTable(name) ?? Reflect.get(db, name, receiver);
  }

  #openTable(name: string | symbol): object | undefined {
    const table = this.#opened && this.#tables.get(name as string);
    const opened = table && this.#open(table);
    if (opened !== undefined) this.#opened!.set(name, opened);
    return opened;
  }

  #completed(db: Db): Db {
    if (this.#opened === undefined) return db;
    for (const [name, table] of this.#tables) db[name] = this.#opened.get(name) ?? this.#open(table);
    this.#opened = undefined;
    return db;
  }

  has(db: Db, name: string | symbol): boolean {
    return name in this.#completed(db);
  }

  ownKeys(db: Db): (string | symbol)[] {
    return Reflect.ownKeys(this.#completed(db));
  }

  getOwnPropertyDescriptor(db: Db, name: string | symbol): PropertyDescriptor | undefined {
    return Reflect.getOwnPropertyDescriptor(this.#completed(db), name);
  }

  // An assignment calls this too.
  defineProperty(db: Db, name: string | symbol, descriptor: PropertyDescriptor): boolean {
    return Reflect.defineProperty(this.#completed(db), name, descriptor);
  }

  deleteProperty(db: Db, name: string | symbol): boolean {
    return Reflect.deleteProperty(this.#completed(db), name);
  }

  preventExtensions(db: Db): boolean {
    return Reflect.preventExtensions(this.#completed(db));
  }
}
