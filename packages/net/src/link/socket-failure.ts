import { isInstance } from '@raft/core/internal';
import type { LinkEnd } from '../peer/peer.js';
import { revocationFailures } from '../security/tls.js';

const untrusted = 'its certificate is not signed by a trusted CA';

/** Replaces the messages of OpenSSL, which say little about the cause and can differ on each attempt. */
const tlsFailures: Readonly<Record<string, string>> = {
  ...revocationFailures,
  ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED: 'it requires a client certificate, but none was sent',
  ERR_SSL_TLSV1_ALERT_PROTOCOL_VERSION: 'it supports none of the TLS versions that this side allows',
  ERR_SSL_WRONG_VERSION_NUMBER: 'it is not using TLS',
  DEPTH_ZERO_SELF_SIGNED_CERT: `${untrusted} (self-signed certificate)`,
  SELF_SIGNED_CERT_IN_CHAIN: `${untrusted} (self-signed certificate in its chain)`,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: `${untrusted} (unable to verify its chain)`,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: `${untrusted} (unable to verify its issuer)`,
};

/** Describes a socket error. Connecting to a name with several addresses fails with one error per address. */
export function socketEnd(error: NodeJS.ErrnoException): Pick<LinkEnd, 'reason' | 'failure'> {
  const errors = isInstance(error, AggregateError) ? (error.errors as NodeJS.ErrnoException[]) : [error];
  return {
    reason:
      errors.map(({ code = '', message }) => tlsFailures[code] ?? message).join(', ') || error.code || 'unknown error',
    failure: errors.some(({ code }) => code === 'ECONNREFUSED') ? 'noListener' : undefined,
  };
}
