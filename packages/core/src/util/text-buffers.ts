// Node.js converts a short text in a `Buffer` twice as fast as `TextDecoder` and `TextEncoder`, which need a view for each call.
// Browsers do not have `Buffer`.

/** Bytes that hold UTF-8. */
export interface TextBuffer extends Uint8Array {
  toString(encoding?: undefined, start?: number, end?: number): string;
  /** Returns the number of bytes written. */
  write(text: string, offset: number): number;
}

const { Buffer } = globalThis as { Buffer?: { allocUnsafeSlow(bytes: number): TextBuffer } };

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

class BrowserBuffer extends Uint8Array implements TextBuffer {
  override toString(_encoding?: undefined, start?: number, end?: number): string {
    return decoder.decode(this.subarray(start, end));
  }

  write(text: string, offset: number): number {
    return encoder.encodeInto(text, this.subarray(offset)).written;
  }
}

/** The bytes are uninitialized. */
export const allocateTextBuffer = (bytes: number): TextBuffer =>
  Buffer?.allocUnsafeSlow(bytes) ?? new BrowserBuffer(bytes);
