import type { Logger } from '@raft/core';
import { authoritiesOf, expiryOf, isAnchor } from './certificate-chain.js';
import type { CertificateList, Chain, Link } from './certificate-chain.js';

const warnBeforeMs = 14 * 86_400_000;

/** Of the certificates that connections rely on, returns the one that expires first. */
export function firstToExpire(chain: Chain | undefined, ca: CertificateList | undefined): Link | undefined {
  // If the chain does not lead to the CA file, that file still verifies the other side until its last CA expires. Only
  // the leaf's own issuer counts then: what follows may be a cross-signed root that the other side never uses.
  const relied =
    chain?.some(isAnchor) === true ? chain : [...(chain?.slice(0, 2) ?? []), ...authoritiesOf(ca).slice(0, 1)];
  return relied.toSorted((one, other) => expiryOf(one) - expiryOf(other))[0];
}

/**
 * For each loaded certificate, logs one warning two weeks before it expires, and one error afterward. With `shared`, only
 * the worker that runs the node warns, although every worker needs the new certificate.
 */
export class ExpiryWarning {
  readonly #fix: string;
  #reported: { readonly link: Link; readonly level: 'warn' | 'error' } | undefined;

  /** `fix` says how to renew the certificate. */
  constructor(fix: string) {
    this.#fix = fix;
  }

  check(link: Link | undefined, wallNow: number, logger: Logger): void {
    if (link === undefined || expiryOf(link) - wallNow > warnBeforeMs) return;
    const level = expiryOf(link) < wallNow ? 'error' : 'warn';
    if (this.#reported?.link === link && this.#reported.level === level) return;
    this.#reported = { link, level };
    const date = new Date(expiryOf(link)).toISOString();
    /**
     * @event tls_expiring A certificate expires within two weeks. [Renew
     * it](docs/operations/security.md#renew-certificates).
     */
    /**
     * @event tls_expired A certificate has expired, so new TLS connections fail. [Renew
     * it](docs/operations/security.md#renew-certificates).
     */
    if (level === 'warn') logger('warn', `${link.title} expires on ${date}; ${this.#fix}`, { event: 'tls_expiring' });
    else
      logger('error', `${link.title} expired on ${date}, so new TLS connections fail; ${this.#fix}`, {
        event: 'tls_expired',
      });
  }
}
