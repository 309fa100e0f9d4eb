import { decodeText } from '../../serializer/json.js';
import { STRUCTURED, STRUCTURED_BYTE, TYPED_BYTE } from '../../serializer/marks.js';
import { hasTag } from '../../serializer/type-levels.js';
import { attempt } from '../../util/thrown.js';
import type { CallEncoders } from '../calls.js';
import type { Format } from '../format.js';
import type { Model } from '../model.js';
import { versionOf } from './chain.js';
import type { Chain } from './chain.js';
import type { VersionedState } from './state.js';

const BUFFER = /\["\\u0000Buffer",("[^"]*")\]/g;
const HINTED_BYTES = '["\\u0000bytes",$1,"Buffer"]';
const HAS_HINT = /\["\\u0000bytes","[^"]*","Buffer"\]/;

interface MixedEncoders extends CallEncoders {
  /** Decodes as the active version does. Until the first command, the cluster may still start at the latest version. */
  readonly decode: Format['decode'];
  /** The version that the values in a command need, or 0. */
  readonly neededVersion: (command: unknown) => number;
}

/** Throws the first model's error if none can encode the value. */
function encodeWithFirst([first, ...others]: Chain, value: unknown, what: string): Uint8Array {
  try {
    return first!.format.encode(value, what);
  } catch (error) {
    const bytes = others.length === 0 ? undefined : attempt(() => encodeWithFirst(others, value, what));
    if (bytes === undefined) throw error;
    return bytes;
  }
}

const isStructured = ({ format }: Model): boolean => format.types === true;

/**
 * Returns undefined unless the versions have different built-in formats. Members and clients that lack the later versions must be able
 * to read what is encoded for the active one. A call may also be meant for a later version, and a reply may be from an earlier one.
 */
export function mixedEncoders(chain: Chain, state: VersionedState): MixedEncoders | undefined {
  const latest = chain.at(-1)!;
  if (chain.every(({ format }) => format.types === latest.format.types)) return undefined;
  // A logged command reaches every member as it is, so it must never have the default codec's types.
  const firstTyped = chain.findLastIndex(({ rowEncoding }) => rowEncoding === undefined) + 1;
  const typedSince = firstTyped > 0 && firstTyped < chain.length ? versionOf(chain[firstTyped]!) : 0;
  const callable = chain.filter(({ format }, at) => format.types !== 'all' || at >= firstTyped).toReversed();

  function encodeCall(call: unknown, what: string): Uint8Array {
    const { isUsed, model } = state;
    const models = callable.filter((each) => versionOf(each) >= versionOf(model));
    const bytes = encodeWithFirst(isUsed && isStructured(model) ? [model, ...models] : models, call, what);
    if (bytes[0] !== TYPED_BYTE || !models.some(isStructured)) return bytes;
    // A client does not know the active version. Every release reads the types of `structuredCodec()` under that codec's prefix.
    // A `Buffer` becomes bytes with a hint, which only the default codec follows.
    const text = decodeText(bytes);
    if (hasTag(text, 'Temporal.')) return bytes;
    return new TextEncoder().encode(STRUCTURED + text.slice(1).replaceAll(BUFFER, HINTED_BYTES));
  }
  function hasNewTypes(command: unknown): boolean {
    const bytes = attempt(() => encodeCall(command, 'command'));
    return bytes?.[0] === TYPED_BYTE || (bytes?.[0] === STRUCTURED_BYTE && HAS_HINT.test(decodeText(bytes)));
  }
  return {
    encodeCall,
    decode: (bytes) => (state.isUsed ? state.model : latest).format.decode(bytes),
    encodeReply: (reply, what) => encodeWithFirst([state.model, ...chain.toReversed()], reply, what),
    neededVersion: (command) => (state.version < typedSince && hasNewTypes(command) ? typedSince : 0),
  };
}
