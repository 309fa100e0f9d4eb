/** An element of a DER encoding. These functions expect bytes that the runtime has already parsed. */
export interface Element {
  readonly tag: number;
  readonly content: Uint8Array;
}

export const childrenOf = (element: Element | undefined): Element[] =>
  element === undefined ? [] : split(element.content);

/** Returns the fields of the signed part of a certificate or a revocation list. */
export const signedFields = (der: Uint8Array): Element[] => childrenOf(childrenOf(split(der)[0])[0]);

function split(bytes: Uint8Array): Element[] {
  const elements: Element[] = [];
  for (let at = 0; at < bytes.length;) {
    const [tag = 0, size = 0] = bytes.subarray(at, at + 2);
    const start = at + 2 + (size < 0x80 ? 0 : size - 0x80);
    at = start + (size < 0x80 ? size : bytes.subarray(at + 2, start).reduce((sum, byte) => sum * 256 + byte, 0));
    elements.push({ tag, content: bytes.subarray(start, at) });
  }
  return elements;
}
