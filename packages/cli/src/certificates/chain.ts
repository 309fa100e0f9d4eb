import type { X509Certificate } from 'node:crypto';
import { readUsages } from '@raft/net/internal';
import type { CertificateFile } from './pem.js';

/** An extended key usage: accepting connections, or opening them. */
export type TlsUsage = 'serverAuth' | 'clientAuth';

/** A certificate, and how messages refer to it. */
export interface Link {
  readonly certificate: X509Certificate;
  readonly title: string;
  /** Whether it is in the CA file. */
  readonly isTrusted: boolean;
}

/** A leaf certificate, followed by its issuers as far as they are known. */
export type Chain = readonly [Link, ...Link[]];

const usageIds: Readonly<Record<TlsUsage, string>> = {
  serverAuth: '1.3.6.1.5.5.7.3.1',
  clientAuth: '1.3.6.1.5.5.7.3.2',
};

export const expiryOf = ({ certificate }: Link): number => Date.parse(certificate.validTo);

export const isSelfIssued = ({ subject, issuer }: X509Certificate): boolean => subject === issuer;

/** Despite its type, an empty subject or issuer is undefined. */
const quoteName = (name: string | undefined): string => JSON.stringify((name ?? '').replaceAll('\n', ', '));

function leafOf({ source, certificates }: CertificateFile): Link {
  return { certificate: certificates[0], title: source, isTrusted: false };
}

/** Returns the certificates in the CA file, starting with the one that expires last. */
export const authoritiesOf = (ca: CertificateFile | undefined): Link[] => linksOf(ca, true);

function linksOf(file: CertificateFile | undefined, isTrusted: boolean): Link[] {
  const links = file?.certificates.map((certificate) => {
    const isAlone = file.certificates.length === 1;
    const title = isAlone ? file.source : `${file.source}: certificate ${quoteName(certificate.subject)}`;
    return { certificate, title, isTrusted };
  });
  return (links ?? []).toSorted((one, other) => expiryOf(other) - expiryOf(one));
}

/**
 * Follows the issuers from the leaf. Like OpenSSL, this prefers the CA file and certificates that are valid now, so an
 * old CA or a cross-signed root that is still in a file does not count.
 */
export function buildChain(cert: CertificateFile, ca: CertificateFile | undefined): Chain {
  const leaf = leafOf(cert);
  const isOutdated = (link: Link): number => Number(describeDates(link) !== undefined);
  const candidates = [authoritiesOf(ca), linksOf(cert, false)]
    .flatMap((links) => links.toSorted((one, other) => isOutdated(one) - isOutdated(other)))
    .filter(({ certificate }) => certificate !== leaf.certificate);
  const chain: [Link, ...Link[]] = [leaf];
  for (const link of chain) {
    const issuer = candidates.find((other) => !chain.includes(other) && isIssuer(other.certificate, link.certificate));
    if (issuer !== undefined && !isAnchor(link)) chain.push(issuer);
  }
  return chain;
}

export const isAnchor = ({ certificate, isTrusted }: Link): boolean => isTrusted && isSelfIssued(certificate);

function isIssuer(issuer: X509Certificate, certificate: X509Certificate): boolean {
  try {
    return issuer.subject === certificate.issuer && certificate.verify(issuer.publicKey);
  } catch {
    // The runtime does not support the key type, so it cannot use this issuer in a handshake either.
    return false;
  }
}

/** Returns the reason why a certificate is not valid now, if any. */
export function describeDates(link: Link): string | undefined {
  const [from, to] = [Date.parse(link.certificate.validFrom), expiryOf(link)];
  if (to < Date.now()) return `${link.title} expired on ${new Date(to).toISOString()}; renew the certificate`;
  if (from <= Date.now()) return undefined;
  return `${link.title} is not valid before ${new Date(from).toISOString()}; check the system clock`;
}

/** Returns the reason why the extended key usage of a certificate rules out one of these usages, if it does. */
export function describeUsages({ certificate, title }: Link, usages: readonly TlsUsage[]): string | undefined {
  const { purposes } = readUsages(certificate.raw);
  const missing = usages.find((usage) => purposes?.includes(usageIds[usage]) === false);
  if (missing === undefined) return undefined;
  const action = missing === 'serverAuth' ? 'accept connections' : 'connect to a node';
  return `${title} cannot be used to ${action}: its extended key usage lacks ${missing}; reissue it with ${usages.join(' and ')}`;
}

/** Returns the reason why a peer with the same CA file would reject the chain, as far as its fields show. */
export function describeChain(
  chain: Chain,
  ca: CertificateFile | undefined,
  usages: readonly TlsUsage[],
): string | undefined {
  const [leaf, ...issuers] = chain;
  const reasons = [
    ...chain.flatMap((link) => [describeDates(link), describeUsages(link, usages)]),
    ...issuers.map((link) => describeIssuer(link, leaf)),
    ca && describeTrust(chain, ca),
  ];
  return reasons.find((reason) => reason !== undefined);
}

function describeIssuer({ certificate, title }: Link, leaf: Link): string | undefined {
  if (certificate.raw.equals(leaf.certificate.raw)) return undefined;
  const { signsCertificates } = readUsages(certificate.raw);
  if (certificate.ca && signsCertificates) return undefined;
  const why = signsCertificates ? 'its basic constraints lack CA:TRUE' : 'its key usage lacks keyCertSign';
  return `${title} cannot sign certificates: ${why}; reissue it as a CA`;
}

function describeTrust(chain: Chain, ca: CertificateFile): string | undefined {
  if (chain.some(isAnchor)) return undefined;
  const [leaf] = chain;
  const { certificate, isTrusted } = chain.at(-1) ?? leaf;
  const issuer = quoteName(certificate.issuer);
  const failure = `${leaf.title} is not trusted by ${ca.source}`;
  if (isTrusted) return `${failure}, which has an intermediate CA but not its root; add ${issuer} to the CA file`;
  if (isSelfIssued(leaf.certificate)) return `${failure}: it is self-signed; add it to the CA file`;
  if (ca.certificates.some(({ subject }) => subject === certificate.issuer)) {
    return `${failure}: the CA ${issuer} in that file has a different key; use the CA that signed the certificate`;
  }
  if (isSelfIssued(certificate)) return `${failure}: its root CA is ${issuer}; add that certificate to the CA file`;
  return `${failure}: the issuer ${issuer} is in neither file; append it to the certificate file if it is an intermediate CA, or add it to the CA file if it is a root`;
}
