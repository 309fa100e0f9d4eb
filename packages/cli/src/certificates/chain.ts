import { describeDates, isAnchor, isSelfIssued, quoteName, readUsages } from '@raft/net/internal';
import type { Chain, Link } from '@raft/net/internal';
import type { CertificateFile } from './pem.js';

/** An extended key usage: accepting connections, or opening them. */
export type TlsUsage = 'serverAuth' | 'clientAuth';

const usageIds: Readonly<Record<TlsUsage, string>> = {
  serverAuth: '1.3.6.1.5.5.7.3.1',
  clientAuth: '1.3.6.1.5.5.7.3.2',
};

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
