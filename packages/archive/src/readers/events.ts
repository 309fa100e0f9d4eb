import { keyOf, tableOf } from '@raft/core/internal';
import type { Position } from '../files/format.js';

// The types of `changes.ts`, without the application's rows and commands.

export interface AnyChange {
  readonly table: string;
  readonly key: string;
  readonly before?: object;
  readonly after?: object;
}

export type AnyPartialChange = AnyChange & { readonly patch?: unknown };

export interface AnyEvent extends Position {
  readonly cursor: string;
  readonly cause: 'initial' | 'call' | 'migration' | 'gap' | 'checkpoint';
  readonly call?: readonly unknown[];
  readonly version?: number;
  readonly more?: true;
  readonly changes: readonly AnyChange[];
  readonly partial?: readonly AnyPartialChange[];
}

export function changeOf(id: string, before: object | undefined, after: object | undefined): AnyChange {
  const [table, key] = [tableOf(id), keyOf(id)];
  if (before === undefined) return after === undefined ? { table, key } : { table, key, after };
  return after === undefined ? { table, key, before } : { table, key, before, after };
}
