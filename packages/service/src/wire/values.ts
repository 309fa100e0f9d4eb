import { type Codec, CommandRejectedError, InvalidArgumentError, type StateMachineCodecs } from '@raft/core';
import { isBytes, shortcutsOf } from '@raft/core/internal';
import { detached } from '../detached.js';

/** The contents of an optional bytes field. */
type WireValue = Uint8Array | null | undefined;

/**
 * Encodes and decodes one kind of value that a state machine exchanges with remote clients. Without a codec, values are
 * bytes or undefined.
 */
export class ValueFormat {
  readonly #codec: Codec<unknown> | undefined;
  /** Whether undefined is sent as an absent field. A codec asks for this with `omitsUndefined`. */
  readonly #omitsUndefined: boolean;
  readonly #what: string;
  readonly #codecName: string;

  constructor(codecs: StateMachineCodecs, codecName: keyof StateMachineCodecs, what: string) {
    this.#codec = codecs[codecName];
    this.#omitsUndefined = this.#codec === undefined || 'omitsUndefined' in this.#codec;
    this.#codecName = codecName;
    this.#what = what;
  }

  /** Throws {@link InvalidArgumentError}. */
  encode(value: unknown): Uint8Array | null {
    if (this.#omitsUndefined && value === undefined) return null;
    let bytes = value;
    try {
      if (this.#codec !== undefined) bytes = this.#codec.encode(value);
    } catch (error) {
      throw invalid(`invalid ${this.#what}`, error);
    }
    // Copy the bytes, because the codec may reuse its buffer or the state machine may modify them before they are sent.
    if (isBytes(bytes)) return new Uint8Array(bytes);
    throw new InvalidArgumentError(
      `cannot encode the ${this.#what}: the state machine needs a ${this.#codecName} that returns a Uint8Array`,
    );
  }

  /** Like `encode`. `isCopy` says that the value comes straight from a definition, which has validated it. */
  encodeResult(value: unknown, isCopy: boolean): Uint8Array | null {
    return (isCopy ? shortcutsOf(this.#codec)?.encodeCopy?.(value) : undefined) ?? this.encode(value);
  }

  /** Decodes a value and encodes it again, if that is certain to succeed and the value is not deeply nested. */
  tryRecode(bytes: Uint8Array): { readonly value: unknown; readonly bytes: Uint8Array } | undefined {
    return shortcutsOf(this.#codec)?.recode?.(bytes);
  }

  /** Throws {@link InvalidArgumentError}. */
  decode(bytes: WireValue): unknown {
    if (!bytes && this.#omitsUndefined) return undefined;
    if (!bytes) throw new InvalidArgumentError(`cannot decode the ${this.#what}: the sender has no ${this.#codecName}`);
    if (this.#codec === undefined) return detached(bytes);
    try {
      return this.#codec.decode(detached(bytes));
    } catch (error) {
      throw invalid(`cannot decode the ${this.#what}`, error);
    }
  }
}

export function valueFormats(
  codecs: StateMachineCodecs,
): Record<'command' | 'result' | 'query' | 'answer', ValueFormat> {
  return {
    command: new ValueFormat(codecs, 'codec', 'command'),
    result: new ValueFormat(codecs, 'resultCodec', 'result'),
    query: new ValueFormat(codecs, 'queryCodec', 'query'),
    answer: new ValueFormat(codecs, 'answerCodec', 'answer'),
  };
}

/** Wraps an error thrown by application code. `cause` can be any value. */
function invalid(what: string, cause: unknown): InvalidArgumentError {
  // This error class can describe any thrown value without throwing itself.
  const { message } = new CommandRejectedError(cause);
  return Object.assign(new InvalidArgumentError(`${what}: ${message}`), { cause });
}
