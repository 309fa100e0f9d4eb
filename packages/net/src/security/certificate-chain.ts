import type { X509Certificate } from 'node:crypto';

/** The certificates in a file or an option. */
export interface CertificateList {
  /** The setting and any path, for messages. */
  readonly source: string;
  readonly certificates: readonly [X509Certificate, ...X509Certificate[]];
}

/** A certificate, and how messages refer to it. */
export interface Link {
  readonly certificate: X509Certificate;
  readonly title: string;
  /** Whether it is in the CA file. */
  readonly isTrusted: boolean;
}

/** A leaf certificate, followed by its issuers as far as they are known. */
export type Chain = readonly [Link, ...Link[]];

export const expiryOf = ({ certificate }: Link): number => Date.parse(certificate.validTo);

export const isSelfIssued = ({ subject, issuer }: X509Certificate): boolean => subject === issuer;

/** Despite its type, an empty subject or issuer is undefined. */
export const quoteName = (name: string | undefined): string => JSON.stringify((name ?? '').replaceAll('\n', ', '));

function leafOf({ source, certificates }: CertificateList): Link {
  return { certificate: certificates[0], title: source, isTrusted: false };
}

/** Returns the certificates in the CA file, starting with the one that expires last. */
export const authoritiesOf = (ca: CertificateList | undefined): Link[] => linksOf(ca, true);

function linksOf(file: CertificateList | undefined, isTrusted: boolean): Link[] {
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
export function buildChain(cert: CertificateList, ca: CertificateList | undefined): Chain {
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
