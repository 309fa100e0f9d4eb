// The types and codecs that servers and clients share.
import type { Codec } from '@raft/core';

export interface Statement {
  readonly sql: string;
  readonly values?: readonly (string | number | null)[];
}
/** Each command is one transaction. */
export type Command = Statement | readonly Statement[];
export type Outcome = { readonly changes: number } | { readonly error: string };
export type Rows = readonly Record<string, string | number | null>[];

const json = <T>(): Codec<T> => ({
  encode: (value) => new TextEncoder().encode(JSON.stringify(value)),
  decode: (bytes) => JSON.parse(new TextDecoder().decode(bytes)),
});

export class Codecs {
  readonly codec = json<Command>();
  readonly resultCodec = json<Outcome>();
  readonly queryCodec = json<Statement>();
  readonly answerCodec = json<Rows>();
}
