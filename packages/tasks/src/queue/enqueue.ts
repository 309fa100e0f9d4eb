import { contextOf, OverloadedError } from '@raft/core';
import { check, checkNames } from '../checks.js';
import { admit } from './lifecycle.js';
import { maxPayloadBytes } from './rows.js';
import type { Db, TaskRow } from './rows.js';
import { leaveTurn, takeTurn } from './turns.js';

export interface EnqueueOptions {
  /** The earliest start, as a `Date`, a `Temporal.Instant` or milliseconds since 1970. A time in the past means now. */
  readonly runAt?: number | Date | { readonly epochMilliseconds: number } | undefined;
  /** Tasks with the same key, of any kind, run one at a time, in the order in which they became due. */
  readonly serialKey?: string | undefined;
  /** If a task of this kind with this key has not started yet, `enqueue` returns its id. It keeps its payload, and gets the earlier time. */
  readonly dedupeKey?: string | undefined;
}

const OPTIONS = ['runAt', 'serialKey', 'dedupeKey'];
/** Only breaks ties within a millisecond, so it need not survive a failover. */
let order = 0;

export function enqueue(db: Db, kind: string, payload: unknown, options: EnqueueOptions, maxTasks: number): string {
  checkNames('the options of enqueue', options, OPTIONS);
  const { dedupeKey, runAt, serialKey } = options;
  for (const key of [serialKey, dedupeKey])
    check(key === undefined || typeof key === 'string', 'serialKey and dedupeKey must be strings');
  const context = contextOf(db);
  const dueAt = runAt === undefined ? context.now : dueAtOf(runAt, context.now);
  const bytes = context.sizeOf({ payload, serialKey, dedupeKey });
  if (bytes > maxPayloadBytes(db))
    check(false, `cannot enqueue ${kind}: it has ${bytes} bytes (the limit is a quarter of maxEntryBytes); pass an id`);

  const dedupe = dedupeKey === undefined ? undefined : JSON.stringify([kind, dedupeKey]);
  const twinId = dedupe && db.taskKeys.get(dedupe)?.id;
  // If the application has deleted the twin's row directly, the new task takes over its key.
  const twin = twinId === undefined ? undefined : db.tasks.get(twinId);
  if (twinId !== undefined && twin !== undefined) {
    if (twin.state !== 'delayed' || twin.dueAt <= dueAt) return twinId;
    leaveTurn(db, twin);
    schedule(db, twinId, twin, dueAt);
    return twinId;
  }
  if (db.tasks.count() >= maxTasks && db.tasks.count({ index: 'byState', match: [kind] }) >= maxTasks)
    throw new OverloadedError(`cannot enqueue ${kind}: too many waiting or dead tasks (maxTasks is ${maxTasks})`);
  // A counter would repeat its ids after a restore, and an outside service would ignore the new tasks as duplicates.
  const id = crypto.randomUUID();
  const row: TaskRow = { kind, payload, bytes, state: 'delayed', dueAt, order };
  if (serialKey !== undefined) row.serialKey = serialKey;
  if (dedupe !== undefined) db.taskKeys.set((row.dedupe = dedupe), { id });
  schedule(db, id, row, dueAt);
  db.tasks.insert(id, row);
  return id;
}

export function schedule(db: Db, id: string, row: TaskRow, dueAt: number): void {
  row.dueAt = dueAt;
  row.order = order++;
  takeTurn(db, id, row);
  if (dueAt <= contextOf(db).now) admit(db, id, row);
}

function dueAtOf(runAt: NonNullable<EnqueueOptions['runAt']>, now: number): number {
  const given = typeof runAt === 'number' ? runAt : (Object(runAt).epochMilliseconds ?? Object(runAt).getTime?.());
  const ms = Math.ceil(given as number);
  check(Number.isSafeInteger(ms), 'invalid runAt: must be a Date, a Temporal.Instant or milliseconds since 1970');
  // A test's clock may start at 0.
  check(!(ms > 0 && ms < 1e10 && now >= 1e12), 'invalid runAt: it is in 1970; for a delay, use this.now + delayMs');
  return Math.max(ms, now);
}
