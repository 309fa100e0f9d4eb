import { createPrivateKey } from 'node:crypto';
import { issue } from '../../apps/server/src/certs/x509.js';
import type { CertificateRequest } from '../../apps/server/src/certs/x509.js';

/** PEM credentials in the form that the transports' `tls` option accepts. */
export interface Certificate {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

export interface Authority {
  readonly ca: string;
  /** Issues a certificate. By default, it is a node certificate that is valid for one day. */
  issue(commonName: string, names?: readonly string[], request?: Partial<CertificateRequest>): Certificate;
}

/** Creates a certificate authority, using the same code as `raft-server certs`. */
export function makeAuthority(commonName: string, days = 1): Authority {
  const authority = issue({ kind: 'ca', commonName, days });
  const issuer = { commonName, key: createPrivateKey(authority.key) };
  return {
    ca: authority.cert,
    issue: (subject, names = ['127.0.0.1'], request = {}) => ({
      ca: authority.cert,
      ...issue({ kind: 'node', commonName: subject, names, days: 1, ...request }, issuer),
    }),
  };
}
