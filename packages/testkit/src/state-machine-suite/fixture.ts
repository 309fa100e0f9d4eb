import assert from 'node:assert/strict';
import type { Applied, LogIndex, StateMachine } from '@raft/core';
import { checkResults, isBytes, restoreWhole, traitsOf } from '@raft/core/internal';

export type SuiteMachine = StateMachine<unknown, unknown, unknown, unknown>;
export type Entry = Applied<unknown>;

export interface Fixture {
  readonly create: () => SuiteMachine;
  /**
   * The commands with their log indices, which have gaps, as in a log that also holds other entry types. Each access
   * returns new copies, because a state machine may have modified the previous ones.
   */
  readonly entries: readonly Entry[];
  /** The commands as the caller passed them. */
  readonly commands: readonly unknown[];
  readonly queries: readonly unknown[];
  readonly checkRejections: boolean | undefined;
  /** Whether `entries` hold the rows from one run of each command, instead of the commands. */
  logsRows(): boolean;
}

export interface StateMachineCase {
  readonly name: string;
  readonly run: (fixture: Fixture) => Promise<void>;
}

export async function apply(machine: SuiteMachine, entries: readonly Entry[]): Promise<readonly unknown[]> {
  // A node never applies an empty batch.
  if (entries.length === 0) return [];
  const results = await machine.apply(entries);
  checkResults(results, entries.length);
  return results;
}

/** Returns the result of a query, or the error that it throws, which is compared like any other result. */
export async function runQuery(machine: SuiteMachine, query: unknown): Promise<unknown> {
  try {
    return await machine.query(query);
  } catch (error) {
    return error;
  }
}

export async function runQueries(machine: SuiteMachine, { queries }: Fixture): Promise<unknown[]> {
  const all: unknown[] = [];
  for (const query of queries) all.push(structuredClone(await runQuery(machine, query)));
  return all;
}

export async function collect(chunks: AsyncIterable<Uint8Array>): Promise<Uint8Array> {
  const parts: Uint8Array[] = [];
  for await (const chunk of chunks) {
    assert.ok(isBytes(chunk), 'snapshot must yield Uint8Array chunks');
    parts.push(new Uint8Array(chunk));
  }
  return Buffer.concat(parts);
}

export async function* inChunks(bytes: Uint8Array, size: number): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += size) yield bytes.slice(at, at + size);
}

/** Fails, as a node does, if `restore` leaves chunks unread. */
export function restore(machine: SuiteMachine, chunks: AsyncIterable<Uint8Array>, index: LogIndex): Promise<void> {
  return restoreWhole(chunks, traitsOf(machine), (checked) => machine.restore(checked, index));
}

export const indexAt = (position: number): LogIndex => 2 * position + 3;

/** The index of a snapshot of the first `count` commands. */
export const indexAfter = ({ entries }: Fixture, count: number = entries.length): LogIndex =>
  entries[count - 1]?.index ?? 1;

/** Returns a new state machine, restored from a snapshot of the first `count` commands. Default: all. */
export async function restored(
  fixture: Fixture,
  bytes: Uint8Array,
  size: number,
  count?: number,
): Promise<SuiteMachine> {
  const machine = fixture.create();
  await restore(machine, inChunks(bytes, size), indexAfter(fixture, count));
  return machine;
}
