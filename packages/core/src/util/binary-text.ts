const BYTES_PER_CALL = 8192;

/** Returns the form that `btoa` takes and `atob` returns, in which each character stands for one byte. */
export function toBinaryText(bytes: Uint8Array): string {
  let text = '';
  for (let at = 0; at < bytes.length; at += BYTES_PER_CALL)
    text += Reflect.apply(String.fromCharCode, undefined, bytes.subarray(at, at + BYTES_PER_CALL)) as string;
  return text;
}

export function fromBinaryText(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length);
  for (let at = 0; at < bytes.length; at++) bytes[at] = text.charCodeAt(at);
  return bytes;
}

/** Treats a detached array as empty, for which the built-in method would throw. */
export const toBase64 = (bytes: Uint8Array): string => (bytes.length === 0 ? '' : bytes.toBase64());
