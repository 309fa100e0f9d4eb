import { type Codec, InvalidArgumentError, structuredCodec } from '@raft/core';
import { chainBefore, checkOptional, type Format, formatOf, keyOf, tableOf } from '@raft/core/internal';
import { groupOf, hashId } from '../files/digests.js';

/** The result of `defineTables`, with the type of each table's rows. */
export type TablesStateMachine<Rows> = (() => unknown) & { readonly state?: { readonly $rows: Rows } };

/** Without `stateMachine`, any table may exist. */
export type AnyRows = Record<string, Record<string, unknown>>;

export interface SelectionOptions<Rows, Name> {
  /** The result of `defineTables`. It types the rows and calls, and checks the names in `tables`. A custom codec requires it. */
  readonly stateMachine?: TablesStateMachine<Rows> | undefined;
  /** A reader keeps the rows of these tables in memory. Default: all tables. */
  readonly tables?: readonly Name[] | undefined;
  /** Selects only the rows with this key. */
  readonly key?: string | undefined;
}

/** One version's codec. */
export interface Encoding {
  readonly version: number;
  readonly format: Format;
}

/** The rows that a reader has asked for, and how to decode them. */
export class Selection {
  readonly tables: readonly string[] | undefined;
  readonly key: string | undefined;
  readonly #chain: ReturnType<typeof chainBefore>;

  constructor({ key, stateMachine, tables }: SelectionOptions<unknown, string>) {
    checkOptional('key', key, 'string');
    if (tables !== undefined && !(Array.isArray(tables) && tables.length > 0 && tables.every(isString)))
      throw new InvalidArgumentError('tables must be an array with at least one table name');
    this.tables = tables && [...new Set<string>(tables)].sort();
    this.key = key;
    this.#chain = chainOf(stateMachine);
    if (stateMachine !== undefined)
      this.checkTables(new Set(this.#chain.flatMap(({ schema }) => [...(schema?.tables.keys() ?? [])])));
  }

  /** Whether the definition has vouched for the selected tables, or they are all `known`. */
  knowsTables(known: ReadonlySet<string>): boolean {
    return this.#chain.length > 0 || (this.tables ?? []).every((name) => known.has(name));
  }

  checkTables(known: ReadonlySet<string>): void {
    const unknown = this.tables?.find((name) => !known.has(name));
    if (unknown === undefined) return;
    const names = [...known].sort().join(', ') || 'none';
    throw new InvalidArgumentError(`there is no table ${JSON.stringify(unknown)}; the tables are: ${names}`);
  }

  selects(id: string): boolean {
    return (this.tables?.includes(tableOf(id)) ?? true) && (this.key === undefined || this.key === keyOf(id));
  }

  /** Whether to keep this row. To compare digests, the reader of one key needs the other rows of its group. */
  keeps(id: string): boolean {
    const table = tableOf(id);
    return this.key === undefined ? this.selects(id) : this.keepsGroup(table, groupOf(hashId(id)));
  }

  keepsGroup(table: string, group: number): boolean {
    const { key, tables } = this;
    return (tables?.includes(table) ?? true) && (key === undefined || group === groupOf(hashId(`${table}/${key}`)));
  }

  /** `encoding` is undefined for tables that log commands, whose backups do not name their codec. */
  encodingOf(version: number, encoding: string | undefined): Encoding {
    return { version, format: this.#formatOf(version, encoding) };
  }

  #formatOf(version: number, encoding: string | undefined): Format {
    if (encoding === 'json' || encoding === 'structured')
      return formatOf(encoding === 'json' ? undefined : structuredCodec());
    const model = this.#chain.find(({ definition }) => (definition.version ?? 0) >= version) ?? this.#chain.at(-1);
    const codec: Codec<unknown> | undefined = model?.definition.codec;
    if (encoding === undefined || (codec !== undefined && codec !== structuredCodec())) return formatOf(codec);
    throw needsCodec(version);
  }
}

const isString = (value: unknown): boolean => typeof value === 'string';

function chainOf(stateMachine: (() => unknown) | undefined): ReturnType<typeof chainBefore> {
  try {
    const chain = chainBefore({ previous: stateMachine });
    if (stateMachine === undefined || chain.at(-1)!.schema !== undefined) return chain;
  } catch {
    // That error is about `previous`.
  }
  throw new InvalidArgumentError('stateMachine must be the result of defineTables');
}

export function decode({ format, version }: Encoding, bytes: Uint8Array): unknown {
  try {
    return format.decode(bytes);
  } catch {
    // The checksums have been verified, so the codec is wrong. Its error may quote a row.
    throw needsCodec(version);
  }
}

const needsCodec = (version: number): InvalidArgumentError =>
  new InvalidArgumentError(
    `cannot decode the rows of version ${version}: they need its custom codec; use @raft/archive, and pass a stateMachine with that codec`,
  );
