import { InvalidArgumentError } from '../errors.js';
import type { Codec } from '../state-machine.js';
import { copyJson, decodeJson, encodeJson, encodeState } from './json.js';
import { readOnly } from './read-only.js';

/** How a state machine of functions stores and copies its values. `what` names the value in an error. */
export interface Format {
  encode(value: unknown, what: string): Uint8Array;
  encodeState(state: unknown, what: 'initial' | 'state'): Uint8Array;
  decode(bytes: Uint8Array): unknown;
  copy(value: unknown, what: string): unknown;
  /** Returns the state as a query gets it. */
  view<State>(state: State): State;
}

export const jsonFormat: Format = {
  encode: encodeJson,
  encodeState: (state, what) => encodeState(state, what, what),
  decode: decodeJson,
  copy: copyJson,
  view: readOnly,
};

export function codecFormat(codec: Codec<unknown>): Format {
  if (typeof codec?.encode !== 'function' || typeof codec.decode !== 'function')
    throw new InvalidArgumentError('codec needs the functions encode and decode: leave it out for JSON');
  const encode = (value: unknown, what: string): Uint8Array => {
    const bytes = codec.encode(value);
    // A codec may reuse its buffer.
    if (ArrayBuffer.isView(bytes)) return new Uint8Array(bytes);
    throw new InvalidArgumentError(`codec.encode must return a Uint8Array for ${what}, not ${typeof bytes}`);
  };
  // A codec may return views of its input, through which a command would change the log or the initial state.
  const decode = (bytes: Uint8Array): unknown => codec.decode(new Uint8Array(bytes));
  return {
    encode,
    encodeState: encode,
    decode,
    copy: (value, what) => (value === undefined ? value : decode(encode(value, what))),
    // The methods of maps, dates and typed arrays do not work through a proxy.
    view: (state) => state,
  };
}
