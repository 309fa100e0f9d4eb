/**
 * Mutual TLS: each side proves its identity with a certificate. `ca`, `cert` and `key` are PEM. They are read for each new connection, so
 * that an object with getters can replace them while it is in use; the connections that are open stay.
 */
export interface MutualTls {
  /** Certificates of the authorities that sign those of nodes and clients. */
  readonly ca: string | Uint8Array;
  /** This side's certificate, followed by the intermediate ones up to the authority. */
  readonly cert: string | Uint8Array;
  readonly key: string | Uint8Array;
  /** The name in the servers' certificates. Default: the host of their address. */
  readonly serverName?: string;
  /**
   * Requires that a peer's certificate names its node id, as common name or DNS name, and is not one for clients only; and that a server's
   * names the id if one is expected. Default false: the holder of any certificate of the authority may act as any node.
   */
  readonly verifyNodeIds?: boolean;
  /**
   * For the time in which a cluster moves to TLS node by node: connections without TLS are accepted too, and servers that do not answer
   * with TLS are reached without it. Nothing is protected meanwhile. Default false.
   */
  readonly optional?: boolean;
}

/** The parts of a certificate that are read, as Node.js returns them. */
export interface CertificateNames {
  readonly subject?: { readonly CN?: string | string[] | undefined } | undefined;
  readonly subjectaltname?: string | undefined;
  /** Object identifiers of what the certificate is for. Absent: for everything. */
  readonly ext_key_usage?: readonly string[] | undefined;
}

/** The purpose that certificates of servers have, and those of clients have not (RFC 5280, section 4.2.1.12). */
const serverPurpose = '1.3.6.1.5.5.7.3.1';

/** Returns the reason why a certificate does not prove a node id, or undefined if it does. */
export function validateCertificate(certificate: CertificateNames | undefined, nodeId: string): string | undefined {
  const common = certificate?.subject?.CN ?? [];
  // Node puts a name with a comma or a quote in quotes, so it equals no node id.
  const alternative = (certificate?.subjectaltname ?? '').split(', ').filter((name) => name.startsWith('DNS:'));
  const names = [...(typeof common === 'string' ? [common] : common), ...alternative.map((name) => name.slice(4))];
  if (certificate?.ext_key_usage?.includes(serverPurpose) === false) {
    return `its certificate is for clients only, not for node ${JSON.stringify(nodeId)}`;
  }
  if (names.includes(nodeId)) return undefined;
  const found = names.length === 0 ? 'none' : [...new Set(names)].map((name) => JSON.stringify(name)).join(', ');
  return `its certificate does not name node ${JSON.stringify(nodeId)} but ${found}`;
}
