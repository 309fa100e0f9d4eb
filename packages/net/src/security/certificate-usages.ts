// Runtimes disagree on how they report a certificate's usages. `X509Certificate.keyUsage` is the extended key usage in
// Node.js but the key usage in Deno, and Deno's `getPeerCertificate` has neither. So they are read from the DER bytes.
import { childrenOf, signedFields } from './der.js';
import type { Element } from './der.js';

export interface CertificateUsages {
  /** Extended key usage OIDs. If absent, the certificate is valid for any purpose. */
  readonly purposes: readonly string[] | undefined;
  /** False if a key usage extension lacks `digitalSignature`. */
  readonly signsData: boolean;
  /** False if a key usage extension lacks `keyCertSign`. */
  readonly signsCertificates: boolean;
}

/** The tag of the `extensions` field (RFC 5280, section 4.1). */
const extensionsTag = 0xa3;

/** `der` is a certificate that the runtime has already parsed. */
export function readUsages(der: Uint8Array): CertificateUsages {
  const [list] = childrenOf(signedFields(der).find(({ tag }) => tag === extensionsTag));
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
