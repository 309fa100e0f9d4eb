import { UsageError } from '@raft/cli';

export type Encoding = 'utf8' | 'base64';

/** Decodes a key or a value of the command line. Throws {@link UsageError}, which names `what`. */
export function toBytes(text: string, encoding: Encoding, what: string): Uint8Array {
  if (encoding === 'utf8') return Buffer.from(text, 'utf8');
  const bytes = Buffer.from(text, 'base64');
  // Node skips characters that are not base64, so the text is valid only if encoding restores it.
  if (bytes.toString('base64').replace(/=+$/, '') === text.replace(/=+$/, '')) return bytes;
  throw new UsageError(`the ${what} ${JSON.stringify(text)} is not valid base64; fix it, or use --encoding utf8`);
}

/** Returns undefined if the bytes are not valid UTF-8. */
export function asUtf8(bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return undefined;
  }
}

export function toBase64(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('base64');
}
