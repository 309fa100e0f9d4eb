import { ResultForgottenError } from '../../errors.js';
import type { RaftError } from '../../errors.js';
import type { Codec } from '../../state-machine.js';
import { EntryType } from '../../types.js';
import type { Entry, LogIndex } from '../../types.js';
import type { SessionTable, Step } from './table.js';

/**
 * The outcome of an entry: the state machine's result, the id of a new session, nothing, or the reason why it was not
 * applied.
 */
export type Outcome<Result> = Result | LogIndex | undefined | Rejection;

export class Rejection {
  readonly error: RaftError;

  constructor(error: RaftError) {
    this.error = error;
  }
}

/**
 * Finishes the steps of a batch and returns the outcomes of its commands and session entries, in order. `results` holds
 * the results of the commands that the state machine applied. Calls `notKept` for each result that cannot be cached for
 * retries because the state machine has no `resultCodec`.
 */
export function outcomesOf<Result>(
  table: SessionTable,
  codec: Codec<Result> | undefined,
  entries: readonly Entry[],
  steps: readonly Step[],
  results: readonly Result[],
  notKept: () => void,
): Outcome<Result>[] {
  const outcomes: Outcome<Result>[] = [];
  let nextStep = 0;
  let nextResult = 0;
  for (const { type } of entries) {
    if (type === EntryType.command) outcomes.push(results[nextResult++]);
    if (type !== EntryType.session && type !== EntryType.sessionCommand) continue;
    const step = steps[nextStep++] as Step;
    const result = step.kind === 'run' ? (results[nextResult++] as Result) : undefined;
    const encoded = step.kind === 'run' ? encode(codec, result as Result) : undefined;
    if (step.kind === 'run' && encoded === undefined) notKept();
    const kept = table.finish(step, encoded);
    outcomes.push(outcomeOf(step, result, kept, codec));
  }
  return outcomes;
}

function outcomeOf<Result>(
  step: Step,
  result: Result | undefined,
  kept: Uint8Array | undefined,
  codec: Codec<Result> | undefined,
): Outcome<Result> {
  switch (step.kind) {
    case 'run':
      return result;
    case 'done':
      return step.value;
    case 'reject':
      return new Rejection(step.error);
    case 'repeat':
      if (kept === undefined) return new Rejection(new ResultForgottenError(step.id, step.sequence, 'not kept'));
      return decode(codec, kept);
  }
}

const encodings = { none: 0, bytes: 1 } as const;

/**
 * Encodes a result for caching, or returns undefined if it cannot be encoded. Always copies, because the caller
 * receives the original and may modify it.
 */
function encode<Result>(codec: Codec<Result> | undefined, result: Result): Uint8Array | undefined {
  // Avoid `slice`, which does not copy a Buffer.
  if (codec !== undefined) return new Uint8Array(codec.encode(result));
  if (result === undefined) return Uint8Array.of(encodings.none);
  if (!(result instanceof Uint8Array)) return undefined;
  const kept = new Uint8Array(1 + result.length);
  kept[0] = encodings.bytes;
  kept.set(result, 1);
  return kept;
}

function decode<Result>(codec: Codec<Result> | undefined, kept: Uint8Array): Result | undefined {
  if (codec !== undefined) return codec.decode(kept.slice());
  return kept[0] === encodings.none ? undefined : (kept.slice(1) as Result);
}
