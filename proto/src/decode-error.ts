/** Thrown for malformed input. The sender is faulty or malicious, so the receiver closes the connection. */
export class DecodeError extends Error {
  override readonly name = 'DecodeError';
}

/** Runs a decoder and turns every error that it throws into a {@link DecodeError} that names `what`. */
export function decoding<T>(what: string, decode: () => T): T {
  try {
    return decode();
  } catch (error) {
    if (error instanceof DecodeError) throw error;
    throw new DecodeError(`malformed ${what}: ${error instanceof Error ? error.message : String(error)}`, {
      cause: error,
    });
  }
}
