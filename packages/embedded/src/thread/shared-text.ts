/** A short text that one thread sets once and another reads, without a message. The first byte is its length. */
export type SharedText = Uint8Array<SharedArrayBuffer>;

export function newSharedText(): SharedText {
  return new Uint8Array(new SharedArrayBuffer(256));
}

/** Truncates a text that does not fit. */
export function setText(shared: SharedText, text: string): void {
  const bytes = Buffer.from(text).subarray(0, shared.length - 1);
  shared.set(bytes, 1);
  Atomics.store(shared, 0, bytes.length);
}

/** Returns undefined until the text is set. */
export function readText(shared: SharedText): string | undefined {
  const length = Atomics.load(shared, 0);
  return length === 0 ? undefined : Buffer.from(shared.subarray(1, 1 + length)).toString();
}
