import type { Codec } from '../state-machine.js';

/**
 * What a node or a server can do with a definition's codec to avoid validating a value twice. Each function gives the same bytes as
 * `encode`, or returns undefined if `encode` has to decide. A value that it accepts is too shallow to overflow the stack.
 */
export interface Shortcuts {
  /** Decodes a command, and encodes it again. */
  recode?(bytes: Uint8Array): { readonly value: unknown; readonly bytes: Uint8Array } | undefined;
  /** Encodes a result that comes straight from the definition (see `Sharing.returnsCopy`). */
  encodeCopy?(value: unknown): Uint8Array | undefined;
  /** Encodes a result that `apply` has just returned. The next call may overwrite the bytes. */
  encodeApplied?(result: unknown): Uint8Array | undefined;
}

const SHORTCUTS = Symbol.for('raft.codecShortcuts');

interface Offer {
  readonly encode: unknown;
  readonly decode: unknown;
  readonly shortcuts: Shortcuts;
}

export function withShortcuts<Value>(codec: Codec<Value>, shortcuts: Shortcuts): Codec<Value> {
  const offer: Offer = { encode: codec.encode, decode: codec.decode, shortcuts };
  return Object.assign(codec, { [SHORTCUTS]: offer });
}

/** Returns undefined if a wrapper has replaced a method of the codec. */
export function shortcutsOf(codec: Codec<unknown> | undefined): Shortcuts | undefined {
  const offer = (codec as { readonly [SHORTCUTS]?: Offer } | undefined)?.[SHORTCUTS];
  return offer?.encode === codec?.encode && offer?.decode === codec?.decode ? offer?.shortcuts : undefined;
}
