// Runtimes disagree on how they report a certificate's usages. `X509Certificate.keyUsage` is the extended key usage in
// Node.js but the key usage in Deno, and Deno's `getPeerCertificate` has neither. So they are read from the DER bytes.

export interface CertificateUsages {
  /** Extended key usage OIDs. If absent, the certificate is valid for any purpose. */
  readonly purposes: readonly string[] | undefined;
  /** False if a key usage extension lacks `digitalSignature`. */
  readonly signsData: boolean;
  /** False if a key usage extension lacks `keyCertSign`. */
  readonly signsCertificates: boolean;
}

interface Element {
  readonly tag: number;
  readonly content: Uint8Array;
}

/** The tag of the `extensions` field (RFC 5280, section 4.1). */
const extensionsTag = 0xa3;

/** `der` is a certificate that the runtime has already parsed. */
export function readUsages(der: Uint8Array): CertificateUsages {
  const [body] = childrenOf(split(der)[0]);
  const [list] = childrenOf(childrenOf(body).find(({ tag }) => tag === extensionsTag));
  const extensions = childrenOf(list).map(childrenOf);
  // An extension is an OID, an optional `critical` flag, and an octet string that wraps the value.
  const valueOf = (oid: string): Element | undefined =>
    childrenOf(extensions.find(([id]) => id !== undefined && oidOf(id) === oid)?.at(-1))[0];
  const purposes = valueOf('2.5.29.37');
  const keyUsage = valueOf('2.5.29.15');
  // The first byte of a bit string is the number of unused bits.
  const bits = keyUsage === undefined ? 0xff : (keyUsage.content[1] ?? 0);
  return {
    purposes: purposes && childrenOf(purposes).map(oidOf),
    signsData: (bits & 0x80) !== 0,
    signsCertificates: (bits & 0x04) !== 0,
  };
}

const childrenOf = (element: Element | undefined): Element[] => (element === undefined ? [] : split(element.content));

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

function oidOf({ content }: Element): string {
  const arcs: number[] = [];
  let arc = 0;
  for (const byte of content) {
    arc = arc * 128 + (byte & 0x7f);
    if (byte >= 0x80) continue;
    // The first number encodes two arcs.
    if (arcs.length > 0) arcs.push(arc);
    else arcs.push(...(arc < 80 ? [Math.floor(arc / 40), arc % 40] : [2, arc - 80]));
    arc = 0;
  }
  return arcs.join('.');
}
