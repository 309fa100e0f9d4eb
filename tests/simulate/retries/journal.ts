import { json } from 'node:stream/consumers';
import { defineTables, structuredCodec, table } from '@raft/core';
import type { StateMachine } from '@raft/core';

export const NEWEST = 3;
export type Replicate = 'rows' | 'commands';
/** Only the newest version has `appendNew`, and only definitions have `reject`. */
export type Command = readonly [name: 'append' | 'appendNew' | 'reject', label: string];
export type JournalMachine = StateMachine<Command, number, unknown, number>;

export interface Link {
  readonly previous: number;
  readonly label: string;
  /** The number of commands up to and including this one. */
  readonly position: number;
}

/**
 * Numbers every sequence of labels that some member has computed, including those that never commit. The state of the application
 * is one such number, and so is each result. Snapshots therefore stay small, while a number still identifies a whole history.
 */
export class Journal {
  readonly #links: Link[] = [{ previous: 0, label: '', position: 0 }];
  readonly #numbers = new Map<string, number>();

  append(previous: number, label: string): number {
    const link = { previous, label, position: this.#links[previous]!.position + 1 };
    return this.#numbers.getOrInsertComputed(`${previous} ${label}`, () => this.#links.push(link) - 1);
  }

  link(number: number): Link | undefined {
    return this.#links[number];
  }

  /** The links that lead to `head`, by their numbers. */
  history(head: number): Map<number, Link> {
    const history = new Map<number, Link>();
    for (let at = head; at !== 0; at = this.#links[at]!.previous) history.set(at, this.#links[at]!);
    return history;
  }
}

type Append = (head: number, label: string) => number;

export function handwrittenJournal(append: Append): JournalMachine {
  let head = 0;
  return {
    codec: structuredCodec(),
    resultCodec: structuredCodec(),
    apply: (entries) => entries.map(({ command }) => (head = append(head, command[1]))),
    query: () => head,
    async *snapshot() {
      yield Buffer.from(String(head));
    },
    async restore(chunks) {
      head = (await json(chunks)) as number;
    },
  };
}

interface Tables {
  readonly heads: { get(key: string): { head: number } | undefined; set(key: string, row: { head: number }): unknown };
}

/** Defines one version for each element of `versions`. */
export function definedJournal(append: Append, versions: readonly Replicate[]): JournalMachine {
  const headOf = (db: Tables): number => db.heads.get('head')?.head ?? 0;
  const appendRow = (db: Tables, label: string): number => {
    db.heads.set('head', { head: append(headOf(db), label) });
    return headOf(db);
  };
  const reject = (db: Tables, label: string): never => {
    appendRow(db, label);
    throw Object.assign(new Error('rejected'), { code: label });
  };
  let previous: (() => unknown) | undefined;
  for (const [at, replicate] of versions.entries()) {
    previous = defineTables({
      version: at + 1,
      ...(previous && { previous }),
      replicate,
      tables: { heads: table() },
      commands: { append: appendRow, reject, ...(at + 1 === NEWEST && { appendNew: appendRow }) },
      queries: { head: headOf },
    } as never);
  }
  return previous!() as JournalMachine;
}
