import { InvalidArgumentError } from '../../errors.js';
import type { CommandContext } from '../versions/types.js';

/** The result of {@link contextOf}. */
export interface DatabaseContext extends CommandContext {
  /** The leader's limit for the changes and the result of this command. */
  readonly maxEntryBytes: number;
  /** Returns the number of bytes of a value in the definition's codec. Throws if the codec cannot hold the value. */
  sizeOf(value: unknown): number;
}

/** A library may use another copy of this package. */
export const CONTEXT: symbol = Symbol.for('raft.databaseContext');

/**
 * Returns the time and the size limit of the command or alarm that received `db`, for a helper that does not have its `this`.
 * Throws {@link InvalidArgumentError} for the `db` of a query, and with `replicate: 'commands'`.
 *
 * @example
 * ```ts
 * import { contextOf, table, type Database } from '@raft/core';
 *
 * export const tables = { audit: table<{ text: string; at: number }>() };
 * export const audit = (db: Database<typeof tables>, text: string) =>
 *   db.audit.insert(crypto.randomUUID(), { text, at: contextOf(db).now });
 * ```
 */
export function contextOf(db: object): DatabaseContext {
  const context = (db as Record<symbol, DatabaseContext | undefined> | undefined)?.[CONTEXT];
  if (context === undefined)
    throw new InvalidArgumentError('db must be the first argument of a command or an alarm that logs rows');
  return context;
}
