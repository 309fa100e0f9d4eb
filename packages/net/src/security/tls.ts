/**
 * TLS settings. `ca`, `cert`, `key` and `crl` are PEM-encoded. They are read for each new connection, so an object with
 * getters can rotate them at run time. Open connections are not affected. Other options of `node:tls` are an error.
 */
export interface TlsConfig {
  /**
   * Certificates of the trusted certificate authorities (CAs). Default: the public CAs that Node.js trusts. A transport
   * that authenticates by certificate has no default, because anyone can get a certificate from a public CA. An array must
   * not be empty.
   */
  readonly ca?: string | Uint8Array | readonly (string | Uint8Array)[] | undefined;
  /** This side's certificate, followed by any intermediate certificates. A transport always needs one. */
  readonly cert?: string | Uint8Array | undefined;
  /** The private key of `cert`. It must not be encrypted. */
  readonly key?: string | Uint8Array | undefined;
  /**
   * Certificate revocation lists. The other side is refused if a certificate in its chain is revoked, or if a CA in that
   * chain has no list here that is still valid. Requires Node.js. Default: revocation is not checked.
   */
  readonly crl?: string | Uint8Array | readonly (string | Uint8Array)[] | undefined;
  /**
   * How a transport authenticates inbound connections. With `certificate`, the default, each needs a certificate signed
   * by `ca`. With `token`, no certificate is requested: peers prove the cluster token and clients send a token, so the
   * transport requires `clusterToken` and `isValidToken`. Connectors ignore it.
   */
  readonly clientAuth?: 'certificate' | 'token' | undefined;
  /**
   * The oldest protocol version to accept: `TLSv1.2`, the default, or `TLSv1.3`. With `node --tls-min-v1.3`, it is always
   * `TLSv1.3`.
   */
  readonly minVersion?: string | undefined;
  /** The name expected in server certificates. Default: the host in the server's address. */
  readonly serverName?: string | undefined;
  /**
   * Requires a peer's certificate to contain its node ID as the common name or a DNS name, and not to be a client-only
   * certificate. The same applies to a server's certificate if a specific node is expected. Default false: any
   * certificate signed by the CA can act as any node.
   */
  readonly verifyNodeIds?: boolean | undefined;
  /**
   * Allows a rolling migration to TLS: plaintext connections are also accepted, and outbound connections fall back to
   * plaintext if the server does not support TLS. This mode provides no security. Default false.
   */
  readonly optional?: boolean | undefined;
}

export const otherServerNames: unique symbol = Symbol('otherServerNames');

export interface NamedTls extends TlsConfig {
  /** Set with discovery: names that a server's certificate may have in place of the host that was dialed. */
  readonly [otherServerNames]?: readonly string[];
}

/** Mutual TLS: each side proves its identity with a certificate. */
export interface MutualTls extends TlsConfig {
  readonly ca: string | Uint8Array;
  readonly cert: string | Uint8Array;
  readonly key: string | Uint8Array;
}

/** The certificate fields that are checked, in the format that Node.js returns. */
export interface CertificateNames {
  readonly subject?: { readonly CN?: string | string[] | undefined } | undefined;
  readonly subjectaltname?: string | undefined;
  /** Extended key usage OIDs. If absent, the certificate is valid for any purpose. */
  readonly ext_key_usage?: readonly string[] | undefined;
}

/** The serverAuth extended key usage, which client-only certificates lack (RFC 5280, section 4.2.1.12). */
const serverPurpose = '1.3.6.1.5.5.7.3.1';

/** Returns the reason for rejecting a client-only certificate, or undefined for any other. */
export function validatePurpose(certificate: CertificateNames | undefined, nodeId: string): string | undefined {
  if (certificate?.ext_key_usage?.includes(serverPurpose) !== false) return undefined;
  return `its certificate is for clients only, not for node ${JSON.stringify(nodeId)}`;
}

/** Returns the reason why a certificate does not prove a node id, or undefined if it does. */
export function validateCertificate(certificate: CertificateNames | undefined, nodeId: string): string | undefined {
  const common = certificate?.subject?.CN ?? [];
  // Node.js quotes names that contain a comma or a quote, so they never match a node ID.
  const alternative = (certificate?.subjectaltname ?? '').split(', ').filter((name) => name.startsWith('DNS:'));
  const names = [...(typeof common === 'string' ? [common] : common), ...alternative.map((name) => name.slice(4))];
  const rejection = validatePurpose(certificate, nodeId);
  if (rejection !== undefined) return rejection;
  if (names.includes(nodeId)) return undefined;
  const found = names.length === 0 ? 'none' : [...new Set(names)].map((name) => JSON.stringify(name)).join(', ');
  return `its certificate is not valid for node ${JSON.stringify(nodeId)} (names: ${found})`;
}

/** Why the other side's certificate was refused, by the code of the verification error. */
export const revocationFailures: Readonly<Record<string, string>> = {
  CERT_REVOKED: 'its certificate has been revoked',
  CRL_HAS_EXPIRED: "this side's revocation list has expired",
  CRL_NOT_YET_VALID: "this side's revocation list is not valid yet",
  CRL_SIGNATURE_FAILURE: "this side's revocation list is not signed by the CA of its certificate",
  UNABLE_TO_GET_CRL: 'its certificate is from a CA that this side does not trust, or has no revocation list for',
};
