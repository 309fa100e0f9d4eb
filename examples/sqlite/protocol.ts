// The types and codecs that servers and clients share.
import type { Codec } from '@raft/core';
import { checkStatement } from './sql.ts';

export interface Statement {
  readonly sql: string;
  readonly values?: readonly (string | number | null)[];
}
/** Each command is one transaction. */
export type Command = Statement | readonly Statement[];
export type Rows = readonly Record<string, string | number | null>[];
/** `rows` is present if the command has a `RETURNING` clause. */
export type Outcome = { readonly changes: number; readonly rows?: Rows } | { readonly error: string };

/** `JSON.stringify` writes Infinity as null, but `JSON.parse` reads a number that is too large as Infinity. */
const keepInfinity = (_: string, value: unknown): unknown =>
  value === Infinity ? JSON.rawJSON('9e999') : value === -Infinity ? JSON.rawJSON('-9e999') : value;

/** `check` rejects what JSON would change, such as NaN, before it enters the log. */
const json = <T>(check?: (value: T) => void): Codec<T> => ({
  encode(value) {
    check?.(value);
    return new TextEncoder().encode(JSON.stringify(value, keepInfinity));
  },
  decode: (bytes) => JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes)),
});

export class Codecs {
  readonly codec = json<Command>((command) => [command].flat().forEach(checkStatement));
  readonly resultCodec = json<Outcome>();
  readonly queryCodec = json<Statement>(checkStatement);
  readonly answerCodec = json<Rows>();
}
