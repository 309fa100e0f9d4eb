import type { X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import type { SecureContextOptions } from 'node:tls';
import {
  authoritiesOf,
  buildChain,
  describeDates,
  firstToExpire,
  isAnchor,
  isSelfIssued,
  minTlsVersion,
  readUsages,
  validateCertificate,
} from '@raft/net/internal';
import type { Chain, Link } from '@raft/net/internal';
import type { TlsFileNames } from '../tls-flags.js';
import { UsageError } from '../usage-error.js';
import { describeChain, describeUsages } from './chain.js';
import type { TlsUsage } from './chain.js';
import { readCertificates, readKey, readRevocationLists } from './pem.js';
import type { CertificateFile, KeyFile } from './pem.js';
import { handshakeWithSelf } from './self-handshake.js';

/** The validated contents of the TLS files. */
export interface Credentials {
  readonly pem: { readonly ca?: Buffer; readonly cert?: Buffer; readonly key?: Buffer; readonly crl?: string[] };
  readonly ca: CertificateFile | undefined;
  readonly chain: Chain | undefined;
  /** Of the certificates that these credentials rely on, the one that expires first. */
  readonly firstToExpire: Link | undefined;
}

/** Bun and Deno have TLS libraries with different rules. */
const isOpenSsl = process.versions['bun'] === undefined && process.versions['deno'] === undefined;

/** Reads the files. Throws {@link UsageError} if they cannot work, regardless of how the other side is configured. */
export function loadCredentials(
  names: Partial<TlsFileNames>,
  nodeId: string | undefined,
  usages: readonly TlsUsage[],
): Credentials {
  const ca = names.ca && readCertificates(names.ca, 'ca');
  const cert = names.cert && readCertificates(names.cert, 'cert');
  const key = names.key && readKey(names.key);
  if (cert && key) reject(describeKey(cert, key));
  // During CA rotation, the file still contains the old CA, so only the newest one must be valid.
  const authorities = authoritiesOf(ca);
  if (authorities.every((link) => describeDates(link) !== undefined))
    reject(authorities[0] && describeDates(authorities[0]));
  if (ca) reject(describeRoots(ca));
  const chain = cert && buildChain(cert, ca);
  if (chain) reject(describeLeaf(chain[0], nodeId, usages));
  const pem = {
    ...(ca && { ca: Buffer.from(ca.pem) }),
    ...(cert && key && { cert: Buffer.from(cert.pem), key: Buffer.from(key.pem) }),
    ...(names.crl && { crl: readRevocationLists(names.crl) }),
  };
  try {
    createSecureContext(pem);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    reject(`cannot use ${(cert ?? ca)?.source}: ${failures[code ?? ''] ?? `${message}; generate new certificates`}`);
  }
  return { pem, ca, chain, firstToExpire: firstToExpire(chain, ca) };
}

/**
 * Resolves with the reason why a peer that has the same CA file would reject a server's certificate, if it would. The
 * handshake decides, and the fields of the certificates only explain its failure.
 */
export async function predictRejection(
  { pem, ca, chain }: Credentials,
  usages: readonly TlsUsage[],
): Promise<string | undefined> {
  // A client's certificate may come from a different CA than the servers', so its own files say nothing about trust.
  if (chain === undefined || !usages.includes('serverAuth')) return undefined;
  const options: SecureContextOptions = { ...pem, minVersion: minTlsVersion() };
  const code = await handshakeWithSelf(options, usages.includes('clientAuth'));
  if (code === undefined) return undefined;
  const failure = `${chain[0].title} fails verification${ca === undefined ? " with the system's root CAs" : ''}`;
  return describeChain(chain, ca, usages) ?? `${failure} (${code}): ${explainFailure(chain, code)}`;
}

function explainFailure(chain: Chain, code: string): string {
  if (!readUsages(chain[0].certificate.raw).signsData) {
    return 'its key usage lacks digitalSignature; reissue it with that usage';
  }
  // The signature of a root is never checked.
  const signed = chain.map(({ certificate }) => certificate).filter((certificate) => !isSelfIssued(certificate));
  if (signed.some(({ signatureAlgorithmOid }) => sha1Signatures.has(signatureAlgorithmOid))) return weakHash;
  // Deno reports most failures as an unknown issuer, even if the chain is complete.
  const known = failures[code] === unknownIssuer && chain.some(isAnchor) ? undefined : failures[code];
  return known ?? 'run "openssl verify" on it for details';
}

/** The OIDs of SHA-1 with RSA and with ECDSA. */
const sha1Signatures = new Set(['1.2.840.113549.1.1.5', '1.2.840.10045.4.1']);
const weakHash = 'it is signed with a weak hash, such as SHA-1; reissue it with SHA-256';
const weakKey = 'a key in its chain is too weak; reissue it with ECDSA or at least 2048-bit RSA';
const unknownIssuer = 'append the intermediate CAs to it, or specify its root CA with --tls-ca';

/** Explanations by error code. */
const failures: Readonly<Record<string, string>> = {
  ERR_SSL_EE_KEY_TOO_SMALL: weakKey,
  ERR_SSL_CA_KEY_TOO_SMALL: weakKey,
  ERR_SSL_CA_MD_TOO_WEAK: weakHash,
  ERR_SSL_NO_SUITABLE_SIGNATURE_ALGORITHM: 'TLS 1.3 does not support its key type; use ECDSA P-256, Ed25519 or RSA',
  CERT_REVOKED: '--tls-crl revokes it or one of its CAs; issue a new certificate',
  CRL_HAS_EXPIRED: 'the revocation list of its CA has expired; replace the file of --tls-crl',
  UNABLE_TO_GET_CRL: 'add the revocation list of each CA in its chain to --tls-crl',
  PATH_LENGTH_EXCEEDED: 'its chain has more intermediate CAs than a pathlen constraint allows',
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: unknownIssuer,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: unknownIssuer,
  SELF_SIGNED_CERT_IN_CHAIN: unknownIssuer,
  DEPTH_ZERO_SELF_SIGNED_CERT: 'it is self-signed; specify it with --tls-ca too',
  // Node.js has no code for the less common verification errors.
  UNSPECIFIED:
    'it may violate the name constraints of a CA, or have a weak CA key or an unknown critical extension; run "openssl verify" on it for details',
};

function reject(reason: string | undefined): void {
  if (reason !== undefined) throw new UsageError(reason);
}

function describeKey({ source, certificates }: CertificateFile, key: KeyFile): string | undefined {
  const at = certificates.findIndex((certificate) => certificate.checkPrivateKey(key.key));
  if (at === 0) return undefined;
  if (at < 0) return `${key.source} does not match ${source}; use the private key of that certificate`;
  return `${source} is in the wrong order: ${key.source} belongs to certificate ${at + 1}; put that certificate first, followed by its issuers`;
}

/** OpenSSL accepts only chains that end at a self-signed certificate, or at one with explicit trust settings. */
function describeRoots({ source, pem, certificates }: CertificateFile): string | undefined {
  if (!isOpenSsl || certificates.some(isSelfIssued) || pem.includes('BEGIN TRUSTED')) return undefined;
  const found = certificates.some(({ ca }) => ca) ? 'an intermediate CA' : 'a server or client certificate';
  return `${source} contains ${found} but no root CA; add the self-signed certificate at the top of its chain`;
}

function describeLeaf(leaf: Link, nodeId: string | undefined, usages: readonly TlsUsage[]): string | undefined {
  // A server without peers never opens a connection, so `predictRejection` checks its clientAuth.
  const needed = usages.includes('serverAuth') ? 'serverAuth' : 'clientAuth';
  return (
    describeDates(leaf) ??
    describeNodeId(leaf, nodeId) ??
    (usages.length === 0 ? undefined : describeUsages(leaf, [needed]))
  );
}

function describeNodeId({ certificate, title }: Link, nodeId: string | undefined): string | undefined {
  if (nodeId === undefined) return undefined;
  // This avoids `toLegacyObject`, which in Node.js 26.15 permanently breaks `node:tls` if that module is loaded later.
  const names = {
    subject: { CN: commonNamesOf(certificate) },
    subjectaltname: certificate.subjectAltName,
    ext_key_usage: readUsages(certificate.raw).purposes,
  };
  const reason = validateCertificate(names, nodeId)?.replace('its certificate', 'it');
  const rule = 'a node certificate needs serverAuth, and the node ID as its common name or as an exact DNS name';
  return reason && `${title} cannot be used by this node: ${reason}; ${rule}`;
}

function commonNamesOf(certificate: X509Certificate): string[] {
  // Despite its type, an empty subject is undefined. The attributes of a multi-valued name are joined by " + ".
  const attributes = ((certificate.subject as string | undefined) ?? '').split(/\n| \+ /);
  return attributes.filter((attribute) => attribute.startsWith('CN=')).map((attribute) => attribute.slice(3));
}
