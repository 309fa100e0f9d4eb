import type { Codec } from '../../state-machine.js';
import type { ChangedArguments, CommandContext, FunctionsOf, Rejecting, StateOf } from '../versions/types.js';

/** Where a row sorts in an index. Parts are compared from left to right, and numbers sort before strings. */
export type IndexValue = readonly (string | number)[];

/** The result of {@link table}. */
export interface Table<Row, Indexes = unknown> {
  /**
   * Returns this table with one more index. `of` returns where a row sorts, or false or undefined to omit the row. It must
   * depend only on its arguments. Rows with equal values sort by key.
   */
  index<Name extends string, const Value extends IndexValue>(
    name: Name,
    of: (row: Readonly<Row>, key: string) => Value | false | null | undefined,
  ): Table<Row, Indexes & Record<Name, Value>>;
  /** Exists only at the type level. */
  readonly types?: { readonly row: Row; readonly indexes: Indexes };
}

/** Results of {@link table}, by name. */
export type Tables = Readonly<Record<string, { readonly types?: { readonly row: object; readonly indexes: unknown } }>>;

/** @inline */
type RowOf<Of extends Tables[string]> = NonNullable<Of['types']>['row'];
/** @inline */
type IndexesOf<Of extends Tables[string]> = NonNullable<Of['types']>['indexes'];

export interface ListOptions<Name = string, Match = IndexValue, Bound = string | number> {
  /** Without an index, rows are in key order. */
  readonly index?: Name;
  /** The first parts of the index value. */
  readonly match?: Match;
  /** The lowest value of the part that follows `match`, or without an index, the lowest key. */
  readonly from?: Bound | null | undefined;
  /** Like `from`, for the exclusive upper bound. */
  readonly before?: Bound | null | undefined;
  /** The previous page's `next`. */
  readonly after?: string | null | undefined;
  /** Lists the same range from its end. */
  readonly reverse?: boolean | undefined;
  /** From 1 to 10,000. It has no default, so that no list is cut short silently. */
  readonly limit: number;
}

export interface Page<Row> {
  readonly items: { readonly key: string; readonly row: Row }[];
  /** An opaque, URL-safe string for `after`. Absent on the last page. */
  readonly next?: string;
}

/** A table, as a query sees it. All rows are copies. */
export interface TableReader<Row, Indexes> {
  readonly get: (key: string) => Row | undefined;
  readonly list: <
    Name extends keyof Indexes = never,
    const Match extends Prefix<Indexes[Name]> | readonly [] = readonly [],
  >(
    options: ListOptions<Name, Match, NoInfer<[Name] extends [never] ? string : PartAfter<Indexes[Name], Match>>>,
  ) => Page<Row>;
}

type Prefix<Value> = Value extends readonly [...infer First, unknown]
  ? Readonly<Value> | Prefix<First>
  : Readonly<Value>;

type PartAfter<Value, Match> = Value extends IndexValue
  ? Match extends readonly unknown[]
    ? Widened<Value[Match['length']]>
    : never
  : never;

type Widened<Part> = Part extends string ? string : Part extends number ? number : never;

/** A table, as a command sees it. The command may change rows in place. Nothing changes if it throws. */
export interface TableWriter<Row, Indexes> extends TableReader<Row, Indexes> {
  /** Stores a copy of the row, and returns that copy. Make later changes to the result, not to the argument. */
  readonly set: (key: string, row: Row) => Row;
  /** Returns whether the row existed. */
  readonly delete: (key: string) => boolean;
}

/** The first argument of a command. It is valid until the command returns. */
export type Database<Of extends Tables> = {
  readonly [Name in keyof Of]: TableWriter<RowOf<Of[Name]>, IndexesOf<Of[Name]>>;
};

/** The first argument of a query. */
export type ReadonlyDatabase<Of extends Tables> = {
  readonly [Name in keyof Of]: TableReader<Readonly<RowOf<Of[Name]>>, IndexesOf<Of[Name]>>;
};

export interface TablesDefinition<Of extends Tables, Commands, Queries, Previous> {
  /** Start with 1. See {@link VersionOptions}, also for `previous` and `automatic`. */
  readonly version: number;
  readonly previous?: Previous;
  readonly automatic?: boolean | undefined;
  /** Encodes calls, results and rows instead of JSON. See {@link StateMachineDefinition.codec}. */
  readonly codec?: Codec<unknown>;
  readonly tables: Of;
  /** Deterministic functions that change the tables. A command that throws changes nothing. */
  readonly commands: Commands & ThisType<CommandContext>;
  readonly queries: Queries;
  /**
   * By table: `at` returns a row's deadline, or undefined for none, and `run` is called as a command when that has passed.
   * Alarms are not inherited from `previous`. Repeat each one, or set it to `undefined`.
   */
  readonly alarms?:
    | NoInfer<{
        readonly [Name in keyof Of]?:
          | {
              readonly at: (row: Readonly<RowOf<Of[Name]>>) => number | undefined;
              readonly run: (this: CommandContext, db: Database<Of>, row: RowOf<Of[Name]>, key: string) => void;
            }
          | undefined;
      }>
    | undefined;
  /**
   * If `previous` is from `defineStateMachine`, returns each table's `[key, row]` pairs. If it is from `defineObjects`,
   * returns at most one row per table for each object, and those rows get the object's key.
   */
  readonly split?: '$delete' extends keyof FunctionsOf<Previous>['commands']
    ? (old: StateOf<Previous>, key: string) => { [Name in keyof Of]?: RowOf<Of[Name]> | undefined }
    : (old: StateOf<Previous>) => { [Name in keyof Of]: Iterable<readonly [key: string, row: RowOf<Of[Name]>]> };
}

/** Exists only at the type level, so that the compiler can check the next version's `migrate`. */
export type TablesState<Of extends Tables> = { readonly $rows: { [Name in keyof Of]: RowOf<Of[Name]> } };

export type TablesField = keyof TablesDefinition<never, never, never, never> | 'migrate';

/**
 * `migrate`, and the rules that relate a definition to `previous`, which work as in `Versioned`.
 * @inline
 */
export type Succession<
  Of extends Tables,
  Commands,
  Queries,
  Previous,
  Migrated extends string,
  Fields extends string,
> = {
  readonly [Field in Fields]?: unknown;
} & {
  /**
   * By table of `previous`: a function that returns the new form of a row, or how to remove the table.
   *
   * - `'dropIfEmpty'` keeps the cluster on its version while the table has a row. Use it if a command moves the rows to another
   *   table, because a skipped release or an old backup still has them.
   * - `'drop'` deletes the rows, and logs `rows_dropped` if there are any.
   */
  readonly migrate?: Record<Migrated, object | string> &
    NoInfer<{
      readonly [Name in keyof OldRows<Previous>]?: Name extends keyof Of
        ? (old: OldRows<Previous>[Name], key: string) => RowOf<Of[Name]>
        : 'drop' | 'dropIfEmpty';
    }>;
} & NoInfer<
    unknown extends Previous
      ? unknown
      : Rejecting<
          | MissingSplit<NonNullable<Previous>, Fields>
          | MissingMigrations<Of, Omit<OldRows<Previous>, Migrated>>
          | ChangedArguments<'command', Commands, FunctionsOf<NonNullable<Previous>>['commands']>
          | ChangedArguments<'query', Queries, FunctionsOf<NonNullable<Previous>>['queries']>
        >
  >;

type OldRows<Previous> = StateOf<NonNullable<Previous>> extends { readonly $rows: infer Rows } ? Rows : unknown;

type MissingSplit<Previous, Fields> = Previous extends { readonly state?: { readonly $rows: unknown } }
  ? never
  : 'split' extends Fields
    ? never
    : 'previous has no tables: add split';

type MissingMigrations<Of extends Tables, Old> = {
  [Name in keyof Old & string]: Name extends keyof Of
    ? [Old[Name]] extends [RowOf<Of[Name]>]
      ? never
      : `the table ${Name} has changed since previous: add it to migrate`
    : `the table ${Name} was removed: set migrate.${Name} to 'drop' or 'dropIfEmpty'`;
}[keyof Old & string];
