import assert from 'node:assert/strict';
import { archiveStatus, readChanges, readRows, writeBackup } from '@raft/archive';
import type { Definition, Rows } from './application.js';
import type { FeedEvent } from './feed-check.js';
import type { Selection } from './model.js';

export type Point = Date | number;

export interface FeedOptions extends Selection {
  readonly after?: string | undefined;
  readonly since?: Point | undefined;
  readonly until?: Point | undefined;
  readonly follow?: boolean;
  readonly signal?: AbortSignal;
}

export type Status = Awaited<ReturnType<typeof archiveStatus>>;

export const codeOf = (error: unknown): unknown => (error as { code?: unknown } | undefined)?.code;

/** The reading functions of `@raft/archive` for one directory, without the row types. */
export class Reader {
  readonly directory: string;
  readonly stateMachine: Definition | undefined;

  constructor(directory: string, stateMachine: Definition | undefined) {
    this.directory = directory;
    this.stateMachine = stateMachine;
  }

  status(): Promise<Status> {
    return archiveStatus(this.directory);
  }

  changes(options: FeedOptions): AsyncIterable<FeedEvent> {
    return readChanges(this.directory, { ...options, stateMachine: this.stateMachine });
  }

  /** Resolves with the events before any error. */
  async events(options: FeedOptions, limit: number = Infinity): Promise<{ events: FeedEvent[]; error?: unknown }> {
    const events: FeedEvent[] = [];
    try {
      for await (const event of this.changes(options)) if (events.push(event) >= limit) break;
    } catch (error) {
      return { events, error };
    }
    return { events };
  }

  async rows(at: Point | undefined, selection: Selection, source: string = this.directory): Promise<Rows> {
    const rows: Rows = new Map();
    const options = { ...selection, at, stateMachine: this.stateMachine as (() => unknown) | undefined };
    for await (const { table, key, row } of readRows(source, options)) {
      assert(!rows.has(`${table}/${key}`), `readRows has yielded ${table}/${key} twice`);
      rows.set(`${table}/${key}`, row);
    }
    return rows;
  }

  writeBackup(file: string, at: Point | undefined): Promise<{ readonly index: number; readonly time: number }> {
    return writeBackup(this.directory, file, { at, stateMachine: this.stateMachine, acceptOlderKeys: true });
  }
}
